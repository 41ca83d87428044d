package io.grape.backup;

import io.grape.client.RowTransfer;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.schema.CollectionDefinition;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The contents of one backup. Immutable.
 *
 * @param id the backup's id, which sorts by the time of its start
 * @param clusterUid the cluster that was backed up, or {@link BackupInfo#UNKNOWN_CLUSTER}
 * @param isOneInstant see {@link BackupInfo#isOneInstant}
 * @param collections its collections
 */
record Manifest(String id, String clusterUid, boolean isOneInstant, List<Entry> collections) {
    /**
     * One collection.
     *
     * @param definition its name, aliases and schema
     * @param ranges consecutive ranges that cover all ids
     */
    record Entry(CollectionDefinition definition, List<Range> ranges) {
        /** Returns the number of points. */
        long points() {
            return ranges.stream().mapToLong(Range::points).sum();
        }
    }

    /**
     * The points from the end of the previous range up to an id.
     *
     * @param until first id after the range, or {@link RowTransfer#UNBOUNDED}
     * @param digest digest of the points and key records
     * @param keys number of key records
     * @param chunks none if there are no points; otherwise a base, and possibly a patch to it
     */
    record Range(PointId until, RowTransfer.Digest digest, int keys, List<Chunk> chunks) {
        static Range of(RowTransfer.Page page, List<Chunk> chunks) {
            int keys =
                    (int) page.rows().stream().filter(DecodedRow::isKeyRecord).count();
            return new Range(page.until(), RowTransfer.Digest.of(page.rows()), keys, chunks);
        }

        long points() {
            return (long) digest.rows() - keys;
        }
    }

    /**
     * A stored sequence of rows.
     *
     * @param key location in the repository
     * @param bytes size
     * @param checksum CRC32C
     */
    record Chunk(String key, int bytes, long checksum) {}

    /** Returns the number of points. */
    long points() {
        return collections.stream().mapToLong(Entry::points).sum();
    }

    /** Returns the size of all chunks, including those shared with other backups. */
    long bytes() {
        return chunks().mapToLong(Chunk::bytes).sum();
    }

    /** Returns the size of the chunks that this backup wrote. */
    long addedBytes() {
        return chunks().filter(chunk -> chunk.key().contains(id))
                .mapToLong(Chunk::bytes)
                .sum();
    }

    /**
     * Returns the collection with a name or alias.
     *
     * @param newName replaces its name and aliases, unless null
     * @throws GrapeException with {@code UNKNOWN_COLLECTION}
     */
    Entry select(String name, @Nullable String newName) {
        for (Entry entry : collections) {
            if (entry.definition().names().contains(name)) {
                return newName == null
                        ? entry
                        : new Entry(entry.definition().name(newName).aliases(List.of()), entry.ranges());
            }
        }
        throw new GrapeException(
                ErrorCode.UNKNOWN_COLLECTION,
                "backup " + id + " has no collection '" + name + "'; use one of "
                        + collections.stream()
                                .map(entry -> entry.definition().name())
                                .toList());
    }

    BackupInfo info() {
        Map<String, Long> points = new LinkedHashMap<>();
        collections.forEach(entry -> points.put(entry.definition().name(), entry.points()));
        return new BackupInfo(id, clusterUid, Collections.unmodifiableMap(points), bytes(), addedBytes(), isOneInstant);
    }

    Stream<Range> ranges() {
        return collections.stream().flatMap(entry -> entry.ranges().stream());
    }

    Stream<Chunk> chunks() {
        return ranges().flatMap(range -> range.chunks().stream());
    }
}
