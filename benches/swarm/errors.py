"""The error that the command prints without a traceback."""


class SwarmError(Exception):
    """The input is invalid, or a program that the benchmark needs has failed."""
