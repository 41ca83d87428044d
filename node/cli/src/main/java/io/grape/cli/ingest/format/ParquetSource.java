package io.grape.cli.ingest.format;

import dev.hardwood.HardwoodContext;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowReader;
import dev.hardwood.row.PqList;
import dev.hardwood.schema.SchemaNode;
import dev.hardwood.schema.SchemaNode.GroupNode;
import dev.hardwood.schema.SchemaNode.PrimitiveNode;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads Parquet files with Hardwood. The vector is either one list column or all numeric columns other than the id
 * and payload. Supports uncompressed, gzip and Snappy data.
 *
 * <p>One library thread decodes row groups a page at a time. A corrupt file can cause an {@link OutOfMemoryError};
 * that failed allocation has no side effects and is reported as corruption.
 */
final class ParquetSource implements RowSource {
    private static final int THREADS = 1;
    private static final Set<PhysicalType> NUMERIC_TYPES =
            EnumSet.of(PhysicalType.FLOAT, PhysicalType.DOUBLE, PhysicalType.INT32, PhysicalType.INT64);

    /** Thrown by Hardwood for an unknown codec or encoding, or a decompressor that is not on the class path. */
    private static final Set<Class<?>> UNSUPPORTED_FEATURE_ERRORS =
            Set.of(UnsupportedOperationException.class, NoClassDefFoundError.class);

    private final Path path;
    private final ReadOptions options;
    private final HardwoodContext context;
    private final ParquetFileReader file;
    private final long rows;
    private final List<PrimitiveNode> elementColumns = new ArrayList<>();
    private @Nullable GroupNode listColumn;
    private @Nullable PrimitiveNode id;
    private @Nullable PrimitiveNode payload;
    private RowReader reader;
    private long row;

    @SuppressWarnings("MustBeClosedChecker")
    ParquetSource(Path path, ReadOptions options) throws IOException {
        this.path = path;
        this.options = options;
        this.context = HardwoodContext.create(THREADS);
        ChannelInputFile input = new ChannelInputFile(path);
        try {
            file = ParquetFileReader.open(input, context);
        } catch (IOException | RuntimeException | LinkageError | OutOfMemoryError ex) {
            context.close();
            input.close();
            throw translateException(ex);
        }
        try {
            rows = file.getFileMetaData().numRows();
            if (rows < 0) {
                throw error(ErrorCode.DATA_CORRUPT, "invalid row count " + rows);
            }
            resolveColumns(file.getFileSchema().getRootNode());
            reader = file.rowReader();
        } catch (RuntimeException | LinkageError | OutOfMemoryError ex) {
            close();
            throw translateException(ex);
        }
    }

    private void resolveColumns(GroupNode root) {
        String idColumn = Objects.requireNonNullElse(options.idColumn(), "id");
        String payloadColumn = Objects.requireNonNullElse(options.payloadColumn(), "payload");
        String vectorColumn = Objects.requireNonNullElse(options.vectorColumn(), "vector");
        for (SchemaNode node : root.children()) {
            if (node.name().equals(vectorColumn) && node instanceof GroupNode group && group.isList()) {
                listColumn = group;
            } else if (node instanceof PrimitiveNode column && column.name().equals(idColumn)) {
                id = column;
            } else if (node instanceof PrimitiveNode column && column.name().equals(payloadColumn)) {
                payload = column;
            } else if (node instanceof PrimitiveNode column && NUMERIC_TYPES.contains(column.type())) {
                elementColumns.add(column);
            }
        }
        requireColumn(options.idColumn(), id);
        requireColumn(options.payloadColumn(), payload);
        requireColumn(options.vectorColumn(), listColumn);
        if (listColumn == null && elementColumns.isEmpty()) {
            throw error(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    "no list column '" + vectorColumn
                            + "' and no numeric columns; use --vector-column to select one of "
                            + root.children().stream().map(SchemaNode::name).toList());
        }
        if (listColumn != null
                && !(listColumn.getListElement() instanceof PrimitiveNode element
                        && NUMERIC_TYPES.contains(element.type()))) {
            throw error(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED, "column '" + listColumn.name() + "' is not a list of numbers");
        }
    }

    private void requireColumn(@Nullable String requestedName, @Nullable SchemaNode column) {
        if (requestedName != null && column == null) {
            throw error(
                    ErrorCode.INVALID_CONFIGURATION,
                    "column '" + requestedName + "' is missing or has an unsupported type");
        }
    }

    @Override
    public boolean next(InputRow target) throws IOException {
        try {
            if (!reader.hasNext()) {
                if (row != rows) {
                    throw error(
                            ErrorCode.DATA_CORRUPT, "unexpected end of file after " + row + " of " + rows + " rows");
                }
                return false;
            }
            reader.next();
            target.reset(row++, 0, options.firstId());
            readId(target);
            if (listColumn == null) {
                readElementColumns(target);
            } else {
                readList(listColumn, target);
            }
            target.payload(readPayload());
            return true;
        } catch (RuntimeException | LinkageError | OutOfMemoryError ex) {
            throw translateException(ex);
        }
    }

    private void readId(InputRow target) {
        if (id == null) {
            return;
        }
        target.expectId();
        String name = id.name();
        if (reader.isNull(name)) {
            target.reject(ErrorCode.MALFORMED_MESSAGE, "column '" + name + "' is null");
            return;
        }
        switch (id.type()) {
            case INT64 -> target.setId(0, reader.getLong(name));
            case INT32 -> target.setId(0, Integer.toUnsignedLong(reader.getInt(name)));
            default -> PointIds.parse(String.valueOf(reader.getValue(name)), target);
        }
    }

    private void readElementColumns(InputRow target) {
        for (PrimitiveNode column : elementColumns) {
            String name = column.name();
            if (reader.isNull(name)) {
                target.reject(ErrorCode.MALFORMED_MESSAGE, "column '" + name + "' is null");
                return;
            }
            switch (column.type()) {
                case FLOAT -> target.add(reader.getFloat(name));
                case DOUBLE -> target.add((float) reader.getDouble(name));
                case INT32 -> target.add(reader.getInt(name));
                default -> target.add((float) reader.getLong(name));
            }
        }
    }

    private void readList(GroupNode column, InputRow target) {
        if (reader.isNull(column.name())) {
            target.reject(ErrorCode.MALFORMED_MESSAGE, "column '" + column.name() + "' is null");
            return;
        }
        PqList numbers = Objects.requireNonNull(reader.getList(column.name()));
        int size = numbers.size();
        for (int i = 0; i < size; i++) {
            if (numbers.isNull(i)) {
                target.reject(ErrorCode.MALFORMED_MESSAGE, "vector element " + i + " is null");
                return;
            }
            target.add(((Number) numbers.get(i)).floatValue());
        }
    }

    private byte @Nullable [] readPayload() {
        if (payload == null || reader.isNull(payload.name())) {
            return null;
        }
        return switch (reader.getValue(payload.name())) {
            case byte[] bytes -> bytes;
            case Object value -> value.toString().getBytes(StandardCharsets.UTF_8);
        };
    }

    @Override
    public void skip(long count) throws IOException {
        row += Math.min(count, rows - row);
        reader.close();
        try {
            reader = file.buildRowReader().skip(row).build();
        } catch (RuntimeException | LinkageError | OutOfMemoryError ex) {
            throw translateException(ex);
        }
    }

    @Override
    public double progress() {
        return rows == 0 ? 1 : row / (double) rows;
    }

    @Override
    public void close() throws IOException {
        if (reader != null) {
            reader.close();
        }
        file.close();
        context.close();
    }

    private GrapeException error(ErrorCode code, String text) {
        return new GrapeException(code, path + ": " + text);
    }

    private GrapeException translateException(Throwable cause) {
        if (cause instanceof GrapeException translated) {
            return translated;
        }
        for (Throwable current = cause; current != null; current = current.getCause()) {
            if (UNSUPPORTED_FEATURE_ERRORS.contains(current.getClass())) {
                return new GrapeException(
                        ErrorCode.DATA_FORMAT_UNSUPPORTED,
                        path + ": " + current.getMessage() + "; rewrite the file uncompressed, or with gzip or Snappy",
                        cause);
            }
        }
        return new GrapeException(
                ErrorCode.DATA_CORRUPT,
                path + ": cannot be read as Parquet, at row " + row + ": "
                        + cause.getClass().getSimpleName() + ": " + cause.getMessage(),
                cause);
    }
}
