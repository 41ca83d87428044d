package io.grape.raft.core.identity;

import io.grape.platform.HotPath;

/**
 * Encodes an incarnation, which identifies one run of a process on a data directory and is sent in every message.
 *
 * <pre>
 *  63 | 62 .. 32     | 31 .. 0
 *   0 | random nonce | start count, from 1
 * </pre>
 *
 * <p>The start count orders the incarnations of one data directory. The nonce distinguishes incarnations with the
 * same count, which occur when a directory is restored from an earlier copy.
 */
public final class Incarnation {
    private static final int NONCE_SHIFT = Integer.SIZE;
    private static final long START_COUNT_MASK = 0xFFFF_FFFFL;

    private Incarnation() {}

    /**
     * Returns the encoded incarnation.
     *
     * @param startCount number of starts on this data directory, at most 2^32 - 1
     * @param nonce random value generated at startup; the sign bit is ignored
     */
    public static long of(long startCount, int nonce) {
        return (long) (nonce & Integer.MAX_VALUE) << NONCE_SHIFT | (startCount & START_COUNT_MASK);
    }

    /** Returns whether the first incarnation started after the second. Both must have the same storage id. */
    @HotPath
    public static boolean isLater(long incarnation, long other) {
        return (incarnation & START_COUNT_MASK) > (other & START_COUNT_MASK);
    }
}
