package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import io.qdrant.client.QdrantClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.qdrant.QdrantVectorStore;

class SpringAiTest {
    private static final String DOG = "A puppy chases a ball";
    private static final String BANK = "The bank raised interest rates";
    private static final String SOUP = "Simmer the soup for an hour";

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void storeAddsSearchesFiltersAndDeletes(int nodes) throws Exception {
        try (QdrantClient client = ProcessCluster.shared(nodes).qdrant(nodes)) {
            QdrantVectorStore store = QdrantVectorStore.builder(client, new Model())
                    .collectionName("spring")
                    .initializeSchema(true)
                    .build();
            store.afterPropertiesSet();
            store.afterPropertiesSet(); // A restarted application finds its collection.
            Document dog = new Document(DOG, Map.of("topic", "pets", "year", 2020));
            store.add(List.of(
                    dog,
                    new Document(BANK, Map.of("topic", "money", "year", 2024)),
                    new Document(SOUP, Map.of("topic", "food"))));

            assertThat(store.similaritySearch(SearchRequest.builder()
                            .query("a dog playing")
                            .similarityThreshold(0.3)
                            .build()))
                    .singleElement()
                    .satisfies(found -> {
                        assertThat(found.getId()).isEqualTo(dog.getId());
                        assertThat(found.getMetadata())
                                .containsEntry("topic", "pets")
                                .containsEntry("year", 2020L);
                    });
            assertThat(matching(store, "topic == 'food' || year > 2020")).containsExactlyInAnyOrder(SOUP, BANK);
            assertThat(matching(store, "topic in ['pets', 'money'] && year <= 2020"))
                    .containsExactly(DOG);
            assertThat(matching(store, "topic nin ['pets', 'money']")).containsExactly(SOUP);

            store.delete(List.of(dog.getId()));
            store.delete("year == 2024");
            assertThat(matching(store, "topic != 'other'")).containsExactly(SOUP);
        }
    }

    private static Stream<String> matching(QdrantVectorStore store, String filter) {
        return store
                .similaritySearch(SearchRequest.builder()
                        .query(String.join(". ", DOG, BANK, SOUP))
                        .filterExpression(filter)
                        .build())
                .stream()
                .map(Document::getText);
    }

    private static final class Model implements EmbeddingModel {
        @Override
        public EmbeddingResponse call(EmbeddingRequest request) {
            List<Embedding> embeddings = new ArrayList<>();
            for (String text : request.getInstructions()) {
                embeddings.add(new Embedding(MiniLm.MODEL.embed(text).content().vector(), embeddings.size()));
            }
            return new EmbeddingResponse(embeddings);
        }

        @Override
        public float[] embed(Document document) {
            return embed(document.getText());
        }
    }
}
