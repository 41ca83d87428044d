"""File locks that belong to an open file, so that a forked child inherits them and a killed process releases them."""

from __future__ import annotations

import fcntl
import os
import struct
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path


def open_private(path: Path, flags: int = os.O_RDWR) -> int:
    """Opens a file that only its owner can access, creating it if necessary."""
    return os.open(path, flags | os.O_CREAT, 0o600)


def _set_lock(descriptor: int, kind: int, wait: bool) -> None:
    if sys.platform == "linux":
        # A struct flock for the whole file. Only on other systems does flock() conflict with POSIX locks.
        fcntl.fcntl(descriptor, fcntl.F_OFD_SETLKW if wait else fcntl.F_OFD_SETLK, struct.pack("hhqqi4x", kind, os.SEEK_SET, 0, 0, 0))
    else:
        operation = {fcntl.F_RDLCK: fcntl.LOCK_SH, fcntl.F_WRLCK: fcntl.LOCK_EX, fcntl.F_UNLCK: fcntl.LOCK_UN}[kind]
        fcntl.flock(descriptor, operation | (0 if wait else fcntl.LOCK_NB))


def lock(descriptor: int, *, exclusive: bool, wait: bool = True) -> None:
    """Locks a file in a way that conflicts with the POSIX locks of Java. Raises BlockingIOError instead of waiting."""
    _set_lock(descriptor, fcntl.F_WRLCK if exclusive else fcntl.F_RDLCK, wait)


@contextmanager
def locked(descriptor: int, *, exclusive: bool, wait: bool = True) -> Iterator[None]:
    """Holds a lock, which other threads of this process also respect, and then closes the file."""
    try:
        lock(descriptor, exclusive=exclusive, wait=wait)
        yield
    finally:
        # Closing is not enough if another thread has forked meanwhile.
        _set_lock(descriptor, fcntl.F_UNLCK, wait=False)
        os.close(descriptor)


def could_lock(path: Path, *, exclusive: bool) -> bool:
    """Returns whether nobody holds a conflicting lock on a file."""
    try:
        with locked(os.open(path, os.O_RDWR), exclusive=exclusive, wait=False):
            return True
    except BlockingIOError:
        return False
    except FileNotFoundError:
        return True
