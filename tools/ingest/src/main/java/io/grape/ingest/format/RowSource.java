package io.grape.ingest.format;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.mapping.ColumnMapping;
import io.grape.mapping.Ids;
import io.grape.mapping.KeyValues;
import io.grape.mapping.MappingException;
import io.grape.mapping.MappingOptions;
import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.rules.ValueRules;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Reads the rows of several files in order and maps them to points. Not thread-safe. */
public final class RowSource implements RowReader {
    /** Chooses the id of a file's first row, or null for UUIDs. */
    interface Numbering {
        @Nullable
        Long firstId(UUID file, long rowsBefore);
    }

    private final Iterator<SourceFile> remaining;
    private final ReadOptions options;
    private final Numbering numbering;
    private final long totalBytes;
    private SourceFile source;
    private OpenFile file;
    private @Nullable Table table;
    private Table.@Nullable VectorReader vectorReader;
    private Consumer<Map<String, @Nullable Object>> converter = _ -> {};
    private PointId firstId = PointId.of(0);
    private boolean isFinished;
    private long finishedBytes;
    private long rows;
    private long rowsBeforeFile;

    RowSource(List<SourceFile> files, ReadOptions options, Numbering numbering) {
        this.remaining = files.iterator();
        this.options = options;
        this.numbering = numbering;
        this.totalBytes = files.stream().mapToLong(SourceFile::bytes).sum();
        this.source = remaining.next();
        this.file = new OpenFile(source.path());
    }

    /**
     * Reads the next row.
     *
     * @param row receives the point, and is marked as rejected if the row is invalid
     * @return false after the last file
     * @throws GrapeException with {@code DATA_CORRUPT} if corruption prevents further reading
     */
    @Override
    public boolean next(InputRow row) throws IOException {
        row.clear();
        row.shardKey(options.shardKey());
        if (!advance(row)) {
            return false;
        }
        row.locate(source.path(), rows++ - rowsBeforeFile, table == null ? 0 : table.line());
        return true;
    }

    /** Reads the next row, or skips it if {@code row} is null. */
    private boolean advance(@Nullable InputRow row) throws IOException {
        try {
            while (!isFinished) {
                Table current = table == null ? openTable() : table;
                if (row == null ? current.trySkip() : read(current, row)) {
                    return true;
                }
                isFinished = !remaining.hasNext();
                if (!isFinished) {
                    file.close();
                    finishedBytes += source.bytes();
                    source = remaining.next();
                    file = new OpenFile(source.path());
                    table = null;
                    rowsBeforeFile = rows;
                }
            }
            return false;
        } catch (IOException | RuntimeException | LinkageError | OutOfMemoryError failure) {
            throw file.translate(source.format() + " at row " + (rows - rowsBeforeFile), failure);
        }
    }

    private Table openTable() throws IOException {
        Table opened = source.format().open(file, options);
        table = opened;
        converter = source.types().newConverter();
        vectorReader = source.partition().isEmpty() && options.columns().equals(MappingOptions.DEFAULTS)
                ? opened.vectorReader()
                : null;
        Long number = source.mapping().idColumn() == null ? numbering.firstId(source.identity(), rows) : null;
        firstId = number == null ? PointId.of(Ids.ofRow(source.identity(), 0)) : PointId.of(number);
        return opened;
    }

    private boolean read(Table current, InputRow row) throws IOException {
        if (vectorReader != null) {
            generateId(row);
            return vectorReader.next(
                    row.claimVector(source.mapping().vectorFields().getFirst().dimension()));
        }
        try {
            Map<String, @Nullable Object> values = current.next();
            if (values == null) {
                return false;
            }
            converter.accept(values);
            map(values, row);
        } catch (MappingException invalid) {
            row.reject(ErrorCode.MALFORMED_MESSAGE, String.valueOf(invalid.getMessage()));
        } catch (ModelException invalid) {
            row.reject(invalid.code(), String.valueOf(invalid.getMessage()));
        }
        return true;
    }

    private void map(Map<String, @Nullable Object> values, InputRow row) {
        ColumnMapping mapping = source.mapping();
        source.partition().forEach(values::putIfAbsent);
        Object id = mapping.id(values);
        if (id == null) {
            generateId(row);
        } else {
            row.id(pointId(id));
        }
        Object key = mapping.shardKey(values);
        if (key != null) {
            row.shardKey(shardKey(source.hasUntypedKeys() && key instanceof String text ? KeyValues.parse(text) : key));
        }
        row.vectors(mapping.vectors(values));
        if (values.get(mapping.payloadColumn()) instanceof String text
                && JsonValues.containerOrText(text) instanceof Map<?, ?> members) {
            values.put(mapping.payloadColumn(), members);
        }
        row.text(mapping.text(values));
        Map<String, @Nullable Object> payload = mapping.payload(values, id);
        if (source.format().hasWords()
                && id instanceof Long
                && options.columns().droppedColumns().isEmpty()) {
            // Words such as "1999" are valid ids, but readers of the payload expect every word there.
            payload.put(WordTable.WORD, values.get(WordTable.WORD));
        }
        if (!payload.isEmpty()) {
            ObjectNode tree = (ObjectNode) JsonValues.tree(payload);
            Payloads.check(tree);
            row.payload(Payloads.toBytes(tree));
        }
    }

    /** Converts a result of {@link Ids#of}. */
    public static PointId pointId(Object id) {
        return id instanceof UUID uuid ? PointId.of(uuid) : PointId.of((Long) id);
    }

    /** Converts a result of {@link KeyValues}. */
    public static ShardKey shardKey(Object key) {
        return key instanceof Long number ? ShardKey.of(number) : ValueRules.check(ShardKey.of((String) key));
    }

    private void generateId(InputRow row) {
        if (options.columns().idColumn() != null) {
            throw new MappingException("id column '" + source.mapping().idColumn() + "' is null or missing");
        }
        row.id(firstId.high(), firstId.low() + rows - rowsBeforeFile);
    }

    /** Returns whether the id of the current row is its generated number. */
    public boolean isNumbered() {
        return !firstId.isUuid();
    }

    /** Reads and discards up to {@code count} rows. */
    public void skip(long count) throws IOException {
        for (long i = 0; i < count && advance(null); i++) {
            rows++;
        }
    }

    @Override
    public void resume(long count, String cursor) throws IOException {
        skip(count);
    }

    @Override
    public double progress() throws IOException {
        double fraction = table == null
                ? 0
                : table.rowCount() > 0 ? (rows - rowsBeforeFile) / (double) table.rowCount() : file.progress();
        return Math.min(1, (finishedBytes + fraction * source.bytes()) / totalBytes);
    }

    @Override
    public void close() {
        file.close();
    }
}
