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
    private static final int DRAWN_SHIFT = Integer.SIZE;
    private static final long START_MASK = 0xFFFF_FFFFL;

    private Incarnation() {}

    /**
     * Returns the encoded incarnation.
     *
     * @param start number of starts on this data directory, at most 2^32 - 1
     * @param random random value generated at startup; the sign bit is ignored
     */
    public static long of(long start, int random) {
        return (long) (random & Integer.MAX_VALUE) << DRAWN_SHIFT | (start & START_MASK);
    }

    /** Returns whether the first incarnation started after the second. Both must have the same storage id. */
    @HotPath
    public static boolean isLater(long incarnation, long than) {
        return (incarnation & START_MASK) > (than & START_MASK);
    }
}
