package io.grape.model.schema;

import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What holds for every schema in the catalog. Apply checks the result of each change, so these checks decide the outcome of
 * committed entries, and may change only with a feature version. A new rule belongs in {@code SchemaRules} instead.
 *
 * <p>Each method returns its argument, or throws {@link ModelException}. Thread-safe.
 */
public final class SchemaInvariants {
    private SchemaInvariants() {}

    /** Checks a definition that comes from outside the cluster, such as a backup. */
    public static CollectionDefinition check(CollectionDefinition definition) {
        Names.checkCollection(definition.name());
        check(definition.schema());
        return definition;
    }

    /** Checks a schema with all of its vectors and indexes. */
    public static CollectionSchema check(CollectionSchema schema) {
        for (VectorColumn column : schema.columns()) {
            check(column.spec());
            Names.checkVector(column.name());
        }
        schema.indexes().values().forEach(SchemaInvariants::check);
        schema.indexes().forEach(SchemaInvariants::checkNested);
        Checks.range("number of payload indexes", schema.indexes().size(), 0, CollectionSchema.MAX_INDEXES);
        Checks.range("default ef", schema.defaultEf(), 0, CollectionSchema.MAX_EF);
        Checks.range("number of vectors ever added", schema.nextColumnId(), 0, Short.MAX_VALUE);
        checkColumnsAreDistinct(schema);
        Payloads.check(schema.metadata());
        Payloads.check(schema.options());
        PayloadPath expiryField = schema.expiryField();
        if (expiryField != null) {
            checkExpiryIndex(expiryField, schema.indexes().get(expiryField));
        }
        return schema;
    }

    /** Checks the definition of a vector. */
    public static VectorSpec check(VectorSpec spec) {
        if (spec.kind() != VectorSpec.Kind.SPARSE) {
            Checks.range("vector dimension", spec.dimension(), 1, Vector.MAX_DIMENSION);
            if (spec.idf()) {
                throw ModelException.badRequest("the idf modifier applies only to sparse vectors");
            }
        } else if (spec.dimension() != 0 || spec.metric() != Metric.DOT || spec.datatype() != Datatype.FLOAT32) {
            throw ModelException.badRequest("a sparse vector must have dimension 0, metric DOT and datatype FLOAT32");
        }
        Payloads.check(spec.options());
        return spec;
    }

    /** Checks the definition of an index. */
    public static PayloadIndex check(PayloadIndex index) {
        if (index.type() != IndexType.TEXT
                && (index.phraseMatching()
                        || index.scoring()
                        || !index.analysis().equals(TextAnalysis.DEFAULT))) {
            throw ModelException.badRequest("text options apply only to a TEXT index, not to " + index.type());
        }
        Payloads.check(index.options());
        return index;
    }

    /** Checks that the field of a nested index is in the objects of its array. */
    public static PayloadIndex checkNested(PayloadPath field, PayloadIndex index) {
        PayloadPath array = index.nested();
        if (array == null) {
            return index;
        }
        List<PayloadPath.Step> keys = array.first(index.documentDepth() - 1).steps();
        if (!keys.stream().allMatch(PayloadPath.Key.class::isInstance)) {
            throw ModelException.invalid("nested is " + Checks.quote(array.toString())
                    + ", which is inside another array; name the outermost one");
        }
        String prefix = new PayloadPath(keys) + "[].";
        if (!field.toString().startsWith(prefix)) {
            throw ModelException.invalid(
                    "field " + Checks.quote(field.toString()) + " is not in the objects of its nested array;"
                            + " its path must start with " + Checks.quote(prefix));
        }
        return index;
    }

    private static void checkColumnsAreDistinct(CollectionSchema schema) {
        Set<String> names = new HashSet<>();
        int minId = 0;
        for (VectorColumn column : schema.columns()) {
            Checks.range("column id", column.id(), minId, schema.nextColumnId() - 1L);
            minId = column.id() + 1;
            if (!names.add(column.name())) {
                throw ModelException.badRequest("vector " + Checks.quote(column.name()) + " is defined twice");
            }
        }
    }

    private static void checkExpiryIndex(PayloadPath field, @Nullable PayloadIndex index) {
        if (index == null || index.type() != IndexType.DATETIME) {
            throw ModelException.badRequest(
                    "expiry field " + Checks.quote(field.toString())
                            + " must have a datetime index; index it as datetime, or turn expiry off before changing its index");
        }
    }
}
