package io.grape.durability.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.CheckpointFiles;
import io.grape.durability.checkpoint.CheckpointPolicy;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.durability.snapshot.LogRetention;
import io.grape.durability.snapshot.SnapshotSendLimiter;
import io.grape.model.schema.Metric;
import io.grape.platform.testing.Wait;
import io.grape.raft.core.Role;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.catalog.Collection;
import io.grape.store.request.Requests;
import io.grape.vectors.PointReader;
import io.grape.vectors.collection.IndexConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs replicas on the test thread with a simulated clock and a lossy network. Each {@link #step} advances one
 * millisecond.
 */
public final class CheckpointCluster implements AutoCloseable {
    private static final long STEP_NS = 1_000_000;

    private final Path directory;
    private final List<Integer> members;
    private final Map<Integer, CheckpointReplica> running = new TreeMap<>();
    private final List<Envelope> network = new ArrayList<>();
    private final Requests requests = new Requests();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final InstallSnapshotDecoder chunk = new InstallSnapshotDecoder();
    private CheckpointPolicy policy;
    private CheckpointFiles files = new PlatformCheckpointFiles();
    private SnapshotSendLimiter sendLimiter = new SnapshotSendLimiter(1L << 40, 2);
    private LogRetention.Budget retention = LogRetention.Budget.of(DiskSpaceMonitor.UNLIMITED);
    private IndexConfig index = IndexConfig.disabled();
    private Runnable beforeStep = () -> {};
    private final int segmentRows;
    private long nowNs = 1;
    private long incarnation;
    private long sequence;
    private int dropEvery = Integer.MAX_VALUE;
    private int sentCount;
    private int chunksToCorrupt;
    private long maxChunkOffset = -1;

    /** An upsert, identified by an increasing stamp in the second element of its vector. */
    private record Write(int collectionId, long id, long stamp) {}

    private final List<Write> writes = new ArrayList<>();

    private record Envelope(int from, int to, byte[] message) {}

    public CheckpointCluster(Path directory, int size, CheckpointPolicy policy, int segmentRows) {
        this.directory = directory;
        this.members = IntStream.rangeClosed(1, size).boxed().toList();
        this.policy = policy;
        this.segmentRows = segmentRows;
    }

    /** Returns a policy that checkpoints every {@code entries} entries and retains {@code trailing} entries. */
    public static CheckpointPolicy checkpointEvery(long entries, long trailing) {
        return new CheckpointPolicy(
                entries, 1L << 40, 1L << 60, 0, new CheckpointPolicy.Trailing(trailing, Long.MAX_VALUE));
    }

    void policy(CheckpointPolicy value) {
        policy = value;
    }

    void retention(LogRetention.Budget value) {
        retention = value;
    }

    LogRetention.Budget retention() {
        return retention;
    }

    void index(IndexConfig value) {
        index = value;
    }

    IndexConfig index() {
        return index;
    }

    public void files(CheckpointFiles value) {
        files = value;
    }

    /** Sets the snapshot limiter shared by replicas started after this call. */
    public void sendLimiter(SnapshotSendLimiter value) {
        sendLimiter = value;
    }

    SnapshotSendLimiter sendLimiter() {
        return sendLimiter;
    }

    /** Sets a hook that runs on the test thread before each step, when only background threads are active. */
    public void beforeStep(Runnable value) {
        beforeStep = value;
    }

    /** Drops one in every {@code count} messages. */
    public void dropEvery(int count) {
        dropEvery = count;
    }

    /**
     * Corrupts the last byte of the next {@code count} block chunks. Retransmissions are excluded, because the
     * receiver may ignore them.
     */
    public void corruptChunks(int count) {
        chunksToCorrupt = count;
    }

    public CheckpointReplica start(int nodeId) {
        return start(nodeId, CheckpointStep.Listener.NONE);
    }

    public CheckpointReplica start(int nodeId, CheckpointStep.Listener stepListener) {
        return start(directory(nodeId), nodeId, stepListener);
    }

    /** Kills a node and restarts it on another data directory. */
    CheckpointReplica startIn(Path home, int nodeId) {
        kill(nodeId);
        return start(home, nodeId, CheckpointStep.Listener.NONE);
    }

    private CheckpointReplica start(Path home, int nodeId, CheckpointStep.Listener stepListener) {
        // Drop messages sent while the node was down. They could deliver entries that the test expects to be compacted.
        network.removeIf(message -> message.to() == nodeId);
        CheckpointReplica replica = new CheckpointReplica(
                nodeId, new CheckpointReplica.Config(home, members, this, policy, segmentRows), files, stepListener);
        running.put(nodeId, replica);
        return replica;
    }

    public void startAll() {
        members.forEach(this::start);
    }

    public void kill(int nodeId) {
        CheckpointReplica replica = running.remove(nodeId);
        if (replica != null) {
            replica.kill();
        }
    }

    public void stop(int nodeId) {
        CheckpointReplica replica = running.remove(nodeId);
        if (replica != null) {
            replica.close();
        }
    }

    public CheckpointReplica replica(int nodeId) {
        CheckpointReplica replica = running.get(nodeId);
        assertThat(replica).as("node %d is running", nodeId).isNotNull();
        return replica;
    }

    public Path directory(int nodeId) {
        return directory.resolve("n" + nodeId);
    }

    long nowNs() {
        return nowNs;
    }

    long nextIncarnation() {
        return ++incarnation;
    }

    private boolean isNewChunk(DirectBuffer message, int offset) {
        if (header.wrap(message, offset).templateId() != InstallSnapshotDecoder.TEMPLATE_ID) {
            return false;
        }
        chunk.wrapAndApplyHeader(message, offset, header);
        long chunkOffset = chunk.chunkOffset();
        chunk.skipConfiguration();
        if (chunk.chunkLength() == 0 || chunkOffset <= maxChunkOffset) {
            return false;
        }
        maxChunkOffset = chunkOffset;
        return chunkOffset > 0;
    }

    boolean send(int from, int to, DirectBuffer message, int offset, int length) {
        if (++sentCount % dropEvery != 0) {
            byte[] copy = new byte[length];
            message.getBytes(offset, copy);
            if (chunksToCorrupt > 0 && isNewChunk(message, offset)) {
                chunksToCorrupt--;
                copy[length - 1] ^= 1;
            }
            network.add(new Envelope(from, to, copy));
        }
        return true;
    }

    /** Steps the cluster until the condition holds, or fails after a timeout. */
    public void runUntil(String description, BooleanSupplier condition) throws Exception {
        long deadline = System.nanoTime() + Wait.TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime())
                    .as("timed out waiting for %s; %s", description, this)
                    .isLessThan(deadline);
            step();
        }
    }

    public void step() throws Exception {
        beforeStep.run();
        nowNs += STEP_NS;
        List<Envelope> deliveries = new ArrayList<>(network);
        network.clear();
        for (Envelope message : deliveries) {
            CheckpointReplica to = running.get(message.to());
            if (to != null && running.containsKey(message.from())) {
                assertThat(to.receive(new UnsafeBuffer(message.message()), 0, message.message().length))
                        .isTrue();
            }
        }
        for (CheckpointReplica replica : running.values()) {
            replica.step();
        }
        Thread.onSpinWait();
    }

    boolean hasLeader() {
        return running.values().stream().anyMatch(CheckpointCluster::isLeader);
    }

    public CheckpointReplica leader() throws Exception {
        runUntil("a leader", () -> running.values().stream().anyMatch(CheckpointCluster::isLeader));
        return running.values().stream()
                .filter(CheckpointCluster::isLeader)
                .findFirst()
                .orElseThrow();
    }

    private static boolean isLeader(CheckpointReplica replica) {
        return replica.group().role() == Role.LEADER
                && replica.group().commitIndex() >= replica.group().termStartIndex();
    }

    public void createCollection(String name) throws Exception {
        CheckpointReplica leader = leader();
        leader.propose(requests.create(1, ++sequence, name, 2, Metric.EUCLIDEAN));
        awaitApplied(leader);
    }

    void drop(int collectionId) throws Exception {
        CheckpointReplica leader = leader();
        leader.propose(requests.drop(1, ++sequence, collectionId));
        awaitApplied(leader);
    }

    /** Upserts a range of ids, one per entry, and waits until the leader has applied them. */
    public void write(int collectionId, long from, long to) throws Exception {
        CheckpointReplica leader = leader();
        for (long id = from; id < to; id++) {
            float[] vector = {id, sequence};
            leader.propose(requests.upsert(1, sequence + 1, sequence, collectionId, id, true, vector));
            sequence++;
            writes.add(new Write(collectionId, id, sequence - 1));
            if (id % 64 == 63) {
                step();
            }
        }
        awaitApplied(leader);
    }

    private void awaitApplied(CheckpointReplica leader) throws Exception {
        step();
        runUntil(
                "the leader to apply all entries",
                () -> leader.appliedIndex() == leader.log().lastIndex());
    }

    /** Returns the stamp of the latest write that a replica holds in a collection. */
    public long latestStamp(CheckpointReplica replica, int collectionId) {
        long newest = -1;
        for (Write write : writes) {
            newest = Math.max(newest, stampOf(replica, collectionId, write.id()));
        }
        return newest;
    }

    /** Asserts that a replica contains exactly the result of the writes up to a stamp. */
    public void assertContainsWritesThrough(CheckpointReplica replica, int collectionId, long stamp) {
        Map<Long, Long> expected = new TreeMap<>();
        for (Write write : writes) {
            if (write.collectionId() == collectionId && write.stamp() <= stamp) {
                expected.put(write.id(), write.stamp());
            }
        }
        expected.forEach((id, expectedStamp) -> assertThat(stampOf(replica, collectionId, id))
                .as("point %d", id)
                .isEqualTo(expectedStamp));
        assertThat(replica.machine().stores().points()).isEqualTo(expected.size());
    }

    private static long stampOf(CheckpointReplica replica, int collectionId, long id) {
        Collection collection = replica.machine().catalog().byIdIncludingDropped(collectionId);
        if (collection == null) {
            return -1;
        }
        try (PointReader reader = collection.store().newReader()) {
            return reader.get(0, id)
                    ? (long) new UnsafeBuffer(
                                    reader.row().buffer(),
                                    reader.row().offset(0),
                                    reader.row().length(0))
                            .getFloat(Float.BYTES, java.nio.ByteOrder.LITTLE_ENDIAN)
                    : -1;
        }
    }

    /** Waits until every running replica has applied what the leader has, and compares their states. */
    public void awaitConvergence() throws Exception {
        CheckpointReplica leader = leader();
        runUntil(
                "all replicas to converge",
                () -> running.values().stream()
                        .allMatch(replica ->
                                replica.appliedIndex() == leader.log().lastIndex()
                                        && replica.appliedIndex() == leader.appliedIndex()));
        for (CheckpointReplica replica : running.values()) {
            assertThat(replica.hash()).as("state of node %d", replica.nodeId()).isEqualTo(leader.hash());
            assertThat(replica.machine().save())
                    .as("catalog and clients of node %d", replica.nodeId())
                    .isEqualTo(leader.machine().save());
        }
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        running.values()
                .forEach(replica -> text.append(replica.nodeId())
                        .append(": ")
                        .append(replica.group().role())
                        .append(" log ")
                        .append(replica.log().firstIndex())
                        .append("..")
                        .append(replica.log().lastIndex())
                        .append(" applied ")
                        .append(replica.appliedIndex())
                        .append(" incoming ")
                        .append(replica.checkpoints().counters().get(CheckpointCounter.INCOMING_BYTES))
                        .append("; "));
        return text.toString();
    }

    @Override
    public void close() {
        running.values().forEach(CheckpointReplica::kill);
        running.clear();
    }
}
