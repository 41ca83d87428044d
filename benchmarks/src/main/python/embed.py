"""Embeds the lines of a file. Usage: embed.py MODEL TEXTS OUT ROWS

Appends little-endian float32 vectors to OUT until it has ROWS of them, so it resumes an earlier run.
"""

import sys
import time
from pathlib import Path

from sentence_transformers import SentenceTransformer

# The library sorts each call's texts by length, so a long call spends little on padding.
ROWS_PER_CALL = 2048
FLOAT_BYTES = 4


def main(model_name: str, texts_file: str, out_file: str, rows: str) -> None:
    texts = Path(texts_file).read_text(encoding="utf-8").splitlines()[: int(rows)]
    model = SentenceTransformer(model_name, device="cpu")
    row_bytes = FLOAT_BYTES * len(model.encode(""))
    with open(out_file, "ab") as out:
        done = out.tell() // row_bytes
        out.truncate(done * row_bytes)
        start = time.monotonic()
        for first in range(done, len(texts), ROWS_PER_CALL):
            batch = texts[first : first + ROWS_PER_CALL]
            out.write(model.encode(batch).astype("<f4").tobytes())
            out.flush()
            end = first + len(batch)
            print(f"{end} of {len(texts)} rows, {(end - done) / (time.monotonic() - start):.0f} rows/s", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
