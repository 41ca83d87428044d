package io.grape.backup;

import io.grape.client.GrapeClient;
import io.grape.client.RowTransfer;
import io.grape.client.admin.ClusterStatus;
import io.grape.client.bulk.EncodedRow;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies a running cluster into a repository, one range of ids at a time. */
final class BackupWriter {
    /** Maximum number of passes that copy the collections created during the previous pass. */
    private static final int MAX_CATALOG_ROUNDS = 4;

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration UID_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration UID_POLL_INTERVAL = Duration.ofMillis(50);

    private static final Logger LOG = LoggerFactory.getLogger(BackupWriter.class);

    private final GrapeClient client;
    private final BackupRepository repository;
    private final String id;
    private final int chunkBytes;
    private final Map<String, Long> storedChunks;
    private final AtomicLong nextChunk = new AtomicLong();

    private BackupWriter(
            GrapeClient client,
            BackupRepository repository,
            String id,
            int chunkBytes,
            Map<String, Long> storedChunks) {
        this.client = client;
        this.repository = repository;
        this.id = id;
        this.chunkBytes = chunkBytes;
        this.storedChunks = storedChunks;
    }

    static Manifest create(
            GrapeClient client, BackupRepository repository, boolean isFull, int chunkBytes, BackupListener listener) {
        // Fails for a key that is limited to some collections, whose backup would silently omit the others.
        client.status();
        String clusterUid = awaitClusterUid(client);
        // The marker comes first, so that a concurrent prune keeps the chunks of the parent.
        String id = repository.begin(Instant.now());
        List<Manifest.Entry> parent = isFull ? List.of() : latestCollections(repository, clusterUid);
        Manifest manifest = new BackupWriter(client, repository, id, chunkBytes, repository.chunkSizes())
                .copyAll(clusterUid, parent, listener);
        repository.commit(manifest);
        return manifest;
    }

    /** A cluster receives its UID shortly after it is created or upgraded, unless a member is down. */
    private static String awaitClusterUid(GrapeClient client) {
        Optional<String> uid = client.admin().clusterUid();
        if (uid.isEmpty() && !hasOlderNode(client)) {
            // Waits for a leader.
            client.listCollections();
            long deadlineNs = System.nanoTime() + UID_TIMEOUT.toNanos();
            while (uid.isEmpty() && System.nanoTime() - deadlineNs < 0) {
                LockSupport.parkNanos(UID_POLL_INTERVAL.toNanos());
                uid = client.admin().clusterUid();
            }
        }
        return uid.orElse(BackupInfo.UNKNOWN_CLUSTER);
    }

    private static boolean hasOlderNode(GrapeClient client) {
        return client.admin().withTimeout(STATUS_TIMEOUT).status().nodes().stream()
                .map(ClusterStatus.Node::status)
                .anyMatch(node -> node != null && node.supportedFeatureVersion() < FeatureVersion.RELEASE_0_3);
    }

    /** A backup without a UID qualifies, so that the first one after an upgrade is incremental too. */
    private static List<Manifest.Entry> latestCollections(BackupRepository repository, String clusterUid) {
        try {
            return repository.listing().complete().reversed().stream()
                    .map(repository::manifest)
                    .filter(backup ->
                            List.of(clusterUid, BackupInfo.UNKNOWN_CLUSTER).contains(backup.clusterUid()))
                    .findFirst()
                    .map(Manifest::collections)
                    .orElse(List.of());
        } catch (GrapeException failure) {
            if (failure.code() != ErrorCode.DATA_CORRUPT) {
                throw failure;
            }
            LOG.warn("Copying everything, because the latest backup is corrupt: {}", failure.getMessage());
            return List.of();
        }
    }

    /**
     * Takes the definitions from a listing that follows the copy, so they describe every column in the rows except
     * dropped ones. Collections that are new in that listing are copied too, because they may have replaced others.
     */
    private Manifest copyAll(String clusterUid, List<Manifest.Entry> parent, BackupListener listener) {
        Map<Integer, List<Manifest.Range>> copied = new HashMap<>();
        List<CollectionInfo> collections = listCollections();
        Set<String> initialNames = new HashSet<>();
        collections.forEach(
                collection -> initialNames.addAll(collection.definition().names()));
        for (int round = 0;
                round < MAX_CATALOG_ROUNDS
                        && !collections.stream().map(CollectionInfo::id).allMatch(copied::containsKey);
                round++) {
            for (CollectionInfo collection : collections) {
                LongConsumer progress = points -> listener.onProgress(collection.name(), points, collection.points());
                try {
                    copied.computeIfAbsent(
                            collection.id(),
                            _ -> copy(client.bulk().rows(collection), rangesOf(parent, collection), progress));
                } catch (GrapeException failure) {
                    if (failure.code() != ErrorCode.UNKNOWN_COLLECTION
                            || listCollections().stream().anyMatch(other -> other.id() == collection.id())) {
                        throw failure;
                    }
                }
            }
            collections = listCollections();
        }
        List<Manifest.Entry> entries = new ArrayList<>();
        for (CollectionInfo collection : collections) {
            List<Manifest.Range> ranges = copied.get(collection.id());
            if (ranges != null) {
                entries.add(new Manifest.Entry(collection.definition(), ranges));
            } else {
                requireNewNames(collection, initialNames);
            }
        }
        return new Manifest(id, clusterUid, List.copyOf(entries));
    }

    /** A collection that was created during the backup may be omitted only if no earlier name now refers to it. */
    private static void requireNewNames(CollectionInfo omitted, Set<String> initialNames) {
        for (String name : omitted.definition().names()) {
            if (initialNames.contains(name)) {
                throw new GrapeException(
                        ErrorCode.TIMED_OUT,
                        "'" + name + "' refers to a collection that was not copied in " + MAX_CATALOG_ROUNDS
                                + " passes; pause the jobs that replace collections, and create the backup again");
            }
        }
    }

    private List<CollectionInfo> listCollections() {
        return client.listCollections().stream()
                .filter(collection -> !Restorer.isStagingName(collection.name()))
                .toList();
    }

    /** A parent without a UID may come from another cluster. That is safe, because only digests decide what is shared. */
    private static List<Manifest.Range> rangesOf(List<Manifest.Entry> parent, CollectionInfo collection) {
        return parent.stream()
                .filter(entry -> entry.definition().id() == collection.id())
                .map(Manifest.Entry::ranges)
                .findAny()
                .orElse(List.of());
    }

    private List<Manifest.Range> copy(RowTransfer source, List<Manifest.Range> previous, LongConsumer progress) {
        try (RangeTasks ranges = new RangeTasks(BackupRepository.CONCURRENT_CHUNKS, progress)) {
            PointId from = RowTransfer.UNBOUNDED;
            if (previous.isEmpty()) {
                copyPages(source, from, RowTransfer.UNBOUNDED, ranges);
            }
            for (Manifest.Range old : previous) {
                if (!tryReuse(source, from, old, ranges)) {
                    copyPages(source, from, old.until(), ranges);
                }
                from = old.until();
            }
            return mergeEmpty(ranges.finish());
        }
    }

    private void copyPages(RowTransfer source, PointId from, PointId until, RangeTasks ranges) {
        PointId next = from;
        do {
            RowTransfer.Page page = source.read(next, until, chunkBytes);
            ranges.submit(() -> store(page, List.of()));
            next = page.until();
        } while (!next.equals(until));
    }

    /** Keeps or patches a range. Returns false if a chunk is damaged, or it has doubled in size and must be split. */
    private boolean tryReuse(RowTransfer source, PointId from, Manifest.Range old, RangeTasks ranges) {
        Optional<RowTransfer.Digest> digest = source.digest(from, old.until(), 2 * chunkBytes);
        if (digest.isEmpty() || !old.chunks().stream().allMatch(chunk -> repository.isIntact(chunk, storedChunks))) {
            return false;
        }
        if (digest.get().equals(old.digest())) {
            ranges.submit(() -> old);
            return true;
        }
        RowTransfer.Page page = source.read(from, old.until(), 2 * chunkBytes);
        if (!page.until().equals(old.until())) {
            return false;
        }
        ranges.submit(() -> store(page, old.chunks()));
        return true;
    }

    private Manifest.Range store(RowTransfer.Page page, List<Manifest.Chunk> oldChunks) {
        return new Manifest.Range(page.until(), RowTransfer.Digest.of(page.rows()), chunksFor(page.rows(), oldChunks));
    }

    private List<Manifest.Chunk> chunksFor(List<EncodedRow> rows, List<Manifest.Chunk> oldChunks) {
        if (rows.isEmpty()) {
            return List.of();
        }
        if (!oldChunks.isEmpty()) {
            Manifest.Chunk base = oldChunks.getFirst();
            List<EncodedRow> patch = Rows.diff(repository.read(base), rows);
            // Otherwise the patch saves little, or most of the base has been deleted.
            if (2 * bytes(patch) <= bytes(rows) && base.bytes() <= 2 * bytes(rows)) {
                return List.of(base, repository.write(id, nextChunk.getAndIncrement(), patch));
            }
        }
        return List.of(repository.write(id, nextChunk.getAndIncrement(), rows));
    }

    private static long bytes(List<EncodedRow> rows) {
        return rows.stream().mapToLong(EncodedRow::length).sum();
    }

    /** Omitting a range extends the next one. */
    private static List<Manifest.Range> mergeEmpty(List<Manifest.Range> ranges) {
        return ranges.stream()
                .filter(range -> !range.chunks().isEmpty() || range.until().equals(RowTransfer.UNBOUNDED))
                .toList();
    }
}
