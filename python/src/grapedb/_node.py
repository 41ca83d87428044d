"""Starts, finds and releases the node of a data directory.

The processes that share a directory coordinate through the files in its subdirectory ``local``:

=================  =====================================================================================================
``clients.lock``   Each client holds a shared lock. The node waits for the exclusive one, and keeps it while it exits.
``running.lock``   Locked from the launch of the node until its process has ended.
``start.lock``     Locked by the client that starts the node, or waits for its start.
``address.json``   The node's process id and addresses, which it writes once it accepts requests.
``api.key``        The key, which is new at every start.
``settings.json``  The user's settings at the last successful start. ``grape.yaml`` adds those of a local node.
``node.out``       The node's standard output.
``node.log``       The node's log. That of the previous start is ``node.log.1``.
=================  =====================================================================================================
"""

from __future__ import annotations

import json
import os
import re
import secrets
import shutil
import subprocess
import tempfile
import time
import weakref
from collections.abc import Callable, Mapping
from contextlib import ExitStack
from pathlib import Path
from typing import Any, NamedTuple

from grapedb import _distribution, _locks

_POLL_SECONDS = 0.01
_EXIT_TIMEOUT_SECONDS = 60
_DEFAULT_SETTINGS = {
    "aeron": {"plain-text-peers": False},
    "http": {"port": 0, "grpc-port": 0},
    "journal": {"segment-mib": 16},
    "threading": "shared",
    "warm-up": {"max-s": 0},
}
# Runs the node in the background, so that the caller has no child to wait for. The node exits with 0 only after its last
# client, and then a temporary directory, which is named by $0, is deleted.
_SUPERVISOR = """{ "$@"; code=$?; echo "exit code $code" >&2; [ $code != 0 ] || [ -z "$0" ] || rm -rf "$0"; } &"""


class GrapeError(RuntimeError):
    """The local node cannot be started or used, or a copy, purge, load or export has failed."""


class RejectedRows(GrapeError):
    """Some rows of a table are invalid. All others have been loaded."""

    def __init__(self, reasons: dict[int, str], loaded: int) -> None:
        super().__init__(reasons, loaded)
        self.reasons = reasons
        """By position in the table, from 0, why a row was rejected."""
        self.loaded = loaded

    def __str__(self) -> str:
        first = min(self.reasons)
        return f"loaded {self.loaded} rows, but rejected {len(self.reasons)}, such as row {first}: {self.reasons[first]}"


def _absolute_text(path: str | os.PathLike[str]) -> str:
    """Returns a path as the node reads it, which is as UTF-8 whatever Python's locale."""
    try:
        return os.fsencode(os.path.abspath(path)).decode()
    except UnicodeError as error:
        raise GrapeError(f"the path {path!r} is not valid UTF-8 on disk; rename it, or set PYTHONUTF8=1") from error


def _require_directory_name(path: str) -> None:
    """Writes to a directory that is named like a server would look like writes to that server."""
    if not path or re.match(r"[A-Za-z][\w+.-]*:/|([\w.-]+|\[[\da-fA-F:]+\]):\d+/?$|(localhost|\d+(\.\d+){3})$", path.strip()):
        raise GrapeError(
            f"{path!r} is not the name of a directory; pass a server's http:// or https:// URL to connect() as a string, "
            "or start a directory's name with ./"
        )
    _absolute_text(path)


class _Address(NamedTuple):
    pid: int
    url: str
    grpc_port: int
    api_key: str


class Node:
    """Keeps the node of a directory running until it is closed or garbage-collected. Thread-safe.

    Reading an address or the key restarts the node if it has crashed. They are different after every start.
    """

    path: Path
    """The data directory."""

    def __init__(
        self,
        path: str | os.PathLike[str] | None,
        config: Mapping[str, Any] | None,
        while_starting: Callable[[], object] = lambda: None,
    ) -> None:
        settings = None if config is None else json.loads(json.dumps(dict(config), default=_absolute_text))
        if settings and "data" in settings:
            raise GrapeError("config cannot have the section 'data'; the directory is the first argument")
        if path is not None and os.fspath(path) == ":memory:":
            path = None
        if path is not None:
            _require_directory_name(os.fspath(path))
        self._is_temporary = path is None
        self.path = Path(tempfile.mkdtemp(prefix="grapedb-") if path is None else path).expanduser().resolve()
        self._files = self.path / "local"
        try:
            self._prepare_directory()
            self._lease = _locks.open_private(self._files / "clients.lock")
        except OSError as error:
            raise GrapeError(f"cannot use {self.path} as a data directory: {error}") from error
        self._release = weakref.finalize(self, os.close, self._lease)
        # Exit handlers may still use the client. The operating system releases the lock afterwards.
        self._release.atexit = False
        try:
            _locks.lock(self._lease, exclusive=False)
            self._start(settings, while_starting)
        except GrapeError:
            self.close()
            raise
        except BaseException:
            self._release()
            raise

    @property
    def url(self) -> str:
        """The base URL of REST. The console is at ``/dashboard``."""
        return self._address().url

    @property
    def grpc_port(self) -> int:
        """The gRPC port on 127.0.0.1."""
        return self._address().grpc_port

    @property
    def api_key(self) -> str:
        """The admin key."""
        return self._address().api_key

    @property
    def pid(self) -> int:
        """The node's process id."""
        return self._address().pid

    def client_options(self) -> dict[str, Any]:
        """Returns arguments for ``QdrantClient`` or ``AsyncQdrantClient`` that cause no warning and use no proxy."""
        address = self._address()
        return {
            "url": address.url,
            "grpc_port": address.grpc_port,
            "headers": {"api-key": address.api_key},
            "timeout": 60,
            "cloud_inference": True,
            "check_compatibility": False,
            "trust_env": False,
            "grpc_options": {"grpc.enable_http_proxy": 0},
        }

    def close(self) -> None:
        """Releases the node. If it has no other client, waits for its exit, so that the directory can be moved."""
        if not self._release.alive:
            return
        self._release()
        deadline = time.monotonic() + _EXIT_TIMEOUT_SECONDS
        while self._is_running() and not self._has_clients() and time.monotonic() < deadline:
            time.sleep(_POLL_SECONDS)
        if self._is_temporary and not self._is_running() and not self._has_clients():
            # After a crash or a failed start, nothing else deletes it.
            shutil.rmtree(self.path, ignore_errors=True)

    def __enter__(self) -> Node:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _prepare_directory(self) -> None:
        self.path.mkdir(mode=0o700, parents=True, exist_ok=True)
        names = {name for name in os.listdir(self.path) if not name.startswith(".") and name != "lost+found"}
        markers = ("local/clients.lock", "node.identity", "cluster.identity")
        if names - {"local"} and not any((self.path / name).exists() for name in markers):
            raise GrapeError(f"{self.path} contains {min(names)!r} but no Grape database; use a new or empty directory")
        self._files.mkdir(mode=0o700, exist_ok=True)
        if {self.path.stat().st_uid, self._files.stat().st_uid} - {os.geteuid(), 0}:
            raise GrapeError(f"{self.path} belongs to another user; run as that user, or use another directory")

    def _is_running(self) -> bool:
        return not _locks.could_lock(self._files / "running.lock", exclusive=False)

    def _has_clients(self) -> bool:
        file = self._files / "clients.lock"
        return not _locks.could_lock(file, exclusive=True) and _locks.could_lock(file, exclusive=False)

    def _address(self) -> _Address:
        if not self._release.alive:
            raise GrapeError(f"the database in {self.path} has been closed; connect to it again")
        try:
            is_same = os.path.samestat(os.fstat(self._lease), os.stat(self._files / "clients.lock"))
        except FileNotFoundError:
            is_same = False
        if not is_same:
            raise GrapeError(f"{self.path} has been deleted, moved or replaced while in use; connect again")
        return self._read_address() or self._start(None, lambda: None)

    def _read_address(self) -> _Address | None:
        # Once the node has gone, its ports may belong to another user, who must not receive requests.
        if not self._is_running():
            return None
        try:
            address = json.loads((self._files / "address.json").read_bytes())
        except FileNotFoundError:
            # Only a node that grapedb 0.5 launched has this file. Waiting for its address would never end.
            if (self._files / "banner").exists():
                raise GrapeError(f"the node of {self.path} runs an earlier release; close its other clients first") from None
            return None
        if "url" not in address:
            raise GrapeError(f"the node of {self.path} serves no HTTP; remove http.enabled from config")
        return _Address(address["pid"], address["url"], address["grpc_port"], (self._files / "api.key").read_text())

    def _start(self, wanted: dict[str, Any] | None, while_starting: Callable[[], object]) -> _Address:
        """Launches the node unless it is running, and waits until it accepts requests."""
        file = self._files / "settings.json"
        with _locks.locked(_locks.open_private(self._files / "start.lock"), exclusive=True):
            saved = json.loads(file.read_text()) if file.exists() else {}
            settings = saved if wanted is None else wanted
            # The client that launched it may have been interrupted.
            address = self._await_address()
            if address is None:
                self._launch(settings)
                while_starting()
                address = self._await_address()
                if address is None:
                    raise self._failure()
                if settings != saved:
                    with open(_locks.open_private(file.with_suffix(".tmp"), os.O_WRONLY | os.O_TRUNC), "w") as output:
                        json.dump(settings, output)
                        output.flush()
                        os.fsync(output.fileno())
                    file.with_suffix(".tmp").replace(file)
            elif settings != saved:
                keys = sorted(key for key in {*settings, *saved} if settings.get(key) != saved.get(key))
                raise GrapeError(
                    f"the node of {self.path} is running with other settings for {', '.join(keys)}; "
                    "leave out config, or close its other clients first"
                )
            return address

    def _await_address(self) -> _Address | None:
        while (address := self._read_address()) is None and self._is_running():
            time.sleep(_POLL_SECONDS)
        return address

    def _launch(self, settings: dict[str, Any]) -> None:
        key = secrets.token_hex(32)
        environment = {
            name: value
            for name, value in os.environ.items()
            if name in ("GRAPE_JAVA_OPTS", "GRAPE_LOG_LEVEL")
            or not re.match("GRAPE_|QDRANT__|JAVA_TOOL_OPTIONS$|JDK_JAVA_OPTIONS$|_JAVA_OPTIONS$", name)
        }
        config = {**_DEFAULT_SETTINGS, **settings, "data": {"directory": _absolute_text(self.path)}}
        for name, defaults in _DEFAULT_SETTINGS.items():
            if isinstance(defaults, dict) and isinstance(config[name], dict):
                config[name] = {**defaults, **config[name]}
        environment = _distribution.environment({**environment, "GRAPE_SERVER_API_KEY": key})
        if (self._files / "node.log").exists():
            (self._files / "node.log").replace(self._files / "node.log.1")
        # A node that was killed leaves its address behind, which must be gone before the next one counts as running.
        for name in ("address.json", "banner"):
            (self._files / name).unlink(missing_ok=True)

        with ExitStack() as stack:

            def create(name: str) -> int:
                descriptor = _locks.open_private(self._files / name, os.O_RDWR | os.O_TRUNC)
                stack.callback(os.close, descriptor)
                return descriptor

            os.write(create("api.key"), key.encode())
            os.write(create("grape.yaml"), json.dumps(config, ensure_ascii=False).encode())
            output, log, running = create("node.out"), create("node.log"), create("running.lock")
            _locks.lock(running, exclusive=True)
            serve = ["serve", "--config", "grape.yaml", "--port", "0", "--clients-lock", "clients.lock", "--address-file", "address.json"]
            command = ["/bin/sh", "-c", _SUPERVISOR, str(self.path) if self._is_temporary else ""]
            # In a session of its own, the node does not receive the Ctrl-C of one client's terminal.
            subprocess.run(
                [*command, *_distribution.LAUNCHER, *serve],
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=log,
                pass_fds=[running],
                cwd=self._files,
                env=environment,
                start_new_session=True,
                check=True,
            )

    def _failure(self) -> GrapeError:
        # The JVM reports its own failures on standard output.
        lines = "".join((self._files / name).read_text("utf-8", "replace") for name in ("node.out", "node.log")).splitlines()
        causes = [line for line in lines if not re.match(r"\S+ INFO |\s", line)]
        return GrapeError(f"the node of {self.path} did not start: {'; '.join(causes[-4:])}")
