package io.grape.store.state;

import io.grape.codecs.sbe.Metric;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;

/**
 * Serializes the replicated state that is held outside the collection stores.
 *
 * <pre>
 * State v4, little-endian; v3 lacks the limits field
 * offset  size  field             meaning
 *      0     4  nextCollectionId  id to assign to the next collection
 *      4     4  version           4
 *      8     8  catalogRevision   metadata log index of the last catalog change
 *     16     4  collections       number of collections
 *      +     *  collection        int id, int dimension, int metric (wire code), int nameBytes, UTF-8 name
 *      +     4  commandBytes      length of the next field
 *      +     *  commands          group-specific state, see GroupCommands
 *      +     *  clients           see DeduplicationTable
 *      +     8  updatedBytes      see StorageAllowance
 *      +     8  limits            int maxClients, int maxCollections
 * </pre>
 *
 * <p>The encoding is deterministic. This class is stateless.
 */
public final class StateCodec {
    private static final int VERSION = 4;
    private static final int VERSION_WITHOUT_LIMITS = 3;
    private static final int VERSION_OFFSET = Integer.BYTES;

    private static final int REVISION_OFFSET = 2 * Integer.BYTES;

    private StateCodec() {}

    /** Reads the id to assign to the next collection. */
    public static int nextCollectionId(byte[] state) {
        return ByteBuffer.wrap(state).order(ByteOrder.LITTLE_ENDIAN).getInt(0);
    }

    /** Reads the metadata log index of the last catalog change. */
    public static long catalogRevision(byte[] state) {
        return ByteBuffer.wrap(state).order(ByteOrder.LITTLE_ENDIAN).getLong(REVISION_OFFSET);
    }

    /** Reads the group-specific state written by {@link GroupCommands#save}. */
    public static byte[] commands(byte[] state) {
        ByteBuffer in = ByteBuffer.wrap(state);
        decodeCollections(in);
        return decodeCommands(in);
    }

    /** Returns a copy of the state with its group-specific part replaced. */
    public static byte[] withCommands(byte[] state, byte[] commands) {
        ByteBuffer in = ByteBuffer.wrap(state);
        decodeCollections(in);
        int commandsOffset = in.position();
        int oldLength = decodeCommands(in).length;
        byte[] result = new byte[state.length - oldLength + commands.length];
        ByteBuffer out = ByteBuffer.wrap(result).order(ByteOrder.LITTLE_ENDIAN);
        out.put(state, 0, commandsOffset).putInt(commands.length).put(commands).put(in);
        return result;
    }

    static byte[] encode(
            int nextCollectionId,
            long catalogRevision,
            Catalog catalog,
            byte[] commands,
            DeduplicationTable clients,
            long updatedBytes,
            StateLimits limits) {
        ExpandableArrayBuffer out = new ExpandableArrayBuffer(4096 + commands.length);
        List<Collection> collections = catalog.all();
        int position = putInt(out, 0, nextCollectionId);
        position = putInt(out, position, VERSION);
        out.putLong(position, catalogRevision, ByteOrder.LITTLE_ENDIAN);
        position += Long.BYTES;
        position = putInt(out, position, collections.size());
        for (Collection collection : collections) {
            byte[] name = collection.name().getBytes(StandardCharsets.UTF_8);
            position = putInt(out, position, collection.id());
            position = putInt(out, position, collection.dimension());
            position = putInt(out, position, collection.metric().value());
            position = putInt(out, position, name.length);
            out.putBytes(position, name);
            position += name.length;
        }
        position = putInt(out, position, commands.length);
        out.putBytes(position, commands);
        position = clients.encode(out, position + commands.length);
        out.putLong(position, updatedBytes, ByteOrder.LITTLE_ENDIAN);
        position += Long.BYTES;
        position = putInt(out, position, limits.maxClients());
        position = putInt(out, position, limits.maxCollections());
        byte[] bytes = new byte[position];
        out.getBytes(0, bytes);
        return bytes;
    }

    private static int putInt(ExpandableArrayBuffer out, int position, int value) {
        out.putInt(position, value, ByteOrder.LITTLE_ENDIAN);
        return position + Integer.BYTES;
    }

    /** Decodes the schemas and leaves the buffer positioned for {@link #decodeCommands}. */
    static List<CollectionSchema> decodeCollections(ByteBuffer state) {
        state.order(ByteOrder.LITTLE_ENDIAN).position(VERSION_OFFSET);
        int version = state.getInt();
        if (version != VERSION && version != VERSION_WITHOUT_LIMITS) {
            throw new IllegalArgumentException("unsupported state format version " + version + ", expected " + VERSION);
        }
        state.getLong();
        int count = state.getInt();
        List<CollectionSchema> schemas = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int id = state.getInt();
            int dimension = state.getInt();
            Metric metric = Metric.get((short) state.getInt());
            byte[] name = new byte[state.getInt()];
            state.get(name);
            schemas.add(new CollectionSchema(id, new String(name, StandardCharsets.UTF_8), dimension, metric));
        }
        return schemas;
    }

    /** Reads the group-specific state and leaves the buffer positioned at the deduplication table. */
    static byte[] decodeCommands(ByteBuffer state) {
        byte[] commands = new byte[state.getInt()];
        state.get(commands);
        return commands;
    }

    /** Decodes the limits that follow the deduplication table. */
    static StateLimits decodeLimits(ByteBuffer state) {
        return state.getInt(VERSION_OFFSET) == VERSION_WITHOUT_LIMITS
                ? StateLimits.INITIAL
                : new StateLimits(state.getInt(), state.getInt());
    }
}
