"""Haystack's Qdrant store under Haystack's standard tests, and its retrievers."""

import pytest
from haystack import Document
from haystack.dataclasses import SparseEmbedding
from haystack.document_stores.errors import DuplicateDocumentError
from haystack.document_stores.types import DuplicatePolicy
from haystack.testing.document_store import DocumentStoreBaseExtendedTests
from haystack_integrations.components.retrievers.qdrant import QdrantHybridRetriever
from haystack_integrations.document_stores.qdrant import QdrantDocumentStore

# The store cannot express None, raises another type of error, and translates NOT of two conditions as NOR. These tests
# therefore fail in the client's local mode too.
UNSUPPORTED = ("_with_none", "test_missing_top_level_operator_key", "test_not_operator")


@pytest.fixture(autouse=True)
def skip_unsupported(request):
    if request.node.name.endswith(UNSUPPORTED):
        pytest.skip("a limitation of qdrant-haystack")


class TestQdrantDocumentStore(DocumentStoreBaseExtendedTests):
    @pytest.fixture
    def document_store(self, nodes, name):
        return QdrantDocumentStore(**nodes[-1].options("rest"), index=name, return_embedding=True, progress_bar=False)

    def assert_documents_are_equal(self, received, expected):
        """Qdrant returns documents in id order, and normalizes their embeddings."""

        def contents(documents):
            return {document.id: (document.content, document.meta) for document in documents}

        assert contents(received) == contents(expected)

    def test_write_documents(self, document_store):
        documents = [Document(id="1")]
        assert document_store.write_documents(documents) == 1
        with pytest.raises(DuplicateDocumentError):
            document_store.write_documents(documents, DuplicatePolicy.FAIL)


def test_hybrid_retriever_fuses_both_rankings(nodes, protocol, name):
    store = QdrantDocumentStore(**nodes[-1].options(protocol), index=name, embedding_dim=2, use_sparse_embeddings=True)
    store.write_documents(
        [
            Document(content="dense only", embedding=[1.0, 0.0], sparse_embedding=SparseEmbedding([1], [1.0])),
            Document(content="both", embedding=[0.9, 0.1], sparse_embedding=SparseEmbedding([2], [1.0])),
        ]
    )

    found = QdrantHybridRetriever(store).run([1.0, 0.0], SparseEmbedding([2], [1.0]))["documents"]

    assert [document.content for document in found] == ["both", "dense only"]
