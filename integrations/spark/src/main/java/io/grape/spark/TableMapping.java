package io.grape.spark;

import io.grape.mapping.ColumnMapping;
import io.grape.mapping.MappingException;
import io.grape.mapping.MappingOptions;
import io.grape.mapping.SchemaInference;
import io.grape.mapping.VectorField;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.UserDefinedType;
import org.jspecify.annotations.Nullable;

/**
 * Applies the inference of {@code grape ingest} to a Spark schema. Immutable.
 *
 * <p>The driver sees no rows, and tasks that each judged their own rows could disagree. Roles are therefore inferred
 * from an example row that depends only on the names and types of the columns.
 */
final class TableMapping {
    private static final int MIN_SAMPLE_ROWS = 10;

    private final MappingOptions options;
    private final RowReader reader;
    private final ColumnMapping columns;

    /** Throws {@link IllegalArgumentException} if the schema is ambiguous or unsupported. */
    TableMapping(StructType schema, MappingOptions options) {
        this.options = options;
        reader = new RowReader(schema);
        columns = infer(List.of(exampleRow(schema)), options, null);
        if (columns.idColumn() == null && !options.generateIds()) {
            throw new IllegalArgumentException(
                    "no id column among " + Arrays.toString(schema.fieldNames())
                            + "; set option id-column, or set option generate-ids to true to derive ids from the content, so that identical rows become one point");
        }
    }

    ColumnMapping columns() {
        return columns;
    }

    Map<String, @Nullable Object> read(InternalRow row) {
        return reader.read(row);
    }

    /** Fails if real rows show what the schema cannot: that the inferred ids repeat, or that a vector was missed. */
    void checkAgainst(List<Map<String, @Nullable Object>> sample) {
        if (sample.size() < MIN_SAMPLE_ROWS) {
            return;
        }
        // With no vectors to find, only the ids can be refused.
        infer(
                sample,
                new MappingOptions(
                        options.idColumn(),
                        options.generateIds(),
                        List.of(),
                        options.payloadColumn(),
                        options.droppedColumns(),
                        options.shardKeyColumn(),
                        null),
                List.of());
        List<String> found;
        try {
            found = sources(SchemaInference.infer(sample, options, null));
        } catch (MappingException inconclusive) {
            return;
        }
        if (!sources(columns).containsAll(found)) {
            throw new IllegalArgumentException("the schema suggests the vectors " + sources(columns)
                    + ", but the rows suggest " + found + "; list the vectors in option vector-column");
        }
    }

    private static List<String> sources(ColumnMapping mapping) {
        return mapping.vectorFields().stream().map(VectorField::source).toList();
    }

    private static ColumnMapping infer(
            List<Map<String, @Nullable Object>> rows, MappingOptions options, @Nullable List<VectorField> declared) {
        try {
            return SchemaInference.infer(rows, options, declared);
        } catch (MappingException ambiguous) {
            // The connector's options have the names of the command's.
            throw new IllegalArgumentException(
                    String.valueOf(ambiguous.getMessage())
                            .replace(" in the first 1 rows", "")
                            .replaceAll("--(?=[a-z]+-[a-z])", "option "),
                    ambiguous);
        }
    }

    private Map<String, @Nullable Object> exampleRow(StructType type) {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        for (StructField field : type.fields()) {
            row.put(field.name(), example(field.name(), field.dataType()));
        }
        return row;
    }

    private Object example(String name, DataType type) {
        if (type instanceof UserDefinedType<?> custom) {
            return example(name, custom.sqlType());
        } else if (type instanceof StructType struct) {
            return exampleRow(struct);
        } else if (type instanceof ArrayType array) {
            return Collections.nCopies(2, example("", array.elementType()));
        } else if (type instanceof DecimalType) {
            return 0.5;
        } else if (type instanceof StringType
                && !name.isEmpty()
                && (SchemaInference.isVectorName(name)
                        || !options.vectorColumns().isEmpty())) {
            return "[0.5, 0.5]";
        }
        return switch (type.typeName()) {
            case "float", "double" -> 0.5;
            // The indices of a Spark ML vector must be less than its size.
            case "byte", "short", "integer", "long" -> name.equals("size") ? 2L : 1L;
            default -> type.simpleString();
        };
    }
}
