package io.grape.store.catalog;

import io.grape.common.security.Principal;
import io.grape.common.security.ShardKeyScope;
import io.grape.engine.StorageColumns;
import io.grape.model.json.CatalogCodec;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.vectors.model.Column;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A collection as every group knows it: its definition, and the forms derived from that. Immutable. */
public sealed class CollectionDescriptor permits Collection {
    private final CollectionDefinition definition;
    private final List<Column> columns;
    private final byte[] encodedDefinition;

    /** Creates the descriptor of a committed definition. */
    public CollectionDescriptor(CollectionDefinition definition) {
        this.definition = definition;
        this.columns = StorageColumns.columns(definition.schema());
        this.encodedDefinition = CatalogCodec.encodeDefinition(definition);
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

    /** Returns the aliases that point to the collection. A dropped one only remembers its aliases. */
    public List<String> liveAliases() {
        return definition.isDropped() ? List.of() : definition.aliases();
    }

    /** Returns whether the collection is in a caller's scope. Without shard keys, it could hold the points of any tenant. */
    public boolean isAccessibleTo(Principal caller) {
        return caller.mayAccess(name(), liveAliases())
                && (schema().sharding() == Sharding.BY_KEY || shardKeysOf(caller) == null);
    }

    /** Returns the shard keys to which a caller is limited here, or null for all. */
    public @Nullable ShardKeyScope shardKeysOf(Principal caller) {
        return caller.shardKeysOn(name(), liveAliases());
    }

    /** Returns the committed schema. */
    public CollectionSchema schema() {
        return definition.schema();
    }

    /** Returns the storage columns of all named vectors and of shard keys, by ascending id. */
    public List<Column> columns() {
        return columns;
    }
}
