package io.grape.ingest.format;

import dev.hardwood.metadata.LogicalType;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.metadata.RepetitionType;
import dev.hardwood.reader.BinaryValues;
import dev.hardwood.reader.ColumnReader;
import dev.hardwood.reader.ColumnReaders;
import dev.hardwood.schema.SchemaNode;
import dev.hardwood.schema.SchemaNode.GroupNode;
import dev.hardwood.schema.SchemaNode.PrimitiveNode;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the current batch of Parquet columns to the values of a {@link Table}. Dates become ISO 8601 text, and bytes
 * Base64. Each list, map and optional struct above a column is a <em>layer</em> with its own nulls and offsets.
 */
record ParquetValues(ColumnReaders readers) {
    private static final long JULIAN_EPOCH_DAY = 2_440_588;

    /** Reads the item at an index of its layer. */
    interface Reader {
        @Nullable
        Object read(int index);
    }

    private interface RangeReader {
        Object read(int from, int to);
    }

    Reader field(SchemaNode node, int layer) {
        return node.repetitionType() == RepetitionType.REPEATED ? list(node, layer) : item(node, layer);
    }

    private Reader item(SchemaNode node, int layer) {
        ColumnReader column = firstColumn(node);
        if (!(node instanceof GroupNode group)) {
            return i -> column.getLeafValidity().isNull(i) ? null : scalar((PrimitiveNode) node, column, i);
        }
        if (group.isVariant()) {
            throw new GrapeException(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    "column '" + node.name()
                            + "' has the unsupported type VARIANT; cast it to JSON or use --drop-column");
        }
        if (group.isList()) {
            return list(group.getListElement(), layer);
        }
        if (group.isMap()) {
            Reader key = field(group.getMapKey(), layer + 1);
            Reader value = group.getMapValue() == null ? _ -> null : field(group.getMapValue(), layer + 1);
            return repeated(column, layer, (from, to) -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                IntStream.range(from, to).forEach(i -> map.put(String.valueOf(key.read(i)), value.read(i)));
                return map;
            });
        }
        boolean isOptional = group.repetitionType() == RepetitionType.OPTIONAL;
        Map<String, Reader> members = new LinkedHashMap<>();
        group.children().forEach(child -> members.put(child.name(), field(child, isOptional ? layer + 1 : layer)));
        return i -> isOptional && column.getLayerValidity(layer).isNull(i) ? null : struct(members, i);
    }

    static Map<String, @Nullable Object> struct(Map<String, Reader> members, int index) {
        Map<String, @Nullable Object> values = LinkedHashMap.newLinkedHashMap(members.size());
        members.forEach((name, member) -> values.put(name, member.read(index)));
        return values;
    }

    private ColumnReader firstColumn(SchemaNode node) {
        return node instanceof GroupNode group
                ? firstColumn(group.children().getFirst())
                : readers.getColumnReader(((PrimitiveNode) node).columnIndex());
    }

    private Reader list(SchemaNode element, int layer) {
        ColumnReader column = firstColumn(element);
        Reader items = item(element, layer + 1);
        return repeated(column, layer, (from, to) -> {
            if (element instanceof PrimitiveNode leaf
                    && column.getLeafValidity().nextNull(from, to) < 0) {
                if (leaf.type() == PhysicalType.FLOAT) {
                    return Arrays.copyOfRange(column.getFloats(), from, to);
                }
                if (leaf.type() == PhysicalType.DOUBLE) {
                    return Arrays.copyOfRange(column.getDoubles(), from, to);
                }
                if (leaf.logicalType() instanceof LogicalType.Float16Type) {
                    return float16s(column, from, to);
                }
            }
            List<@Nullable Object> values = new ArrayList<>(to - from);
            IntStream.range(from, to).forEach(i -> values.add(items.read(i)));
            return values;
        });
    }

    private static Reader repeated(ColumnReader column, int layer, RangeReader items) {
        return i -> {
            int[] offsets = column.getLayerOffsets(layer);
            return column.getLayerValidity(layer).isNull(i) ? null : items.read(offsets[i], offsets[i + 1]);
        };
    }

    private static float[] float16s(ColumnReader column, int from, int to) {
        BinaryValues values = column.getBinaryValues();
        float[] floats = new float[to - from];
        for (int i = from; i < to; i++) {
            byte[] bytes = values.buffer(i);
            int start = values.start(i);
            floats[i - from] = Float.float16ToFloat((short) ((bytes[start] & 0xFF) | (bytes[start + 1] << Byte.SIZE)));
        }
        return floats;
    }

    private static @Nullable Object scalar(PrimitiveNode leaf, ColumnReader column, int i) {
        return switch (leaf.type()) {
            case BOOLEAN -> column.getBooleans()[i];
            case FLOAT -> column.getFloats()[i];
            case DOUBLE -> column.getDoubles()[i];
            case INT32 -> integer(leaf, column.getInts()[i]);
            case INT64 -> integer(leaf, column.getLongs()[i]);
            default -> binary(leaf, column.getBinaryValues().getBinary(i));
        };
    }

    private static Object integer(PrimitiveNode leaf, long value) {
        return switch (leaf.logicalType()) {
            case LogicalType.IntType type
            when !type.isSigned() -> ElementType.unsigned(value & (-1L >>> (Long.SIZE - type.bitWidth())));
            case LogicalType.DecimalType type -> BigDecimal.valueOf(value, type.scale());
            case LogicalType.DateType _ -> LocalDate.ofEpochDay(value).toString();
            case LogicalType.TimeType type ->
                DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.MIDNIGHT.plus(
                        value, ChronoUnit.valueOf(type.unit().name())));
            case LogicalType.TimestampType type ->
                Instant.EPOCH
                        .plus(value, ChronoUnit.valueOf(type.unit().name()))
                        .toString()
                        .replace("Z", type.isAdjustedToUTC() ? "Z" : "");
            case null, default -> value;
        };
    }

    private static @Nullable Object binary(PrimitiveNode leaf, byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        if (leaf.type() == PhysicalType.INT96) {
            return Instant.EPOCH
                    .plusNanos(buffer.getLong())
                    .plus(buffer.getInt() - JULIAN_EPOCH_DAY, ChronoUnit.DAYS)
                    .toString();
        }
        return switch (leaf.logicalType()) {
            case LogicalType.StringType _, LogicalType.EnumType _ -> new String(bytes, StandardCharsets.UTF_8);
            case LogicalType.JsonType _ -> JsonValues.valueOrText(new String(bytes, StandardCharsets.UTF_8));
            case LogicalType.DecimalType type -> new BigDecimal(new BigInteger(bytes), type.scale());
            case LogicalType.Float16Type _ -> Float.float16ToFloat(buffer.getShort());
            case LogicalType.UuidType _ ->
                new UUID(buffer.order(ByteOrder.BIG_ENDIAN).getLong(), buffer.getLong()).toString();
            case null, default -> Base64.getEncoder().encodeToString(bytes);
        };
    }
}
