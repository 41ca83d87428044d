package io.grape.integrations;

import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.store.embedding.EmbeddingStoreWithFilteringIT;
import dev.langchain4j.store.embedding.filter.Filter;
import dev.langchain4j.store.embedding.filter.comparison.IsGreaterThan;
import dev.langchain4j.store.embedding.filter.comparison.IsGreaterThanOrEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsIn;
import dev.langchain4j.store.embedding.filter.comparison.IsLessThan;
import dev.langchain4j.store.embedding.filter.comparison.IsLessThanOrEqualTo;
import dev.langchain4j.store.embedding.filter.comparison.IsNotIn;
import dev.langchain4j.store.embedding.qdrant.QdrantEmbeddingStore;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.grpc.Collections;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(ints = {1, 3})
class LangChain4jFilteringTest extends EmbeddingStoreWithFilteringIT {
    private static QdrantEmbeddingStore store;

    @Parameter
    int nodes;

    @BeforeParameterizedClassInvocation
    static void connect(int nodes) throws Exception {
        QdrantClient client = ProcessCluster.shared(nodes).qdrant(nodes);
        client.createCollectionAsync(
                        "filtering",
                        Collections.VectorParams.newBuilder()
                                .setSize(MiniLm.MODEL.dimension())
                                .setDistance(Collections.Distance.Cosine)
                                .build())
                .get();
        store = QdrantEmbeddingStore.builder()
                .client(client)
                .collectionName("filtering")
                .build();
    }

    @AfterParameterizedClassInvocation
    static void disconnect() {
        store.close();
    }

    @Override
    @ParameterizedTest
    @MethodSource("positiveCases")
    protected void should_filter_by_metadata(Filter filter, List<Metadata> matching, List<Metadata> others) {
        super.should_filter_by_metadata(filter, matching, others);
    }

    static Stream<Arguments> positiveCases() {
        return EmbeddingStoreWithFilteringIT.should_filter_by_metadata().filter(test -> isExpressible(test.get()[0]));
    }

    @Override
    @ParameterizedTest
    @MethodSource("negatedCases")
    protected void should_filter_by_metadata_not(Filter filter, List<Metadata> matching, List<Metadata> others) {
        super.should_filter_by_metadata_not(filter, matching, others);
    }

    static Stream<Arguments> negatedCases() {
        return EmbeddingStoreWithFilteringIT.should_filter_by_metadata_not()
                .filter(test -> isExpressible(test.get()[0]))
                .map(LangChain4jFilteringTest::withQdrantExcept);
    }

    /**
     * The store rejects ranges of strings and lists of floats without sending a request. It also writes the float 1.1
     * as 1.100000023841858, but sends it as 1.1 in a bound.
     */
    private static boolean isExpressible(Object filter) {
        return switch (filter) {
            case IsGreaterThan range -> range.comparisonValue() instanceof Number bound && !(bound instanceof Float);
            case IsGreaterThanOrEqualTo range -> range.comparisonValue() instanceof Number;
            case IsLessThan range -> range.comparisonValue() instanceof Number;
            case IsLessThanOrEqualTo range ->
                range.comparisonValue() instanceof Number bound && !(bound instanceof Float);
            case IsIn list -> hasNoFloats(list.comparisonValues());
            case IsNotIn list -> hasNoFloats(list.comparisonValues());
            default -> true;
        };
    }

    private static boolean hasNoFloats(Collection<?> values) {
        return values.stream().noneMatch(value -> value instanceof Float || value instanceof Double);
    }

    /** The store sends "not in" as {@code except}, which in Qdrant does not match a point that lacks the key. */
    private static Arguments withQdrantExcept(Arguments test) {
        if (!(test.get()[0] instanceof IsNotIn notIn)) {
            return test;
        }
        List<Object> matching = new ArrayList<>();
        List<Object> others = new ArrayList<>((List<?>) test.get()[2]);
        for (Object metadata : (List<?>) test.get()[1]) {
            (((Metadata) metadata).containsKey(notIn.key()) ? matching : others).add(metadata);
        }
        return Arguments.of(notIn, matching, others);
    }

    @Override
    protected boolean supportsContains() {
        return true;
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
