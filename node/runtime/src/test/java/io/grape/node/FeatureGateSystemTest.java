package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.RequestView;
import io.grape.model.json.CatalogCodec;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.VectorSpec;
import io.grape.node.config.CheckpointSettings;
import io.grape.platform.testing.Wait;
import io.grape.store.config.NodeLimits;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No content needs more than the baseline yet, so the nodes imitate a later release and the change declares its version. */
@Tag("extended")
class FeatureGateSystemTest {
    private static final int NEXT = FeatureVersion.LATEST + 1;
    private static final NodeEnvironment UPGRADED = TestEnvironments.withFeatureVersion(NEXT);

    @Test
    void schemaChangeIsRejectedUntilTheMemberThatItNamesIsUpgraded(@TempDir Path directory) throws Exception {
        try (TestNodes nodes = new TestNodes(directory, CheckpointSettings.defaults())) {
            nodes.start(1, NodeLimits.defaults(), UPGRADED);
            nodes.start(2, NodeLimits.defaults(), NodeEnvironment.DEFAULT);
            nodes.start(3, NodeLimits.defaults(), UPGRADED);
            try (GrapeClient client = nodes.connect(Duration.ofMinutes(1))) {
                CollectionClient films = client.createCollection("films", 2, Metric.DOT);

                assertThatThrownBy(() -> setDefaultEfUnderNextVersion(client, films.info()))
                        .hasMessageContainingAll("requires feature version " + NEXT, "upgrade or remove nodes [2]");
                assertThat(films.describe().schema().defaultEf()).isZero();

                nodes.stop(2);
                nodes.start(2, NodeLimits.defaults(), UPGRADED);
                Wait.until(
                        "the next version is active",
                        () -> client.admin().status().featureVersion() == NEXT);
                setDefaultEfUnderNextVersion(client, films.info());

                assertThat(films.describe().schema().defaultEf()).isEqualTo(7);
            }
        }
    }

    @Test
    void firstCollectionOfANewClusterGetsTheLatestDefaults(@TempDir Path directory) {
        try (TestNodes nodes = new TestNodes(directory, CheckpointSettings.defaults())) {
            nodes.startAll();
            try (GrapeClient client = nodes.connect(Duration.ofMinutes(1))) {
                CollectionSchema schema = CollectionSchema.of(2, Metric.DOT).withVector("words", VectorSpec.bm25());

                VectorSpec words = client.createCollection("first", schema)
                        .info()
                        .schema()
                        .column("words")
                        .spec();

                assertThat(Bm25Tokens.of(words)).isEqualTo(Bm25Tokens.QDRANT);
            }
        }
    }

    /** Overwrites the changes in a request that has room for them, as the API cannot express these. */
    private static void setDefaultEfUnderNextVersion(GrapeClient client, CollectionInfo collection)
            throws ReflectiveOperationException {
        Field field = GrapeClient.class.getDeclaredField("router");
        field.setAccessible(true);
        RequestRouter router = (RequestRouter) field.get(client);
        SchemaChange change = new SchemaChange.SetDefaultEf(7);
        List<SchemaChange> longer = List.of(change, change);
        int length = CatalogCodec.encodeChanges(longer).length();
        String declaring = "[" + NEXT + "," + CatalogCodec.encodeChanges(List.of(change)) + "]";

        ClientRequest request = router.request().alterCollection(collection, longer);
        RequestView frame = request.view();
        new UnsafeBuffer(frame.buffer())
                .putStringWithoutLengthAscii(
                        frame.offset() + frame.length() - length, declaring + " ".repeat(length - declaring.length()));
        router.await(request, ReplyDecoder::write);
    }
}
