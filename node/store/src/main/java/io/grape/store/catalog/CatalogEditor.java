package io.grape.store.catalog;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.PublishRequest;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReason;
import io.grape.common.security.Principal;
import io.grape.model.Checks;
import io.grape.model.PayloadPath;
import io.grape.model.json.CatalogCodec;
import io.grape.model.json.SchemaCodec;
import io.grape.model.json.Trees;
import io.grape.model.log.LogDecoder;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionDefinition.Drop;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Names;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.RecallTarget;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.SchemaInvariants;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import io.grape.shards.ShardHash;
import io.grape.store.config.NodeLimits;
import io.grape.store.legacy.ApplyRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Computes the catalog revision that one request produces, without changing any state. Methods throw
 * {@link GrapeException} if the change is not allowed. Deterministic, and not thread-safe.
 */
public final class CatalogEditor {

    /** Maximum size of one encoded definition, and of a request that changes the catalog. */
    public static final int MAX_DEFINITION_BYTES = 1 << 20;
    /** Maximum size of all definitions. A new group receives them in one log entry. */
    static final int MAX_CATALOG_BYTES = 8 << 20;

    /** Every dropped collection takes memory on each node, which one scope must not use up. */
    private static final int MAX_DROPPED_PER_SCOPE = 128;

    private static final int MAX_SCHEMA_CHANGES = 512;

    private final Catalog<?> base;
    private final long revision;
    private final int maxCollections;
    private final int featureVersion;
    private final Map<Integer, CollectionDefinition> changed = new TreeMap<>();
    private final Set<Integer> unchanged = new TreeSet<>();
    private final Map<Integer, Integer> encodedBytes = new HashMap<>();
    private final SequencedSet<Integer> droppedIds = new LinkedHashSet<>();
    private final Set<Integer> evictedIds = new TreeSet<>();
    private int nextCollectionId;
    private int result = 1;

    /** Starts a change of {@code base} by the log entry with index {@code revision}, at which the given version is active. */
    public CatalogEditor(Catalog<?> base, long revision, int maxCollections, int featureVersion) {
        this.featureVersion = featureVersion;
        this.base = base;
        this.revision = revision;
        this.maxCollections = maxCollections;
        this.nextCollectionId = base.nextCollectionId();
        for (CollectionDescriptor collection : base.allIncludingDropped()) {
            unchanged.add(collection.id());
            encodedBytes.put(collection.id(), collection.encodedDefinition().length);
        }
        base.dropped().forEach(collection -> droppedIds.add(collection.id()));
    }

    /** Creates a collection. Unless {@code mustBeNew}, a matching existing one is accepted. */
    public void create(String name, CollectionSchema schema, boolean mustBeNew) {
        ApplyRules.checkVectorCount(SchemaInvariants.check(schema), featureVersion);
        CollectionDescriptor existing = base.byName(name);
        if (existing != null && existing.name().equals(name) && !mustBeNew) {
            if (satisfies(existing.schema(), schema)) {
                result = existing.id();
                return;
            }
            throw new GrapeException(
                    ErrorCode.COLLECTION_EXISTS,
                    "collection '" + name + "' already exists with a different schema: it has "
                            + describe(existing.schema()) + ", and the request has " + describe(schema)
                            + "; use the same parameters, choose another name, or drop the collection");
        }
        checkUnused(name, "cannot create", true);
        checkCount(name, "cannot create");
        Checks.range("number of collections ever created", nextCollectionId, 0, ShardHash.BY_KEY_FLAG - 1);
        result = nextCollectionId | (schema.sharding() == Sharding.BY_KEY ? ShardHash.BY_KEY_FLAG : 0);
        // A restored collection has the tokens of its backup, also if an older command restores it.
        Bm25Tokens tokens = Names.isStaging(name) ? Bm25Tokens.LEGACY : ApplyRules.defaultTokens(featureVersion);
        CollectionSchema stored = schema.mapVectors(tokens::toStored).version(1);
        if (!Names.isStaging(name)) {
            for (Map.Entry<PayloadPath, PayloadIndex> index : schema.indexes().entrySet()) {
                stored = stored.withIndex(index.getKey().toString(), toStored(index.getValue(), null));
            }
        }
        put(new CollectionDefinition(result, name, List.of(), stored, revision));
        nextCollectionId++;
    }

    /** An index keeps its tokens if it is defined again with the same analysis, as applications do on every start. */
    private PayloadIndex toStored(PayloadIndex requested, @Nullable PayloadIndex existing) {
        boolean keepsTokens = existing != null && existing.analysis().equals(requested.analysis());
        return ApplyRules.extendsFolding(featureVersion) && !keepsTokens ? requested.extendedFolding(true) : requested;
    }

    /** Drops a collection, which frees its name and aliases. It is kept for the given period, or removed if that is null. */
    public void drop(int id, @Nullable Drop period) {
        CollectionDefinition old = definition(id);
        if (period == null) {
            remove(id);
        } else {
            put(old.drop(period));
            droppedIds.add(id);
        }
    }

    /** Removes a dropped collection, unless it has been brought back since the given revision of its definition. */
    public void removeDropped(int id, long droppedRevision) {
        CollectionDescriptor collection = base.byIdIncludingDropped(id);
        if (collection != null
                && collection.definition().isDropped()
                && collection.definition().revision() == droppedRevision) {
            remove(id);
        }
    }

    /** Brings a dropped collection back. Under its former name, it also regains those of its aliases that are free. */
    public void undrop(int id, String name) {
        CollectionDescriptor old = base.byIdIncludingDropped(id);
        if (old == null || !old.definition().isDropped()) {
            throw new GrapeException(
                    ErrorCode.UNKNOWN_COLLECTION,
                    "no dropped collection has id " + id
                            + "; it has been removed or brought back, so list the collections again");
        }
        if (base.byName(name) != null) {
            // Advice to drop the other collection would make that one the latest dropped.
            throw new GrapeException(
                    ErrorCode.COLLECTION_EXISTS,
                    "cannot undrop '" + old.name() + "', because the name '" + name
                            + "' is in use; undrop it under another name (--as), or rename what has the name");
        }
        checkCount(name, "cannot undrop");
        List<String> aliases = old.definition().aliases().stream()
                .filter(alias -> name.equals(old.name()) && base.byName(alias) == null)
                .toList();
        put(renamed(old.definition(), name).drop(null).aliases(aliases));
        droppedIds.remove(id);
    }

    /** Gives a collection a name that is not in use. */
    public void rename(int id, String name) {
        CollectionDefinition old = definition(id);
        if (!old.name().equals(name)) {
            checkUnused(name, "cannot rename '" + old.name() + "' to");
            put(renamed(old, name));
        }
    }

    /** A purge needs the former names. The temporary one of a restore has no snapshots. */
    private CollectionDefinition renamed(CollectionDefinition old, String name) {
        boolean isKept =
                ApplyRules.keepsFormerNames(featureVersion) && !old.name().equals(name) && !Names.isStaging(old.name());
        return (isKept ? old.withFormerNames(List.of(old.name())) : old).name(name);
    }

    /**
     * Renames a collection and adds aliases. It inherits the aliases of a collection that it replaces. Idempotent.
     *
     * @param period how long the replaced collection is kept, unless its id is {@code emptyId}
     */
    public void publish(int id, PublishRequest request, @Nullable Drop period, int emptyId) {
        CollectionDefinition published = definition(id);
        checkAvailable(request.name(), false, id, request.mayReplace());
        request.aliases().forEach(alias -> checkAvailable(alias, true, id, request.mayReplace()));
        Set<String> aliases = new TreeSet<>(request.aliases());
        aliases.addAll(published.aliases());
        for (CollectionDescriptor other : base.live()) {
            if (other.id() == id) {
                continue;
            }
            List<String> theirs = new ArrayList<>(other.definition().aliases());
            if (other.name().equals(request.name())) {
                aliases.addAll(theirs);
                published = published.withFormerNames(other.definition().formerNames());
                drop(other.id(), other.id() == emptyId ? null : period);
            } else if (theirs.removeAll(aliases)) {
                put(other.definition().aliases(theirs));
            }
        }
        aliases.remove(request.name());
        put(renamed(published, request.name()).aliases(List.copyOf(aliases)));
    }

    /** A name replaces only a name, and an alias only an alias. */
    private void checkAvailable(String name, boolean isAlias, int id, boolean mayReplace) {
        CollectionDescriptor owner = base.byName(name);
        if (owner != null && owner.id() != id) {
            boolean isAliasOfOwner = !owner.name().equals(name);
            if (!mayReplace || isAlias != isAliasOfOwner) {
                checkUnused(name, "cannot publish a collection as");
            }
        }
    }

    /** Changes a schema, and raises its version if the result differs. */
    public void alter(int id, List<SchemaChange> changes) {
        Checks.range("number of schema changes", changes.size(), 0, MAX_SCHEMA_CHANGES);
        CollectionDefinition old = definition(id);
        CollectionSchema schema = old.schema();
        for (SchemaChange change : changes) {
            SchemaChange stored = switch (change) {
                case SchemaChange.AddVector(String name, VectorSpec spec) ->
                    new SchemaChange.AddVector(
                            name, ApplyRules.defaultTokens(featureVersion).toStored(spec));
                case SchemaChange.CreateIndex(PayloadPath path, PayloadIndex index) ->
                    new SchemaChange.CreateIndex(
                            path, toStored(index, schema.indexes().get(path)));
                default -> change;
            };
            schema = stored.applyTo(schema);
            ApplyRules.checkVectorCount(schema, featureVersion);
        }
        if (!schema.equals(old.schema())) {
            put(old.schema(schema.version(schema.version() + 1)));
        }
    }

    /** Records the embedding model of a vector, unless it has another, or withdraws the record. */
    public void recordModel(int id, String vector, String identity) {
        VectorColumn column = definition(id).schema().column(vector);
        alter(id, List.of(RecordedModel.record(column, identity, featureVersion)));
    }

    /** Applies alias actions in order. */
    public void updateAliases(List<AliasAction> actions) {
        Map<String, Integer> targets = new TreeMap<>();
        base.live()
                .forEach(collection ->
                        collection.definition().aliases().forEach(alias -> targets.put(alias, collection.id())));
        for (AliasAction action : actions) {
            switch (action) {
                case AliasAction.Create(String alias, String name) -> {
                    CollectionDescriptor target = base.byName(name);
                    if (target == null || !target.name().equals(name)) {
                        String hint = "an alias must point at a collection's own name";
                        throw new GrapeException(
                                ErrorCode.UNKNOWN_COLLECTION,
                                ErrorDetails.about(name).withHint(hint),
                                "collection " + Checks.quote(name) + " does not exist; " + hint);
                    }
                    targets.put(alias, target.id());
                }
                case AliasAction.Delete(String alias) -> targets.remove(alias);
                case AliasAction.Rename(String alias, String newAlias) -> {
                    Integer id = targets.remove(alias);
                    if (id == null) {
                        throw new GrapeException(
                                ErrorCode.UNKNOWN_COLLECTION,
                                "alias " + Checks.quote(alias) + " does not exist; check the name or create it");
                    }
                    targets.put(newAlias, id);
                }
            }
        }
        Map<Integer, List<String>> aliasesById = new HashMap<>();
        targets.forEach((alias, id) ->
                aliasesById.computeIfAbsent(id, _ -> new ArrayList<>()).add(alias));
        targets.keySet().forEach(Names::checkCollection);
        for (CollectionDescriptor collection : base.live()) {
            if (targets.containsKey(collection.name())) {
                checkUnused(collection.name(), "cannot create alias");
            }
            List<String> aliases = aliasesById.getOrDefault(collection.id(), List.of());
            if (!aliases.equals(collection.definition().aliases())) {
                put(collection.definition().aliases(aliases));
            }
        }
    }

    /** Returns the number to reply with: the collection id after {@link #create}, otherwise 1. */
    public int result() {
        return result;
    }

    /** Returns the new revision, or null if nothing changed. The oldest dropped collections make room for it. */
    public @Nullable CatalogEntry finish() {
        if (changed.isEmpty() && unchanged.size() == base.allIncludingDropped().size()) {
            return null;
        }
        makeRoom();
        checkSize("all collection definitions", totalBytes(), MAX_CATALOG_BYTES);
        CatalogCost.checkValues(base, entry());
        return entry();
    }

    /** Removes the oldest dropped collections while the catalog is too large. {@link #finish} does so too. */
    public void makeRoom() {
        while (!droppedIds.isEmpty() && exceedsLimit()) {
            evict(droppedIds.getFirst());
        }
    }

    /**
     * Keeps a caller within its {@linkplain Principal#exceedsShare share} of each limit, by removing its own oldest dropped
     * collections or else by failing. {@link #finish} then removes nobody else's. Only before the log.
     *
     * @param otherChanges the changes in flight, each of which may take the last place
     */
    public void fitShare(Principal caller, int otherChanges) {
        List<CollectionDescriptor> after = new ArrayList<>(base.allIncludingDropped());
        after.removeIf(old -> !unchanged.contains(old.id()));
        changed.values().forEach(definition -> after.add(new CollectionDescriptor(definition)));
        // A drop lengthens a definition a little, which must not keep a scope from shrinking.
        boolean isDrop = changed.values().stream().allMatch(CollectionDefinition::isDropped);
        evictSurplusDrops(caller, after);
        for (CatalogBudget budget : CatalogBudget.values()) {
            long before = budget.usedBy(caller, base.allIncludingDropped());
            while (true) {
                long held = budget.usedBy(caller, after);
                long free = budget.limit(maxCollections) - otherChanges - budget.usedBy(Principal.ANONYMOUS, after);
                if (held <= before || !caller.exceedsShare(isDrop && budget == CatalogBudget.BYTES ? 0 : held, free)) {
                    break;
                }
                CollectionDescriptor oldest = base.dropped().stream()
                        .filter(old -> unchanged.contains(old.id()) && budget.usedBy(caller, List.of(old)) > 0)
                        .findFirst()
                        .orElseThrow(() -> budget.exceeded(caller, held, free));
                after.remove(oldest);
                evict(oldest.id());
            }
        }
    }

    /** A name that was dropped again goes first, because it is most likely a scratch collection. */
    private void evictSurplusDrops(Principal caller, List<CollectionDescriptor> after) {
        List<CollectionDescriptor> own = after.stream()
                .filter(collection -> collection.definition().isDropped() && collection.isAccessibleTo(caller))
                .toList();
        Map<String, Long> dropsByName =
                own.stream().collect(Collectors.groupingBy(CollectionDescriptor::name, Collectors.counting()));
        own.stream()
                .filter(collection -> unchanged.contains(collection.id()))
                .sorted(Comparator.comparing(
                                (CollectionDescriptor old) -> dropsByName.getOrDefault(old.name(), 0L) == 1)
                        .thenComparingLong(old -> old.definition().revision()))
                .limit(Math.max(0, own.size() - MAX_DROPPED_PER_SCOPE))
                .forEach(old -> {
                    after.remove(old);
                    evict(old.id());
                });
    }

    private void evict(int id) {
        evictedIds.add(id);
        remove(id);
    }

    /** Returns the dropped collections that were removed to make room. */
    public List<? extends CollectionDescriptor> evicted() {
        return base.allIncludingDropped().stream()
                .filter(collection -> evictedIds.contains(collection.id()))
                .toList();
    }

    private boolean exceedsLimit() {
        return droppedIds.size() > ApplyRules.maxDroppedCollections(featureVersion)
                || encodedBytes.size() > NodeLimits.MAX_COLLECTIONS
                || totalBytes() > MAX_CATALOG_BYTES
                || CatalogCost.excessValues(base, entry()) > 0;
    }

    private long totalBytes() {
        return encodedBytes.values().stream()
                .mapToLong(bytes -> Integer.BYTES + bytes)
                .sum();
    }

    private CatalogEntry entry() {
        return new CatalogEntry(revision, nextCollectionId, List.copyOf(changed.values()), List.copyOf(unchanged));
    }

    /** Fails with {@code COLLECTION_LIMIT} if an encoded size exceeds its maximum. */
    public static void checkSize(String subject, long bytes, int maxBytes) {
        if (bytes > maxBytes) {
            throw new GrapeException(
                    ErrorCode.COLLECTION_LIMIT,
                    subject + " would take " + bytes + " bytes, but the maximum is " + maxBytes
                            + "; use less metadata, or fewer stop words or aliases");
        }
    }

    private void put(CollectionDefinition definition) {
        byte[] encoded = CatalogCodec.encodeDefinition(definition.revision(revision));
        if (!definition.isDropped()) {
            checkSize("the definition of '" + definition.name() + "'", encoded.length, MAX_DEFINITION_BYTES);
        }
        encodedBytes.put(definition.id(), encoded.length);
        unchanged.remove(definition.id());
        // Keep exactly what data groups and restarted replicas will decode.
        changed.put(definition.id(), LogDecoder.definition(encoded));
    }

    private void remove(int id) {
        changed.remove(id);
        unchanged.remove(id);
        encodedBytes.remove(id);
        droppedIds.remove(id);
    }

    private CollectionDefinition definition(int id) {
        CollectionDescriptor collection = base.live(id);
        if (collection == null) {
            throw new GrapeException(ErrorCode.UNKNOWN_COLLECTION, Catalog.describeUnknown(id));
        }
        return collection.definition();
    }

    private void checkCount(String name, String action) {
        if (base.size() >= maxCollections) {
            throw new GrapeException(
                    ErrorCode.COLLECTION_LIMIT,
                    ErrorDetails.about(name).withValues(maxCollections, base.size()),
                    action + " '" + name + "': the cluster has " + base.size() + " collections and the maximum is "
                            + maxCollections + "; drop a collection or raise limits.max-collections");
        }
    }

    private void checkUnused(String name, String action) {
        checkUnused(name, action, false);
    }

    private void checkUnused(String name, String action, boolean isCreation) {
        CollectionDescriptor owner = base.byName(name);
        if (owner != null) {
            boolean isAlias = !owner.name().equals(name);
            String hint = "choose another name or "
                    + (isAlias ? "delete that alias of '" + owner.name() + "'" : "rename that collection");
            var details = ErrorDetails.of(isAlias ? ErrorReason.NAME_IS_ALIAS : ErrorReason.NAME_IS_COLLECTION, name);
            // With a hint, the gateway replaces the rest of the message by Qdrant's phrase for a failed creation.
            throw new GrapeException(
                    ErrorCode.COLLECTION_EXISTS,
                    isCreation ? details.withHint(hint) : details,
                    action + " '" + name + "', which already exists; " + hint);
        }
    }

    /**
     * Returns whether a schema has everything that was requested. It may have more, so that an application can
     * create a collection and then alter it on every start.
     */
    private static boolean satisfies(CollectionSchema actual, CollectionSchema requested) {
        for (VectorColumn column : requested.columns()) {
            VectorColumn existing = actual.findColumn(column.name());
            if (existing == null
                    || !existing.spec().options(column.spec().options()).equals(column.spec())) {
                return false;
            }
        }
        return requested.indexes().entrySet().stream()
                        .allMatch(index -> satisfies(actual.indexes().get(index.getKey()), index.getValue()))
                && actual.sharding() == requested.sharding()
                && actual.options()
                        .path(StrictMode.OPTION)
                        .properties()
                        .containsAll(requested.options().path(StrictMode.OPTION).properties())
                && (requested.expiryField() == null || Objects.equals(requested.expiryField(), actual.expiryField()))
                && actual.metadata()
                        .properties()
                        .containsAll(requested.metadata().properties())
                && (!requested.options().has(RecallTarget.OPTION)
                        || RecallTarget.of(requested) == RecallTarget.of(actual))
                && (requested.defaultEf() == 0 || requested.defaultEf() == actual.defaultEf());
    }

    private static boolean satisfies(@Nullable PayloadIndex actual, PayloadIndex requested) {
        return actual != null
                && requested
                        .extendedFolding(actual.analysis().extendedFolding())
                        .explicitDefaults(List.of())
                        .equals(actual.explicitDefaults(List.of()));
    }

    private static String describe(CollectionSchema schema) {
        VectorColumn vector = schema.denseDefault();
        boolean isSimple = vector != null
                && CollectionSchema.of(vector.spec().dimension(), vector.spec().metric())
                        .equals(schema.version(0));
        if (vector != null && isSimple) {
            return "dimension " + vector.spec().dimension() + " and metric "
                    + vector.spec().metric().name().toLowerCase(Locale.ROOT);
        }
        String json = Trees.toJson(SchemaCodec.encode(schema));
        return json.length() > 300 ? json.substring(0, 300) + "..." : json;
    }
}
