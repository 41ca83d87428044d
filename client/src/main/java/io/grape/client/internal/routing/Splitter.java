package io.grape.client.internal.routing;

import io.grape.codecs.MessageLimits;
import io.grape.model.PointId;
import io.grape.shards.ShardTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntArrayList;

/** Divides every kind of {@link Write} by owning group and then by size, using one version of the shard table. Immutable. */
public final class Splitter {
    /** Space for the fixed fields and the largest set of shards. */
    public static final int ENVELOPE_BYTES = 4096;

    private final RequestRouter router;
    private final ShardTable table;

    /** Points or shards of one group. */
    public static final class Slice {
        private final int groupId;
        private final BitSet shards = new BitSet();
        private final IntArrayList positions = new IntArrayList();
        private long bytes;

        private Slice(int groupId) {
            this.groupId = groupId;
        }

        public int groupId() {
            return groupId;
        }

        public BitSet shards() {
            return shards;
        }

        /** Returns the positions of the points in the write, in ascending order. */
        public IntArrayList positions() {
            return positions;
        }

        public long bytes() {
            return bytes;
        }
    }

    public Splitter(RequestRouter router) {
        this.router = router;
        this.table = router.table();
    }

    public RequestRouter router() {
        return router;
    }

    /** Returns whether one data group owns every shard. */
    public boolean hasOneGroup() {
        return table.soleOwner() != ShardTable.MULTIPLE_OWNERS;
    }

    /** Returns the maximum size of the contents of a part. */
    public int entryBytes() {
        return router.maxEntryBytes() - ENVELOPE_BYTES;
    }

    /** Returns the size of the contents at which a part is full. */
    public int partBytes() {
        return Math.min(MessageLimits.PART_BYTES, router.core().maxMessageLength() - ENVELOPE_BYTES);
    }

    /**
     * Divides points, keeping their order within each group. A point above {@link #partBytes} is a slice of its own.
     *
     * @param bytesAt gives the encoded size of the point at a position
     */
    public List<Slice> byPoint(int collectionId, List<PointId> ids, IntUnaryOperator bytesAt, int maxPoints) {
        List<Slice> slices = new ArrayList<>();
        Int2ObjectHashMap<Slice> lastByGroup = new Int2ObjectHashMap<>();
        int maxBytes = partBytes();
        for (int position = 0; position < ids.size(); position++) {
            PointId id = ids.get(position);
            int shard = table.shardOf(collectionId, id.high(), id.low());
            int bytes = bytesAt.applyAsInt(position);
            Slice slice = lastByGroup.get(table.groupOf(shard));
            if (slice == null || slice.positions.size() == maxPoints || slice.bytes + bytes > maxBytes) {
                slice = new Slice(table.groupOf(shard));
                lastByGroup.put(slice.groupId, slice);
                slices.add(slice);
            }
            slice.shards.set(shard);
            slice.positions.addInt(position);
            slice.bytes += bytes;
        }
        return slices;
    }

    /** Divides points into one slice per group, whatever its size. */
    public List<Slice> byOwner(int collectionId, List<PointId> ids) {
        return byPoint(collectionId, ids, position -> 0, Integer.MAX_VALUE);
    }

    /** Divides shards into one slice per group. */
    public List<Slice> byShard(BitSet shards) {
        Map<Integer, Slice> slices = new TreeMap<>();
        shards.stream()
                .forEach(shard -> slices.computeIfAbsent(table.groupOf(shard), Slice::new)
                        .shards
                        .set(shard));
        return List.copyOf(slices.values());
    }
}
