"""Records what Qdrant's BM25 computes, for QdrantTokensTest. Needs qdrant-edge-py and Debian's snowball-data.

Usage: record.py SNOWBALL_DATA WORDS_PER_LANGUAGE > samples.jsonl

The checked-in file has 60 words per language. To compare whole vocabularies, record 100000 into another file, and give the test its
path in the property grape.test.bm25.samples.
"""
import gzip
import json
import pathlib
import random
import sys

import qdrant_edge as edge

# Words that later versions of the stemmers, or other lists of stop words, treat differently.
KNOWN = {
    "arabic": "ليستأجروكم في هذا", "armenian": "և այդ", "danish": "0x0e00 og", "dutch": "de het",
    "english": "adding erring ebbed could won't i'm", "finnish": "2000 elysée garcía 555 arvioitaisiin rock'n'rollia ja",
    "french": "rétinoïque moëlle était", "german": "Aktuelle Lehrerinnen statuen Ergebnissen daß", "greek": "ίσα ΟΔΟΣ και",
    "hungarian": "mélyéből és", "italian": "divano che", "norwegian": "og ikke", "portuguese": "execução não",
    "romanian": "putinţă detaşamentele şi", "russian": "лёгкий овёс и", "spanish": "canción más", "swedish": "kuriöst och",
    "tamil": "ஒரு என்று", "turkish": "İzmir IŞIK allah'ım ları ve",
}
TEXT = "The Café's cafe\u0301 STRAẞE İzmir ΟΔΟΣ Σ ﬁn x² ½ Ⅷ 3.14 e-mail a_b parseURLs Œuvre Əǧ 東京タワー 𐐀𐐁 😀 theory a\u00a0b running"


def record(text, **options):
    config = dict(options)
    if "tokenizer" in config:
        config["tokenizer"] = getattr(edge.TokenizerType, config["tokenizer"].title())
    if "stemmer" in config:
        config["stemmer"] = edge.SnowballParams(getattr(edge.SnowballLanguage, config["stemmer"]["language"].title()))
    if "stopwords" in config:
        config["stopwords"] = edge.StopwordsSet(custom=set(config["stopwords"]["custom"]))
    model = edge.Bm25(edge.Bm25Config(**config))
    document = model.embed_document(text)
    print(json.dumps({
        "text": text, "options": options, "indices": document.indices, "sum": round(sum(document.values), 5),
        "query": model.embed_query(text).indices}, ensure_ascii=False, separators=(",", ":")))


random.seed(1)
for language, known in KNOWN.items():
    path = next(pathlib.Path(sys.argv[1], language).glob("voc.txt*"))
    words = (gzip.open if path.suffix == ".gz" else open)(path, "rt").read().split()
    words = known.split() + random.sample(words, min(len(words), int(sys.argv[2])))
    # Edge rejects a language that has no stop words, which a server accepts.
    rules = {"language": language} if language not in ("armenian", "tamil") else {
        "stemmer": {"type": "snowball", "language": language}, "stopwords": {"custom": []}}
    for start in range(0, len(words), 100):
        record(" ".join(words[start:start + 100]), **rules)
    record(known, tokenizer="whitespace", ascii_folding=True, **rules)
for language, text in {"eu": "eta etxeak", "ca": "d les cases", "id": "yang makanan", "ne": "छ घरहरू"}.items():
    record(text, language=language, tokenizer="whitespace")
for tokenizer in ("word", "whitespace", "prefix", "code"):
    for options in ({}, {"lowercase": False}, {"ascii_folding": True}, {"min_token_len": 3, "max_token_len": 5},
                    {"stopwords": {"custom": ["İZMIR", "ΟΔΟΣ"]}}):
        record(TEXT, tokenizer=tokenizer, **options)
