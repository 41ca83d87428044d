"""LlamaIndex's Qdrant store."""

import uuid

import pytest
from llama_index.core.schema import NodeRelationship, RelatedNodeInfo, TextNode
from llama_index.core.vector_stores import MetadataFilter, MetadataFilters, VectorStoreQuery
from llama_index.vector_stores.qdrant import QdrantVectorStore
from qdrant_client import AsyncQdrantClient, QdrantClient

FILMS = [("Alien", 1979, [1.0, 0.0]), ("Blade Runner", 1982, [0.9, 0.3]), ("Amelie", 2001, [0.0, 1.0])]


def chunks() -> list[TextNode]:
    return [
        TextNode(
            id_=str(uuid.uuid5(uuid.NAMESPACE_OID, title)),
            text=title,
            embedding=embedding,
            metadata={"title": title, "year": year},
            relationships={NodeRelationship.SOURCE: RelatedNodeInfo(node_id=f"film-{year}")},
        )
        for title, year, embedding in FILMS
    ]


def search(*filters: MetadataFilter, **options) -> VectorStoreQuery:
    return VectorStoreQuery([1.0, 0.0], similarity_top_k=3, filters=MetadataFilters(filters=list(filters)), **options)


def titles(result) -> list[str]:
    return [node.text for node in result.nodes]


@pytest.mark.parametrize(
    ("key", "operator", "value", "expected"),
    [
        ("year", ">", 1980, ["Blade Runner", "Amelie"]),
        ("title", "!=", "Alien", ["Blade Runner", "Amelie"]),
        ("title", "in", ["Amelie", "Alien"], ["Alien", "Amelie"]),
        ("title", "text_match", "Runner", ["Blade Runner"]),
    ],
)
def test_search_applies_its_filter(nodes, protocol, name, key, operator, value, expected):
    QdrantVectorStore(name, QdrantClient(**nodes[0].options(protocol))).add(chunks())
    store = QdrantVectorStore(name, QdrantClient(**nodes[-1].options(protocol)))

    assert titles(store.query(search(MetadataFilter(key=key, operator=operator, value=value)))) == expected


def test_hybrid_search_finds_a_keyword(nodes, protocol, name):
    def encode(texts: list[str]):
        return [[len(text)] for text in texts], [[1.0] for _ in texts]

    client = QdrantClient(**nodes[-1].options(protocol))
    store = QdrantVectorStore(
        name, client, enable_hybrid=True, sparse_doc_fn=lambda _: encode([t for t, *_ in FILMS]), sparse_query_fn=encode
    )
    store.add(chunks())

    assert titles(store.query(search(query_str="Amelie", mode="sparse"))) == ["Amelie"]
    assert len(store.query(search(query_str="Amelie", mode="hybrid")).nodes) == 3


async def test_asynchronous_store_deletes_a_document(nodes, protocol, name):
    store = QdrantVectorStore(name, aclient=AsyncQdrantClient(**nodes[-1].options(protocol)))
    await store.async_add(chunks())

    await store.adelete("film-1979")

    assert titles(await store.aquery(search())) == ["Blade Runner", "Amelie"]
