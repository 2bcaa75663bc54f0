"""The request handlers of the console, one module for each subject. `routes` lists them all."""
