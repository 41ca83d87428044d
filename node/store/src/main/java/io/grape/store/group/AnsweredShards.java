package io.grape.store.group;

import io.grape.shards.ShardCover;
import io.grape.shards.migration.group.Access;
import io.grape.shards.migration.group.GroupShards;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The shards that a group answers reads of, at one moment. Immutable; any thread.
 *
 * @param cover  all of them
 * @param sealed numbers of those that nobody writes to, because they are being handed over, 2 bytes each: another group may answer for
 *     them too, with the same rows
 */
public record AnsweredShards(ShardCover cover, DirectBuffer sealed) {
    /** No shard. */
    public static final AnsweredShards NONE = new AnsweredShards(ShardCover.NONE, new UnsafeBuffer(new byte[0]));

    /** As many as a reply has room for; who asks for all points asks again where there are more. */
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
