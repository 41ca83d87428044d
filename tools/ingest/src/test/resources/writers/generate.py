"""Writes the fixtures of ForeignFilesTest into the current directory. Needs pandas, pyarrow, h5py and faiss-cpu."""
import datetime
import decimal

import faiss
import h5py
import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq

vectors = np.array([[0.5, 1.5, -2], [3.25, 4, 5.5]], dtype="f4")
texts = ['a,\n"b"', "é"]
frame = pd.DataFrame({"id": [7, 8], "text": texts, "ada": list(vectors)})
frame.to_csv("numpy-repr.csv.gz", index=False)
frame.to_json("records.json", orient="records", indent=1)
frame.to_json("columns.json")


def parquet(name, column, **options):
    pq.write_table(pa.table({"id": [7, 8], "text": texts, "ada": column}), name + ".parquet", **options)


for codec in ["brotli", "lz4"]:
    parquet(codec, pa.array(list(vectors), pa.list_(pa.float32(), 3)), compression=codec)
parquet("spark-ml", [
    {"type": 1, "size": None, "indices": None, "values": vectors[0].tolist()},
    {"type": 0, "size": 3, "indices": [0, 1, 2], "values": vectors[1].tolist()}], use_compliant_nested_type=False)
pq.write_table(pa.table({
    "emb": [[0.5, 1.5]],
    "big": pa.array([2**64 - 1], pa.uint64()),
    "day": [datetime.date(2020, 1, 2)],
    "time": [datetime.datetime(2020, 1, 2, 3, 4)],
    "price": [decimal.Decimal("1.25")],
    "bytes": [b"\xff"],
    "none": [None],
    "map": pa.array([[("k", 1)]], pa.map_(pa.string(), pa.int32())),
    "nested": [{"tags": [{"a": True}, None]}],
}), "types.parquet", use_deprecated_int96_timestamps=True)

np.savez_compressed("fortran.npz", ids=[7, 8], text=texts, ada=np.asfortranarray(vectors.astype(">f8")))
with h5py.File("chunked.h5", "w") as file:
    file["id"] = [7, 8]
    file["text"] = texts
    file.create_dataset("group/ada", data=vectors.astype("f2"), chunks=(1, 2), compression="gzip")
    file.attrs["distance"] = "euclidean"

frame.drop(columns="id").set_index(pd.RangeIndex(7, 9, name="id")).to_parquet("range-index.parquet")
pq.write_table(pa.table({
    "emb": [[0.5, 1.5]] * 3,
    "local": [datetime.datetime(1969, 1, 2, 3, 4, 5, 6), None, None],
    "utc": pa.array([1, None, None], pa.timestamp("ms", "UTC")),
    "clock": [datetime.time(3, 4), None, None],
    "price": [decimal.Decimal("-1.25"), None, None],
    "key": pa.array([bytes(range(16)), None, None], pa.uuid()),
    "doc": pa.array(['{"a":1}', None, None], pa.json_()),
    "s": [None, {"l": [None, [], ["a", None]], "t": None}, {"l": None, "t": {"n": 1}}],
}), "nulls.parquet", store_decimal_as_integer=True, store_schema=False)

pq.write_table(pa.table({"id": range(60), "emb": [[i + 0.5] * (1 + i % 5) for i in range(60)]}), "pages.parquet",
               data_page_size=64, write_batch_size=16, dictionary_pagesize_limit=128, write_statistics=False)


def faiss_index(name, description, metric):
    index = faiss.index_factory(3, description, metric)
    if description.startswith("IDMap"):
        index.add_with_ids(vectors, np.array([7, 2**40]))
    else:
        index.add(vectors)
    faiss.write_index(index, name)


faiss_index("l2.faiss", "Flat", faiss.METRIC_L2)
faiss_index("inner-product.index", "Flat", faiss.METRIC_INNER_PRODUCT)
faiss_index("id-map.faiss", "IDMap,Flat", faiss.METRIC_L2)
faiss_index("id-map2-l1.faiss", "IDMap2,Flat", faiss.METRIC_L1)
faiss_index("hnsw.index", "HNSW4", faiss.METRIC_L2)
faiss_index("id-map-sq.faiss", "IDMap,SQfp16", faiss.METRIC_L2)
