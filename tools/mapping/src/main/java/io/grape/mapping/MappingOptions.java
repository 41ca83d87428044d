package io.grape.mapping;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The user's overrides of inference. A column is given by its name or 1-based number.
 *
 * @param idColumn id column, or null to infer it
 * @param generateIds whether to treat the table as having no id column
 * @param vectorColumns each {@code [NAME=]COLUMN} or {@code [NAME=]FIRST..LAST}; empty to infer them
 * @param payloadColumn column whose members become top-level payload fields, or null for {@code payload}
 * @param droppedColumns columns that are not imported
 * @param shardKeyColumn column that holds the shard key of each row, or null
 * @param textColumn column that holds a text to embed, or null; with one, no vectors are inferred
 */
public record MappingOptions(
        @Nullable String idColumn,
        boolean generateIds,
        List<String> vectorColumns,
        @Nullable String payloadColumn,
        List<String> droppedColumns,
        @Nullable String shardKeyColumn,
        @Nullable String textColumn) {
    /** Infers everything. */
    public static final MappingOptions DEFAULTS = new MappingOptions(null, false, List.of(), null, List.of());

    /** Creates options without a shard key column or a text column. */
    public MappingOptions(
            @Nullable String idColumn,
            boolean generateIds,
            List<String> vectorColumns,
            @Nullable String payloadColumn,
            List<String> droppedColumns) {
        this(idColumn, generateIds, vectorColumns, payloadColumn, droppedColumns, null, null);
    }

    /** Returns a copy with the given shard key column. */
    public MappingOptions shardKeyColumn(@Nullable String column) {
        return new MappingOptions(
                idColumn, generateIds, vectorColumns, payloadColumn, droppedColumns, column, textColumn);
    }
}
