package io.grape.ingest;

import io.grape.client.CollectionClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.format.InputRow;
import io.grape.ingest.format.Inputs;
import io.grape.ingest.format.RowSource;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.query.ScrollRequest;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Decides whether rows without ids can be numbered without replacing other points. Not thread-safe.
 *
 * <p>A numbered import records the first id of each file in the collection's metadata, so that a file gets the same ids
 * when it is imported again, alone or with others. To number an empty collection from 0, an import first announces
 * itself there and then looks for other imports. Of several that start together, at most one sees no other.
 */
record RowNumbering(CollectionClient collection, Inputs inputs) {
    private static final String KEY_PREFIX = "grape_import_";

    /** Keeps the record at a fraction of the size limit of a collection's definition. */
    private static final int MAX_RECORDED_FILES = 4096;

    /**
     * Returns the id of the first row by file identity. Rows without ids in other files must get UUIDs.
     *
     * @param saved the progress of the import that is being resumed, or null
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if other points use the requested or recorded ids
     */
    Map<UUID, Long> firstIds(@Nullable IngestCheckpoint saved) throws IOException {
        boolean isResuming = saved != null;
        if (inputs.hasShardKeys()) {
            return firstIdsUnderKeys(isResuming);
        }
        Map<UUID, Long> recorded = new HashMap<>();
        List<JsonNode> imports = imports();
        for (UUID file : inputs.fileIdentities()) {
            recordedIds(imports, file).min().ifPresent(first -> recorded.put(file, first));
        }
        Long requested = inputs.options().firstId();
        if (requested != null) {
            Map<UUID, Long> firstIds = inputs.numberFrom(requested);
            for (Map.Entry<UUID, Long> file : firstIds.entrySet()) {
                if (!isResuming && recordedIds(imports, file.getKey()).noneMatch(first -> first == file.getValue())) {
                    requireUnused(file.getKey(), file.getValue());
                }
            }
            tryRecord(firstIds);
            return firstIds;
        }
        if (!recorded.isEmpty()) {
            requireNotOverwritten(recorded, saved == null ? 0 : saved.rows());
            return recorded;
        }
        if (inputs.hasIds() || isResuming || nextId(0) != null || !tryRecord("pending")) {
            return recorded;
        }
        Map<UUID, Long> firstIds = imports().size() == 1 ? inputs.numberFrom(0) : Map.of();
        tryRecord(firstIds.isEmpty() ? null : firstIds);
        return firstIds;
    }

    /** A record per shard key would not fit the metadata, so these rows are numbered only on request. */
    private Map<UUID, Long> firstIdsUnderKeys(boolean isResuming) throws IOException {
        Long requested = inputs.options().firstId();
        if (requested == null) {
            return Map.of();
        }
        Map<UUID, Long> firstIds = inputs.numberFrom(requested);
        ShardKey key = inputs.options().shardKey();
        if (isResuming || (key != null && !collection.hasShardKey(key))) {
            return firstIds;
        }
        try (RowSource rows = inputs.open(firstIds)) {
            InputRow row = new OverwriteCheck(key == null ? collection : collection.withShardKey(key))
                    .firstConflictUnderKeys(rows, requested);
            if (row != null) {
                throw wouldReplace(row.id() + " of shard key " + row.shardKey());
            }
        }
        return firstIds;
    }

    private void requireNotOverwritten(Map<UUID, Long> firstIds, long importedRows) throws IOException {
        try (RowSource rows = inputs.open(firstIds)) {
            rows.skip(importedRows);
            InputRow row = new OverwriteCheck(collection).firstConflict(rows);
            if (row != null) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        row.file() + ": row " + row.number() + " would replace point " + row.id()
                                + ", which has a different vector; use another collection, or import this file with --restart --first-id "
                                + (row.idLow() - row.number()) + " to replace it");
            }
        }
    }

    private List<JsonNode> imports() {
        return collection
                .describe()
                .schema()
                .metadata()
                .propertyStream()
                .filter(member -> member.getKey().startsWith(KEY_PREFIX))
                .map(Map.Entry::getValue)
                .toList();
    }

    private static LongStream recordedIds(List<JsonNode> imports, UUID file) {
        return imports.stream()
                .map(files -> files.path(file.toString()))
                .filter(JsonNode::isIntegralNumber)
                .mapToLong(JsonNode::longValue);
    }

    /** Returns false if there are too many files, or if the client's key may not change metadata. */
    private boolean tryRecord(@Nullable Object value) {
        if (inputs.fileIdentities().size() > MAX_RECORDED_FILES) {
            return false;
        }
        try {
            collection.setMetadata(Collections.singletonMap(KEY_PREFIX + inputs.identity(), value));
            return true;
        } catch (GrapeException failure) {
            if (failure.code() != ErrorCode.FORBIDDEN) {
                throw failure;
            }
            return false;
        }
    }

    private @Nullable PointId nextId(long from) {
        List<Hit> points = collection
                .scroll(ScrollRequest.all().offset(PointId.of(from)).limit(1))
                .points();
        return points.isEmpty() ? null : points.getFirst().id();
    }

    private void requireUnused(UUID file, long firstId) throws IOException {
        PointId next = nextId(firstId);
        if (next != null
                && !next.isUuid()
                && Long.compareUnsigned(next.number() - firstId, inputs.countRows(file)) < 0) {
            throw wouldReplace(next.toString());
        }
    }

    private GrapeException wouldReplace(String point) {
        return new GrapeException(
                ErrorCode.INVALID_CONFIGURATION,
                "--first-id " + inputs.options().firstId() + " would replace the existing point " + point
                        + "; choose unused ids, delete the points first, or remove the option to generate UUIDs");
    }
}
