"""Runs the copy of Grape and its Java runtime that the wheel contains."""

from __future__ import annotations

import hashlib
import os
import shutil
import signal
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path

HOME = Path(__file__).resolve().with_name("_home")
LAUNCHER = ("/bin/sh", str(HOME / "bin" / "grape"))
JAR_TIME = 1_600_000_000
"""The modification time of the jars when the class cache was created. The JVM ignores the cache if they have another."""


def environment(variables: Mapping[str, str]) -> dict[str, str]:
    """Returns the variables with those that make the launcher use the wheel's class cache."""
    return {
        "GRAPE_AOT_CACHE": str(HOME / "classes.aot"),
        "GRAPE_CLASSPATH": os.pathsep.join(map(str, _jars_with_original_time())),
        **variables,
        "PATH": variables.get("PATH", os.defpath) + os.pathsep + os.defpath,
    }


def _jars_with_original_time() -> list[Path]:
    """Installers do not preserve modification times. Restores them, on copies if the installation is read-only."""
    jars = sorted((HOME / "lib").glob("*.jar"))
    try:
        _restore_time(jars)
        return jars
    except OSError:
        pass
    identity = hashlib.sha256(repr([(jar, jar.stat().st_mtime_ns) for jar in jars]).encode()).hexdigest()[:16]
    try:
        copy = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "grape" / f"jars-{identity}"
        if not copy.exists():
            copy.parent.mkdir(parents=True, exist_ok=True)
            with tempfile.TemporaryDirectory(dir=copy.parent) as staging:
                shutil.copytree(HOME / "lib", f"{staging}/lib")
                os.chmod(f"{staging}/lib", 0o700)
                os.rename(f"{staging}/lib", copy)
        copies = [copy / jar.name for jar in jars]
        _restore_time(copies)
        return copies
    except (OSError, RuntimeError):
        # Without the cache, the start is only slower.
        return jars


def _restore_time(jars: list[Path]) -> None:
    for jar in jars:
        if jar.stat().st_mtime != JAR_TIME:
            os.utime(jar, (JAR_TIME, JAR_TIME))


def main() -> None:
    """Replaces this process with the ``grape`` command."""
    # Python ignores this signal, and the command would inherit that.
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    os.execve(LAUNCHER[0], [*LAUNCHER, *sys.argv[1:]], environment(os.environ))
