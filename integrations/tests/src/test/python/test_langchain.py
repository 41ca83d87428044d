"""LangChain's Qdrant store under LangChain's standard tests."""

import uuid

import pytest
from langchain_core.documents import Document
from langchain_qdrant import QdrantVectorStore
from langchain_tests.integration_tests import VectorStoreIntegrationTests
from qdrant_client import QdrantClient, models


def point_id(document_id: str) -> str:
    return str(uuid.uuid5(uuid.NAMESPACE_OID, document_id))


class StandardStore(QdrantVectorStore):
    """The standard tests use any string as an id, and expect it in Document.id. Qdrant's ids are UUIDs, and its store returns metadata."""

    def add_texts(self, texts, metadatas=None, ids=None, **kwargs):
        texts = list(texts)
        ids = [given or str(uuid.uuid4()) for given in ids or [None] * len(texts)]
        metadatas = [metadata | {"given_id": given} for metadata, given in zip(metadatas or [{}] * len(texts), ids, strict=True)]
        super().add_texts(texts, metadatas, [point_id(given) for given in ids], **kwargs)
        return ids

    def delete(self, ids=None, **kwargs):
        return super().delete([point_id(given) for given in ids], **kwargs)

    def get_by_ids(self, ids, /):
        return super().get_by_ids([point_id(given) for given in ids])

    @classmethod
    def _document_from_point(cls, point, _collection, content_key, metadata_key):
        metadata = dict(point.payload[metadata_key])
        return Document(point.payload[content_key], id=metadata.pop("given_id"), metadata=metadata)


class TestQdrantVectorStore(VectorStoreIntegrationTests):
    @pytest.fixture
    def vectorstore(self, nodes, protocol, name):
        client = QdrantClient(**nodes[-1].options(protocol))
        embeddings = self.get_embeddings()
        client.create_collection(name, models.VectorParams(size=embeddings.size, distance=models.Distance.COSINE))
        yield StandardStore(client, name, embeddings)
        client.close()
