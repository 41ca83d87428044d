package io.grape.shards.migration.group;

import io.grape.shards.migration.Bytes;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.DestinationView;
import io.grape.shards.migration.DestinationView.Check;
import io.grape.shards.migration.ShardHolding;
import io.grape.shards.migration.SourceView;
import java.nio.ByteOrder;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * A shard on its way, as its group last knew it: for coordinators on other threads and on other nodes.
 *
 * <pre>
 * Views v1, little-endian; a holding is int owner, then exporting, sealedFor, sealedIndex, staging, stagedIndex, closedThrough
 * offset  size  field          meaning
 *      0     4  version        1
 *      4    52  source         holding
 *     56     4  isOverfull     1 if more changed than is remembered
 *     60    24  sealed         rows, high and low of the digest
 *     84     4  awaitsPurge    1 while rows of a shard that was handed over are there
 *     88    52  destination    holding
 *    140     4  rounds         that ended
 *    144     8  lastRoundRows  of the last of them
 *    152     4  check          0 pending, 1 equal, 2 different
 *    156    20  cursor         long stagedIndex, long attempt, int nextNumber
 * </pre>
 *
 * @param source      of the shard as a source
 * @param destination of the shard as a destination
 * @param cursor      where its copy stands
 */
public record ShardViews(SourceView source, DestinationView destination, ChunkCursor cursor) {
    /** Bytes of an encoded view. */
    public static final int ENCODED_BYTES = 176;

    private static final int VERSION = 1;
    private static final int CHECK_OFFSET = 152;
    private static final List<Check> CHECKS = List.of(Check.PENDING, Check.EQUAL, Check.DIFFERENT);

    /** Returns the views as bytes; equal ones give equal bytes. */
    public byte[] encode() {
        Bytes out = new Bytes(new ExpandableArrayBuffer(ENCODED_BYTES)).putInt(VERSION);
        source.holding().encode(out);
        out.putInt(source.isOverfull() ? 1 : 0);
        source.sealed().encode(out);
        out.putInt(source.awaitsPurge() ? 1 : 0);
        destination.holding().encode(out);
        out.putInt(destination.rounds())
                .putLong(destination.lastRoundRows())
                .putInt(CHECKS.indexOf(destination.check()))
                .putLong(cursor.stagedIndex())
                .putLong(cursor.attempt())
                .putInt(cursor.nextNumber());
        return out.toArray();
    }

    /** Returns whether bytes are what {@link #encode} of this version writes: another node may be of another one. */
    public static boolean isReadable(DirectBuffer buffer, int offset, int length) {
        if (length != ENCODED_BYTES || buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN) != VERSION) {
            return false;
        }
        int check = buffer.getInt(offset + CHECK_OFFSET, ByteOrder.LITTLE_ENDIAN);
        return check >= 0 && check < CHECKS.size();
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws IllegalArgumentException if it is of another version or shape
     */
    public static ShardViews decode(DirectBuffer buffer, int offset, int length) {
        Bytes in = new Bytes(buffer, offset, length);
        in.requireVersion(VERSION, "views of a shard");
        SourceView source = new SourceView(
                ShardHolding.decode(in), in.getInt() != 0, ContentDigest.decode(in), in.getInt() != 0);
        DestinationView destination = new DestinationView(
                ShardHolding.decode(in), in.getInt(), in.getLong(), CHECKS.get(in.getIntBelow(CHECKS.size())));
        return new ShardViews(source, destination, new ChunkCursor(in.getLong(), in.getLong(), in.getInt()));
    }
}
