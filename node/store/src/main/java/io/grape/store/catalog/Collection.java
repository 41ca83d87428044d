package io.grape.store.catalog;

import io.grape.store.storage.CollectionStore;
import io.grape.model.json.CatalogCodec;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Names;
import io.grape.model.schema.VectorColumn;
import io.grape.vectors.model.Column;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A collection's definition and the store that holds this replica's points. Immutable, apart from the store. */
public final class Collection {
    private final CollectionDefinition definition;
    private final CollectionStore store;
    private final List<Column> columns;
    private final @Nullable Column defaultColumn;
    private final byte[] encodedDefinition;
    private final long[] nameHashes;

    /** Creates a collection whose store has the columns of the definition's schema. */
    public Collection(CollectionDefinition definition, CollectionStore store) {
        this.definition = definition;
        this.store = store;
        this.columns = WireConversions.columns(definition.schema());
        VectorColumn vector = definition.schema().denseDefault();
        this.defaultColumn = vector == null ? null : WireConversions.column(vector);
        this.encodedDefinition = CatalogCodec.encodeDefinition(definition);
        this.nameHashes =
                definition.names().stream().mapToLong(Names::hash).sorted().toArray();
    }

    /** Returns the catalog entry. */
    public CollectionDefinition definition() {
        return definition;
    }
    /** Returns the definition in the form of {@link CatalogCodec}. The array must not be modified. */
    public byte[] encodedDefinition() {
        return encodedDefinition;
    }
    /** Returns the id, which is never reused. */
    public int id() {
        return definition.id();
    }
    /** Returns the name. */
    public String name() {
        return definition.name();
    }
    /** Returns the committed schema. */
    public CollectionSchema schema() {
        return definition.schema();
    }
    /** Returns the local store. */
    public CollectionStore store() {
        return store;
    }
    /** Returns the storage columns of all named vectors, by ascending id. */
    public List<Column> columns() {
        return columns;
    }
    /** Returns the column that plain requests use, or null if the default vector is absent or not dense. */
    public @Nullable Column defaultColumn() {
        return defaultColumn;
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
