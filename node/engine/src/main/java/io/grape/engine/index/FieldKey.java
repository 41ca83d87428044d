package io.grape.engine.index;

import io.grape.model.PayloadPath;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;

/** Identifies the index of one type on one payload field. Ordered by path, then by type. */
record FieldKey(PayloadPath path, IndexType type) implements Comparable<FieldKey> {
    /** Returns whether the schema has an index on this path that answers the same conditions. */
    boolean isCoveredBy(CollectionSchema schema) {
        PayloadIndex index = schema.indexes().get(path);
        return index != null
                && (index.type() == type
                        || (index.type() == IndexType.UUID && type == IndexType.KEYWORD)
                        || (index.type() == IndexType.INTEGER && type == IndexType.FLOAT));
    }

    @Override
    public int compareTo(FieldKey other) {
        int byPath = path.compareTo(other.path);
        return byPath != 0 ? byPath : type.compareTo(other.type);
    }
}
