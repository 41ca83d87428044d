package io.grape.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Repeatedly writes two points, deletes one and purges during the faults. A purge rewrites stores, checkpoints and
 * journals, so an interrupted one must lose nothing. After the last purge, no file may hold the deleted payload. Only
 * {@link #stop} is thread-safe.
 */
final class PurgeCheck implements Runnable {
    private static final String COLLECTION = "purged";
    private static final String SECRET = "payload-to-purge";
    private static final long SECRET_ID = 0;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration FINAL_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofSeconds(4);

    private final LocalCluster cluster;
    private volatile boolean isStopped;

    /** The points from 1 to this id have been acknowledged. */
    private long lastKeptId;

    private int purges;
    private int failures;

    PurgeCheck(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void run() {
        try (GrapeClient client = connect(TIMEOUT)) {
            while (!isStopped) {
                try {
                    writeAndDelete(client);
                    purge(client);
                } catch (GrapeException failure) {
                    if (failure.code() == ErrorCode.INTERNAL) {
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

    /**
     * Runs a round on the healed cluster, and returns a violation unless it erases the payload and keeps the other points.
     * Only this round reads the files, because the faults unmount and exchange disks.
     */
    Optional<String> finish() throws IOException {
        try (GrapeClient client = connect(FINAL_TIMEOUT)) {
            // A purge is incomplete while the copy of an interrupted restore exists.
            client.listCollections().stream()
                    .map(CollectionInfo::name)
                    .filter(Names::isStaging)
                    .forEach(client::dropCollectionPermanently);
            CollectionClient points = writeAndDelete(client);
            if (filesWithSecret().isEmpty()) {
                return Optional.of("no file has the deleted payload before the purge, so the check cannot fail");
            }
            purge(client);
            List<Path> files = filesWithSecret();
            long kept = points.count(Filter.field("kept").eq(true)).points();
            if (!files.isEmpty()) {
                return Optional.of("the purge succeeded, but the deleted payload is still in " + files);
            }
            return kept == lastKeptId
                    ? Optional.empty()
                    : Optional.of("the purged collection has " + kept + " of its " + lastKeptId + " points");
        } catch (GrapeException failure) {
            return Optional.of("the last purge failed with " + failure);
        }
    }

    String summary() {
        return purges + " completed, " + failures + " interrupted or incomplete";
    }

    private GrapeClient connect(Duration timeout) {
        return ClusterMonitor.connect(cluster, Duration.ofMinutes(5), timeout);
    }

    /** A failed write is repeated with the same values, so it does not matter whether or when it was applied. */
    private CollectionClient writeAndDelete(GrapeClient client) {
        CollectionClient points = client.createCollection(COLLECTION, 1, Metric.DOT);
        points.upsert(
                Point.of(lastKeptId + 1, new float[1], Map.of("kept", true)),
                Point.of(SECRET_ID, new float[1], Map.of("text", SECRET)));
        lastKeptId++;
        points.delete(SECRET_ID);
        return points;
    }

    private void purge(GrapeClient client) {
        client.admin().purge(COLLECTION);
        purges++;
    }

    private List<Path> filesWithSecret() throws IOException {
        List<Path> found = new ArrayList<>();
        for (int node : cluster.nodeIds()) {
            search(cluster.dataDirectory(node), found);
        }
        return found;
    }

    private static void search(Path path, List<Path> found) throws IOException {
        try {
            if (Files.isDirectory(path)) {
                try (var children = Files.newDirectoryStream(path)) {
                    for (Path child : children) {
                        search(child, found);
                    }
                }
            } else if (Files.readString(path, ISO_8859_1).contains(SECRET)) {
                found.add(path);
            }
        } catch (NoSuchFileException deletedMeanwhile) {
            // A file that no longer exists holds nothing.
        }
    }
}
