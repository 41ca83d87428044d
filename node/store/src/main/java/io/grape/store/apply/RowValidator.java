package io.grape.store.apply;

import io.grape.engine.filter.KeyedRows;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Datatype;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorValidator;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Checks that a client's row holds only values that an ordinary write could store. Deterministic; not thread-safe. */
final class RowValidator {
    /** Allows for the rounding of a unit vector to float16. */
    private static final double MAX_UNIT_SQUARED_NORM = 1.01;

    private final List<Column> columns;
    private final boolean hasShardKeys;
    private final VectorValidator vectors = new VectorValidator();

    RowValidator(List<Column> columns) {
        this.columns = columns;
        hasShardKeys = columns.contains(Column.KEYED_ID);
    }

    /** Throws a {@link ModelException} if the row is invalid. */
    void check(Row row) {
        Checks.range("size of a point in bytes", row.valueBytes(), 0, Row.MAX_VALUE_BYTES);
        if (hasShardKeys && !hasValidIdentity(row)) {
            throw invalid(row, "no shard key, or one that does not match its stored id");
        }
        int knownValues = 0;
        if (row.length(Row.PAYLOAD) > 0) {
            Payloads.checkText(row.payload());
            knownValues++;
        }
        for (Column column : columns) {
            if (row.has(column.id())) {
                boolean isValid = switch (column.kind()) {
                    case DENSE, MULTI -> isValidDense(row, column);
                    case SPARSE -> isValidSparse(row, column);
                    case OPAQUE -> true;
                };
                if (!isValid) {
                    throw invalid(
                            row, "a value of " + row.length(column.id()) + " bytes that is not valid for " + column);
                }
                knownValues++;
            }
        }
        if (knownValues != row.columnIds().length) {
            throw invalid(
                    row,
                    "values in columns " + Arrays.toString(row.columnIds()) + ", but the collection has " + columns);
        }
    }

    private static boolean hasValidIdentity(Row row) {
        PointId stored = new PointId(row.idHigh(), row.idLow());
        if (row.has(Column.SHARD_KEY.id())) {
            ShardKey key = KeyedRows.key(row);
            checkLength(key);
            return row.columnIds().length == 1
                    && row.hasOpaque(Column.SHARD_KEY, key.toBytes())
                    && new StoredIds(key).keyRecord().equals(stored);
        }
        if (!row.has(Column.KEYED_ID.id())) {
            return false;
        }
        KeyedId point = KeyedRows.identity(row);
        checkLength(point.key());
        return row.hasOpaque(Column.KEYED_ID, point.toBytes())
                && new StoredIds(point.key()).of(point.id()).equals(stored);
    }

    private static void checkLength(ShardKey key) {
        int bytesAfterTag = key.toBytes().length - 1;
        Checks.range("length of a shard key in bytes", bytesAfterTag, 0, ShardKey.MAX_BYTES);
    }

    private boolean isValidDense(Row row, Column column) {
        int length = row.length(column.id());
        int count = length / column.vectorBytes();
        int maxCount = column.kind() == Column.Kind.DENSE ? 1 : Vector.MAX_COMPONENTS / column.dimension();
        if (length % column.vectorBytes() != 0 || count < 1 || count > maxCount) {
            return false;
        }
        double limit = column.isNormalized() ? MAX_UNIT_SQUARED_NORM : VectorValidator.MAX_SQUARED_NORM;
        return (count == 1 && column.datatype() == Datatype.FLOAT32)
                ? vectors.squaredNorm(row.buffer(), row.offset(column.id()), column.dimension()) <= limit
                : Arrays.stream(row.multi(column)).allMatch(vector -> squaredNorm(vector) <= limit);
    }

    private static boolean isValidSparse(Row row, Column column) {
        int[] indices = row.sparseIndices(column);
        return row.length(column.id()) == indices.length * (Integer.BYTES + Float.BYTES)
                && IntStream.range(1, indices.length)
                        .allMatch(i -> Integer.compareUnsigned(indices[i - 1], indices[i]) < 0)
                && squaredNorm(row.sparseWeights(column)) <= VectorValidator.MAX_SQUARED_NORM;
    }

    private static double squaredNorm(float[] vector) {
        double sum = 0;
        for (float value : vector) {
            sum += (double) value * value;
        }
        return sum;
    }

    private static ModelException invalid(Row row, String problem) {
        return ModelException.badRequest("point " + new PointId(row.idHigh(), row.idLow()) + " has " + problem
                + "; import rows into a collection with the schema of their source");
    }
}
