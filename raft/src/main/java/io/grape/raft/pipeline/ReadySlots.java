package io.grape.raft.pipeline;

import io.grape.platform.HotPath;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Which groups have news for one agent: one bit a slot, set by the consensus agent, taken by that one.
 *
 * <p>The bit is set after the news is published and taken before that is read, both by an atomic operation, so nothing is
 * missed. An idle look costs one read for each 64 groups. Allocates nothing after construction.
 */
public final class ReadySlots {
    /** In place of a slot. */
    public static final int NONE = -1;

    private static final VarHandle WORDS = MethodHandles.arrayElementVarHandle(long[].class);

    private final long[] words;

    /** @param slots number of slots */
    public ReadySlots(int slots) {
        words = new long[(slots + Long.SIZE - 1) / Long.SIZE];
    }

    /** Says that a slot has news, or still has. Any thread. */
    @HotPath
    public void add(int slot) {
        WORDS.getAndBitwiseOr(words, slot / Long.SIZE, 1L << slot);
    }

    /** Takes the first slot from this one on that has news; returns it, or {@link #NONE}. The one agent only. */
    @HotPath
    public int takeFrom(int slot) {
        long wanted = -1L << slot;
        for (int word = slot / Long.SIZE; word < words.length; word++) {
            long bit = Long.lowestOneBit((long) WORDS.getOpaque(words, word) & wanted);
            if (bit != 0) {
                WORDS.getAndBitwiseAnd(words, word, ~bit);
                return word * Long.SIZE + Long.numberOfTrailingZeros(bit);
            }
            wanted = -1L;
        }
        return NONE;
    }

    /** Returns the number of words. */
    int wordCount() {
        return words.length;
    }

    /** Takes the slots of one word: bit {@code i} is slot {@code word * 64 + i}. The one agent only. */
    @HotPath
    long take(int word) {
        return (long) WORDS.getOpaque(words, word) == 0 ? 0 : (long) WORDS.getAndSet(words, word, 0L);
    }
}
