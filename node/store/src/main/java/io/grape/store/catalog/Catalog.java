package io.grape.store.catalog;

import io.grape.model.schema.CollectionDefinition;
import io.grape.platform.HotPath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a group's collections. Each change creates a new catalog, so readers need no
 * synchronization.
 *
 * <p>A dropped collection stays in the catalog until it is removed. Storage and migration treat it like any other, while
 * requests see only the {@link #live} collections.
 *
 * @param <C> {@link Collection} in a data group; the metadata group has only descriptors
 */
public final class Catalog<C extends CollectionDescriptor> {

    private final long revision;
    private final int nextCollectionId;
    private final List<C> all;
    private final List<C> live;
    private final List<C> dropped;
    private final Int2ObjectHashMap<C> byId = new Int2ObjectHashMap<>();
    private final Map<String, C> byName = new HashMap<>();

    private Catalog(long revision, int nextCollectionId, List<C> collections) {
        this.revision = revision;
        this.nextCollectionId = nextCollectionId;
        this.all = collections.stream()
                .sorted(Comparator.comparingInt(CollectionDescriptor::id))
                .toList();
        this.live = all.stream()
                .filter(collection -> !collection.definition().isDropped())
                .toList();
        this.dropped = all.stream()
                .filter(collection -> collection.definition().isDropped())
                .sorted(Comparator.comparingLong(
                        collection -> collection.definition().revision()))
                .toList();
        all.forEach(collection -> byId.put(collection.id(), collection));
        for (C collection : live) {
            collection.definition().names().forEach(name -> byName.put(name, collection));
        }
    }

    /** Returns the catalog of a new cluster. */
    public static <C extends CollectionDescriptor> Catalog<C> empty() {
        return new Catalog<>(0, 1, List.of());
    }

    /** Returns the error message for an id that no collection has. */
    public static String describeUnknown(int id) {
        return "no collection has id " + id + "; it may have been dropped, so look it up by name again or create it";
    }

    /** Returns the metadata log index of the last change. */
    public long revision() {
        return revision;
    }

    /** Returns the lowest {@linkplain io.grape.shards.ShardHash#serialNumber serial number} that no collection has had. */
    @HotPath
    public int nextCollectionId() {
        return nextCollectionId;
    }

    /** Returns the live or dropped collection with the given id, or null. */
    @HotPath
    public @Nullable C byIdIncludingDropped(int id) {
        return byId.get(id);
    }
    /** Returns the collection with the given id, or null if there is none or it has been dropped. */
    @HotPath
    public @Nullable C live(int id) {
        C collection = byId.get(id);
        return collection == null || collection.definition().isDropped() ? null : collection;
    }

    /** Returns the collections that have not been dropped, by ascending id. */
    public List<C> live() {
        return live;
    }

    /** Returns the dropped collections in the order in which they were dropped. */
    public List<C> dropped() {
        return dropped;
    }

    /** Returns the live collection with the given name or alias, or null. */
    public @Nullable C byName(String name) {
        return byName.get(name);
    }
    /** Returns the live and dropped collections by ascending id. */
    public List<C> allIncludingDropped() {
        return all;
    }
    /** Returns the number of live collections. */
    public int size() {
        return live.size();
    }

    /** Returns the entry that turns the catalog at {@code baseRevision}, or any later one, into this one. */
    public CatalogEntry changesSince(long baseRevision) {
        List<CollectionDefinition> changed = new ArrayList<>();
        List<Integer> unchanged = new ArrayList<>();
        for (C collection : all) {
            if (collection.definition().revision() > baseRevision) {
                changed.add(collection.definition());
            } else {
                unchanged.add(collection.id());
            }
        }
        return new CatalogEntry(revision, nextCollectionId, changed, unchanged);
    }

    /** Returns a hash of the points, collection ids and revisions. Replicas with equal contents have equal hashes. */
    public long hash(ToLongFunction<C> pointsHash) {
        long hash = revision * 0xBF58_476D_1CE4_E5B9L;
        for (C collection : all) {
            long definitionHash =
                    collection.id() * 31L + collection.definition().revision();
            hash += (pointsHash.applyAsLong(collection) ^ definitionHash) * 0x9E37_79B9_7F4A_7C15L;
        }
        return hash;
    }

    /** Returns the catalog that an entry describes. The factory is called for each new or changed definition. */
    public Catalog<C> apply(CatalogEntry entry, Function<CollectionDefinition, C> factory) {
        List<C> collections = new ArrayList<>();
        entry.unchanged()
                .forEach(id ->
                        collections.add(Objects.requireNonNull(byIdIncludingDropped(id), "unchanged collection")));
        entry.changed().forEach(definition -> collections.add(factory.apply(definition)));
        return new Catalog<>(entry.revision(), entry.nextCollectionId(), collections);
    }

    /** Returns the same revision with one collection replaced. */
    public Catalog<C> with(C replacement) {
        return new Catalog<>(
                revision,
                nextCollectionId,
                all.stream()
                        .map(old -> old.id() == replacement.id() ? replacement : old)
                        .toList());
    }
}
