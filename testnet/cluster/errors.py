"""The failures that end a command with a message and an exit status."""


class Failure(Exception):
    status = 1


class Misuse(Failure):
    status = 2


class NotRunning(Failure):
    status = 3


class NotYet(Failure):
    """A condition is not met, or a program does not answer. A wait tries again."""
