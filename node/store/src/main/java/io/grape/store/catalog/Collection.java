package io.grape.store.catalog;

import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Names;
import io.grape.model.schema.VectorColumn;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Column;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A collection's definition and the store that holds this replica's points. Immutable, apart from the store. */
public final class Collection extends CollectionDescriptor {
    private final CollectionStore store;
    private final @Nullable Column defaultColumn;
    private final @Nullable VectorColumn defaultVector;
    private final long[] nameHashes;

    /** Creates a collection whose store has the columns of the definition's schema. */
    public Collection(CollectionDefinition definition, CollectionStore store) {
        super(definition);
        this.store = store;
        VectorColumn vector = definition.schema().denseDefault();
        this.defaultVector = vector;
        this.defaultColumn = vector == null ? null : WireConversions.column(vector);
        this.nameHashes =
                definition.names().stream().mapToLong(Names::hash).sorted().toArray();
    }

    /** Returns the local store. */
    public CollectionStore store() {
        return store;
    }
    /** Returns the column that plain requests use, or null if the default vector is absent or not dense. */
    public @Nullable Column defaultColumn() {
        return defaultColumn;
    }
    /** Returns the definition of the {@link #defaultColumn}, or null. */
    public @Nullable VectorColumn defaultVector() {
        return defaultVector;
    }
    /** Returns the dimension of the {@link #defaultColumn}, or 0 if there is none. */
    public int dimension() {
        return defaultColumn == null ? 0 : defaultColumn.dimension();
    }

    /** Returns whether a request's {@link Names#hash} is 0 or is that of this collection's name or one of its aliases. */
    public boolean matchesName(long nameHash) {
        return nameHash == 0 || Arrays.binarySearch(nameHashes, nameHash) >= 0;
    }
}
