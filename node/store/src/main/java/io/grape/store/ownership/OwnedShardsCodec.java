package io.grape.store.ownership;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;

/**
 * Serializes the state of {@link OwnedShards}.
 *
 * <pre>
 * State v5, little-endian
 * offset  size  field       meaning
 *      0     4  version     5
 *      4     4  shardCount  S, a power of two
 *      8   8*S  epochs      last recorded epoch of each shard
 *      +     8  chunksHash  running hash of all applied chunks
 *      +   4+n  shards      length-prefixed GroupShards
 *      +   4+n  storage     length-prefixed MigrationStorage
 *      +     *  sealed      int shardCount, then per shard: int shard, length-prefixed SealedState
 * </pre>
 */
final class OwnedShardsCodec {
    private static final int VERSION = 5;
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private OwnedShardsCodec() {}

    /** The fields of the serialized state. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record State(long[] epochs, long chunksHash, byte[] shards, byte[] storage, Map<Integer, byte[]> sealedStates) {}

    static byte[] encode(State saved) {
        ExpandableArrayBuffer out = new ExpandableArrayBuffer(
                1024 + Long.BYTES * saved.epochs().length + saved.shards().length + saved.storage().length);
        int position = putInt(out, 0, VERSION);
        position = putInt(out, position, saved.epochs().length);
        for (long epoch : saved.epochs()) {
            position = putLong(out, position, epoch);
        }
        position = putLong(out, position, saved.chunksHash());
        position = putBytes(out, position, saved.shards());
        position = putBytes(out, position, saved.storage());
        position = putInt(out, position, saved.sealedStates().size());
        for (Map.Entry<Integer, byte[]> shard : new TreeMap<>(saved.sealedStates()).entrySet()) {
            position = putInt(out, position, shard.getKey());
            position = putBytes(out, position, shard.getValue());
        }
        byte[] bytes = new byte[position];
        out.getBytes(0, bytes);
        return bytes;
    }

    /** @throws IllegalArgumentException if the format version or shard count does not match */
    static State decode(byte[] bytes, int expectedShards) {
        ByteBuffer in = ByteBuffer.wrap(bytes).order(ORDER);
        int version = in.getInt();
        int shardCount = in.getInt();
        if (version != VERSION || shardCount != expectedShards) {
            throw new IllegalArgumentException("cannot load shard ownership state: found version " + version + " with "
                    + shardCount + " shards, expected version " + VERSION + " with "
                    + expectedShards);
        }
        long[] epochs = new long[shardCount];
        for (int shard = 0; shard < shardCount; shard++) {
            epochs[shard] = in.getLong();
        }
        long chunksHash = in.getLong();
        byte[] shards = getBytes(in);
        byte[] storage = getBytes(in);
        Map<Integer, byte[]> sealed = new TreeMap<>();
        for (int shardsLeft = in.getInt(); shardsLeft > 0; shardsLeft--) {
            sealed.put(in.getInt(), getBytes(in));
        }
        return new State(epochs, chunksHash, shards, storage, sealed);
    }

    private static byte[] getBytes(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return bytes;
    }

    private static int putBytes(ExpandableArrayBuffer out, int position, byte[] bytes) {
        out.putInt(position, bytes.length, ORDER);
        out.putBytes(position + Integer.BYTES, bytes);
        return position + Integer.BYTES + bytes.length;
    }

    private static int putInt(ExpandableArrayBuffer out, int position, int value) {
        out.putInt(position, value, ORDER);
        return position + Integer.BYTES;
    }

    private static int putLong(ExpandableArrayBuffer out, int position, long value) {
        out.putLong(position, value, ORDER);
        return position + Long.BYTES;
    }
}
