package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.backup.Backup;
import io.grape.backup.BackupRepository;
import io.grape.backup.CollectionCopy;
import io.grape.client.ClusterSnapshot;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.RowTransfer;
import io.grape.client.bulk.EncodedRow;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.schema.Metric;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a scoped key can do with a pin. */
class ScopedCopiesTest {
    private static final Point POINT = Point.of(1, new float[] {1}, Map.of());

    private static TestCluster cluster;
    private static GrapeClient admin;
    private static GrapeClient scoped;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = TestCluster.start(directory, 1, true);
        admin = connect(cluster.key(Role.ADMIN));
        scoped = connect(cluster.scopedKey());
    }

    private static GrapeClient connect(String key) {
        return GrapeClient.connect(cluster.node(0)
                .clientConfig()
                .credentials(key.getBytes(StandardCharsets.UTF_8))
                .build());
    }

    @AfterAll
    static void stop() {
        scoped.close();
        admin.close();
        cluster.close();
    }

    @AfterEach
    void dropAll() {
        admin.listCollections().forEach(collection -> admin.dropCollectionPermanently(collection.name()));
    }

    @Test
    void scopedKeyReadsOneInstantAndCopies() {
        CollectionClient mine = scoped.createCollection("mine", 1, Metric.DOT);
        mine.upsert(POINT);
        assertThat(new CollectionCopy(scoped, List.of(), Filter.all(), null).run(mine.info(), "mine-copy", _ -> {}))
                .isOne();

        List<EncodedRow> rows = scoped.bulk().atOneInstant(mine.info(), (_, pinned) -> {
            mine.delete(1);
            return read(pinned);
        });

        assertThat(rows).hasSize(1);
    }

    @Test
    void pinRevealsNoCollectionOfAnotherOwner() {
        CollectionClient dropped = admin.createCollection("theirs", 1, Metric.DOT);
        CollectionClient given = admin.createCollection("given", 1, Metric.DOT);
        List<CollectionInfo> targets = List.of(dropped.info(), given.info());
        try (ClusterSnapshot state = scoped.bulk().snapshot()) {
            admin.dropCollectionPermanently("theirs");
            given.rename("mine-given");

            assertThat(state.collections()).isEmpty();
            assertThat(targets)
                    .allSatisfy(target -> assertThatThrownBy(() -> read(state.rows(target)))
                            .isInstanceOfSatisfying(
                                    GrapeException.class,
                                    error -> assertThat(error.code()).isEqualTo(ErrorCode.FORBIDDEN)));
        }
    }

    @Test
    void scopedKeyCanNeitherMakeNorPreventABackup(@TempDir Path directory) {
        List<ClusterSnapshot> pins = new ArrayList<>();
        try (BackupRepository repository = BackupRepository.open(directory)) {
            assertThatThrownBy(() -> Backup.to(repository).run(scoped)).hasMessageContaining("does not permit");
            assertThatThrownBy(() -> IntStream.range(0, 8)
                            .forEach(_ -> pins.add(scoped.bulk().snapshot())))
                    .hasMessageContaining("too many exports");

            assertThat(Backup.to(repository).run(admin).isOneInstant()).isTrue();
        } finally {
            pins.forEach(ClusterSnapshot::close);
        }
    }

    private static List<EncodedRow> read(RowTransfer rows) {
        return rows.read(RowTransfer.UNBOUNDED, RowTransfer.UNBOUNDED, 1 << 16).rows();
    }
}
