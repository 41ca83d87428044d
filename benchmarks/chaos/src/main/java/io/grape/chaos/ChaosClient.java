package io.grape.chaos;

import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.CallbackClient;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.Position;
import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.shards.ShardTable;
import io.grape.simulation.linearizability.history.Call;
import io.grape.simulation.linearizability.history.HistoryRecorder;
import io.grape.simulation.linearizability.history.Outcome;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A chaos test client. It runs upserts, compare-and-sets, deletes and reads on a few contended points and records
 * them for the linearizability checker. It also writes ledger points, which are never overwritten and are verified at
 * the end of the run.
 *
 * <p>An operation is recorded as applied or rejected only if its response says so. Any other outcome is
 * indeterminate, which cannot cause a false violation.
 *
 * <p>Runs on its own thread; {@link #stop} may be called from any thread.
 */
final class ChaosClient implements Runnable {
    static final int DIMENSION = 2;

    /** Start of the id range for ledger points. */
    static final long FIRST_LEDGER_ID = 1L << 32;

    private static final int KEYS_PER_EPOCH = 6;
    private static final int MAX_KEYS = 700;
    private static final int LEDGER_SHARDS = 4;

    /** Ids reserved per value; enough that one almost certainly hashes to the requested shard. */
    private static final int IDS_PER_VALUE = 1 << 14;

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    /** The contended keys rotate at this interval, which bounds the history of each key. */
    private static final long EPOCH_NS = TimeUnit.SECONDS.toNanos(8);

    private final int clientId;
    private final GrapeClient client;
    private final CallbackClient callbacks;
    private final CollectionInfo collection;
    private final SharedState shared;
    private final RandomGenerator random;
    private final long pauseNs;
    private final HistoryRecorder history = new HistoryRecorder(1 << 14);
    private final Map<Long, Long> versions = new HashMap<>();
    private final Map<Long, LedgerEntry> ledger = new HashMap<>();
    private volatile boolean stopped;
    /** Highest log index acknowledged to this client, by group id. */
    private final Map<Integer, Long> highestIndexByGroup = new HashMap<>();

    /**
     * An acknowledged write of a point that is never overwritten.
     *
     * @param version acknowledged version
     * @param value value stored in the point
     */
    record LedgerEntry(long version, int value) {}

    /** State shared by all clients of a run. Thread-safe. */
    static final class SharedState {
        private final long startNs = System.nanoTime();
        private final AtomicInteger valueSequence = new AtomicInteger();
        private final AtomicLong responseCount = new AtomicLong();
        private final AtomicLong lastWriteNs = new AtomicLong(System.nanoTime());
        private final ShardTable table;
        private final int collectionId;
        private final Set<Integer> ledgerShards = new LinkedHashSet<>();

        /**
         * Selects the shards for ledger points. There are few, so each receives a steady stream of writes. Ledger
         * shards migrate back and forth faster than {@link ShardOwner} can follow, so they hold no contended points.
         */
        SharedState(ShardTable table, int collectionId) {
            this.table = table;
            this.collectionId = collectionId;
            Set<Integer> contended = new HashSet<>();
            for (long key = 1; key <= MAX_KEYS; key++) {
                contended.add(table.shardOf(collectionId, 0, key));
            }
            // A cluster with few shards has none without a contended key.
            IntStream.range(0, table.shardCount())
                    .boxed()
                    .sorted(Comparator.comparing(contended::contains))
                    .limit(LEDGER_SHARDS)
                    .forEach(ledgerShards::add);
        }

        /** Returns a value that no other write stores. */
        int nextValue() {
            return valueSequence.incrementAndGet();
        }

        Set<Integer> ledgerShards() {
            return ledgerShards;
        }

        /** Returns the id of the ledger point that stores {@code value}. */
        private long ledgerId(int value) {
            return findIdInShards(value, ledgerShards);
        }

        private long findIdInShards(int value, Set<Integer> shards) {
            long id = FIRST_LEDGER_ID + (long) value * IDS_PER_VALUE;
            while (!shards.contains(table.shardOf(collectionId, 0, id))) {
                id++;
            }
            return id;
        }

        /** Allocates an id and a value for a new point in the given shard. */
        Map.Entry<Long, Integer> newPoint(int shard) {
            int value = nextValue();
            return Map.entry(findIdInShards(value, Set.of(shard)), value);
        }

        /** Returns a random contended key of the current epoch. */
        long randomKey(RandomGenerator random) {
            return randomKey((System.nanoTime() - startNs) / EPOCH_NS, random);
        }

        /**
         * Returns a random contended key of the given epoch. Skips keys in ledger shards, which occur only in runs
         * longer than about 15 minutes.
         */
        long randomKey(long epoch, RandomGenerator random) {
            long key = epoch * KEYS_PER_EPOCH + random.nextInt(KEYS_PER_EPOCH) + 1;
            return ledgerShards.contains(table.shardOf(collectionId, 0, key)) ? randomKey(epoch, random) : key;
        }

        long responseCount() {
            return responseCount.get();
        }

        /** Returns the {@link System#nanoTime} of the latest acknowledged write. */
        long lastWriteNs() {
            return lastWriteNs.get();
        }
    }

    ChaosClient(
            int clientId,
            LocalCluster cluster,
            String collection,
            SharedState shared,
            RandomGenerator random,
            int operationsPerSecond) {
        this.clientId = clientId;
        this.shared = shared;
        this.random = random;
        this.pauseNs = TimeUnit.SECONDS.toNanos(1) / operationsPerSecond;
        this.client = GrapeClient.connect(cluster.clientConfig()
                .requestTimeout(TIMEOUT)
                .connectTimeout(Duration.ofMinutes(1))
                .attemptTimeout(Duration.ofMillis(300))
                .build());
        this.callbacks = client.callbacks(TIMEOUT);
        this.collection = client.fixedCollection(collection).info();
    }

    @Override
    public void run() {
        while (!stopped) {
            long key = shared.randomKey(random);
            try {
                runOperation(random.nextInt(100), key);
            } catch (GrapeException | CompletionException e) {
                // The operation remains indeterminate in the history.
                LockSupport.parkNanos(pauseNs);
            }
            LockSupport.parkNanos(pauseNs);
        }
    }

    private void runOperation(int choice, long key) {
        if (choice < 25) {
            upsert(key, Call.ANY_VERSION);
        } else if (choice < 45) {
            upsert(key, versions.getOrDefault(key, Call.ABSENT_VERSION));
        } else if (choice < 52) {
            delete(key);
        } else if (choice < 72) {
            writeLedgerPoint();
        } else if (choice < 86) {
            read(key, Consistency.LINEARIZABLE);
        } else {
            read(key, choice < 93 ? Consistency.LOCAL : Consistency.atLeast(positions()));
        }
    }

    private void upsert(long key, long expectedVersion) {
        int value = shared.nextValue();
        PointBatch batch = new PointBatch(DIMENSION);
        batch.add(key, vector(value));
        if (expectedVersion != Call.ANY_VERSION) {
            batch.ifVersion(expectedVersion);
        }
        int id = history.upsert(clientId, 0, key, value, expectedVersion, System.nanoTime());
        write(id, key, () -> client.bulk().upsert(collection, batch), true);
    }

    private void delete(long key) {
        int id = history.delete(clientId, 0, key, Call.ANY_VERSION, System.nanoTime());
        write(id, key, () -> client.collection(collection).delete(key), false);
    }

    private void write(int id, long key, Supplier<WriteResult> request, boolean isUpsert) {
        try {
            ShardOwner owner = ShardOwner.of(client, collection, key);
            WriteResult result = request.get();
            long nowNs = System.nanoTime();
            long version = owner.versionAt(result.position());
            history.written(id, version, result.changed(), nowNs);
            versions.put(key, isUpsert && version != Outcome.NOT_REPORTED ? version : Call.ABSENT_VERSION);
            onWriteAcknowledged(result, nowNs);
        } catch (GrapeException e) {
            if (e.code() == ErrorCode.VERSION_MISMATCH) {
                history.mismatch(id, Outcome.NOT_REPORTED, System.nanoTime());
                versions.remove(key);
                shared.responseCount.incrementAndGet();
                return;
            }
            throw e;
        }
    }

    private List<Position> positions() {
        return highestIndexByGroup.entrySet().stream()
                .map(entry -> new Position(entry.getKey(), entry.getValue()))
                .toList();
    }

    private void onWriteAcknowledged(WriteResult result, long nowNs) {
        Position position = result.position();
        highestIndexByGroup.merge(position.groupId(), position.index(), Math::max);
        shared.lastWriteNs.accumulateAndGet(nowNs, Math::max);
        shared.responseCount.incrementAndGet();
    }

    /** Writes a new ledger point. If acknowledged, it must be on every replica at the end of the run. */
    private void writeLedgerPoint() {
        int value = shared.nextValue();
        long id = shared.ledgerId(value);
        WriteResult result = client.collection(collection).upsert(Point.of(id, vector(value)));
        ledger.put(id, new LedgerEntry(result.position().index(), value));
        onWriteAcknowledged(result, System.nanoTime());
    }

    /** Reads a contended point and records the result in the history. */
    void read(long key, Consistency consistency) {
        boolean isLinearizable = consistency.kind() == Consistency.Kind.LINEARIZABLE;
        ShardOwner owner = ShardOwner.of(client, collection, key);
        int id = isLinearizable
                ? history.read(clientId, 0, key, System.nanoTime())
                : history.readAt(
                        clientId, 0, key, owner.versionAt(consistency.minPosition(owner.groupId())), System.nanoTime());
        CallbackClient target = isLinearizable ? callbacks : callbacks.onNode(randomReplica(owner.groupId()));
        PointRead read = PointRead.of(target, collection, key, consistency);
        read.record(history, id, owner);
        versions.put(key, read.version());
        shared.responseCount.incrementAndGet();
    }

    private int randomReplica(int groupId) {
        List<Integer> members = client.memberIds().stream()
                .filter(node -> client.shards().table().isMember(groupId, node))
                .toList();
        if (members.isEmpty()) {
            throw new GrapeException(ErrorCode.NOT_OWNER, "group " + groupId + " has no known member");
        }
        return members.get(random.nextInt(members.size()));
    }

    /** Returns the highest contended key up to and including the current epoch. */
    long lastKey() {
        return ((System.nanoTime() - shared.startNs) / EPOCH_NS + 1) * KEYS_PER_EPOCH;
    }

    static float[] vector(int value) {
        return new float[] {value, 1};
    }

    void stop() {
        stopped = true;
    }

    /** Returns the underlying client, which is thread-safe. */
    GrapeClient connection() {
        return client;
    }

    HistoryRecorder history() {
        return history;
    }

    /** Returns the acknowledged ledger points by id. */
    Map<Long, LedgerEntry> ledger() {
        return ledger;
    }

    void close() {
        client.close();
    }
}
