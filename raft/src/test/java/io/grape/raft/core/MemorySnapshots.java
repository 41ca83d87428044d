package io.grape.raft.core;

import io.grape.raft.core.membership.Membership;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * An in-memory snapshot store. Both complete and partially received snapshots survive a simulated crash, so transfers
 * can resume.
 */
final class MemorySnapshots implements SnapshotStore {
    record Snapshot(long index, long term, Membership membership, byte[] bytes) {}

    static final Snapshot EMPTY = new Snapshot(0, 0, Membership.ofVoters(List.of()), new byte[0]);

    private Snapshot latest = EMPTY;
    private Snapshot previous = EMPTY;
    private long receivingIndex;
    private long receivingTerm;
    private byte[] receiving = {};
    private int receivedBytes;
    int chunksWritten;

    void save(Snapshot snapshot) {
        previous = latest;
        latest = snapshot;
    }

    Snapshot latest() {
        return latest;
    }

    void wipe() {
        latest = EMPTY;
        receivedBytes = 0;
        receivingIndex = 0;
    }

    @Override
    public long index() {
        return latest.index();
    }

    @Override
    public long term() {
        return latest.term();
    }

    @Override
    public long length() {
        return latest.bytes().length;
    }

    @Override
    public Membership membership() {
        return latest.membership();
    }

    @Override
    public boolean maySend(int peerNodeId, long offset, long nowNs) {
        return true;
    }

    @Override
    public int read(long index, long offset, MutableDirectBuffer target, int targetOffset, int maxLength) {
        Snapshot snapshot = latest.index() == index ? latest : previous;
        if (snapshot.index() != index) {
            throw new IllegalStateException("snapshot " + index + " was deleted while being sent");
        }
        int length = (int) Math.min(maxLength, snapshot.bytes().length - offset);
        target.putBytes(targetOffset, snapshot.bytes(), (int) offset, length);
        return length;
    }

    @Override
    public long startReceive(long index, long term, long totalLength) {
        if (receivingIndex != index || receivingTerm != term || receiving.length != totalLength) {
            receivingIndex = index;
            receivingTerm = term;
            receiving = new byte[(int) totalLength];
            receivedBytes = 0;
        }
        return receivedBytes;
    }

    @Override
    public boolean write(long offset, DirectBuffer chunk, int chunkOffset, int length) {
        if (offset != receivedBytes) {
            throw new IllegalStateException("chunk out of order: offset " + offset + ", expected " + receivedBytes);
        }
        chunk.getBytes(chunkOffset, receiving, receivedBytes, length);
        receivedBytes += length;
        chunksWritten++;
        return true;
    }

    @Override
    public void install(long index, long term, Membership membership) {
        if (index != receivingIndex || receivedBytes != receiving.length || index <= latest.index()) {
            throw new IllegalStateException("cannot install " + index + " over " + latest.index());
        }
        save(new Snapshot(index, term, membership, Arrays.copyOf(receiving, receivedBytes)));
        receivingIndex = 0;
        receivedBytes = 0;
    }
}
