"""The functions that Orrery and its peers run."""
import time


def tiny(number):
    return number * number


def busy(number):
    """Uses 20 ms of CPU, whichever Python runs it."""
    until = time.thread_time() + 0.02
    while time.thread_time() < until:
        sum(range(1000))
    return number * number


def words(path):
    with open(path, "rb") as file:
        return file.read().count(b" ")
