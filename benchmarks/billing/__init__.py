"""The case "an application's tables": six commands on a billing schema that a team has written."""
