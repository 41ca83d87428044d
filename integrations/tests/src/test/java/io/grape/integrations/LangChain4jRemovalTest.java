package io.grape.integrations;

import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.store.embedding.EmbeddingStoreWithRemovalIT;
import dev.langchain4j.store.embedding.qdrant.QdrantEmbeddingStore;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.grpc.Collections;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(ints = {1, 3})
class LangChain4jRemovalTest extends EmbeddingStoreWithRemovalIT {
    private static QdrantEmbeddingStore store;

    @Parameter
    int nodes;

    @BeforeParameterizedClassInvocation
    static void connect(int nodes) throws Exception {
        QdrantClient client = ProcessCluster.shared(nodes).qdrant(nodes);
        client.createCollectionAsync(
                        "removal",
                        Collections.VectorParams.newBuilder()
                                .setSize(MiniLm.MODEL.dimension())
                                .setDistance(Collections.Distance.Cosine)
                                .build())
                .get();
        store = QdrantEmbeddingStore.builder()
                .client(client)
                .collectionName("removal")
                .build();
    }

    @AfterParameterizedClassInvocation
    static void disconnect() {
        store.close();
    }

    @AfterEach
    void clear() {
        store.clearStore();
    }

    @Override
    protected QdrantEmbeddingStore embeddingStore() {
        return store;
    }

    @Override
    protected EmbeddingModel embeddingModel() {
        return MiniLm.MODEL;
    }
}
