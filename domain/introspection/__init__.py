"""Reads and checks a project's classes: their fields, keys, methods and public events."""


class DefinitionError(TypeError):
    """A command, event, DTO or handler is defined in a way that the component cannot use.

    The message names the class, the field and the remedy. The command line prints it as one line.
    """
