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
 *      +     *  clients           see ClientTable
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

    static byte[] encode(
            int nextCollectionId,
            long catalogRevision,
            Catalog catalog,
            byte[] commands,
            ClientTable clients,
            StateLimits limits) {
        ExpandableArrayBuffer out = new ExpandableArrayBuffer(4096 + commands.length);
        List<Collection> collections = catalog.all();
        int at = putInt(out, 0, nextCollectionId);
        at = putInt(out, at, VERSION);
        out.putLong(at, catalogRevision, ByteOrder.LITTLE_ENDIAN);
        at += Long.BYTES;
        at = putInt(out, at, collections.size());
        for (Collection collection : collections) {
            byte[] name = collection.name().getBytes(StandardCharsets.UTF_8);
            at = putInt(out, at, collection.id());
            at = putInt(out, at, collection.dimension());
            at = putInt(out, at, collection.metric().value());
            at = putInt(out, at, name.length);
            out.putBytes(at, name);
            at += name.length;
        }
        at = putInt(out, at, commands.length);
        out.putBytes(at, commands);
        at = clients.encode(out, at + commands.length);
        at = putInt(out, at, limits.maxClients());
        at = putInt(out, at, limits.maxCollections());
        byte[] bytes = new byte[at];
        out.getBytes(0, bytes);
        return bytes;
    }

    private static int putInt(ExpandableArrayBuffer out, int at, int value) {
        out.putInt(at, value, ByteOrder.LITTLE_ENDIAN);
        return at + Integer.BYTES;
    }

    /** Decodes the schemas and leaves the buffer positioned for {@link #decodeCommands}. */
    static List<CollectionShape> decodeCollections(ByteBuffer state) {
        state.order(ByteOrder.LITTLE_ENDIAN).position(VERSION_OFFSET);
        int version = state.getInt();
        if (version != VERSION && version != VERSION_WITHOUT_LIMITS) {
            throw new IllegalArgumentException("unsupported state format version " + version + ", expected " + VERSION);
        }
        state.getLong();
        int count = state.getInt();
        List<CollectionShape> found = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int id = state.getInt();
            int dimension = state.getInt();
            Metric metric = Metric.get((short) state.getInt());
            byte[] name = new byte[state.getInt()];
            state.get(name);
            found.add(new CollectionShape(id, new String(name, StandardCharsets.UTF_8), dimension, metric));
        }
        return found;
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
                ? StateLimits.FIRST
                : new StateLimits(state.getInt(), state.getInt());
    }
}
