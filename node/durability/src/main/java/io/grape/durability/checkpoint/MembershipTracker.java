package io.grape.durability.checkpoint;

import io.grape.codecs.sbe.EntryType;
import io.grape.platform.HotPath;
import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.pipeline.EntryApplier;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tracks the membership as of the last applied entry, and forwards entries to the state machine. Confined to the
 * apply thread.
 */
public final class MembershipTracker implements EntryApplier {
    private final EntryApplier machine;
    private final int nodeId;
    private final int groupId;
    private byte[] membership;
    private CheckpointTurns turns;
    private Consumer<Membership> listener = _ -> {};

    /** Creates a tracker with the membership as of the state machine's applied index. */
    public MembershipTracker(EntryApplier machine, Membership initialMembers, int nodeId, int groupId) {
        this.machine = machine;
        this.nodeId = nodeId;
        this.groupId = groupId;
        this.turns = CheckpointTurns.of(initialMembers, nodeId, groupId);
        this.membership = copyBytes(ConfigurationCodec.encode(initialMembers), 0, -1);
    }

    @Override
    @HotPath
    public void apply(long index, short entryType, DirectBuffer payload, int offset, int length) {
        if (entryType == EntryType.CONFIGURATION.value()) {
            reset(copyBytes(payload, offset, length));
        }
        machine.apply(index, entryType, payload, offset, length);
    }

    @Override
    public boolean isApplying() {
        return machine.isApplying();
    }

    @Override
    public void resume() {
        machine.resume();
    }

    /** Replaces the membership, for example with that of a snapshot. */
    public void reset(byte[] encoded) {
        membership = encoded;
        Membership decoded = ConfigurationCodec.decode(new UnsafeBuffer(encoded), 0, encoded.length);
        if (decoded != null) {
            turns = CheckpointTurns.of(decoded, nodeId, groupId);
            listener.accept(decoded);
        }
    }

    /** Sets the receiver of later memberships. */
    public void setListener(Consumer<Membership> newListener) {
        listener = newListener;
    }

    /** Returns the membership as an encoded {@code GroupConfiguration} message. */
    public byte[] membership() {
        return membership;
    }

    CheckpointTurns turns() {
        return turns;
    }

    private static byte[] copyBytes(DirectBuffer buffer, int offset, int length) {
        byte[] copy = new byte[length < 0 ? buffer.capacity() - offset : length];
        buffer.getBytes(offset, copy);
        return copy;
    }
}
