package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.ofType;
import static io.grape.raft.core.TestReplica.singleTo;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SnapshotSenderTest {
    private static final int PEER = 2;
    private static final int CHUNK_BYTES = SimCluster.LIMITS.maxBytesPerAppend();

    private final TestReplica leader =
            new TestReplica(3).withLog(new HardState(1, -1, 5), 1, 1, 1, 1, 1).becomeLeader();
    private SentMessage.Chunk firstChunk;

    @BeforeEach
    void sendFirstChunk() {
        leader.appendAccepted(1, 6, 1);
        leader.snapshots.save(
                new MemorySnapshots.Snapshot(4, 1, leader.group.membership(), new byte[10 * CHUNK_BYTES]));
        leader.group.compactTo(4, leader.nowNs);
        firstChunk = chunkIn(leader.appendConflict(PEER, 1, -1, 1));
        assertThat(firstChunk.length()).isEqualTo(CHUNK_BYTES);
    }

    private static SentMessage.Chunk chunkIn(List<SentMessage> sent) {
        return singleTo(sent, PEER, SentMessage.Chunk.class);
    }

    private SentMessage.Chunk heartbeat() {
        return chunkIn(leader.tick(SimCluster.TIMING.heartbeatIntervalNs() + MS));
    }

    @Test
    void readsAndHeartbeatsDoNotResendInflightChunk() {
        leader.group.readIndex(1, leader.nowNs, leader.out);

        assertThat(chunkIn(leader.endBatch()).length()).isZero();
        assertThat(heartbeat().length()).isZero();
    }

    @Test
    void duplicateResponsesTriggerOnlyOneChunk() {
        SentMessage.Chunk probe = heartbeat();

        assertThat(chunkIn(leader.chunkStored(firstChunk, CHUNK_BYTES)))
                .returns((long) CHUNK_BYTES, SentMessage.Chunk::chunkOffset)
                .returns(CHUNK_BYTES, SentMessage.Chunk::length);
        assertThat(ofType(leader.chunkStored(probe, CHUNK_BYTES), SentMessage.Chunk.class))
                .isEmpty();
    }

    @Test
    void lostChunkIsResentEvenAfterLateResponse() {
        SentMessage.Chunk probe = heartbeat();
        heartbeat();

        assertThat(chunkIn(leader.chunkStored(probe, 0)))
                .returns(0L, SentMessage.Chunk::chunkOffset)
                .returns(CHUNK_BYTES, SentMessage.Chunk::length);
    }
}
