package io.grape.raft.pipeline;

import io.grape.platform.HotPath;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * An atomic bit set of the group slots that have updates. The consensus agent sets bits and a single consumer clears
 * them.
 *
 * <p>A bit is set after the update is published and cleared before it is read, so no update is missed. An idle poll
 * costs one read per 64 groups. Allocates only when it grows.
 */
public final class ReadySlots {
    /** Returned when no slot is ready. */
    public static final int NONE = -1;

    private static final VarHandle WORDS = MethodHandles.arrayElementVarHandle(long[].class);

    private volatile long[] words;

    /** @param slots number of slots */
    public ReadySlots(int slots) {
        words = new long[(slots + Long.SIZE - 1) / Long.SIZE];
    }

    /** Marks the first {@code slots} slots as ready, and grows the set if necessary. Thread-safe. */
    public synchronized void addAll(int slots) {
        if (slots > words.length * Long.SIZE) {
            words = new long[Math.ceilDiv(slots, Long.SIZE)];
        }
        for (int word = 0; word * Long.SIZE < slots; word++) {
            int remaining = slots - word * Long.SIZE;
            WORDS.getAndBitwiseOr(words, word, remaining >= Long.SIZE ? -1L : (1L << remaining) - 1);
        }
    }

    /** Marks a slot as ready. Thread-safe. */
    @HotPath
    public void add(int slot) {
        WORDS.getAndBitwiseOr(words, slot / Long.SIZE, 1L << slot);
    }

    /** Clears and returns the first ready slot at or after {@code slot}, or returns {@link #NONE}. Consumer only. */
    @HotPath
    public int takeFrom(int slot) {
        long mask = -1L << slot;
        for (int word = slot / Long.SIZE; word < words.length; word++) {
            long bit = Long.lowestOneBit((long) WORDS.getOpaque(words, word) & mask);
            if (bit != 0) {
                WORDS.getAndBitwiseAnd(words, word, ~bit);
                return word * Long.SIZE + Long.numberOfTrailingZeros(bit);
            }
            mask = -1L;
        }
        return NONE;
    }
}
