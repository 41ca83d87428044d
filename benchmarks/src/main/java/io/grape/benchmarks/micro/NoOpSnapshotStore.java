package io.grape.benchmarks.micro;

import io.grape.raft.core.RaftLog;
import io.grape.raft.core.SnapshotStore;
import io.grape.raft.core.membership.Membership;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** An empty snapshot store for groups that never compact their log. */
final class NoOpSnapshotStore implements SnapshotStore {
    private static final long CANNOT_RECEIVE = -1;

    @Override
    public long index() {
        return RaftLog.NULL_INDEX;
    }

    @Override
    public long term() {
        return 0;
    }

    @Override
    public long length() {
        return 0;
    }

    @Override
    public Membership membership() {
        return Membership.ofVoters(List.of());
    }

    @Override
    public boolean maySend(int peerNodeId, long offset, long nowNs) {
        return true;
    }

    @Override
    public int read(long index, long offset, MutableDirectBuffer target, int targetOffset, int maxLength) {
        return 0;
    }

    @Override
    public long startReceive(long index, long term, long totalLength) {
        return CANNOT_RECEIVE;
    }

    @Override
    public boolean write(long offset, DirectBuffer chunk, int chunkOffset, int length) {
        throw new IllegalStateException("cannot write chunk: snapshots are disabled for this group");
    }

    @Override
    public void install(long index, long term, Membership membership) {
        throw new IllegalStateException("cannot install snapshot: snapshots are disabled for this group");
    }
}
