package io.grape.integrations;

import static io.qdrant.client.ConditionFactory.matchKeyword;
import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.QueryFactory.nearest;
import static io.qdrant.client.ValueFactory.value;
import static io.qdrant.client.VectorsFactory.vectors;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.qdrant.client.QdrantClient;
import io.qdrant.client.grpc.Collections;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Points;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes go through the first node, and each read immediately follows through the last. */
class QdrantJavaClientTest {
    private static final Collections.VectorParams PLANE = Collections.VectorParams.newBuilder()
            .setSize(2)
            .setDistance(Collections.Distance.Euclid)
            .build();
    private static final Common.Filter ODD =
            Common.Filter.newBuilder().addMust(matchKeyword("parity", "odd")).build();

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void readsSeeEveryCompletedWrite(int nodes) throws Exception {
        String name = "java-points";
        try (QdrantClient writer = ProcessCluster.shared(nodes).qdrant(1);
                QdrantClient reader = ProcessCluster.shared(nodes).qdrant(nodes)) {
            writer.createCollectionAsync(name, PLANE).get();
            // About 6 MB, which exceeds the default message limit of grpc-java.
            writer.upsertAsync(
                            name,
                            IntStream.range(0, 600)
                                    .mapToObj(QdrantJavaClientTest::point)
                                    .toList())
                    .get();
            assertThat(reader.countAsync(name).get()).isEqualTo(600);
            assertThat(reader.queryAsync(Points.QueryPoints.newBuilder()
                                    .setCollectionName(name)
                                    .setQuery(nearest(10.5f, 0f))
                                    .setFilter(ODD)
                                    .setLimit(3)
                                    .build())
                            .get())
                    .map(hit -> hit.getId().getNum() + "@" + hit.getScore())
                    .containsExactly("11@0.5", "9@1.5", "13@2.5");

            writer.createPayloadIndexAsync(
                            name, "parity", Collections.PayloadSchemaType.Keyword, null, true, null, null)
                    .get();
            writer.setPayloadAsync(name, Map.of("parity", value("odd")), id(0), true, null, null)
                    .get();
            assertThat(reader.facetAsync(Points.FacetCounts.newBuilder()
                                    .setCollectionName(name)
                                    .setKey("parity")
                                    .build())
                            .get())
                    .map(Points.FacetHit::getCount)
                    .containsExactly(301L, 299L);

            writer.deleteAsync(name, ODD).get();
            Points.ScrollResponse page = reader.scrollAsync(Points.ScrollPoints.newBuilder()
                            .setCollectionName(name)
                            .setLimit(1)
                            .build())
                    .get();
            assertThat(page.getResult(0).getPayloadMap()).isEqualTo(point(2).getPayloadMap());
            assertThat(page.getNextPageOffset()).isEqualTo(id(4));
            assertThat(reader.getCollectionInfoAsync(name).get().getPointsCount())
                    .isEqualTo(299);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void otherNodesFollowChangesOfTheCatalog(int nodes) throws Exception {
        String name = "java-catalog";
        try (QdrantClient writer = ProcessCluster.shared(nodes).qdrant(1);
                QdrantClient reader = ProcessCluster.shared(nodes).qdrant(nodes)) {
            assertThat(reader.collectionExistsAsync(name).get()).isFalse();
            writer.createCollectionAsync(name, PLANE.toBuilder().setSize(5).build())
                    .get();
            assertThat(reader.listCollectionsAsync().get()).contains(name);
            assertThat(reader.countAsync(name).get()).isZero();

            writer.recreateCollectionAsync(name, PLANE).get();
            reader.upsertAsync(name, List.of(point(1))).get();
            writer.createAliasAsync("java-alias", name).get();
            assertThat(reader.countAsync("java-alias").get()).isOne();
            assertThat(reader.getCollectionInfoAsync(name)
                            .get()
                            .getConfig()
                            .getParams()
                            .getVectorsConfig()
                            .getParams())
                    .isEqualTo(PLANE);

            writer.deleteCollectionAsync(name).get();
            assertThatThrownBy(() -> reader.countAsync("java-alias").get()).hasMessageContaining("NOT_FOUND");
        }
    }

    private static Points.PointStruct point(int number) {
        return Points.PointStruct.newBuilder()
                .setId(id(number))
                .setVectors(vectors((float) number, 0f))
                .putPayload("parity", value(number % 2 == 0 ? "even" : "odd"))
                .putPayload("text", value("x".repeat(10_000)))
                .build();
    }
}
