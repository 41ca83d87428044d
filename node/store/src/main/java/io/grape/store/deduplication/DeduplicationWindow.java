package io.grape.store.deduplication;

import static io.grape.platform.RowHash.mix;

import io.grape.codecs.Sequences;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.shards.migration.ByteCursor;
import java.nio.ByteBuffer;

/**
 * Stores the outcomes of the writes that one client may still retry. See Ongaro's thesis, section 6.3.
 *
 * <p>A client numbers its writes from 1, and each write acknowledges the sequence up to which the client has received
 * all responses. Only the {@link #LENGTH} sequences above that watermark can be outstanding, in any order, so only
 * their outcomes are stored.
 *
 * <p>The low bits of a sequence select its slot. The arrays start small and double on a collision, because a client
 * that writes to many groups has few outstanding writes in each.
 *
 * <p>Part of the replicated state. Confined to the apply thread.
 */
public final class DeduplicationWindow {
    /** Number of sequences above the watermark that a client may use. A power of two. */
    static final int LENGTH = Sequences.WINDOW;

    private static final int INITIAL_LENGTH = 16;

    /** Marks an empty slot. */
    private static final long EMPTY = 0;

    private final long clientId;
    /** The table's eviction index when this window was created. Outcomes up to that index may have been lost. */
    private final long horizon;

    private long[] sequences = new long[INITIAL_LENGTH];
    private long[] indices = new long[INITIAL_LENGTH];
    private int[] changedCounts = new int[INITIAL_LENGTH];
    private long[] details = new long[INITIAL_LENGTH];
    private short[] codes = new short[INITIAL_LENGTH];
    private long acknowledgedThrough;
    private long lastUsedIndex;
    private long lastUsedMs;
    private long outcomesHash;

    /**
     * @param clientId id of the client
     * @param horizon current value of {@link DeduplicationTable#evictedThrough()}
     */
    DeduplicationWindow(long clientId, long horizon) {
        this.clientId = clientId;
        this.horizon = horizon;
    }

    /** Raises the watermark and discards outcomes at or below it. The watermark never decreases. */
    @HotPath
    void acknowledge(long through) {
        if (through - acknowledgedThrough > sequences.length) {
            for (int slot = 0; slot < sequences.length; slot++) {
                clearIfAcknowledged(slot, through);
            }
        } else {
            for (long sequence = acknowledgedThrough + 1; sequence <= through; sequence++) {
                clearIfAcknowledged(slotOf(sequence), through);
            }
        }
        acknowledgedThrough = Math.max(acknowledgedThrough, through);
    }

    @HotPath
    private void clearIfAcknowledged(int slot, long through) {
        if (sequences[slot] != EMPTY && sequences[slot] <= through) {
            outcomesHash -= outcomeHash(slot);
            sequences[slot] = EMPTY;
        }
    }

    /** Records the log index and time of the client's latest write. */
    @HotPath
    void markUsed(long index, long timeMs) {
        lastUsedIndex = index;
        lastUsedMs = timeMs;
    }

    /** Returns whether the client has acknowledged the response to this sequence. */
    @HotPath
    boolean isAcknowledged(long sequence) {
        return sequence <= acknowledgedThrough;
    }

    /** Returns whether the sequence is more than {@link #LENGTH} above the watermark. */
    @HotPath
    boolean isBeyondWindow(long sequence) {
        return sequence - acknowledgedThrough > LENGTH;
    }

    /** Returns whether an outcome is stored for the sequence. */
    @HotPath
    boolean contains(long sequence) {
        return sequences[slotOf(sequence)] == sequence;
    }

    /**
     * Returns whether a write with no stored outcome is provably new. If it was first sent before the horizon, an
     * evicted window of this client may have held its outcome.
     */
    @HotPath
    boolean isNew(long knownIndex) {
        return Math.max(0, knownIndex) >= horizon;
    }

    /** Stores an outcome. */
    @HotPath
    void put(long sequence, long index, int changedPoints, short code) {
        put(sequence, index, changedPoints, code, 0);
    }

    /** Stores an outcome with a value whose meaning depends on the operation. */
    @HotPath
    void put(long sequence, long index, int changedPoints, short code, long detail) {
        int slot = slotOf(sequence);
        while (sequences[slot] != EMPTY && sequences[slot] != sequence && sequences.length < LENGTH) {
            grow();
            slot = slotOf(sequence);
        }
        sequences[slot] = sequence;
        indices[slot] = index;
        changedCounts[slot] = changedPoints;
        codes[slot] = code;
        details[slot] = detail;
        outcomesHash += outcomeHash(slot);
    }

    private void grow() {
        long[] oldSequences = sequences;
        long[] oldIndices = indices;
        int[] oldChangedCounts = changedCounts;
        short[] oldCodes = codes;
        long[] oldDetails = details;
        int length = 2 * oldSequences.length;
        sequences = new long[length];
        indices = new long[length];
        changedCounts = new int[length];
        codes = new short[length];
        details = new long[length];
        for (int sourceSlot = 0; sourceSlot < oldSequences.length; sourceSlot++) {
            int slot = slotOf(oldSequences[sourceSlot]);
            if (oldSequences[sourceSlot] != EMPTY) {
                sequences[slot] = oldSequences[sourceSlot];
                indices[slot] = oldIndices[sourceSlot];
                changedCounts[slot] = oldChangedCounts[sourceSlot];
                codes[slot] = oldCodes[sourceSlot];
                details[slot] = oldDetails[sourceSlot];
            }
        }
    }

    @HotPath
    private int slotOf(long sequence) {
        return (int) sequence & (sequences.length - 1);
    }

    /**
     * Merges this client's window from another group. Sequences are unique across groups, and each write executes in
     * one group. A {@code NOT_OWNER} outcome is therefore never imported, and a local one is overwritten.
     *
     * @param index local log index at which the other group's writes become visible; replaces the indices of imported
     *     outcomes, which refer to the other log
     */
    void merge(DeduplicationWindow other, long index) {
        acknowledge(other.acknowledgedThrough);
        for (int sourceSlot = 0; sourceSlot < other.sequences.length; sourceSlot++) {
            long sequence = other.sequences[sourceSlot];
            boolean hasOutcome = sequence != EMPTY && other.codes[sourceSlot] != ErrorCode.NOT_OWNER.value();
            if (hasOutcome && !isAcknowledged(sequence) && !isBeyondWindow(sequence)) {
                int slot = slotOf(sequence);
                if (sequences[slot] == sequence) {
                    if (codes[slot] != ErrorCode.NOT_OWNER.value()) {
                        continue;
                    }
                    outcomesHash -= outcomeHash(slot);
                }
                boolean isVersionMismatch = other.codes[sourceSlot] == ErrorCode.VERSION_MISMATCH.value();
                put(
                        sequence,
                        isVersionMismatch ? other.indices[sourceSlot] : index,
                        other.changedCounts[sourceSlot],
                        other.codes[sourceSlot],
                        other.details[sourceSlot]);
            }
        }
    }

    /** Returns the log index of a stored outcome or, for {@code VERSION_MISMATCH}, the point's actual version. */
    long index(long sequence) {
        return indices[slotOf(sequence)];
    }

    /** Returns the number of points changed or, for {@code VERSION_MISMATCH}, the point's position in the request. */
    int changedCount(long sequence) {
        return changedCounts[slotOf(sequence)];
    }

    /** Returns the error code of a stored outcome, or 0 for success. */
    short code(long sequence) {
        return codes[slotOf(sequence)];
    }

    /** Returns the operation-specific value of a stored outcome. */
    long detail(long sequence) {
        return details[slotOf(sequence)];
    }

    long clientId() {
        return clientId;
    }

    /** Returns the index at which the client last wrote. */
    long lastUsedIndex() {
        return lastUsedIndex;
    }

    /** Returns the replicated time of the client's latest write. */
    long lastUsedMs() {
        return lastUsedMs;
    }

    /**
     * Serializes the window, little-endian: {@code long horizon, long acknowledgedThrough, long lastUsedIndex, long
     * lastUsedMs, int count}, then {@code long sequence, long index, int changed, int code, long detail} for each
     * outcome by ascending sequence.
     */
    byte[] encode() {
        ByteCursor outcomes = new ByteCursor();
        int count = 0;
        // Loop over distances, because a bound on the sequence would overflow near Long.MAX_VALUE.
        for (int distance = 1; distance <= LENGTH; distance++) {
            long sequence = acknowledgedThrough + distance;
            if (contains(sequence)) {
                outcomes.putLong(sequence).putLong(index(sequence)).putInt(changedCount(sequence));
                outcomes.putInt(code(sequence)).putLong(detail(sequence));
                count++;
            }
        }
        ByteCursor out = new ByteCursor().putLong(horizon).putLong(acknowledgedThrough);
        out.putLong(lastUsedIndex).putLong(lastUsedMs).putInt(count);
        return out.putRawBytes(outcomes.toArray()).toArray();
    }

    /** Decodes the output of {@link #encode}. The buffer must be little-endian. */
    static DeduplicationWindow decode(long clientId, ByteBuffer in) {
        DeduplicationWindow window = new DeduplicationWindow(clientId, in.getLong());
        window.acknowledgedThrough = in.getLong();
        window.lastUsedIndex = in.getLong();
        window.lastUsedMs = in.getLong();
        int count = in.getInt();
        for (int i = 0; i < count; i++) {
            window.put(in.getLong(), in.getLong(), in.getInt(), (short) in.getInt(), in.getLong());
        }
        return window;
    }

    /** Returns a hash of all state that affects the outcome of later writes. */
    @HotPath
    long hash() {
        long hash = mix(clientId + mix(horizon + mix(acknowledgedThrough)));
        return mix(hash + mix(lastUsedIndex) + mix(lastUsedMs + 1) + outcomesHash);
    }

    @HotPath
    private long outcomeHash(int slot) {
        return mix(sequences[slot]
                + mix(indices[slot] + mix(((long) changedCounts[slot] << 16) + codes[slot] + mix(details[slot]))));
    }
}
