package io.grape.platform;

/**
 * The terms of a row's digest. A store's state hash is the sum of the digests of its live rows, so it is
 * independent of their order, and a deleted row or a dropped column can be subtracted. The finalizer is from
 * SplitMix64 (Steele, Lea and Flood, OOPSLA 2014).
 */
public final class RowHash {
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    private RowHash() {}

    /** Returns the term for a point's id, version and payload. */
    @HotPath
    public static long ofPoint(long idHigh, long idLow, long version, int payloadChecksum) {
        return mix(mix(mix(mix(idHigh) ^ idLow) ^ version) ^ payloadChecksum);
    }

    /** Returns the term for one vector. Its checksum already depends on the point's id. */
    @HotPath
    public static long ofVector(int columnId, int checksum) {
        return mix((long) columnId << Integer.SIZE | Integer.toUnsignedLong(checksum));
    }

    /** Scrambles a value. Different inputs give different results. */
    @HotPath
    public static long mix(long value) {
        long z = value + GOLDEN_GAMMA;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
