"""Runs the wheel's ``grape`` command against the server of a client, for work that Grape does on the client's side."""

from __future__ import annotations

import json
import os
import re
import subprocess
from collections.abc import Mapping, Sequence
from typing import Any

from qdrant_client import QdrantClient

from grapedb import _distribution
from grapedb._node import GrapeError

_SOME_ROWS_REJECTED = 1


def run(client: QdrantClient, command: str, options: Mapping[str, Any], operands: Sequence[str] = (), stdin: str = "") -> Any:
    """Returns the command's JSON result.

    Args:
        options: By name in Python's spelling, in which errors also give them. A list repeats an option.
    """
    arguments = [*command.split(), "--json", f"--endpoints={client.http.client.host}"]
    for name, value in options.items():
        for each in value if isinstance(value, (list, tuple)) else [value]:
            if each is not None and each is not False:
                arguments.append("--" + name.replace("_", "-") + ("" if each is True else f"={each}"))
    # The command would read the arguments in the file that follows a single @.
    operands = ["@" + operand if operand.startswith("@") else operand for operand in operands]
    pipes: dict[str, Any] = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    encoded = [argument.encode(errors="surrogateescape") for argument in (*_distribution.LAUNCHER, *arguments, "--", *operands)]
    variables = _environment(client.init_options)
    if command == "ingest" and client.http.client.host.startswith("http:"):
        # A table mostly needs copying, for which the JVM's optimizing compiler costs more than it saves. TLS depends on it.
        variables["GRAPE_JAVA_OPTS"] = "-XX:TieredStopAtLevel=1 " + variables.get("GRAPE_JAVA_OPTS", "")
    with subprocess.Popen(encoded, env=variables, encoding="utf-8", errors="replace", **pipes) as process:
        try:
            output, log = process.communicate(stdin)
        except BaseException:
            # An interrupted copy drops its partial target before it exits.
            process.terminate()
            process.wait()
            raise
    if process.returncode in (0, _SOME_ROWS_REJECTED) and output.startswith("{"):
        return json.loads(output)
    message = re.split("(?m)^grape: ", log, maxsplit=1)[-1].strip() or f"grape {command} exited with {process.returncode}: {output}"
    message = message.partition("\nUsage: ")[0].replace("--api-key-file or GRAPE_API_KEY", "api_key")
    message = re.sub("--date-order (dmy|mdy|text)", 'date_order="\\1"', message)
    for name in options:
        message = re.sub(f"--{name.replace('_', '-')}(?![\\w-])", name, message)
    raise GrapeError(message)


def _environment(options: Mapping[str, Any]) -> dict[str, str]:
    """Has the client's credentials in place of any that are meant for another server."""
    headers = {name.lower(): value for name, value in {**(options.get("metadata") or {}), **(options.get("headers") or {})}.items()}
    provider = options.get("auth_token_provider")
    token = provider() if provider else headers.get("authorization", "").partition(" ")[2]
    variables = {name: value for name, value in os.environ.items() if name != "GRAPE_TLS_CA"}
    variables["GRAPE_API_KEY"] = options.get("api_key") or headers.get("api-key") or token
    verify = options.get("verify")
    if authorities := verify if isinstance(verify, str) else os.environ.get("SSL_CERT_FILE"):
        variables["GRAPE_TLS_CA"] = authorities
    return _distribution.environment(variables)
