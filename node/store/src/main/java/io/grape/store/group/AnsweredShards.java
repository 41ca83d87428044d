package io.grape.store.group;

import io.grape.shards.ShardCover;
import io.grape.shards.migration.group.Access;
import io.grape.shards.migration.group.GroupShards;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An immutable snapshot of the shards for which a group serves reads.
 *
 * @param cover count and hash of all readable shards
 * @param sealed 2-byte ids of the shards whose writes are frozen for migration; another group may serve the same rows
 *     for them
 */
public record AnsweredShards(ShardCover cover, DirectBuffer sealed) {
    /** The empty set. */
    public static final AnsweredShards NONE = new AnsweredShards(ShardCover.NONE, new UnsafeBuffer(new byte[0]));

    /** Maximum number of sealed shards listed in a reply. With more, a client that needs full coverage retries. */
    private static final int MOST_NAMED = 512;

    static AnsweredShards of(GroupShards shards, int shardCount) {
        int count = 0;
        long hash = 0;
        ExpandableArrayBuffer named = new ExpandableArrayBuffer(64);
        int bytes = 0;
        for (int shard = 0; shard < shardCount; shard++) {
            Access access = shards.access(shard);
            if (access != Access.NOT_OWNED) {
                count++;
                hash += ShardCover.hashOf(shard);
            }
            if (access == Access.SEALED && bytes < MOST_NAMED * Short.BYTES) {
                named.putShort(bytes, (short) shard, ByteOrder.LITTLE_ENDIAN);
                bytes += Short.BYTES;
            }
        }
        byte[] sealed = new byte[bytes];
        named.getBytes(0, sealed);
        return new AnsweredShards(new ShardCover(count, hash), new UnsafeBuffer(sealed));
    }
}
