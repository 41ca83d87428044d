package io.grape.shards;

import io.grape.platform.HotPath;

/**
 * The hash function that maps a point to its shard, version {@value #VERSION}.
 *
 * <p>Computes XXH64 (xxHash specification, section "XXH64 algorithm") with seed 0 over these 24 bytes:
 *
 * <pre>
 * offset  size  field         meaning
 *      0     8  collectionId  unsigned, little-endian
 *      8     8  idLow         lower 64 bits of the point id, little-endian
 *     16     8  idHigh        upper 64 bits of the point id, little-endian; 0 for numeric ids
 * </pre>
 *
 * <p>If the collection id has {@link #BY_KEY_FLAG}, the id is a stored id, and all but its first 54 bits count as zero.
 * Those bits identify the shard key, so all rows of a key have the same hash.
 *
 * <p>The shard is the top {@code log2(shardCount)} bits of the hash. The implementation is specialized for 24 bytes:
 * three 8-byte rounds, with no 32-byte stripes and no remainder.
 *
 * <p>The output must never change, or stored points would silently become unreachable. A different function needs a
 * new version number, and a collection keeps the version it was created with.
 *
 * <p>Thread-safe and allocation-free.
 */
public final class ShardHash {
    /** Hash version, recorded in {@code RouteReply.hashVersion} and in collection metadata. */
    public static final int VERSION = 1;

    /** Set in the id of a collection that is sharded by key, so that routing needs no catalog. Such ids have nine digits. */
    public static final int BY_KEY_FLAG = 1 << 29;

    private static final long KEY_PREFIX_MASK = -1L << 10;

    private static final long PRIME_1 = 0x9E3779B185EBCA87L;
    private static final long PRIME_2 = 0xC2B2AE3D27D4EB4FL;
    private static final long PRIME_3 = 0x165667B19E3779F9L;
    private static final long PRIME_4 = 0x85EBCA77C2B2AE63L;
    private static final long PRIME_5 = 0x27D4EB2F165667C5L;
    private static final long SEED = 0;
    private static final long INPUT_LENGTH = 24;

    private ShardHash() {}

    /** Returns whether the collection with this id is sharded by key. */
    @HotPath
    public static boolean isByKey(int collectionId) {
        return collectionId >= BY_KEY_FLAG && collectionId < 2 * BY_KEY_FLAG;
    }

    /** Returns a collection's id without {@link #BY_KEY_FLAG}. These numbers are assigned in ascending order. */
    @HotPath
    public static int serialNumber(int collectionId) {
        return isByKey(collectionId) ? collectionId - BY_KEY_FLAG : collectionId;
    }

    /**
     * Hashes a collection id and a point id.
     *
     * @param collectionId collection id, treated as unsigned
     * @param idHigh upper 64 bits of the point id
     * @param idLow lower 64 bits of the point id
     */
    @HotPath
    public static long hash(int collectionId, long idHigh, long idLow) {
        long hash = SEED + PRIME_5 + INPUT_LENGTH;
        hash = round(hash, Integer.toUnsignedLong(collectionId));
        boolean isByKey = isByKey(collectionId);
        hash = round(hash, isByKey ? 0 : idLow);
        hash = round(hash, isByKey ? idHigh & KEY_PREFIX_MASK : idHigh);
        return avalanche(hash);
    }

    /** Returns the XXH64 hash of two little-endian words. The hash ring's tokens are such hashes. */
    public static long hashWords(long seed, long first, long second) {
        return avalanche(round(round(seed + PRIME_5 + 2L * Long.BYTES, first), second));
    }

    /**
     * Maps a hash to its shard.
     *
     * @param hash result of {@link #hash}
     * @param shardBits {@code log2} of the number of shards, 0 to 14
     */
    @HotPath
    public static int shardOf(long hash, int shardBits) {
        // Shift twice because Java treats a shift by 64 as a shift by 0.
        return (int) (hash >>> 1 >>> (Long.SIZE - 1 - shardBits));
    }

    @HotPath
    private static long round(long hash, long lane) {
        return Long.rotateLeft(hash ^ Long.rotateLeft(lane * PRIME_2, 31) * PRIME_1, 27) * PRIME_1 + PRIME_4;
    }

    @HotPath
    private static long avalanche(long accumulator) {
        long hash = (accumulator ^ accumulator >>> 33) * PRIME_2;
        hash = (hash ^ hash >>> 29) * PRIME_3;
        return hash ^ hash >>> 32;
    }
}
