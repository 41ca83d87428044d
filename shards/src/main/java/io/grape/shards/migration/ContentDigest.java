package io.grape.shards.migration;

/**
 * Order-independent digest of a set of rows: the row count and the sum of their 128-bit hashes.
 *
 * <p>Used to compare replicas, or the source and destination of a migration. Equal digests imply equal rows, with a
 * collision probability of about 2^-128. Immutable; use {@link RowDigest} to accumulate rows without allocating.
 *
 * @param rows number of rows
 * @param high sum of the upper halves of the row hashes, modulo 2^64
 * @param low sum of the lower halves, modulo 2^64
 */
public record ContentDigest(long rows, long high, long low) {
    /** Digest of the empty set. */
    public static final ContentDigest EMPTY = new ContentDigest(0, 0, 0);

    /** Matches no set of rows. Verifying a staged copy against it rejects the copy, even if it is incomplete. */
    public static final ContentDigest UNMATCHABLE = new ContentDigest(-1, 0, 0);

    /** Returns the digest of the union with a disjoint set. */
    public ContentDigest plus(ContentDigest other) {
        return new ContentDigest(rows + other.rows, high + other.high, low + other.low);
    }

    /** Appends the 24-byte encoding of this value. */
    public void encode(ByteCursor out) {
        out.putLong(rows).putLong(high).putLong(low);
    }

    /** Reads a value written by {@link #encode}. */
    public static ContentDigest decode(ByteCursor in) {
        return new ContentDigest(in.getLong(), in.getLong(), in.getLong());
    }
}
