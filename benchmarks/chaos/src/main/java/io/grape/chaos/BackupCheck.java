package io.grape.chaos;

import io.grape.backup.Backup;
import io.grape.backup.BackupInfo;
import io.grape.backup.BackupRepository;
import io.grape.backup.Restore;
import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.Metric;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Repeatedly writes, backs up, restores and prunes during the faults. A round may fail because the cluster is
 * unavailable, but a restore that succeeds must contain every write acknowledged before its backup, and show one
 * instant of a concurrent {@link WriteChain}. Only {@link #stop}
 * is thread-safe.
 */
final class BackupCheck implements Runnable {
    private static final String SOURCE = "backed-up";
    private static final String RESTORED = "restored";
    private static final String RESTORED_CHAIN = "restored-chain";
    private static final int POINTS_PER_ROUND = 50;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final LocalCluster cluster;
    private final Path directory;
    private final Map<PointId, Float> acknowledged = new HashMap<>();
    private final WriteChain chain = new WriteChain();
    private volatile boolean isStopped;
    private int writes;
    private int restores;
    private int failures;

    BackupCheck(LocalCluster cluster, Path directory) {
        this.cluster = cluster;
        this.directory = directory;
    }

    @Override
    public void run() {
        try (GrapeClient client = connect()) {
            while (!isStopped) {
                try {
                    runRound(client);
                } catch (GrapeException failure) {
                    if (failure.code() == ErrorCode.DATA_CORRUPT || failure.code() == ErrorCode.INTERNAL) {
                        throw failure;
                    }
                    failures++;
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    void stop() {
        isStopped = true;
    }

    /** Runs a round on the healed cluster, and returns a violation unless it succeeds. */
    Optional<String> finish() {
        try (GrapeClient client = connect()) {
            runRound(client);
            return Optional.empty();
        } catch (GrapeException | IllegalStateException failure) {
            return Optional.of("the last backup and restore failed with " + failure);
        }
    }

    String summary() {
        return restores + " restored and compared, " + failures + " interrupted";
    }

    private GrapeClient connect() {
        return ClusterMonitor.connect(cluster, Duration.ofMinutes(5), TIMEOUT);
    }

    private void runRound(GrapeClient client) {
        // A failed write is repeated with the same values, so it does not matter whether or when it was applied.
        List<Point> points = IntStream.range(0, POINTS_PER_ROUND)
                .mapToObj(i -> Point.of((long) i << Integer.SIZE | writes, new float[] {writes}))
                .toList();
        client.createCollection(SOURCE, 1, Metric.DOT).upsert(points);
        points.forEach(point -> acknowledged.put(point.id(), (float) writes));
        writes++;
        try (BackupRepository repository = BackupRepository.open(directory.toString(), null)) {
            int chainLength = chain.acknowledged();
            BackupInfo backup = chain.during(client, () -> Backup.to(repository).run(client));
            repository.prune(1, false, null);
            Restore.of(repository, backup.id())
                    .collection(WriteChain.COLLECTION, RESTORED_CHAIN)
                    .overwrite(true)
                    .run(client);
            WriteChain.check(client.collection(RESTORED_CHAIN), chainLength);
            Restore.of(repository, backup.id())
                    .collection(SOURCE, RESTORED)
                    .overwrite(true)
                    .run(client);
        }
        Map<PointId, Float> restored = new HashMap<>();
        client.collection(RESTORED)
                .scrollAll(ScrollRequest.all().limit(1000).withVectors(VectorSelector.ALL))
                .forEach(hit -> restored.put(hit.id(), hit.vector()[0]));
        if (!restored.equals(acknowledged)) {
            throw new IllegalStateException("the " + restored.size() + " restored points differ from the "
                    + acknowledged.size() + " acknowledged ones");
        }
        restores++;
    }
}
