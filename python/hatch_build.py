"""Builds Grape and a Java runtime from the surrounding checkout, and adds them to the wheel."""

from __future__ import annotations

import json
import os
import platform
import re
import runpy
import secrets
import shutil
import subprocess
import sys
import tempfile
import urllib.request
import zipfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

PROJECT = Path(__file__).resolve().parent
JAR_TIME = runpy.run_path(str(PROJECT / "src/grapedb/_distribution.py"))["JAR_TIME"]
# By system and processor: the wheel's tag, which follows from Temurin's requirements, and the paths of native libraries.
PLATFORMS = {
    ("linux", "x86_64"): ("manylinux_2_17_x86_64", "linux.(x86_64|amd64)|x86_64-linux"),
    ("linux", "aarch64"): ("manylinux_2_17_aarch64", "linux.aarch64|aarch64-linux"),
    ("darwin", "x86_64"): ("macosx_13_0_x86_64", "(darwin|mac|osx).x86_64"),
    ("darwin", "arm64"): ("macosx_13_0_arm64", "(darwin|mac|osx).aarch64"),
}
NATIVE_LIBRARY = re.compile(r".*\.(so|a|dll|dylib|jnilib)")
# Netty's own TLS and selectors, and ICU's data for other tasks than segmentation and normalization.
UNUSED = re.compile(
    r"META-INF/native/.*"
    r"|com/ibm/icu/impl/data/icudata/((coll|curr|lang|rbnf|region|translit|unit|zone)/.*|[a-z]{2,3}(_[A-Z0-9]\w*)?\.res)"
)
# As in bin/class-cache, but without linked classes and method profiles, which would not fit.
RECORDER_OPTIONS = (
    "-Xmx256m -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:-AOTRecordTraining -XX:-AOTClassLinking "
    "-XX:-AOTAdapterCaching -Dgrape.vector.bits=0 -XX:AOTConfiguration=classes -Xlog:aot*=error"
)


class BundleHook(BuildHookInterface):
    """Makes the distribution small enough for PyPI, and adds a class cache."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        if (sys.platform, platform.machine()) not in PLATFORMS:
            raise RuntimeError(f"Grape does not run on {sys.platform} {platform.machine()}; on Windows, use WSL 2")
        tag, native_paths = PLATFORMS[sys.platform, platform.machine()]
        root = PROJECT.parent
        subprocess.run(["./mvnw", "-q", "-B", "package", "-Dmaven.test.skip=true", "-pl", "node/cli", "-am"], cwd=root, check=True)
        home = Path(subprocess.check_output(["bin/bundle-runtime", "--unpacked"], cwd=root, text=True).strip())
        shutil.rmtree(home / "deploy")
        # Only javac's --release option reads it.
        (home / "runtime/lib/ct.sym").unlink(missing_ok=True)
        jars = sorted((home / "lib").glob("*.jar"))
        for jar in jars:
            trim(jar, re.compile(native_paths, re.IGNORECASE))
        create_class_cache(home, jars)
        build_data.update(tag=f"py3-none-{tag}", pure_python=False, force_include={str(home): "grapedb/_home"})


def trim(jar: Path, native_paths: re.Pattern[str]) -> None:
    """Drops what this platform does not need. The rest is stored uncompressed, which the wheel compresses better."""
    trimmed = jar.with_suffix(".tmp")
    with zipfile.ZipFile(jar) as source, zipfile.ZipFile(trimmed, "w") as target:
        for name in source.namelist():
            if not UNUSED.fullmatch(name) and (native_paths.search(name) or not NATIVE_LIBRARY.fullmatch(name)):
                target.writestr(zipfile.ZipInfo(name), source.read(name))
    trimmed.replace(jar)
    os.utime(jar, (JAR_TIME, JAR_TIME))


def create_class_cache(home: Path, jars: list[Path]) -> None:
    """Records the classes that a node loads for REST. Those of gRPC and TLS would not fit. The cache suits every processor."""
    with tempfile.TemporaryDirectory() as work:

        def serve(mode: str) -> subprocess.Popen[str]:
            variables = {
                "PATH": os.environ["PATH"],
                "GRAPE_CLASSPATH": os.pathsep.join(map(str, jars)),
                "GRAPE_JAVA_OPTS": f"{RECORDER_OPTIONS} -XX:AOTMode={mode}",
                "GRAPE_JOURNAL_SEGMENT_MIB": "16",
                "GRAPE_SERVER_API_KEY": key,
                "GRAPE_WARM_UP_MAX_S": "0",
            }
            command = [home / "bin/grape", "serve", "--port", "0"]
            return subprocess.Popen(command, cwd=work, env=variables, stdout=subprocess.PIPE, text=True)

        key = secrets.token_hex()
        with serve("record") as node:
            try:
                train(next(line for line in node.stdout if line.startswith("http ")).split()[1], key)
            finally:
                node.terminate()
                node.communicate()
        serve("create -XX:AOTCache=classes.aot").communicate()
        shutil.move(f"{work}/classes.aot", home)
    (home / "classes.aot").chmod(0o644)


def train(url: str, key: str) -> None:
    """Sends the requests that a program typically starts with."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    words = {"text": "Ripening grapes", "model": "qdrant/bm25"}
    points = [{"id": n, "vector": {"": [1, n], "words": words}, "payload": {"text": "grapes", "rank": n}} for n in range(100)]
    conditions = {"must": [{"key": "text", "match": {"text": "grapes"}}, {"key": "rank", "range": {"gt": 1}}]}
    searches = [{"query": [1, 0]}, {"query": words, "using": "words"}]
    for method, path, body in [
        ("GET", "/exists", {}),
        ("PUT", "", {"vectors": {"size": 2, "distance": "Cosine"}, "sparse_vectors": {"words": {"modifier": "idf"}}}),
        ("PUT", "/points?wait=true", {"points": points}),
        ("POST", "/points/query", {"query": [1, 0], "filter": conditions, "with_payload": True}),
        ("PUT", "/index?wait=true", {"field_name": "text", "field_schema": "text"}),
        ("POST", "/points/query", {"prefetch": searches, "query": {"fusion": "rrf"}, "filter": conditions}),
        ("POST", "/points/scroll", {"with_vector": True}),
        ("GET", "", {}),
        ("DELETE", "", {}),
    ]:
        request = urllib.request.Request(f"{url}/collections/c{path}", json.dumps(body).encode(), {"api-key": key}, method=method)
        opener.open(request, timeout=60).close()
