package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Position;
import io.grape.codecs.Role;
import io.grape.model.Point;
import io.grape.model.json.Trees;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.Metric;
import io.grape.model.schema.SchemaChange;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A node with a victim, whose scope is {@code theirs*}, and an attacker, whose scope is {@code mine*}. The attacker knows the
 * victim's {@link #TARGETS}, but must never see the word {@link #SECRET}.
 */
public final class TwoScopes implements AutoCloseable {
    public static final String SECRET = "hidden";

    /** A collection, an alias, a dropped collection, a free name, a recovery's, and an alias in scope that leads outside. */
    public static final List<String> TARGETS =
            List.of("theirs", "theirs-alias", "theirs-dropped", "theirs-absent", "_restoring-@theirs", "mine-outward");

    public final TestCluster cluster;
    public final String credential;
    final GrapeClient admin;
    final GrapeClient victim;
    final GrapeClient attacker;
    final Path snapshot;
    private final List<Position> feedStarts = new ArrayList<>();
    private final Set<Integer> victimIds = new HashSet<>();
    private final String original;

    /** @param credentials gives the attacker's credential, which must be able to write to {@code mine} */
    public TwoScopes(Path directory, String limits, Function<TestCluster, String> credentials) {
        cluster = TestCluster.start(directory, 1, 3, true, limits);
        credential = credentials.apply(cluster);
        admin = connect(cluster.key(Role.ADMIN));
        victim = connect(cluster.neighbourKey());
        attacker = connect(credential);
        admin.createCollection("mine", 1, Metric.DOT).upsert(Point.of(1, new float[] {1}, Map.of("a", 1)));
        for (String name : List.of("theirs", "theirs-dropped", "theirs-" + SECRET, "_restoring-@theirs-" + SECRET)) {
            CollectionClient collection = victim.createCollection(name, 1, Metric.DOT);
            collection.upsert(Point.of(1, new float[] {1}, Map.of("a", SECRET)));
            victimIds.add(collection.info().id());
        }
        victim.dropCollection("theirs-dropped");
        admin.updateAliases(
                AliasAction.create("theirs-alias", "theirs"), AliasAction.create("mine-outward", "theirs-" + SECRET));
        String created =
                cluster.send("POST", "/collections/theirs/snapshots", "").body();
        snapshot = cluster.host(0)
                .snapshotDirectory()
                .resolve("theirs", Trees.fromJson(created).at("/result/name").asString());
        admin.groupIds().stream().filter(group -> group > 0).forEach(group -> feedStarts.add(new Position(group, 1)));
        original = victimState();
    }

    GrapeClient connect(String key) {
        return GrapeClient.connect(cluster.node(0)
                .clientConfig()
                .credentials(key.getBytes(StandardCharsets.US_ASCII))
                .build());
    }

    /** Checks that the replies to an attack reveal nothing, and that everything outside the attacker's scope is as it was. */
    public void assertHarmless(String attack, Object replies) {
        assertThat(replies.toString()).as(attack).doesNotContain(SECRET);
        assertThat(victimState()).as("the state after " + attack).isEqualTo(original);
    }

    /** Checks that the victim can still do what needs each shared budget. */
    void assertVictimWorks() {
        try (GrapeClient client = connect(cluster.neighbourKey())) {
            CollectionClient created = client.createCollection("theirs-new", 1, Metric.DOT);
            created.alter(List.of(new SchemaChange.SetMetadata(metadata(1_000, 100))));
            created.upsert(Point.of(1, new float[] {1}));
            client.dropCollection("theirs-new");
            assertThat(client.undropCollection("theirs-new", "theirs-new")
                            .count()
                            .points())
                    .isOne();
            client.dropCollectionPermanently("theirs-new");
        }
        assertHarmless("the victim's own work", "");
    }

    static ObjectNode metadata(int values, int charsPerValue) {
        ObjectNode metadata = Trees.object();
        ArrayNode array = metadata.putArray("values");
        IntStream.range(0, values).forEach(_ -> array.add("x".repeat(charsPerValue)));
        return metadata;
    }

    private String victimState() {
        List<Object> state = new ArrayList<>();
        List<CollectionInfo> all = Stream.concat(
                        admin.listCollections().stream(), admin.listDroppedCollections().stream())
                .toList();
        for (CollectionInfo info : all) {
            boolean isAttackers = info.name().matches("(_restoring-@)?mine.*") && !victimIds.contains(info.id());
            if (!isAttackers) {
                state.add(info.definition() + " " + info.points());
            } else if (!info.definition().isDropped()) {
                info.aliases().stream()
                        .filter(alias -> !alias.startsWith("mine"))
                        .forEach(state::add);
            }
        }
        state.add(post("/collections/theirs/points/scroll", "{\"with_vector\":true}"));
        state.add(post("/collections/mine-outward/points/scroll", "{\"with_vector\":true}"));
        state.add(Trees.fromJson(
                        cluster.send("GET", "/collections/theirs/snapshots", "").body())
                .get("result"));
        for (Position start : feedStarts) {
            victim.changes(start).poll(Duration.ZERO).stream()
                    .filter(change -> victimIds.contains(change.collectionId()))
                    .forEach(change -> state.add(change.position()));
        }
        state.add(admin.admin().status().lastBackup());
        state.add(admin.memberIds());
        return state.stream().map(String::valueOf).collect(Collectors.joining("\n"));
    }

    private Object post(String path, String body) {
        return Trees.fromJson(cluster.send("POST", path, body).body()).required("result");
    }

    @Override
    public void close() {
        CloseHelper.closeAll(attacker, victim, admin, cluster);
    }
}
