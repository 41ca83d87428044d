package io.grape.ingest.format;

import io.grape.codecs.GrapeException;
import io.grape.mapping.MappingOptions;
import io.grape.model.key.ShardKey;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Options for reading input files.
 *
 * @param format file format, or null to detect it
 * @param columns overrides of the inferred mapping
 * @param dataset array to read from an HDF5, npz or JSON file, or null to infer it
 * @param header whether a CSV file has a header, or null to infer it
 * @param firstId first id of rows without ids, or null to choose ids that are not in use
 * @param shardKey shard key of all rows, or null if a column holds their keys or they have none
 * @param decimalMark how a CSV file spells numbers, or null to infer it
 * @param dateOrder how the file spells dates, or null to infer it
 */
public record ReadOptions(
        @Nullable InputFormat format,
        MappingOptions columns,
        @Nullable String dataset,
        @Nullable Boolean header,
        @Nullable Long firstId,
        @Nullable ShardKey shardKey,
        @Nullable DecimalMark decimalMark,
        @Nullable DateOrder dateOrder) {
    /** Infers everything. */
    public static final ReadOptions DEFAULTS = new ReadOptions(null, MappingOptions.DEFAULTS, null, null, null);

    /** Creates options without a common shard key. */
    public ReadOptions(
            @Nullable InputFormat format,
            MappingOptions columns,
            @Nullable String dataset,
            @Nullable Boolean header,
            @Nullable Long firstId) {
        this(format, columns, dataset, header, firstId, null);
    }

    /** Creates options that infer the spelling of numbers and dates. */
    public ReadOptions(
            @Nullable InputFormat format,
            MappingOptions columns,
            @Nullable String dataset,
            @Nullable Boolean header,
            @Nullable Long firstId,
            @Nullable ShardKey shardKey) {
        this(format, columns, dataset, header, firstId, shardKey, null, null);
    }

    ReadOptions withShardKey(ShardKey key) {
        return new ReadOptions(format, columns, dataset, header, firstId, key, decimalMark, dateOrder);
    }

    /** Rejects options that have no effect on a format. */
    void requireApplicable(OpenFile file, InputFormat fileFormat) {
        String files = fileFormat.name().toLowerCase(Locale.ROOT) + " files";
        if (dataset != null
                && fileFormat != InputFormat.HDF5
                && fileFormat != InputFormat.NPZ
                && fileFormat != InputFormat.JSON) {
            throw noEffect(file, "--dataset", files + " have no datasets");
        }
        if (header != null && !fileFormat.isUntyped()) {
            throw noEffect(file, "--header", files + " have no header row");
        }
        if (decimalMark != null && !fileFormat.isUntyped()) {
            throw noEffect(file, "--decimal-mark", files + " store numbers as such");
        }
        boolean hasColumns = switch (fileFormat) {
            case FVECS, BVECS, IVECS, FBIN, U8BIN, I8BIN, NPY, GVEC -> false;
            default -> true;
        };
        if (dateOrder != null && !hasColumns) {
            throw noEffect(file, "--date-order", files + " have no columns");
        }
        boolean selectsVector =
                columns.vectorColumns().stream().anyMatch(column -> !column.endsWith("=" + Table.VECTOR));
        if (!hasColumns && (columns.idColumn() != null || selectsVector || columns.payloadColumn() != null)) {
            throw noEffect(
                    file,
                    columns.idColumn() != null ? "--id-column" : selectsVector ? "--vector-column" : "--payload-column",
                    files + " have no columns");
        }
    }

    static GrapeException noEffect(OpenFile file, String option, String reason) {
        return file.needsOption(option + " has no effect because " + reason + "; correct or remove the option");
    }
}
