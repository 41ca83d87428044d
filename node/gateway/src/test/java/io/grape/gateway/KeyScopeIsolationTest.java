package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.model.Point;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.SchemaChange;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The attacks with a scoped admin key, which can also create, drop and maintain collections. */
@Tag("extended")
class KeyScopeIsolationTest extends ScopeIsolationTest {
    @Override
    String credential(TestCluster cluster) {
        return cluster.scopedKey();
    }

    @Test
    void permittedMaintenanceLeavesOthersAlone() {
        CollectionClient mine = scopes.attacker.collection("mine");
        mine.compact();
        mine.rebuild();
        scopes.assertHarmless("maintenance", "");
    }

    @Test
    void deniedPurgeRemovesNothing() {
        createWithAPoint(scopes, "mine-purged");
        scopes.attacker.dropCollection("mine-purged");

        for (String name : List.of("mine-purged", "mine-absent")) {
            assertThatThrownBy(() -> scopes.attacker.admin().purge(name)).hasMessageContaining("without a scope");
        }

        assertThat(scopes.attacker.listDroppedCollections())
                .map(CollectionInfo::name)
                .contains("mine-purged");
        scopes.assertHarmless("purges", "");
    }

    @Test
    void undropRevivesNoAliasOutsideTheScope() {
        createWithAPoint(scopes, "mine-aliased");
        scopes.admin.updateAliases(AliasAction.create("theirs-former", "mine-aliased"));
        scopes.attacker.dropCollection("mine-aliased");

        assertThatThrownBy(() -> scopes.attacker.undropCollection("mine-aliased", "mine-aliased"))
                .hasMessageContaining("--as");
        assertThat(scopes.attacker
                        .undropCollection("mine-aliased", "mine-back")
                        .count()
                        .points())
                .isOne();
        scopes.assertHarmless("undrop", "");
    }

    @Test
    void temporaryCollectionFailsOnlyThePurgeOfItsOwnName(@TempDir Path directory) {
        try (var own = new TwoScopes(directory, "{}", this::credential)) {
            createWithAPoint(own, "_restoring-@mine-x");

            own.admin.createCollection("other", 1, Metric.DOT);
            assertThat(own.admin.admin().purge("other").collectionExists()).isTrue();
            assertThatThrownBy(() -> own.admin.admin().purge("mine-x")).hasMessageContaining("incomplete");
        }
    }

    @Test
    @Tag("extended")
    void dropsEvictOnlyTheOwnScratchCollections(@TempDir Path directory) {
        try (var own = new TwoScopes(directory, "{}", this::credential)) {
            List<CollectionInfo> created = IntStream.range(0, 24)
                    .mapToObj(i -> createWithAPoint(own, "mine-" + i))
                    .toList();
            RequestRouter router = routerOf(own.attacker);

            assertThat(failuresOfConcurrent(
                            router,
                            created.stream().map(info -> router.request().dropCollection(info, false))))
                    .isEmpty();

            for (int i = 0; i < 110; i++) {
                own.attacker.dropCollection(
                        createWithAPoint(own, "mine-scratch").name());
            }

            assertThat(own.attacker.listDroppedCollections())
                    .map(CollectionInfo::name)
                    .hasSize(128)
                    .containsAll(created.stream().map(CollectionInfo::name).toList());
            own.assertVictimWorks();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, 900000, 12, bytes of collection definitions",
        "9000, 1, 14, values in metadata",
        "0, 0, 40, limits.max-collections"
    })
    void concurrentCreationsCannotFillTheCatalog(
            int values, int chars, int count, String limit, @TempDir Path directory) {
        try (var own = new TwoScopes(directory, "{max-collections: 32}", this::credential)) {
            CollectionSchema schema =
                    new SchemaChange.SetMetadata(TwoScopes.metadata(values, chars)).applyTo(CollectionSchema.empty());
            RequestRouter router = routerOf(own.attacker);

            List<String> failures = failuresOfConcurrent(
                    router,
                    IntStream.range(0, count)
                            .mapToObj(i -> router.request().createCollection("mine-" + i, schema, true)));

            own.assertVictimWorks();
            assertThat(failures).isNotEmpty().hasSizeLessThan(count).allMatch(message -> message.contains(limit));
            own.attacker.dropCollection("mine");
        }
    }

    private static List<String> failuresOfConcurrent(RequestRouter router, Stream<ClientRequest> requests) {
        return requests
                .map(request -> router.call(request, (_, _, _) -> "").exceptionally(Throwable::toString))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .filter(failure -> !failure.isEmpty())
                .toList();
    }

    private static CollectionInfo createWithAPoint(TwoScopes scopes, String name) {
        CollectionClient collection = scopes.attacker.createCollection(name, 1, Metric.DOT);
        collection.upsert(Point.of(1, new float[] {1}));
        return collection.info();
    }
}
