package io.grape.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.Metric;
import io.grape.raft.core.Role;
import io.grape.store.request.Requests;
import io.grape.store.state.Collection;
import io.grape.store.state.StoreReader;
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
 * Runs replicas on the test thread with a simulated clock and a lossy network. Each {@link #turn} advances one
 * millisecond.
 */
final class Cluster implements AutoCloseable {
    private static final long STEP_NS = 1_000_000;
    private static final long PATIENCE_NS = 30_000_000_000L;

    private final Path directory;
    private final List<Integer> members;
    private final Map<Integer, Replica> running = new TreeMap<>();
    private final List<Sent> network = new ArrayList<>();
    private final Requests requests = new Requests();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final InstallSnapshotDecoder chunk = new InstallSnapshotDecoder();
    private CheckpointPolicy policy;
    private CheckpointFiles files = new PlatformCheckpointFiles();
    private SendLimits sending = new SendLimits(1L << 40, 2);
    private Runnable beforeTurn = () -> {};
    private final int segmentRows;
    private long nowNs = 1;
    private long incarnation;
    private long sequence;
    private int dropEvery = Integer.MAX_VALUE;
    private int sent;
    private int spoil;
    private long furthestChunk = -1;

    /** An upsert, identified by an increasing stamp in the second element of its vector. */
    private record Written(int collectionId, long id, long mark) {}

    private final List<Written> written = new ArrayList<>();

    private record Sent(int from, int to, byte[] message) {}

    Cluster(Path directory, int size, CheckpointPolicy policy, int segmentRows) {
        this.directory = directory;
        this.members = IntStream.rangeClosed(1, size).boxed().toList();
        this.policy = policy;
        this.segmentRows = segmentRows;
    }

    /** Returns a policy that checkpoints every {@code entries} entries and retains {@code trailing} entries. */
    static CheckpointPolicy every(long entries, long trailing) {
        return new CheckpointPolicy(
                entries, 1L << 40, 1L << 60, 0, new CheckpointPolicy.Trailing(trailing, Long.MAX_VALUE));
    }

    void policy(CheckpointPolicy other) {
        policy = other;
    }

    void files(CheckpointFiles other) {
        files = other;
    }

    /** Sets the snapshot limiter shared by replicas started after this call. */
    void sending(SendLimits other) {
        sending = other;
    }

    SendLimits sending() {
        return sending;
    }

    /** Sets a hook that runs on the test thread before each step, when only background threads are active. */
    void beforeTurn(Runnable other) {
        beforeTurn = other;
    }

    /** Drops one in every {@code count} messages. */
    void dropEvery(int count) {
        dropEvery = count;
    }

    /**
     * Corrupts the last byte of the next {@code count} block chunks. Retransmissions are excluded, because the
     * receiver may ignore them.
     */
    void spoilBlocks(int count) {
        spoil = count;
    }

    Replica start(int nodeId) {
        return start(nodeId, CheckpointStep.Listener.NONE);
    }

    Replica start(int nodeId, CheckpointStep.Listener steps) {
        return start(directory(nodeId), nodeId, steps);
    }

    /** Kills a node and restarts it on another data directory. */
    Replica startIn(Path home, int nodeId) {
        kill(nodeId);
        return start(home, nodeId, CheckpointStep.Listener.NONE);
    }

    private Replica start(Path home, int nodeId, CheckpointStep.Listener steps) {
        // Drop messages sent while the node was down. They could deliver entries that the test expects to be compacted.
        network.removeIf(message -> message.to() == nodeId);
        Replica replica =
                new Replica(nodeId, new Replica.Parts(home, members, this, policy, segmentRows), files, steps);
        running.put(nodeId, replica);
        return replica;
    }

    void startAll() {
        members.forEach(this::start);
    }

    void kill(int nodeId) {
        Replica replica = running.remove(nodeId);
        if (replica != null) {
            replica.kill();
        }
    }

    void stop(int nodeId) {
        Replica replica = running.remove(nodeId);
        if (replica != null) {
            replica.close();
        }
    }

    Replica at(int nodeId) {
        Replica replica = running.get(nodeId);
        assertThat(replica).as("node %d is running", nodeId).isNotNull();
        return replica;
    }

    Path directory(int nodeId) {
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
        if (chunk.chunkLength() == 0 || chunkOffset <= furthestChunk) {
            return false;
        }
        furthestChunk = chunkOffset;
        return chunkOffset > 0;
    }

    boolean send(int from, int to, DirectBuffer message, int offset, int length) {
        if (++sent % dropEvery != 0) {
            byte[] copy = new byte[length];
            message.getBytes(offset, copy);
            if (spoil > 0 && isNewChunk(message, offset)) {
                spoil--;
                copy[length - 1] ^= 1;
            }
            network.add(new Sent(from, to, copy));
        }
        return true;
    }

    /** Steps the cluster until the condition holds, or fails after a timeout. */
    void run(String what, BooleanSupplier until) throws Exception {
        long deadline = System.nanoTime() + PATIENCE_NS;
        while (!until.getAsBoolean()) {
            assertThat(System.nanoTime()).as("timed out waiting for %s; %s", what, this).isLessThan(deadline);
            turn();
        }
    }

    void turn() throws Exception {
        beforeTurn.run();
        nowNs += STEP_NS;
        List<Sent> now = new ArrayList<>(network);
        network.clear();
        for (Sent message : now) {
            Replica to = running.get(message.to());
            if (to != null && running.containsKey(message.from())) {
                assertThat(to.receive(new UnsafeBuffer(message.message()), 0, message.message().length))
                        .isTrue();
            }
        }
        for (Replica replica : running.values()) {
            replica.turn();
        }
        Thread.onSpinWait();
    }

    boolean hasLeader() {
        return running.values().stream().anyMatch(Cluster::leads);
    }

    Replica leader() throws Exception {
        run("a leader", () -> running.values().stream().anyMatch(Cluster::leads));
        return running.values().stream().filter(Cluster::leads).findFirst().orElseThrow();
    }

    private static boolean leads(Replica replica) {
        return replica.group().role() == Role.LEADER
                && replica.group().commitIndex() >= replica.group().termStartIndex();
    }

    void createCollection(String name) throws Exception {
        Replica leader = leader();
        leader.propose(requests.create(1, ++sequence, name, 2, Metric.EUCLIDEAN));
        awaitApplied(leader);
    }

    void drop(int collectionId) throws Exception {
        Replica leader = leader();
        leader.propose(requests.drop(1, ++sequence, collectionId));
        awaitApplied(leader);
    }

    /** Upserts a range of ids, one per entry, and waits until the leader has applied them. */
    void write(int collectionId, long from, long to) throws Exception {
        Replica leader = leader();
        for (long id = from; id < to; id++) {
            float[] vector = {id, sequence};
            leader.propose(requests.upsert(1, sequence + 1, sequence, collectionId, id, true, vector));
            sequence++;
            written.add(new Written(collectionId, id, sequence - 1));
            if (id % 64 == 63) {
                turn();
            }
        }
        awaitApplied(leader);
    }

    private void awaitApplied(Replica leader) throws Exception {
        turn();
        run("the leader to apply all entries", () -> leader.applied() == leader.log().lastIndex());
    }

    /** Returns the stamp of the latest write that a replica holds in a collection. */
    long newestMark(Replica replica, int collectionId) {
        long newest = -1;
        for (Written write : written) {
            newest = Math.max(newest, markOf(replica, collectionId, write.id()));
        }
        return newest;
    }

    /** Asserts that a replica contains exactly the result of the writes up to a stamp. */
    void assertHoldsAllThrough(Replica replica, int collectionId, long mark) {
        Map<Long, Long> expected = new TreeMap<>();
        for (Written write : written) {
            if (write.collectionId() == collectionId && write.mark() <= mark) {
                expected.put(write.id(), write.mark());
            }
        }
        expected.forEach((id, wanted) ->
                assertThat(markOf(replica, collectionId, id)).as("point %d", id).isEqualTo(wanted));
        assertThat(replica.machine().catalog().points()).isEqualTo(expected.size());
    }

    private static long markOf(Replica replica, int collectionId, long id) {
        Collection collection = replica.machine().catalog().byId(collectionId);
        if (collection == null) {
            return -1;
        }
        try (StoreReader reader = collection.store().newReader()) {
            return reader.get(0, id)
                    ? (long) reader.vector().getFloat(Float.BYTES, java.nio.ByteOrder.LITTLE_ENDIAN)
                    : -1;
        }
    }

    /** Waits until every running replica has applied what the leader has, and compares their states. */
    void awaitSameState() throws Exception {
        Replica leader = leader();
        run(
                "all replicas to converge",
                () -> running.values().stream()
                        .allMatch(replica -> replica.applied() == leader.log().lastIndex()
                                && replica.applied() == leader.applied()));
        for (Replica replica : running.values()) {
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
                        .append(replica.applied())
                        .append(" incoming ")
                        .append(replica.checkpoints().counters().incomingBytes())
                        .append("; "));
        return text.toString();
    }

    @Override
    public void close() {
        running.values().forEach(Replica::kill);
        running.clear();
    }
}
