package io.grape.store.state;

import io.grape.platform.HotPath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a group's collections. Each change creates a new catalog, so readers need no
 * synchronization.
 */
public final class Catalog {
    /** The empty catalog. */
    public static final Catalog EMPTY = new Catalog(new Int2ObjectHashMap<>(), Map.of());

    public static final int MAX_NAME_LENGTH = 128;

    private final Int2ObjectHashMap<Collection> byId;
    private final Map<String, Collection> byName;
    private final List<Collection> all;

    private Catalog(Int2ObjectHashMap<Collection> byId, Map<String, Collection> byName) {
        this.byId = byId;
        this.byName = byName;
        this.all = byName.values().stream()
                .sorted(Comparator.comparingInt(Collection::id))
                .toList();
    }

    /** Returns the collection with the given id, or null. */
    @HotPath
    public @Nullable Collection byId(int id) {
        return byId.get(id);
    }

    /** Returns the collection with the given name, or null. */
    public @Nullable Collection byName(String name) {
        return byName.get(name);
    }

    /** Returns all collections by ascending id. */
    public List<Collection> all() {
        return all;
    }

    /** Returns the number of collections. */
    public int size() {
        return byId.size();
    }

    /** Returns the number of live points in all collections. */
    public long points() {
        long points = 0;
        for (Collection collection : all) {
            points += collection.store().size();
        }
        return points;
    }

    /** Returns a hash of the points, collection ids and dimensions. Replicas with equal contents have equal hashes. */
    long hash() {
        long hash = 0;
        for (Collection collection : all()) {
            long schemaHash = collection.id() * 31L + collection.dimension();
            hash += (collection.store().stateHash() ^ schemaHash) * 0x9E37_79B9_7F4A_7C15L;
        }
        return hash;
    }

    /** Returns a catalog in which collections are renamed to match the schemas with the same id. */
    Catalog withNamesFrom(List<CollectionSchema> schemas) {
        Catalog next = this;
        List<Collection> renamed = new ArrayList<>();
        for (CollectionSchema schema : schemas) {
            Collection existing = next.byId(schema.id());
            if (existing != null && !existing.name().equals(schema.name())) {
                // Remove all renamed collections first, because one may take another's former name.
                next = next.without(existing);
                renamed.add(existing.withName(schema.name()));
            }
        }
        for (Collection collection : renamed) {
            next = next.with(collection);
        }
        return next;
    }

    Catalog with(Collection added) {
        Int2ObjectHashMap<Collection> ids = new Int2ObjectHashMap<>(byId);
        Map<String, Collection> names = new TreeMap<>(byName);
        ids.put(added.id(), added);
        names.put(added.name(), added);
        return new Catalog(ids, names);
    }

    Catalog without(Collection removed) {
        Int2ObjectHashMap<Collection> ids = new Int2ObjectHashMap<>(byId);
        Map<String, Collection> names = new TreeMap<>(byName);
        ids.remove(removed.id());
        names.remove(removed.name());
        return new Catalog(ids, names);
    }

    /** Returns whether a string may be used as a collection name. */
    public static boolean isValidName(String name) {
        return name.length() <= MAX_NAME_LENGTH && name.matches("[a-z0-9_-]+");
    }
}
