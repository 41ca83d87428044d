package io.grape.spark;

import com.google.common.primitives.Doubles;
import com.google.common.primitives.Floats;
import com.google.common.primitives.Ints;
import com.google.protobuf.CodedOutputStream;
import io.grape.mapping.ColumnMapping;
import io.grape.mapping.MappingException;
import io.grape.mapping.Values;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.Points.PointStruct;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts rows to the points of the gRPC API. */
final class PointEncoder {
    /** A larger point could exceed the request size, which looks like back-pressure. */
    private static final int MAX_POINT_BYTES = 16 << 20;

    private PointEncoder() {}

    /** Returns the point for a row, or throws {@link MappingException}. A payload in JSON text is parsed in place. */
    static PointStruct encode(ColumnMapping mapping, Map<String, @Nullable Object> row) {
        Object id = mapping.id(row);
        if (id == null && mapping.idColumn() != null) {
            throw new MappingException("id column '" + mapping.idColumn() + "' is null");
        }
        if (row.get(mapping.payloadColumn()) instanceof String text
                && RowReader.parseJson(text) instanceof Map<?, ?> members) {
            row.put(mapping.payloadColumn(), members);
        }
        PointStruct.Builder builder = PointStruct.newBuilder().putAllPayload(members(mapping.payload(row, id)));
        Points.NamedVectors.Builder vectors = builder.getVectorsBuilder().getVectorsBuilder();
        mapping.vectors(row).forEach((name, vector) -> vectors.putVectors(name, vector(vector)));
        if (id instanceof Long number) {
            builder.getIdBuilder().setNum(number);
        } else {
            builder.setId(PointIdFactory.id(id instanceof UUID uuid ? uuid : contentId(builder.build())));
        }
        PointStruct point = builder.build();
        if (point.getSerializedSize() > MAX_POINT_BYTES) {
            throw new MappingException("the point has " + point.getSerializedSize() + " bytes, but the limit is "
                    + MAX_POINT_BYTES + "; drop or shorten its largest columns");
        }
        return point;
    }

    /** A row's position cannot serve as its id, because it may change when Spark repeats a shuffle. */
    private static UUID contentId(PointStruct point) {
        byte[] bytes = new byte[point.getSerializedSize()];
        CodedOutputStream output = CodedOutputStream.newInstance(bytes);
        output.useDeterministicSerialization();
        try {
            point.writeTo(output);
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        return UUID.nameUUIDFromBytes(bytes);
    }

    private static Points.Vector vector(Object value) {
        Points.Vector.Builder vector = Points.Vector.newBuilder();
        if (value instanceof Values.Sparse sparse) {
            vector.getSparseBuilder()
                    .addAllIndices(Ints.asList(sparse.indices()))
                    .addAllValues(Floats.asList(sparse.values()));
        } else if (value instanceof float[][] rows) {
            for (float[] row : rows) {
                vector.getMultiDenseBuilder().addVectors(dense(row));
            }
        } else {
            vector.setDense(dense((float[]) value));
        }
        return vector.build();
    }

    private static Points.DenseVector dense(float[] components) {
        if (components.length == 0) {
            throw new MappingException("a vector is empty; use null for a missing vector");
        }
        Points.DenseVector.Builder vector = Points.DenseVector.newBuilder();
        for (float component : components) {
            vector.addData(component);
        }
        return vector.build();
    }

    private static Map<String, Value> members(Map<?, ?> map) {
        Map<String, Value> members = new LinkedHashMap<>();
        map.forEach((name, member) -> members.put(String.valueOf(name), value(member)));
        return members;
    }

    private static Value value(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return ValueFactory.value(members(map));
        } else if (value instanceof List<?> list) {
            return ValueFactory.list(list.stream().map(PointEncoder::value).toList());
        } else if (value instanceof float[] floats) {
            return value(Floats.asList(floats));
        } else if (value instanceof double[] doubles) {
            return value(Doubles.asList(doubles));
        } else if (value instanceof Number number) {
            return number(number);
        } else if (value instanceof Boolean flag) {
            return ValueFactory.value(flag);
        }
        return value == null ? ValueFactory.nullValue() : ValueFactory.value((String) value);
    }

    private static Value number(Number number) {
        if (number instanceof Long
                || number instanceof Integer
                || (number instanceof BigDecimal decimal
                        && decimal.scale() == 0
                        && decimal.unscaledValue().bitLength() < Long.SIZE)) {
            return ValueFactory.value(number.longValue());
        }
        if (number instanceof BigDecimal decimal) {
            return ValueFactory.value(Values.exactDouble(decimal));
        }
        // Widening would turn the float 0.1 into 0.10000000149011612.
        double real = number instanceof Float ? Double.parseDouble(number.toString()) : number.doubleValue();
        return Double.isFinite(real) ? ValueFactory.value(real) : value(Double.isNaN(real) ? null : number.toString());
    }
}
