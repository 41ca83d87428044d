"""Tests the installed wheel. .ci/test-wheel runs them without Java on the path."""

import asyncio
import json
import multiprocessing
import os
import re
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import httpx
import pytest
from qdrant_client import AsyncQdrantClient, QdrantClient, models

import grapedb
from grapedb import _distribution, _locks

ROOT = Path(__file__).parents[2]
GRAPE = Path(sys.executable).with_name("grape")
VECTORS = models.VectorParams(size=2, distance=models.Distance.DOT)
HOLD = """
import grapedb, signal, sys
# A test run that a script starts in the background would otherwise pass on that SIGINT is ignored.
signal.signal(signal.SIGINT, signal.default_int_handler)
node = grapedb.start(sys.argv[1])
print(node.pid, flush=True)
sys.stdin.read()
"""


def write(client, point_id):
    client.upsert("points", [models.PointStruct(id=point_id, vector=[1, point_id])])


def wait_until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def is_running(path):
    return not grapedb._locks.could_lock(path / "local/running.lock", exclusive=False)


def holder(path):
    """Starts a process that is a client until its input is closed."""
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
    return subprocess.Popen([sys.executable, "-c", HOLD, path], start_new_session=True, text=True, **pipes)


@pytest.mark.parametrize("page", ["README.md", "docs/how-to/python.md"])
def test_examples_print_what_their_page_shows_and_no_warning(page, tmp_path):
    blocks = re.findall(r"```python\n(import (?:grapedb|asyncio).*?)```\s+```text\n(.*?)```", (ROOT / page).read_text(), re.DOTALL)
    assert blocks
    for code, output in blocks:
        result = subprocess.run([sys.executable, "-W", "error", "-c", code], cwd=tmp_path, capture_output=True, text=True, check=False)
        assert (result.stderr, result.stdout) == ("", output)


def test_simultaneous_starts_share_a_node_that_exits_after_the_last_is_killed(tmp_path):
    with holder(tmp_path) as first, holder(tmp_path) as second, holder(tmp_path) as third:
        (pid,) = {int(process.stdout.readline()) for process in (first, second, third)}
        os.killpg(first.pid, signal.SIGINT)
        second.kill()
        first.wait(), second.wait()
        with grapedb.connect(tmp_path) as client:
            assert client.node.pid == pid
            assert client.get_collections().collections == []
        assert is_running(tmp_path)
        third.kill()
    wait_until(lambda: not is_running(tmp_path))


@pytest.mark.parametrize("interruption", [signal.SIGINT, signal.SIGKILL])
def test_interrupted_start_leaves_no_node(interruption, tmp_path):
    log = tmp_path / "local/node.log"
    with holder(tmp_path) as process:
        wait_until(lambda: log.exists() and log.stat().st_size > 0)
        os.killpg(process.pid, interruption)
    wait_until(lambda: not is_running(tmp_path))
    assert log.read_text().endswith("exit code 0\n")


@pytest.mark.parametrize("prefer_grpc", [False, True])
def test_call_after_a_crash_restarts_the_node_with_its_writes_and_settings(prefer_grpc, tmp_path):
    with grapedb.connect(tmp_path, config={"limits": {"max-collections": 1}}, prefer_grpc=prefer_grpc) as client:
        client.create_collection("points", VECTORS)
        write(client, 1)
        os.kill(client.node.pid, signal.SIGKILL)
        wait_until(lambda: not is_running(tmp_path))

        with ThreadPoolExecutor(8) as threads:
            assert set(threads.map(lambda _: client.count("points").count, range(32))) == {1}
        with pytest.raises(Exception, match="max-collections"):
            client.create_collection("second", VECTORS)


@pytest.mark.filterwarnings("ignore:.*fork.*:DeprecationWarning")
def test_forked_children_write_through_an_inherited_client(grape_client):
    grape_client.create_collection("points", VECTORS)
    children = [multiprocessing.get_context("fork").Process(target=write, args=(grape_client, n)) for n in range(3)]
    for child in children:
        child.start()
    for child in children:
        child.join()
    assert grape_client.count("points").count == 3


def test_address_file_is_private_and_never_outlives_its_node(tmp_path):
    file = tmp_path / "local/address.json"
    with grapedb.start(tmp_path) as node:
        killed = node.pid
        assert file.stat().st_mode & 0o777 == 0o600
        os.kill(killed, signal.SIGKILL)
        wait_until(lambda: not is_running(tmp_path))
        assert node.pid != killed
        assert json.loads(file.read_text()) == {"pid": node.pid, "url": node.url, "grpc_port": node.grpc_port}
    assert not file.exists()


def test_running_node_of_an_earlier_release_is_reported(tmp_path):
    (tmp_path / "local").mkdir()
    (tmp_path / "local/banner").touch()
    with (
        _locks.locked(_locks.open_private(tmp_path / "local/clients.lock"), exclusive=False),
        _locks.locked(_locks.open_private(tmp_path / "local/running.lock"), exclusive=True),
        pytest.raises(grapedb.GrapeError, match="earlier release"),
    ):
        grapedb.start(tmp_path)


def test_forked_child_keeps_the_node_after_its_parent_exits(tmp_path):
    script = HOLD.replace("print(", "import os; os.fork() and os._exit(0); input(); print(")
    with subprocess.Popen([sys.executable, "-c", script, tmp_path], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as parent:
        parent.wait()
        address = json.loads((tmp_path / "local/address.json").read_text())
        with grapedb.start(tmp_path) as node:
            assert node.pid == address["pid"]
        assert is_running(tmp_path)
    wait_until(lambda: not is_running(tmp_path))


@pytest.mark.parametrize("attempt", range(2))
def test_fixture_starts_empty(attempt, grape_client):
    assert grape_client.get_collections().collections == []
    assert grape_client.get_aliases().aliases == []
    grape_client.create_collection("points", VECTORS)
    alias = models.CreateAlias(collection_name="points", alias_name="current")
    grape_client.update_collection_aliases([models.CreateAliasOperation(create_alias=alias)])


def test_temporary_database_ignores_the_environment_and_is_deleted(monkeypatch):
    for name in ("GRAPE_HTTP_HOST", "JAVA_TOOL_OPTIONS", "JAVA_HOME", "QDRANT__SERVICE__ENABLE_TLS", "PATH"):
        monkeypatch.setenv(name, "true")
    for name in ("http_proxy", "HTTP_PROXY", "grpc_proxy"):
        monkeypatch.setenv(name, "http://127.0.0.1:9")
    for name in ("no_proxy", "NO_PROXY"):
        monkeypatch.delenv(name, raising=False)
    with grapedb.connect() as client, grapedb.connect(client.node.path, prefer_grpc=True) as grpc_client:
        assert isinstance(client, QdrantClient)
        assert client.get_collections() == grpc_client.get_collections()
    assert not client.node.path.exists()
    with pytest.raises(grapedb.GrapeError, match="closed"):
        client.get_collections()


def test_other_users_are_kept_out(grape_node):
    assert httpx.get(grape_node.url + "/collections", trust_env=False).status_code == 401
    assert grape_node.url.startswith("http://127.0.0.1:")
    assert [file for file in (grape_node.path, *grape_node.path.rglob("*")) if file.stat().st_mode & 0o077] == []
    assert grape_node.api_key not in (grape_node.path / "local/node.log").read_text()


def test_options_connect_an_asynchronous_client(grape_node):
    async def exists():
        client = AsyncQdrantClient(**grape_node.client_options(), prefer_grpc=True)
        try:
            return await client.collection_exists("points")
        finally:
            await client.close()

    assert asyncio.run(exists()) is False


@pytest.mark.parametrize(
    ("config", "java_options", "cause"),
    [({"synk": {}}, "", "did you mean sync"), (None, "-Xmx1k", "Too small maximum heap")],
)
def test_failed_start_raises_its_cause(config, java_options, cause, tmp_path, monkeypatch):
    monkeypatch.setenv("GRAPE_JAVA_OPTS", java_options)
    with pytest.raises(grapedb.GrapeError, match=cause):
        grapedb.start(tmp_path, config=config)
    assert not (tmp_path / "local/settings.json").exists()


def test_failed_start_leaves_no_temporary_directory(tmp_path, monkeypatch):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    with pytest.raises(grapedb.GrapeError, match="sync.policy"):
        grapedb.start(config={"sync": {"policy": "never"}})
    assert list(tmp_path.iterdir()) == []


def test_misuse_of_a_directory_is_explained(grape_node, tmp_path):
    with pytest.raises(grapedb.GrapeError, match="other settings for limits"):
        grapedb.start(grape_node.path, config={})
    (tmp_path / "checkpoints").mkdir()
    with pytest.raises(grapedb.GrapeError, match="contains 'checkpoints' but no Grape database"):
        grapedb.start(tmp_path)
    with grapedb.connect(tmp_path / "data") as client:
        (tmp_path / "data").rename(tmp_path / "moved")
        with pytest.raises(grapedb.GrapeError, match="moved"):
            client.get_collections()


def test_grape_serve_opens_the_directory_and_lets_a_node_join(tmp_path):
    with grapedb.connect(tmp_path / "0") as client:
        client.create_collection("points", VECTORS)
        write(client, 1)
        key = client.node.api_key

    def serve(name, *options, **variables):
        command = [GRAPE, "serve", "--data", tmp_path / name, *options]
        return subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env={**os.environ, "GRAPE_WARM_UP_MAX_S": "0", **variables})

    def banner(process, label):
        return next(line for line in process.stdout if line.startswith(label)).split()[1]

    with serve("0", "--port", "0") as first:
        try:
            endpoint = banner(first, "endpoint")
            assert httpx.get(banner(first, "http") + "/collections", trust_env=False).status_code == 401
            with pytest.raises(grapedb.GrapeError, match="DATA_LOCKED"):
                grapedb.start(tmp_path / "0")
            with serve("1", "--join", endpoint, GRAPE_SERVER_API_KEY=key) as second:
                try:
                    url = banner(second, "http")
                    wait_until(lambda: httpx.get(url + "/readyz", trust_env=False).is_success)
                    assert httpx.get(url + "/collections/points/points/1", headers={"api-key": key}, trust_env=False).is_success
                finally:
                    second.kill()
        finally:
            first.kill()


def test_node_loads_its_classes_from_the_shipped_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("GRAPE_JAVA_OPTS", "-Xlog:class+load:file=classes.txt")
    grapedb.start(tmp_path).close()
    assert "io.grape.node.GrapeNode source: shared objects file" in (tmp_path / "local/classes.txt").read_text()


def test_read_only_installation_uses_copies_of_its_jars(tmp_path, monkeypatch):
    jar = tmp_path / "home/lib/a.jar"
    jar.parent.mkdir(parents=True)
    jar.touch()
    set_time = os.utime

    def refuse(path, *arguments, **options):
        if Path(path) == jar:
            raise PermissionError
        set_time(path, *arguments, **options)

    monkeypatch.setattr(os, "utime", refuse)
    monkeypatch.setattr(_distribution, "HOME", tmp_path / "home")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    copy = Path(_distribution.environment({})["GRAPE_CLASSPATH"])
    assert copy.is_relative_to(tmp_path / "cache")
    assert copy.stat().st_mtime == _distribution.JAR_TIME


@pytest.mark.parametrize(("text", "word"), [("葡萄は甘い果物です", "果物"), ("องุ่นเป็นผลไม้", "ผลไม้"), ("Größere Trauben", "trauben")])
def test_trimmed_libraries_still_split_words(text, word, grape_client):
    grape_client.create_collection("points", {})
    grape_client.create_payload_index("points", "text", models.TextIndexParams(type="text", tokenizer="multilingual"))
    grape_client.upsert("points", [models.PointStruct(id=1, vector={}, payload={"text": text})])
    matches = models.Filter(must=[models.FieldCondition(key="text", match=models.MatchText(text=word))])
    assert grape_client.count("points", matches).count == 1


@pytest.mark.parametrize("file", ["writers/brotli.parquet", "writers/lz4.parquet", "import/pandas-index.parquet", "import/zstd.parquet"])
def test_trimmed_libraries_still_decompress_imports(file, grape_client, tmp_path):
    source = ROOT / "tools/ingest/src/test/resources" / file
    command = [
        GRAPE,
        "ingest",
        source,
        "-c",
        "points",
        "--create",
        "--state",
        tmp_path / "state",
        "-e",
        grape_client.node.url,
    ]
    subprocess.run(command, env={**os.environ, "GRAPE_API_KEY": grape_client.node.api_key}, check=True)
    assert grape_client.count("points").count > 0


def test_url_connects_to_the_server_and_memory_is_temporary(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with grapedb.connect(":memory:") as local:
        options = {"headers": {"api-key": local.node.api_key}, "trust_env": False}
        with grapedb.connect(local.node.url, **options) as remote, grapedb.connect(url=local.node.url, **options) as named:
            remote.create_collection("points", VECTORS)
            write(named, 1)
        assert local.count("points").count == 1
    assert not local.node.path.exists()
    assert not os.listdir(tmp_path)


@pytest.mark.parametrize(
    "path",
    ["localhost:6333", "localhost", "127.0.0.1", " http://host", "grpc://host:6334", Path("http://host:6333"), "", os.fsdecode(b"caf\xe9")],
)
def test_what_is_no_directory_name_is_refused(path, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with pytest.raises(grapedb.GrapeError, match=r"not the name of a directory|not valid UTF-8"):
        grapedb.connect(path)
    assert not os.listdir(tmp_path)


def test_directory_name_is_utf_8_without_a_locale(tmp_path):
    script = "import grapedb, sys; grapedb.start(sys.argv[1]).close()"
    locale = {"LC_ALL": "C", "PYTHONUTF8": "0", "PYTHONCOERCECLOCALE": "0"}
    subprocess.run([sys.executable, "-c", script, os.fsencode(tmp_path) + "/données".encode()], env=os.environ | locale, check=True)
    assert os.listdir(os.fsencode(tmp_path)) == ["données".encode()]
