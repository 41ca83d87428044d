package io.grape.store.catalog;

import io.grape.store.storage.CollectionStore;
import io.grape.model.schema.CollectionDefinition;
import io.grape.platform.HotPath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a group's collections. Each change creates a new catalog, so readers need no
 * synchronization.
 */
public final class Catalog {
    /** The empty catalog. */
    public static final Catalog EMPTY = new Catalog(0, 1, List.of());

    private final long revision;
    private final int nextCollectionId;
    private final List<Collection> all;
    private final Int2ObjectHashMap<Collection> byId = new Int2ObjectHashMap<>();
    private final Map<String, Collection> byName = new HashMap<>();

    public Catalog(long revision, int nextCollectionId, List<Collection> collections) {
        this.revision = revision;
        this.nextCollectionId = nextCollectionId;
        this.all = collections.stream()
                .sorted(Comparator.comparingInt(Collection::id))
                .toList();
        for (Collection collection : all) {
            byId.put(collection.id(), collection);
            collection.definition().names().forEach(name -> byName.put(name, collection));
        }
    }

    /** Returns the metadata log index of the last change. */
    public long revision() {
        return revision;
    }

    /** Returns the lowest id that no collection has had. */
    @HotPath
    public int nextCollectionId() {
        return nextCollectionId;
    }

    /** Returns the collection with the given id, or null. */
    @HotPath
    public @Nullable Collection byId(int id) {
        return byId.get(id);
    }
    /** Returns the collection with the given name or alias, or null. */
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

    /** Returns the entry that turns the catalog at {@code baseRevision}, or any later one, into this one. */
    public CatalogEntry changesSince(long baseRevision) {
        List<CollectionDefinition> changed = new ArrayList<>();
        List<Integer> unchanged = new ArrayList<>();
        for (Collection collection : all) {
            if (collection.definition().revision() > baseRevision) {
                changed.add(collection.definition());
            } else {
                unchanged.add(collection.id());
            }
        }
        return new CatalogEntry(revision, nextCollectionId, changed, unchanged);
    }

    /** Returns a hash of the points, collection ids and revisions. Replicas with equal contents have equal hashes. */
    public long hash() {
        long hash = revision * 0xBF58_476D_1CE4_E5B9L;
        for (Collection collection : all) {
            long definitionHash =
                    collection.id() * 31L + collection.definition().revision();
            hash += (collection.store().stateHash() ^ definitionHash) * 0x9E37_79B9_7F4A_7C15L;
        }
        return hash;
    }

    /** Returns a catalog in which one collection has another store. */
    public Catalog withStore(int id, CollectionStore store) {
        return new Catalog(
                revision,
                nextCollectionId,
                all.stream()
                        .map(old -> old.id() == id ? new Collection(old.definition(), store) : old)
                        .toList());
    }
}
