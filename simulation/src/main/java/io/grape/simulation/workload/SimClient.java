package io.grape.simulation.workload;

import io.grape.client.internal.gather.CoverageCheck;
import io.grape.client.internal.gather.ReadScope;
import io.grape.client.internal.gather.SearchGather;
import io.grape.client.internal.session.ClientCore;
import io.grape.client.internal.session.ReplyHandler;
import io.grape.client.internal.session.RequestSlot;
import io.grape.client.internal.session.SessionConfig;
import io.grape.codecs.sbe.Consistency;
import io.grape.model.schema.Metric;
import io.grape.shards.ShardHash;
import io.grape.shards.ShardTable;
import io.grape.simulation.linearizability.history.Call;
import io.grape.simulation.linearizability.history.HistoryRecorder;
import io.grape.simulation.node.NodeSettings;
import io.grape.simulation.world.LocalClock;
import io.grape.simulation.world.VirtualNetwork;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * A simulated client. Drives the production client core with a few concurrent random requests on a small set of
 * points, and records them in the history. The other workloads of this package share its sessions.
 */
public final class SimClient {
    /** Number of points shared by all clients, kept small to cause contention. */
    public static final int KEYS = 6;

    /** Points from this id on add volume, and are not part of the history. */
    static final long FIRST_LOADED_KEY = 1_000_000;

    /** The final operation that a client must complete at the end of a run. */
    public enum Goal {
        /** No final operation. */
        NONE,
        /** Creates another collection. */
        CREATE,
        /** Writes one point. */
        WRITE,
        /** Writes all points sequentially. */
        WRITE_ALL,
        /** Reads all points sequentially. */
        READ
    }

    /** The name of the collection that clients create first. */
    public static final String COLLECTION = "points";

    private static final int FIRST_COLLECTION = 1;
    private static final int MAX_IN_FLIGHT = 3;
    private static final int LOAD_BATCH = 16;

    /** Places the additional points further from every query than the shared ones, so that searches find the latter. */
    private static final long DISTANT_VALUE = 1L << 50;

    private static final int REQUEST_SLOTS = 128;
    private static final long MS = 1_000_000;
    private static final long ATTEMPT_TIMEOUT_NS = 250 * MS;
    private static final long TIMEOUT_NS = 1_500 * MS;
    private static final long MAX_THINK_TIME_NS = 25 * MS;

    private final long clientId;
    private final NanoClock globalClock;
    private final SplittableRandom random;
    private final HistoryRecorder history;
    private final WorkloadListener listener;
    private final SimClientNetwork network;
    private final ClientCore core;
    private final DocumentWorkload documentWorkload;
    private final AtomicWorkload atomicWorkload;
    private final CatalogWorkload catalogWorkload;
    private final ExpiryWorkload expiryWorkload;
    private final RequestWriter writer = new RequestWriter();
    /** The last version read for each point, used as the expected version of conditional writes. */
    private final long[] versions = new long[KEYS + 1];

    private int collectionId;
    private final Long2LongHashMap observedIndexes = new Long2LongHashMap(0);
    private long nextRequestNs;
    private boolean isWorkloadStopped;
    private Goal goal = Goal.NONE;
    private boolean isGoalInFlight;
    private boolean isGoalMet;
    private long goalKey = 1;
    private long completed;
    private long valueCounter;
    private int inFlight;

    private final Set<Long> unloadedKeys = new TreeSet<>();
    private long nextLoadNs;
    private final int nodes;

    /**
     * Creates a client.
     *
     * @param address network address, also used as the client id
     * @param nodes number of nodes in the cluster
     * @param random source of randomness used only by this client
     */
    public SimClient(
            int address,
            int nodes,
            NanoClock globalClock,
            VirtualNetwork network,
            HistoryRecorder history,
            Documents documents,
            List<AtomicHistory> atomicHistories,
            RetainedPoints retainedPoints,
            WorkloadListener listener,
            SplittableRandom random) {
        this.clientId = address;
        this.globalClock = globalClock;
        this.random = random;
        this.nodes = nodes;
        this.history = history;
        this.listener = listener;
        this.network = new SimClientNetwork(network, address);
        Arrays.fill(versions, Call.ABSENT_VERSION);
        List<String> endpoints = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            endpoints.add(NodeSettings.endpoint((node + address) % nodes));
        }
        SessionConfig config = new SessionConfig(
                endpoints, clientId, 1, ATTEMPT_TIMEOUT_NS, REQUEST_SLOTS, false, new byte[0], false, false);
        this.core = new ClientCore(
                config,
                this.network,
                new LocalClock(globalClock, random.nextLong(1L << 50)),
                new YieldingIdleStrategy(),
                random.nextLong());
        this.documentWorkload = new DocumentWorkload(core, TIMEOUT_NS, documents, random.split());
        this.atomicWorkload = new AtomicWorkload(core, TIMEOUT_NS, atomicHistories, random.split());
        this.catalogWorkload = new CatalogWorkload(core, TIMEOUT_NS, retainedPoints, random.split());
        this.expiryWorkload = new ExpiryWorkload(core, TIMEOUT_NS, retainedPoints, random.split());
    }

    /** Returns the shards that contain the workload's points. */
    public static List<Integer> workloadShards(int shardCount) {
        int bits = Integer.numberOfTrailingZeros(shardCount);
        return LongStream.rangeClosed(1, KEYS)
                .mapToObj(key -> ShardHash.shardOf(ShardHash.hash(FIRST_COLLECTION, 0, key), bits))
                .distinct()
                .toList();
    }

    /** Delivers a packet to the client. */
    public void onPacket(byte[] bytes) {
        network.onPacket(bytes);
    }

    /** Stops issuing random requests. */
    public void stopWorkload() {
        isWorkloadStopped = true;
    }

    /** Runs one duty cycle of the client core and sends a request if one is due. */
    public void doWork() {
        core.doWork();
        documentWorkload.poll();
        atomicWorkload.poll();
        catalogWorkload.poll();
        expiryWorkload.poll();
        if (!isLoaded() && inFlight < MAX_IN_FLIGHT && globalClock.nanoTime() >= nextLoadNs) {
            sendLoadRequest();
        }
        if (!isWorkloadStopped && collectionId != 0 && core.table() != null) {
            documentWorkload.sendIfDue(table());
            if (documentWorkload.hasCollection()) {
                atomicWorkload.sendIfDue();
            }
            if (atomicWorkload.hasCollection()) {
                catalogWorkload.sendIfDue();
                expiryWorkload.sendIfDue();
            }
        }
        if (isWorkloadStopped && goal != Goal.NONE && !isGoalMet && inFlight == 0) {
            sendGoalRequest();
        }
        if (!isWorkloadStopped && globalClock.nanoTime() >= nextRequestNs && inFlight < MAX_IN_FLIGHT) {
            sendRandomRequest();
            nextRequestNs = globalClock.nanoTime() + random.nextLong(MAX_THINK_TIME_NS);
        }
    }

    /** Also writes this many points with consecutive ids, retrying each until it is acknowledged. */
    public void load(int points) {
        LongStream.rangeClosed(FIRST_LOADED_KEY, FIRST_LOADED_KEY + points - 1).forEach(unloadedKeys::add);
    }

    /** Returns whether all points requested by {@link #load} have been acknowledged. */
    public boolean isLoaded() {
        return unloadedKeys.isEmpty();
    }

    void onWritten(long[] keys) {
        Arrays.stream(keys).forEach(unloadedKeys::remove);
    }

    private void sendLoadRequest() {
        nextLoadNs = globalClock.nanoTime() + MAX_THINK_TIME_NS / 2;
        if (collectionId == 0 || core.table() == null) {
            sendRandomRequest();
            return;
        }
        int groupId = groupOf(unloadedKeys.iterator().next());
        long[] keys = unloadedKeys.stream()
                .mapToLong(Long::longValue)
                .filter(key -> groupOf(key) == groupId)
                .limit(LOAD_BATCH)
                .toArray();
        submit(
                PendingOperation.Kind.WRITE,
                keys,
                new int[0],
                RequestSlot.LEADER,
                groupId,
                buffer -> writer.upsert(buffer, collectionId, keys, DISTANT_VALUE, Call.ANY_VERSION));
    }

    private void sendRandomRequest() {
        if (collectionId == 0) {
            if (inFlight == 0) {
                create(COLLECTION);
            }
            return;
        }
        if (core.table() == null) {
            return;
        }
        int roll = random.nextInt(100);
        if (roll < 28) {
            upsert(randomKeys(), Call.ANY_VERSION);
        } else if (roll < 40) {
            long key = 1L + random.nextInt(KEYS);
            upsert(new long[] {key}, versions[(int) key]);
        } else if (roll < 46) {
            delete(randomKeys(), Call.ANY_VERSION);
        } else if (roll < 50) {
            long key = 1L + random.nextInt(KEYS);
            delete(new long[] {key}, versions[(int) key]);
        } else if (roll < 75) {
            get(randomKeys(), Consistency.LINEARIZABLE, 0);
        } else if (roll < 82) {
            get(randomKeys(), Consistency.LOCAL, 0);
        } else if (roll < 90) {
            long[] keys = randomKeys();
            get(keys, Consistency.AT_LEAST_POSITION, observedIndexes.get(groupOf(keys[0])));
        } else {
            search(random.nextBoolean() ? Consistency.LINEARIZABLE : Consistency.AT_LEAST_POSITION);
        }
    }

    private void create(String name) {
        submit(
                PendingOperation.Kind.CREATE,
                new long[0],
                new int[0],
                RequestSlot.LEADER,
                0,
                buffer -> RequestWriter.create(buffer, name, RequestWriter.SCHEMA));
    }

    /** Returns one key, or two keys in the same group, because each request targets a single group. */
    private long[] randomKeys() {
        long first = 1L + random.nextInt(KEYS);
        long second = first % KEYS + 1;
        boolean useBoth = random.nextInt(4) == 0 && groupOf(first) == groupOf(second);
        return useBoth ? new long[] {first, second} : new long[] {first};
    }

    private ShardTable table() {
        ShardTable table = core.table();
        if (table == null) {
            throw new IllegalStateException("client " + clientId + " has no shard table");
        }
        return table;
    }

    private int groupOf(long key) {
        ShardTable table = table();
        return table.groupOf(table.shardOf(collectionId, 0, key));
    }

    private void upsert(long[] keys, long expectedVersion) {
        long value = clientId << 32 | ++valueCounter;
        int[] operationIds = new int[keys.length];
        for (int i = 0; i < keys.length; i++) {
            operationIds[i] = history.upsert(clientId, 0, keys[i], value, expectedVersion, globalClock.nanoTime());
        }
        submit(
                PendingOperation.Kind.WRITE,
                keys,
                operationIds,
                RequestSlot.LEADER,
                groupOf(keys[0]),
                buffer -> writer.upsert(buffer, collectionId, keys, value, expectedVersion));
    }

    private void delete(long[] keys, long expectedVersion) {
        int[] operationIds = new int[keys.length];
        for (int i = 0; i < keys.length; i++) {
            operationIds[i] = history.delete(clientId, 0, keys[i], expectedVersion, globalClock.nanoTime());
        }
        submit(
                PendingOperation.Kind.WRITE,
                keys,
                operationIds,
                RequestSlot.LEADER,
                groupOf(keys[0]),
                buffer -> writer.delete(buffer, collectionId, keys, expectedVersion));
    }

    private void get(long[] keys, Consistency consistency, long minPosition) {
        int[] operationIds = recordReads(keys, consistency, minPosition);
        submit(
                PendingOperation.Kind.READ,
                keys,
                operationIds,
                target(consistency),
                groupOf(keys[0]),
                buffer -> writer.get(buffer, collectionId, keys, consistency, minPosition));
    }

    /**
     * Searches all points. Sends one request per owning group in the pinned shard table and merges the responses with
     * the production code.
     */
    private void search(Consistency consistency) {
        ShardTable table = table();
        long firstKey = 1L + random.nextInt(KEYS);
        long[] keys = LongStream.range(0, KEYS)
                .map(i -> (firstKey - 1 + i) % KEYS + 1)
                .toArray();
        int[] groups = Arrays.stream(keys).mapToInt(this::groupOf).toArray();
        int[] parts = Arrays.stream(groups).distinct().toArray();
        int[] operationIds = new int[keys.length];
        for (int i = 0; i < keys.length; i++) {
            operationIds[i] = recordRead(keys[i], consistency, groups[i], observedIndexes.get(groups[i]));
        }
        boolean isLinearizable = consistency == Consistency.LINEARIZABLE;
        PendingOperation operation = new PendingOperation(
                this,
                history,
                globalClock,
                PendingOperation.Kind.READ,
                keys,
                operationIds,
                isLinearizable ? new int[0] : groups);
        CoverageCheck coverage = new CoverageCheck().reset(table, ReadScope.ALL, new BitSet(), isLinearizable);
        SearchGather gather = new SearchGather(operation, coverage).reset(parts.length, KEYS * 2, Metric.EUCLIDEAN);
        inFlight++;
        for (int part = 0; part < parts.length; part++) {
            int groupId = parts[part];
            long minPosition = observedIndexes.get(groupId);
            send(
                    false,
                    target(consistency),
                    groupId,
                    gather.part(part),
                    buffer -> writer.search(buffer, collectionId, KEYS * 2, consistency, minPosition));
        }
    }

    private int target(Consistency consistency) {
        // The client avoids lagging replicas, so some linearizable reads must be forced upon them.
        boolean isRouted = consistency == Consistency.LINEARIZABLE && (isWorkloadStopped || random.nextInt(4) > 0);
        return isRouted ? RequestSlot.BEST_REPLICA : random.nextInt(nodes);
    }

    private void submit(
            PendingOperation.Kind kind,
            long[] keys,
            int[] operationIds,
            int target,
            int groupId,
            ToIntFunction<MutableDirectBuffer> encoder) {
        inFlight++;
        PendingOperation operation = new PendingOperation(this, history, globalClock, kind, keys, operationIds);
        send(kind != PendingOperation.Kind.READ, target, groupId, operation, encoder);
    }

    private void send(
            boolean isWrite,
            int target,
            int groupId,
            ReplyHandler handler,
            ToIntFunction<MutableDirectBuffer> encoder) {
        RequestSlot slot = core.tryAcquire();
        if (slot == null) {
            throw new IllegalStateException("client " + clientId + " has no free request slot: inFlight=" + inFlight);
        }
        core.submit(slot, encoder.applyAsInt(slot.buffer()), isWrite, target, groupId, handler, TIMEOUT_NS);
    }

    LongUnaryOperator onAcknowledged(
            long correlationId, int groupId, long index, int changed, PendingOperation.Kind kind) {
        if (kind == PendingOperation.Kind.CREATE && collectionId == 0) {
            collectionId = changed;
        }
        observeIndex(groupId, index);
        return listener.onAcknowledged(collectionId, groupId, clientId, network.sequenceOf(correlationId), index);
    }

    /** Maps a group's log index to a position in the point's version order. */
    long position(int groupId, long key, long index) {
        return listener.position(groupId, collectionId, key, index);
    }

    boolean isServedBy(int groupId, long key, long index) {
        return listener.serves(groupId, collectionId, key, index);
    }

    void observeIndex(int groupId, long index) {
        observedIndexes.put(groupId, Math.max(observedIndexes.get(groupId), index));
    }

    void onCompleted(boolean isSuccess) {
        inFlight--;
        if (isSuccess) {
            completed++;
            goalKey += isGoalInFlight ? 1 : 0;
            isGoalMet |= isGoalInFlight && (goal == Goal.CREATE || goal == Goal.WRITE || goalKey > KEYS);
        }
        isGoalInFlight = false;
    }

    /** Returns the number of requests that completed successfully. */
    public long completed() {
        return completed;
    }

    /** Returns the number of requests in flight. */
    public int inFlight() {
        return inFlight
                + (documentWorkload.isBusy() ? 1 : 0)
                + (atomicWorkload.isBusy() ? 1 : 0)
                + (catalogWorkload.isBusy() ? 1 : 0)
                + (expiryWorkload.isBusy() ? 1 : 0);
    }

    /** Records the version that a read returned for a point. */
    void observeVersion(long key, long version) {
        versions[(int) key] = version;
    }

    private int[] recordReads(long[] keys, Consistency consistency, long minPosition) {
        int[] operationIds = new int[keys.length];
        for (int i = 0; i < keys.length; i++) {
            operationIds[i] = recordRead(keys[i], consistency, groupOf(keys[i]), minPosition);
        }
        return operationIds;
    }

    private int recordRead(long key, Consistency consistency, int groupId, long minPosition) {
        return consistency == Consistency.LINEARIZABLE
                ? history.read(clientId, 0, key, globalClock.nanoTime())
                : history.readAt(clientId, 0, key, position(groupId, key, minPosition), globalClock.nanoTime());
    }

    /** Sets the final operation, which is retried until it succeeds once the random workload has stopped. */
    public void setGoal(Goal newGoal) {
        goal = newGoal;
        isGoalMet = false;
        goalKey = 1;
    }

    /** Returns whether the final operation has succeeded. */
    public boolean isGoalMet() {
        return isGoalMet;
    }

    /** Reads and checks all documents at the end of a run, and returns whether that has succeeded. Call repeatedly. */
    public boolean tryReadDocuments() {
        return documentWorkload.tryFinalRead(table())
                && atomicWorkload.tryFinalRead()
                && catalogWorkload.tryFinalRead();
    }

    private void sendGoalRequest() {
        if (collectionId == 0 || core.table() == null) {
            sendRandomRequest();
            return;
        }
        isGoalInFlight = true;
        if (goal == Goal.READ) {
            get(new long[] {goalKey}, Consistency.LINEARIZABLE, 0);
        } else if (goal == Goal.CREATE) {
            create(COLLECTION + "-" + clientId + "-" + completed);
        } else {
            long key = goal == Goal.WRITE_ALL ? goalKey : 1L + random.nextInt(KEYS);
            upsert(new long[] {key}, Call.ANY_VERSION);
        }
    }
}
