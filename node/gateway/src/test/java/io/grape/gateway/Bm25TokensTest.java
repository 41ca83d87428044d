package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.codecs.FeatureVersion;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.json.Trees;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.VectorSpec;
import io.grape.platform.testing.Wait;
import java.util.List;
import org.junit.jupiter.api.Test;

class Bm25TokensTest {
    /** Qdrant's token for "adding" is "ad". Release 0.4.0 has "add". */
    private static final Vector COPIED = Vector.sparse(new int[] {1271291307}, new float[] {1});

    private final TestCluster cluster = TestCluster.shared();

    @Test
    void newVectorHasOnlyQdrantsTokensAndAnOlderOneFindsBothKinds() {
        try (GrapeClient client =
                GrapeClient.connect(cluster.node(0).clientConfig().build())) {
            Wait.until(
                    "the latest feature version",
                    () -> client.admin().status().groups().stream()
                            .allMatch(group -> group.featureVersion() == FeatureVersion.LATEST));
            CollectionClient collection = client.createCollection(
                    "bm25-tokens",
                    CollectionSchema.empty()
                            .withVector("new", VectorSpec.bm25())
                            .withVector("old", Bm25Tokens.LEGACY.asDefaultFor(VectorSpec.bm25())));
            List<Vector> vectors = List.of(Vector.text("adding"), COPIED, Vector.text("add"));
            for (int id = 0; id < vectors.size(); id++) {
                collection.upsert(Point.of(id).vector("new", vectors.get(id)).vector("old", vectors.get(id)));
            }
        }
        assertThat(find("new", "adding")).containsExactlyInAnyOrder(0, 1);
        assertThat(find("old", "adding")).containsExactlyInAnyOrder(0, 1, 2);
        assertThat(find("old", "add")).containsExactlyInAnyOrder(0, 2);
        assertThat(cluster.send("GET", "/collections/bm25-tokens", "").body())
                .contains("sparse_vectors")
                .doesNotContain(Bm25Tokens.OPTION);
    }

    private List<Integer> find(String vector, String text) {
        String query =
                "{\"using\":\"%s\",\"query\":{\"text\":\"%s\",\"model\":\"qdrant/bm25\"}}".formatted(vector, text);
        return Trees.fromJson(cluster.send("POST", "/collections/bm25-tokens/points/query", query)
                        .body())
                .at("/result/points")
                .valueStream()
                .map(point -> point.path("id").asInt())
                .toList();
    }
}
