package io.grape.shards.migration.group;

import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.DestinationView;
import io.grape.shards.migration.DestinationView.Verification;
import io.grape.shards.migration.ImportProgress;
import io.grape.shards.migration.ShardOwnershipState;
import io.grape.shards.migration.SourceView;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Immutable snapshot of a group's migration state for one shard, for coordinators on other threads or nodes.
 *
 * <pre>
 * Views v4, little-endian
 * offset  size  field           meaning
 *      0     4  version         4
 *      4    52  source          ownership state
 *     56    24  sealedDigest    long rows, long high, long low
 *     80     4  isPurgePending  1 if the rows of a released shard are not yet deleted
 *     84    52  destination     ownership state
 *    136     4  rounds          see DestinationView
 *    140     8  lastRoundRows   rows in the last completed round
 *    148     4  verification    0 pending, 1 equal, 2 different
 *    152    20  cursor          long stagedIndex, long attempt, int nextSequence
 *    172    16  progress         int isPurgePending, int isIndexing, long receivedCost
 *
 * ownership state: int owner, then longs exporting, sealedFor, sealedIndex, staging, stagedIndex, closedThrough
 * </pre>
 *
 * @param source source-side state
 * @param destination destination-side state
 * @param cursor copy position at the destination
 */
public record ShardViews(SourceView source, DestinationView destination, ChunkCursor cursor) {
    /** Encoded size in bytes. */
    public static final int ENCODED_BYTES = 188;

    private static final int VERSION = 4;
    private static final int VERIFICATION_OFFSET = 148;

    /** Returns these views with another state of the import in place. */
    public ShardViews with(ImportProgress progress) {
        var next = new DestinationView(
                destination.ownership(),
                destination.rounds(),
                destination.lastRoundRows(),
                destination.verification(),
                progress);
        return new ShardViews(source, next, cursor);
    }

    /** Serializes the views deterministically. */
    public byte[] encode() {
        ImportProgress progress = destination.progress();
        ByteCursor out = new ByteCursor().putInt(VERSION);
        source.ownership().encode(out);
        source.sealedDigest().encode(out);
        out.putInt(source.isPurgePending() ? 1 : 0);
        destination.ownership().encode(out);
        out.putInt(destination.rounds())
                .putLong(destination.lastRoundRows())
                .putInt(Verification.BY_CODE.indexOf(destination.verification()))
                .putLong(cursor.stagedIndex())
                .putLong(cursor.attempt())
                .putInt(cursor.nextSequence())
                .putInt(progress.isPurgePending() ? 1 : 0)
                .putInt(progress.isIndexing() ? 1 : 0)
                .putLong(progress.receivedCost());
        return out.toArray();
    }

    /** Returns whether the bytes are in a supported format. The sender may be running a different version. */
    public static boolean canDecode(DirectBuffer buffer, int offset, int length) {
        if (length != ENCODED_BYTES || buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN) != VERSION) {
            return false;
        }
        int verification = buffer.getInt(offset + VERIFICATION_OFFSET, ByteOrder.LITTLE_ENDIAN);
        return verification >= 0 && verification < Verification.BY_CODE.size();
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @throws IllegalArgumentException if the input is malformed or has an unsupported version
     */
    public static ShardViews decode(DirectBuffer buffer, int offset, int length) {
        ByteCursor in = new ByteCursor(buffer, offset, length);
        in.requireVersion(VERSION, "shard views");
        SourceView source = new SourceView(ShardOwnershipState.decode(in), ContentDigest.decode(in), in.getInt() != 0);
        ShardOwnershipState ownership = ShardOwnershipState.decode(in);
        int rounds = in.getInt();
        long lastRoundRows = in.getLong();
        Verification verification = Verification.BY_CODE.get(in.getIntBelow(Verification.BY_CODE.size()));
        var cursor = new ChunkCursor(in.getLong(), in.getLong(), in.getInt());
        var progress = new ImportProgress(in.getInt() != 0, in.getInt() != 0, in.getLong());
        return new ShardViews(
                source, new DestinationView(ownership, rounds, lastRoundRows, verification, progress), cursor);
    }
}
