package io.grape.store.ownership;

import io.grape.shards.ShardCoverage;
import io.grape.shards.migration.group.GroupShards;
import io.grape.shards.migration.group.ShardAccess;
import java.nio.ByteOrder;
import java.util.BitSet;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An immutable snapshot of the shards for which a group serves reads.
 *
 * @param coverage count and hash of all readable shards
 * @param sealed 2-byte ids of the shards whose writes are frozen for migration; another group may serve the same rows
 *     for them
 * @param hidden shards that may have live rows in the group's stores but must not be read, because they are being
 *     imported or purged; never modified. A shard is added, with a new ownership version, before its first row is stored.
 */
public record ReadableShards(ShardCoverage coverage, DirectBuffer sealed, BitSet hidden) {
    /** The empty set. */
    public static final ReadableShards NONE =
            new ReadableShards(ShardCoverage.NONE, new UnsafeBuffer(new byte[0]), new BitSet());

    /** Maximum number of sealed shards listed in a reply. With more, a client that needs full coverage retries. */
    private static final int MAX_LISTED_SEALED = 512;

    static ReadableShards of(GroupShards shards, int shardCount, BitSet hidden) {
        int count = 0;
        long hash = 0;
        ExpandableArrayBuffer sealedIds = new ExpandableArrayBuffer(64);
        int bytes = 0;
        for (int shard = 0; shard < shardCount; shard++) {
            ShardAccess access = shards.access(shard);
            if (access != ShardAccess.NOT_OWNED) {
                count++;
                hash += ShardCoverage.hashOf(shard);
            }
            if (access == ShardAccess.SEALED && bytes < MAX_LISTED_SEALED * Short.BYTES) {
                sealedIds.putShort(bytes, (short) shard, ByteOrder.LITTLE_ENDIAN);
                bytes += Short.BYTES;
            }
        }
        byte[] sealed = new byte[bytes];
        sealedIds.getBytes(0, sealed);
        return new ReadableShards(new ShardCoverage(count, hash), new UnsafeBuffer(sealed), hidden);
    }
}
