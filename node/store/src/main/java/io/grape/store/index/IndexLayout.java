package io.grape.store.index;

import io.grape.model.PayloadPath;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.document.IntPoint;
import org.apache.lucene.util.BytesRef;

/** The part of a schema that determines the contents of an index. Immutable. */
record IndexLayout(Map<PayloadPath, IndexedField> fields, List<Integer> sparseColumns) {
    static final IndexLayout EMPTY = new IndexLayout(Map.of(), List.of());

    static IndexLayout of(CollectionSchema schema) {
        Map<PayloadPath, IndexedField> fields = new LinkedHashMap<>();
        schema.indexes().forEach((path, index) -> fields.put(path, IndexedField.of(path, index)));
        return new IndexLayout(
                fields,
                schema.columns().stream()
                        .filter(column -> column.spec().kind() == VectorSpec.Kind.SPARSE)
                        .map(VectorColumn::id)
                        .toList());
    }

    /** Returns the Lucene field name of a sparse column. */
    static String sparseField(int columnId) {
        return "sparse-" + columnId;
    }

    /** Returns the term for one index of a sparse vector. */
    static BytesRef sparseTerm(int index) {
        return IntPoint.pack(index);
    }

    boolean isEmpty() {
        return fields.isEmpty() && sparseColumns.isEmpty();
    }

    /** Returns the fields and columns that both layouts define in the same way. */
    IndexLayout intersect(IndexLayout other) {
        Map<PayloadPath, IndexedField> common = new LinkedHashMap<>(fields);
        common.values().retainAll(other.fields.values());
        return new IndexLayout(
                common,
                sparseColumns.stream().filter(other.sparseColumns::contains).toList());
    }
}
