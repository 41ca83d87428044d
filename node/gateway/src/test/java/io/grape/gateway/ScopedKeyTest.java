package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.feed.Change;
import io.grape.codecs.Role;
import io.grape.model.Point;
import io.grape.model.json.Trees;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.Metric;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ScopedKeyTest {
    @TempDir
    private static Path directory;

    private static TestCluster cluster;
    private static GrapeClient admin;
    private static GrapeClient tenant;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(directory, 1, true);
        admin = connect(cluster.key(Role.ADMIN));
        tenant = connect(cluster.scopedKey());
        admin.createCollection("theirs", 1, Metric.DOT).upsert(Point.of(1, new float[] {1}));
        tenant.createCollection("mine", 1, Metric.DOT).upsert(Point.of(1, new float[] {1}, Map.of("a", 1)));
        admin.updateAliases(AliasAction.create("mine-outward", "theirs"), AliasAction.create("inward", "mine"));
    }

    private static GrapeClient connect(String key) {
        return GrapeClient.connect(cluster.node(0)
                .clientConfig()
                .credentials(key.getBytes(StandardCharsets.US_ASCII))
                .build());
    }

    @AfterAll
    static void stop() {
        CloseHelper.closeAll(tenant, admin, cluster);
    }

    @Test
    void onlyRoutesAboutCollectionsAdmitScopedKeys() {
        String aboutCollections = "/(collections|aliases|relay|grape/v1/(caller|collections|dropped|filter|openapi)).*";
        assertThat(cluster.routes())
                .filteredOn(route -> route.role() != null)
                .allSatisfy(route -> assertThat(route.access().allowsScopedKeys())
                        .as(route.path())
                        .isEqualTo(route.path().matches(aboutCollections)));
    }

    @Test
    void undropNeedsBothNamesInScope() {
        for (String name : List.of("mine-dropped", "theirs-dropped")) {
            admin.createCollection(name, 1, Metric.DOT).upsert(Point.of(1, new float[] {1}));
            admin.dropCollection(name);
        }
        assertThat(tenant.listDroppedCollections())
                .map(CollectionInfo::name)
                .contains("mine-dropped")
                .doesNotContain("theirs-dropped");
        assertThatThrownBy(() -> tenant.undropCollection("theirs-dropped", "mine-now"))
                .hasMessageContaining("limited to");
        assertThatThrownBy(() -> tenant.undropCollection("mine-dropped", "other"))
                .hasMessageContaining("limited to");
        assertThat(tenant.undropCollection("mine-dropped", "mine-again").count().points())
                .isOne();
        tenant.dropCollectionPermanently("mine-again");
    }

    @Test
    void lookupsAndAliasesStayInScope() {
        Map.of("mine", 200, "inward", 200, "mine-absent", 404, "theirs", 403, "mine-outward", 403, "absent", 403)
                .forEach((name, status) -> assertThat(List.of(
                                send("GET", "/collections/" + name + "/points/1", ""),
                                send(
                                        "POST",
                                        "/collections/mine/points/query",
                                        "{'query':1,'lookup_from':{'collection':'" + name + "'}}"),
                                send(
                                        "POST",
                                        "/collections/mine/points/query/groups",
                                        "{'query':[1],'group_by':'a','with_lookup':'" + name + "'}")))
                        .map(HttpResponse::statusCode)
                        .as(name)
                        .containsOnly(status));
    }

    @Test
    void knowingAnIdOrChangingANameGainsNothing() {
        CollectionInfo theirs = admin.fixedCollection("theirs").info();
        List<Runnable> attempts = List.of(
                () -> tenant.collection(theirs)
                        .withConsistency(Consistency.LOCAL)
                        .query(QueryRequest.nearest(1).limit(1)),
                () -> tenant.collection(theirs).delete(1),
                () -> tenant.collection(theirs)
                        .withConsistency(Consistency.LOCAL)
                        .count(),
                () -> tenant.collection(theirs).rename("mine-now"),
                () -> tenant.collection("mine").rename("other"),
                () -> tenant.updateAliases(AliasAction.create("mine-now", "theirs")),
                () -> tenant.updateAliases(AliasAction.create("other", "mine")),
                () -> tenant.updateAliases(AliasAction.rename("inward", "mine-now")),
                () -> tenant.updateAliases(AliasAction.delete("inward")),
                () -> tenant.updateAliases(AliasAction.delete("mine-outward")),
                () -> tenant.updateAliases(AliasAction.create("mine-outward", "mine")),
                () -> tenant.updateAliases(AliasAction.rename("mine-outward", "mine-now")),
                () -> tenant.createCollection("mine-outward", 1, Metric.DOT),
                () -> tenant.createCollection("_restoring-1@mine", 1, Metric.DOT),
                () -> tenant.createCollection("_restoring-@theirs", 1, Metric.DOT),
                () -> tenant.bulk().publish(theirs, "mine", List.of(), true),
                () -> tenant.bulk().publish(tenant.fixedCollection("mine").info(), "theirs", List.of(), true),
                () -> tenant.bulk()
                        .publish(tenant.fixedCollection("mine").info(), "mine", List.of("mine-outward"), true),
                () -> tenant.admin().drain(0),
                tenant::status);
        assertThat(attempts)
                .allSatisfy(attempt ->
                        assertThatThrownBy(attempt::run).hasMessageContaining("limited to the collections [mine*]"));
        tenant.updateAliases(AliasAction.create("mine-too", "mine"));
    }

    @Test
    void recoveryNeedsBothTheSourceAndTheTargetInScope() throws IOException {
        Path mine = snapshot(cluster.scopedKey(), "mine");
        Path theirs = snapshot(cluster.key(Role.ADMIN), "theirs");
        assertThat(List.of(
                        recover("theirs", mine),
                        recover("mine-copy", theirs),
                        recover("mine-copy", theirs.resolveSibling("absent.snapshot")),
                        recover("mine-copy", Files.copy(theirs, mine.resolveSibling("moved.snapshot"))),
                        recover("mine-copy", Files.copy(mine, mine.getParent().resolveSibling("loose.snapshot"))),
                        // The alias "inward" is out of scope.
                        recover("mine", mine)))
                .containsOnly(403);

        assertThat(List.of(recover("mine-copy", mine), recover("mine-copy", mine)))
                .containsOnly(200);
        assertThat(tenant.collection("mine-copy").count().points()).isEqualTo(1);
        tenant.dropCollection("mine-copy");
    }

    @Test
    void repeatedRecoveryRemovesWhatAnInterruptedOneLeft() {
        Path file = snapshot(cluster.scopedKey(), "mine");
        // The target is absent in the first round, and exists in the second.
        for (String alias : List.of("mine-first", "mine-second")) {
            tenant.createCollection("_restoring-@mine-again", 1, Metric.DOT);
            assertThat(recover("mine-again", file)).isEqualTo(200);
            tenant.updateAliases(AliasAction.create(alias, "mine-again"));
            assertThat(admin.listCollections()).noneMatch(info -> info.name().startsWith("_"));
        }
        assertThat(tenant.fixedCollection("mine-again").info().aliases())
                .containsExactlyInAnyOrder("mine-first", "mine-second");
        tenant.dropCollection("mine-again");
    }

    private static Path snapshot(String key, String collection) {
        String body = cluster.send(cluster.gateway(0), key, "POST", "/collections/" + collection + "/snapshots", "")
                .body();
        String name = Trees.fromJson(body).at("/result/name").asString();
        return cluster.host(0).snapshotDirectory().resolve(collection).resolve(name);
    }

    private static int recover(String target, Path file) {
        return send("PUT", "/collections/" + target + "/snapshots/recover", "{'location':'" + file.toUri() + "'}")
                .statusCode();
    }

    @Test
    void cachedNameFollowsARenameOutOfScope() {
        tenant.createCollection("mine-live", 1, Metric.DOT);
        CollectionClient live = tenant.collection("mine-live");
        live.upsert(Point.of(1));
        admin.collection("mine-live").rename("archived");
        admin.createCollection("mine-live", 1, Metric.DOT);
        assertThat(live.count().points()).isZero();
    }

    @Test
    void changeFeedOmitsOtherCollections() {
        assertThat(changedCollections(admin))
                .contains(admin.fixedCollection("theirs").info().id());
        Set<Integer> changed = new HashSet<>(changedCollections(tenant));
        tenant.listDroppedCollections().forEach(own -> changed.remove(own.id()));
        assertThat(changed).containsOnly(admin.fixedCollection("mine").info().id());
    }

    private static List<Integer> changedCollections(GrapeClient client) {
        return client.groupIds().stream()
                .filter(group -> group > 0)
                .flatMap(group -> client.changes(new Position(group, 1)).poll(Duration.ZERO).stream())
                .map(Change::collectionId)
                .toList();
    }

    private static HttpResponse<String> send(String method, String path, String body) {
        return cluster.send(cluster.gateway(0), cluster.scopedKey(), method, path, body.replace('\'', '"'));
    }
}
