package io.grape.vectors.id;

import io.grape.platform.HotPath;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The tables of an {@link IdMap} at one {@linkplain IdMapSizes stage}. Successive stages share unchanged tables. */
record IdTables(int stage, List<IdTable> parts) {
    static IdTables create(int stage) {
        if (!IdMapSizes.isDivided(stage)) {
            return new IdTables(stage, List.of(IdTable.create(IdMapSizes.capacity(stage))));
        }
        return new IdTables(
                stage,
                IntStream.range(0, IdMapSizes.PARTS)
                        .mapToObj(part -> IdTable.create(IdMapSizes.partCapacity(stage, part)))
                        .toList());
    }

    /** Creates the next stage, in which empty tables replace the {@link #smallest} one. */
    IdTables createNext() {
        if (!IdMapSizes.isDivided(stage)) {
            return create(stage + 1);
        }
        int part = IdMapSizes.smallestPart(stage);
        List<IdTable> next = new ArrayList<>(parts);
        // With an exact multiple, each old segment is copied to only a few new ones, which stay in the CPU cache.
        int segments = IdMapSizes.PART_GROWTH_FACTOR * smallest().map().segments();
        next.set(part, IdTable.create(IdMapSizes.partCapacity(stage + 1, part), segments));
        return new IdTables(stage + 1, List.copyOf(next));
    }

    @HotPath
    IdTable smallest() {
        return parts.get(IdMapSizes.smallestPart(stage));
    }

    @HotPath
    boolean isInSmallest(PointKey key) {
        return partOf(key) == IdMapSizes.smallestPart(stage);
    }

    @HotPath
    IdTable tableOf(PointKey key) {
        return parts.get(partOf(key));
    }

    @HotPath
    private int partOf(PointKey key) {
        return (int) Math.unsignedMultiplyHigh(key.hash(), parts.size());
    }

    @HotPath
    void put(PointKey key, RowEntry entry) {
        tableOf(key).map().put(key, entry);
    }

    /** Closes the tables that are still open. */
    void close() {
        parts.forEach(table -> table.map().close());
    }
}
