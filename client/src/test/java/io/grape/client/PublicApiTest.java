package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Pins the public surface. A change here belongs in the changelog. */
class PublicApiTest {
    private static final String ROOT = "io.grape.client.";
    private static final Pattern INTERNAL = Pattern.compile("client\\.internal\\.");

    @Test
    void onlyTheListedTypesArePublic() throws Exception {
        assertThat(publicTypes().stream()
                        .filter(type -> !type.isMemberClass())
                        .map(type -> type.getName().substring(ROOT.length())))
                .containsExactlyInAnyOrder(words("""
                GrapeClient ClientConfig RetryAdvice CollectionClient CallbackClient ChangeFeed
                BulkClient BatchIngestor SequencedWrites RowTransfer ClusterSnapshot ClusterAdmin ShardAdmin NodeClient
                TextEmbedder LayoutChange Retries PastCollection collection.History
                collection.CollectionInfo collection.Consistency collection.Position collection.QueryResult collection.QueryOutcome
                collection.GroupPlan collection.ScrollPage collection.CountResult collection.WriteResult
                collection.UpdateException bulk.PointBatch bulk.EncodedRow feed.Change feed.ChangesPage
                callback.WriteCallback callback.SearchCallback callback.GetCallback callback.Cancellable
                callback.HitCursor callback.PointCursor callback.SearchOptions callback.GetOptions callback.IdList
                callback.ReplyCursor
                admin.ClusterStatus admin.NodeStatus admin.Rebalance admin.ReplicaPlacement admin.CompactionResult
                admin.PurgeResult
                """));
    }

    @Test
    void noSignatureMentionsAnInternalType() throws Exception {
        for (Class<?> type : publicTypes()) {
            assertThat(Stream.of(type.getMethods()).map(Method::toGenericString))
                    .noneMatch(INTERNAL.asPredicate());
            assertThat(Stream.of(type.getConstructors()).map(Constructor::toGenericString))
                    .noneMatch(INTERNAL.asPredicate());
            assertThat(Stream.of(type.getFields()).map(Field::toGenericString)).noneMatch(INTERNAL.asPredicate());
        }
    }

    @Test
    void dataOperationsAreInTheCollectionApiInBothStyles() {
        for (String name : words(
                "query queryBatch queryGroups retrieve scroll count indexedPoints facet matrix upsert update delete")) {
            assertThat(CollectionClient.class).hasPublicMethods(name, name + "Async");
        }
        assertThat(Stream.of(GrapeClient.class, NodeClient.class)
                        .flatMap(type -> Stream.of(type.getMethods()))
                        .map(Method::toGenericString))
                .noneMatch(
                        Pattern.compile("Hit|\\.Point|Result|(float|long)\\[").asPredicate());
    }

    private static String[] words(String text) {
        return text.split("\\s+");
    }

    private static List<Class<?>> publicTypes() throws Exception {
        Path classes = Path.of(GrapeClient.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<Class<?>> types = new ArrayList<>();
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".class")).toList()) {
                String name = classes.relativize(file)
                        .toString()
                        .replace(".class", "")
                        .replace(File.separatorChar, '.');
                if (!INTERNAL.matcher(name).find()
                        && Modifier.isPublic(Class.forName(name).getModifiers())) {
                    types.add(Class.forName(name));
                }
            }
        }
        return types;
    }
}
