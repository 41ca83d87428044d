package io.grape.raft.core;

import static io.grape.raft.core.TestReplica.MS;
import static io.grape.raft.core.TestReplica.only;
import static io.grape.raft.core.TestReplica.to;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SnapshotSenderTest {
    private static final int PEER = 2;
    private static final int CHUNK = SimCluster.LIMITS.maxBytesPerAppend();

    private final TestReplica leader =
            new TestReplica(3).holding(new HardState(1, -1, 5), 1, 1, 1, 1, 1).leading();
    private Sent.Chunk first;

    @BeforeEach
    void sendTheFirstChunk() {
        leader.accepted(1, 6, 1);
        leader.snapshots.take(new MemorySnapshots.Snapshot(4, 1, leader.group.membership(), new byte[10 * CHUNK]));
        leader.group.compactTo(4, leader.nowNs);
        first = chunkIn(leader.conflict(PEER, 1, -1, 1));
        assertThat(first.length()).isEqualTo(CHUNK);
    }

    private static Sent.Chunk chunkIn(List<Sent> sent) {
        return to(sent, PEER, Sent.Chunk.class);
    }

    private Sent.Chunk heartbeat() {
        return chunkIn(leader.tick(SimCluster.TIMING.heartbeatIntervalNs() + MS));
    }

    @Test
    void readsAndHeartbeatsDoNotRepeatAChunkThatIsOnItsWay() {
        leader.group.readIndex(1, leader.nowNs, leader.out);

        assertThat(chunkIn(leader.end()).length()).isZero();
        assertThat(heartbeat().length()).isZero();
    }

    @Test
    void twoAnswersThatAskForTheSameChunkGetItOnce() {
        Sent.Chunk question = heartbeat();

        assertThat(chunkIn(leader.chunkStored(first, CHUNK)))
                .returns((long) CHUNK, Sent.Chunk::chunkOffset)
                .returns(CHUNK, Sent.Chunk::length);
        assertThat(only(leader.chunkStored(question, CHUNK), Sent.Chunk.class)).isEmpty();
    }

    @Test
    void aChunkThatWasLostIsSentAgainWhenThePeerSaysSoHoweverLate() {
        Sent.Chunk question = heartbeat();
        heartbeat();

        assertThat(chunkIn(leader.chunkStored(question, 0)))
                .returns(0L, Sent.Chunk::chunkOffset)
                .returns(CHUNK, Sent.Chunk::length);
    }
}
