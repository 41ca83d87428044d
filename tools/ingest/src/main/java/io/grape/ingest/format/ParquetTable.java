package io.grape.ingest.format;

import dev.hardwood.HardwoodContext;
import dev.hardwood.InputFile;
import dev.hardwood.metadata.RowGroup;
import dev.hardwood.reader.ColumnReaders;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.schema.ColumnProjection;
import dev.hardwood.schema.SchemaNode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads Parquet with Hardwood, on the calling thread: a pool would cost more processor time than it saves.
 *
 * <p>Rows are assembled from batches of columns. The library's row reader boxes every component, and sizes its batches
 * without regard to the length of texts.
 */
final class ParquetTable implements Table {
    private static final int BATCH_BYTES = 2 << 20;
    private static final int MAX_BATCH_ROWS = 1024;

    /** A dictionary and a page of the usual size. */
    private static final int COLUMN_BYTES = 2 << 20;

    private final OpenFile file;
    private final ParquetFileReader parquet;
    private final ColumnReaders readers;
    private final Map<String, ParquetValues.Reader> columns = new LinkedHashMap<>();
    private long row = -1;
    private int index;
    private int batchRows;

    ParquetTable(OpenFile file, ReadOptions options) throws IOException {
        this.file = file;
        parquet = file.own(ParquetFileReader.open(
                IndexedInputFile.of(file.own(InputFile.of(file.seekablePath())), Integer.MAX_VALUE),
                file.own(HardwoodContext.create(0))));
        requireHeap(Runtime.getRuntime().maxMemory());
        long rowBytes = parquet.getFileMetaData().rowGroups().stream()
                .mapToLong(ParquetTable::rowBytes)
                .reduce(1, Math::max);
        readers = file.own(parquet.buildColumnReaders(ColumnProjection.all())
                .batchSize(Math.clamp(BATCH_BYTES / rowBytes, 1, MAX_BATCH_ROWS))
                .build());
        ParquetValues values = new ParquetValues(readers);
        for (SchemaNode column : parquet.getFileSchema().getRootNode().children()) {
            columns.put(
                    column.name(),
                    options.columns().droppedColumns().contains(column.name()) ? _ -> null : values.field(column, 0));
        }
        addRangeIndex();
    }

    /** Every column is decoded at once. Running out of memory would end the import without an explanation. */
    void requireHeap(long heapBytes) {
        for (RowGroup group : parquet.getFileMetaData().rowGroups()) {
            long bytes = 2
                    * group.columns().stream()
                            .mapToLong(chunk ->
                                    Math.min(COLUMN_BYTES, chunk.metaData().totalUncompressedSize()))
                            .sum();
            if (bytes > heapBytes) {
                throw file.unsupported("a row group of " + group.numRows() + " rows and "
                        + group.columns().size() + " columns needs about " + (bytes >> 20)
                        + " MiB of heap, but the maximum is " + (heapBytes >> 20) + " MiB; set GRAPE_JAVA_OPTS=-Xmx"
                        + Math.ceilDiv(2 * bytes, 1L << 30)
                        + "g, save the vector as one list column, or use smaller row groups");
            }
        }
    }

    /** Estimates the decoded size of a row, which dictionary encoding hides. */
    private static long rowBytes(RowGroup group) {
        return group.columns().stream()
                        .mapToLong(chunk -> chunk.metaData().totalUncompressedSize()
                                + Long.BYTES * chunk.metaData().numValues())
                        .sum()
                / Math.max(1, group.numRows());
    }

    /** pandas stores an evenly spaced index, such as that of {@code set_index("id")}, only in the metadata. */
    private void addRangeIndex() {
        String pandas = parquet.getFileMetaData().keyValueMetadata().get("pandas");
        JsonNode range = JsonValues.JSON
                .readTree(Objects.requireNonNullElse(pandas, "{}"))
                .at("/index_columns/0");
        long start = range.path("start").asLong(0);
        long step = range.path("step").asLong(0);
        if (range.path("name").isString()
                && step != 0
                && Math.ceilDiv(range.path("stop").asLong(0) - start, step) == rowCount()) {
            columns.putIfAbsent(range.path("name").asString(), _ -> start + row * step);
        }
    }

    @Override
    public @Nullable Map<String, @Nullable Object> next() throws IOException {
        return skip() ? ParquetValues.struct(columns, index) : null;
    }

    @Override
    public boolean skip() throws IOException {
        index++;
        while (index >= batchRows) {
            if (!readers.nextBatch()) {
                if (row + 1 != rowCount()) {
                    throw file.corrupt("unexpected end of file after " + (row + 1) + " of " + rowCount() + " rows");
                }
                return false;
            }
            index = 0;
            batchRows = readers.getRecordCount();
        }
        row++;
        return true;
    }

    @Override
    public long rowCount() {
        return parquet.getFileMetaData().numRows();
    }

    @Override
    public @Nullable String schema() {
        return parquet.getFileMetaData().keyValueMetadata().get(ExportFile.SCHEMA_KEY);
    }
}
