package io.grape.store.state;

import io.grape.model.log.LogDecoder;
import io.grape.model.schema.CollectionDefinition;
import io.grape.shards.migration.ByteCursor;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.deduplication.DeduplicationTable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Serializes the replicated state that is held outside the collection stores.
 *
 * <pre>
 * State v6, little-endian
 * offset  size  field             meaning
 *      0     4  nextCollectionId  id to assign to the next collection
 *      4     4  version           6
 *      8     8  catalogRevision   metadata log index of the last catalog change
 *     16     4  featureVersion    the active FeatureVersion
 *     20     4  collections       number of collections
 *      +     *  collection        int length, JSON definition (see CatalogCodec)
 *      +     4  commandBytes      length of the next field
 *      +     *  commands          group-specific state, see ClusterState and OwnedShards
 *      +     *  clients           see DeduplicationTable
 *      +     8  updatedBytes      see StorageAllowance
 *      +     8  limits            int maxClients, int maxCollections
 *      +     *  spills            appended by SpillStores
 * </pre>
 *
 * <p>The encoding is deterministic. This class is stateless.
 */
public final class StateCodec {
    private static final int VERSION = 6;
    private static final int VERSION_OFFSET = Integer.BYTES;

    private static final int REVISION_OFFSET = 2 * Integer.BYTES;
    private static final int FEATURE_VERSION_OFFSET = REVISION_OFFSET + Long.BYTES;

    private StateCodec() {}

    /** Reads the id to assign to the next collection. */
    public static int nextCollectionId(byte[] state) {
        return ByteBuffer.wrap(state).order(ByteOrder.LITTLE_ENDIAN).getInt(0);
    }

    /** Reads the metadata log index of the last catalog change. */
    public static long catalogRevision(byte[] state) {
        return ByteBuffer.wrap(state).order(ByteOrder.LITTLE_ENDIAN).getLong(REVISION_OFFSET);
    }

    /** Reads the whole catalog. */
    public static CatalogEntry catalog(byte[] state) {
        return new CatalogEntry(
                catalogRevision(state), nextCollectionId(state), decodeCollections(ByteBuffer.wrap(state)));
    }

    /** Reads the ids of the dropped collections. */
    public static Set<Integer> droppedIds(byte[] state) {
        return decodeCollections(ByteBuffer.wrap(state)).stream()
                .filter(CollectionDefinition::isDropped)
                .map(CollectionDefinition::id)
                .collect(Collectors.toSet());
    }

    /** Reads the group-specific state written by {@link StateMachine#saveGroupState}. */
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

    /** Reads the active feature version. */
    static int featureVersion(byte[] state) {
        return ByteBuffer.wrap(state).order(ByteOrder.LITTLE_ENDIAN).getInt(FEATURE_VERSION_OFFSET);
    }

    static byte[] encode(
            int featureVersion,
            Catalog<?> catalog,
            byte[] commands,
            DeduplicationTable clients,
            long updatedBytes,
            StateLimits limits) {
        List<? extends CollectionDescriptor> collections = catalog.allIncludingDropped();
        ByteCursor out = new ByteCursor().putInt(catalog.nextCollectionId()).putInt(VERSION);
        out.putLong(catalog.revision()).putInt(featureVersion).putInt(collections.size());
        collections.forEach(collection -> out.putBytes(collection.encodedDefinition()));
        out.putBytes(commands).putRawBytes(clients.encode()).putLong(updatedBytes);
        return out.putInt(limits.maxClients()).putInt(limits.maxCollections()).toArray();
    }

    /** Decodes the definitions and leaves the buffer positioned for {@link #decodeCommands}. */
    static List<CollectionDefinition> decodeCollections(ByteBuffer state) {
        state.order(ByteOrder.LITTLE_ENDIAN).position(VERSION_OFFSET);
        int version = state.getInt();
        if (version != VERSION) {
            throw new IllegalArgumentException("unsupported state format version " + version + ", expected " + VERSION);
        }
        state.position(FEATURE_VERSION_OFFSET + Integer.BYTES);
        int count = state.getInt();
        List<CollectionDefinition> definitions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] json = new byte[state.getInt()];
            state.get(json);
            definitions.add(LogDecoder.definition(json));
        }
        return definitions;
    }

    /** Reads the group-specific state and leaves the buffer positioned at the deduplication table. */
    static byte[] decodeCommands(ByteBuffer state) {
        byte[] commands = new byte[state.getInt()];
        state.get(commands);
        return commands;
    }

    /** Decodes the limits that follow the deduplication table. */
    static StateLimits decodeLimits(ByteBuffer state) {
        return new StateLimits(state.getInt(), state.getInt());
    }
}
