package io.grape.engine.index;

import io.grape.model.PayloadPath;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.lucene.document.IntPoint;
import org.apache.lucene.util.BytesRef;

/** The fields and columns that a Lucene index contains. Immutable. */
record IndexLayout(Map<FieldKey, IndexedField> fields, List<Integer> sparseColumns) {
    static final IndexLayout EMPTY = new IndexLayout(Map.of(), List.of());

    static IndexLayout of(CollectionSchema schema) {
        Map<FieldKey, IndexedField> fields = new LinkedHashMap<>();
        schema.indexes()
                .forEach((path, index) -> fields.put(new FieldKey(path, index.type()), IndexedField.of(path, index)));
        return new IndexLayout(
                fields,
                schema.columns().stream()
                        .filter(column -> column.spec().kind() == VectorSpec.Kind.SPARSE)
                        .map(VectorColumn::id)
                        .toList());
    }

    /** Returns the layout of automatic indexes, which does not depend on the order of the keys. */
    static IndexLayout of(Set<FieldKey> keys) {
        Map<FieldKey, IndexedField> fields = new LinkedHashMap<>();
        keys.stream()
                .sorted()
                .forEach(key -> fields.put(key, IndexedField.of(key.path(), PayloadIndex.of(key.type()))));
        return new IndexLayout(fields, List.of());
    }

    /** Returns the Lucene field name of a sparse column. */
    static String sparseField(int columnId) {
        return "sparse-" + columnId;
    }

    /** Returns the term for one index of a sparse vector. */
    static BytesRef sparseTerm(int index) {
        return IntPoint.pack(index);
    }

    Stream<PayloadPath> paths() {
        return fields.keySet().stream().map(FieldKey::path);
    }

    boolean isEmpty() {
        return fields.isEmpty() && sparseColumns.isEmpty();
    }

    /** Returns the fields and columns that both layouts define in the same way. */
    IndexLayout intersect(IndexLayout other) {
        Map<FieldKey, IndexedField> common = new LinkedHashMap<>(fields);
        common.values().retainAll(other.fields.values());
        return new IndexLayout(
                common,
                sparseColumns.stream().filter(other.sparseColumns::contains).toList());
    }
}
