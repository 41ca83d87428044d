"""Drives a library from PyPI for `grape bench vectors`. Usage: library_driver.py LIBRARY single|batch ARGUMENTS

The arguments and the protocol are those of the package io.grape.benchmarks.vectors.driver. A batch passes all queries in one call.
"""

import math
import os
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

# The libraries read these when they are imported.
os.environ.update(OMP_NUM_THREADS="1", OPENBLAS_NUM_THREADS="1", MKL_NUM_THREADS="1", RAYON_NUM_THREADS="1")

import numpy as np

K = 10

Rows = np.ndarray[Any, Any]
Search = Callable[[Rows], Any]
"""Returns the row numbers of the results of each query."""


@dataclass(frozen=True)
class Job:
    directory: Path
    rows: int
    dimension: int
    metric: str

    @property
    def file(self) -> str:
        return str(self.directory / "index")

    @property
    def lists(self) -> int:
        return max(16, min(self.rows // 40, int(3 * math.sqrt(self.rows))))


class SymphonyQg:
    """A graph whose nodes hold their neighbours' binary codes. It ranks by vectors of the given number of bits."""

    def __init__(self, job: Job, bits: int) -> None:
        import rabitqlib

        self.job, self.bits, self.type = job, bits, rabitqlib.SymqgIndex

    def build(self, base: Rows) -> None:
        metric = "ip" if self.job.metric == "dot" else "l2"
        index = self.type(self.job.dimension, nbits=self.bits, max_degree=32, ef_construction=200, metric=metric, seed=1)
        index.add(base, num_threads=1)
        index.save(self.job.file)

    def open(self) -> None:
        self.index = self.type.load(self.job.file)

    def at(self, ef: int) -> Search:
        return lambda queries: self.index.search(queries, K, ef, num_threads=1)[0]


class Svs:
    """A Vamana graph over float16 vectors. The library's quantized vectors work only on Intel's processors."""

    def __init__(self, job: Job) -> None:
        import svs

        self.svs = svs
        self.parts = [str(job.directory / part) for part in ("config", "graph", "data")]
        self.is_dot = job.metric == "dot"
        self.distance = svs.DistanceType.MIP if self.is_dot else svs.DistanceType.L2

    def build(self, base: Rows) -> None:
        parameters = self.svs.VamanaBuildParameters(graph_max_degree=48, window_size=128, alpha=0.95 if self.is_dot else 1.2)
        self.svs.Vamana.build(parameters, base.astype("f2"), distance_type=self.distance, num_threads=1).save(*self.parts)

    def open(self) -> None:
        config, graph, data = self.parts
        vectors = self.svs.VectorDataLoader(data, self.svs.DataType.float16)
        self.index = self.svs.Vamana(config, self.svs.GraphLoader(graph), vectors, self.distance, num_threads=1)

    def at(self, ef: int) -> Search:
        self.index.search_window_size = ef
        return lambda queries: self.index.search(queries, K)[0]


class Faiss:
    """An inverted file of 4-bit product codes, reranked by the vectors. It probes `ef` lists."""

    def __init__(self, job: Job) -> None:
        import faiss

        self.job, self.faiss = job, faiss

    def build(self, base: Rows) -> None:
        metric = self.faiss.METRIC_L2 if self.job.metric == "euclidean" else self.faiss.METRIC_INNER_PRODUCT
        index = self.faiss.index_factory(self.job.dimension, f"IVF{self.job.lists},PQ{self.job.dimension // 2}x4fs,RFlat", metric)
        index.train(base)
        index.add(base)
        self.faiss.write_index(index, self.job.file)

    def open(self) -> None:
        self.index = self.faiss.read_index(self.job.file)

    def at(self, ef: int) -> Search:
        self.faiss.extract_index_ivf(self.index).nprobe = min(ef, self.job.lists)
        self.index.k_factor = 3 + ef // 64
        return lambda queries: self.index.search(queries, K)[1]


class Scann:
    """Overlapping lists (SOAR) of 4-bit product codes, reranked by the vectors. Each row is in two, so it probes `ef / 2` lists."""

    def __init__(self, job: Job) -> None:
        import scann

        self.job, self.scann = job, scann.scann_ops_pybind

    def build(self, base: Rows) -> None:
        sample = min(self.job.rows, 250_000)
        if self.job.metric == "euclidean":
            builder = self.scann.builder(base, K, "squared_l2").tree(self.job.lists, 1, training_sample_size=sample).score_ah(2)
        else:
            builder = (
                self.scann.builder(base, K, "dot_product")
                .tree(self.job.lists, 1, sample, spherical=True, quantize_centroids=True, soar_lambda=1.5, overretrieve_factor=2.0)
                .score_ah(2, anisotropic_quantization_threshold=0.2)
            )
        builder.reorder(K).set_n_training_threads(1)
        builder.build().serialize(str(self.job.directory))

    def open(self) -> None:
        self.index = self.scann.load_searcher(str(self.job.directory))

    def at(self, ef: int) -> Search:
        probes, reranked = min(ef // 2, self.job.lists), 25 + ef // 8
        return lambda queries: (
            [self.index.search(queries[0], K, reranked, probes)[0]]
            if len(queries) == 1
            else self.index.search_batched(queries, K, reranked, probes)[0]
        )


Library = SymphonyQg | Svs | Faiss | Scann

LIBRARIES: dict[str, Callable[[Job], Library]] = {
    "symphonyqg": lambda job: SymphonyQg(job, 32),
    "symphonyqg-8": lambda job: SymphonyQg(job, 8),
    "svs": Svs,
    "faiss": Faiss,
    "scann": Scann,
}


def run_queries(search: Search, calls: list[Rows], job: Job) -> str:
    results, times = [], [time.perf_counter_ns()]
    cpu = time.process_time_ns()
    for queries in calls:
        results.append(search(queries))
        times.append(time.perf_counter_ns())
    cpu = time.process_time_ns() - cpu
    found = [ids for result in results for ids in result]
    rows = np.full((len(found), K), -1, "<i4")
    for row, ids in zip(rows, found, strict=True):
        row[: len(ids)] = ids
    latencies = np.repeat(np.diff(times), [len(queries) for queries in calls]).astype("<i8")
    (job.directory / "results.bin").write_bytes(rows.tobytes() + latencies.tobytes())
    return f"@done {times[-1] - times[0]} {cpu}"


def main(arguments: list[str]) -> None:
    name, calling, mode, base_file, query_file, rows, _, dimension, metric, directory, _ = arguments
    job = Job(Path(directory).absolute(), int(rows), int(dimension), metric)
    library = LIBRARIES[name](job)
    if mode == "build":
        wall, cpu = time.perf_counter_ns(), time.process_time_ns()
        library.build(np.fromfile(base_file, "<f4").reshape(job.rows, job.dimension))
        print(f"\n@built {time.perf_counter_ns() - wall} {time.process_time_ns() - cpu}", flush=True)
        return
    queries = np.fromfile(query_file, "<f4").reshape(-1, job.dimension)
    calls = [queries] if calling == "batch" else np.split(queries, len(queries))
    library.open()
    print("\n@ready", flush=True)
    for line in sys.stdin:
        print(run_queries(library.at(int(line.split()[1])), calls, job), flush=True)


if __name__ == "__main__":
    main(sys.argv[1:])
