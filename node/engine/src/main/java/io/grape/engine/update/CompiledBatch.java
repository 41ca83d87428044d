package io.grape.engine.update;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.CompiledFilter;
import io.grape.engine.filter.KeyedRows;
import io.grape.engine.text.Bm25Embedder;
import io.grape.model.ModelException;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * A list of operations, rearranged into the steps that concern each point.
 *
 * <p>No operation reads one point to change another. Running all steps on one point after another therefore gives the
 * same result as running each operation on all points, but needs only one point in memory and writes it once. Steps
 * can be repeated on a new draft.
 *
 * <p>Under custom sharding, every operation also has a step on the record of its key, which fails unless the key exists.
 * Not thread-safe.
 */
public final class CompiledBatch {
    /** Cost of creating an analyzer, as the number of payload bytes that could be parsed in the same time. */
    private static final long EMBEDDING_COST = 4096;

    /** What one step did to a point. */
    public enum Outcome {
        /** The point was not selected or did not meet the condition. */
        SKIPPED,
        /** An upsert created the point. */
        INSERTED,
        /** An upsert replaced the point. */
        REPLACED,
        /** Another operation changed or deleted the point. */
        CHANGED
    }

    /**
     * One operation's work on one point.
     *
     * @param order position of the operation in the batch
     * @param action changes the draft, or throws {@link GrapeException} to reject the batch
     */
    public record Step(int order, Function<PointDraft, Outcome> action) {}

    /**
     * The stored points that an operation by filter can change.
     *
     * @param key the key that they belong to, or null in a collection without keys
     * @param maxPoints how many of the key's points are considered, in the order of their stored ids
     */
    public record Scan(Filter filter, @Nullable StoredIds key, int maxPoints) {}

    /** An operation by filter, as its test and its work on a point that passes. */
    private record FilterStep(CompiledFilter filter, Step change) {
        Step ifMatching() {
            return new Step(
                    change.order(),
                    draft -> draft.matches(filter) ? change.action().apply(draft) : Outcome.SKIPPED);
        }
    }

    /** The operations by filter of one key, or of a collection without keys, by their position in the batch. */
    private static final class FilterSteps {
        final NavigableMap<Integer, FilterStep> steps = new TreeMap<>();
        final NavigableMap<Integer, Filter> selectors = new TreeMap<>();
        private @Nullable SelectorIndex index;

        FilterStep at(int order) {
            return Objects.requireNonNull(steps.get(order));
        }

        List<NavigableSet<Integer>> candidates(PointDraft point) {
            if (index == null) {
                index = new SelectorIndex(selectors);
            }
            return index.candidates(point);
        }
    }

    private final CollectionSchema schema;
    private final int featureVersion;
    private final Function<Filter, CompiledFilter> compiler;
    private final Map<PointId, List<Step>> listedSteps = new LinkedHashMap<>();
    private final Map<Long, FilterSteps> filterStepsByPrefix = new HashMap<>();
    private final List<Scan> scans = new ArrayList<>();
    private final IdentityHashMap<ObjectNode, byte[]> storedPayloads = new IdentityHashMap<>();
    private final Map<Bm25Tokens, IdentityHashMap<Vector.Text, Vector>> embeddings = new EnumMap<>(Bm25Tokens.class);
    private @Nullable Set<String> editedMembers = new HashSet<>();

    /**
     * Compiles the operations with the meaning that they have in a feature version.
     *
     * @throws GrapeException if an operation does not fit the schema
     */
    public CompiledBatch(List<Update> operations, CollectionSchema schema, int featureVersion) {
        this.schema = schema;
        this.featureVersion = featureVersion;
        compiler = CompiledFilter.compiler(schema, featureVersion);
        for (int order = 0; order < operations.size(); order++) {
            Update operation = operations.get(order);
            Updates.checkSharding(operation, schema);
            Updates.checkVectors(operation, schema);
            if (Updates.unkeyed(operation) == Update.KeyChange.SHRINK && operations.size() > 1) {
                throw ModelException.badRequest("shrinking a shard key must be the only operation; send it alone");
            }
            add(order, null, operation);
            addEditedMembers(Updates.unwrapped(operation));
        }
    }

    private void addEditedMembers(Update operation) {
        Set<String> members = editedMembers;
        if (members == null) {
            return;
        }
        switch (operation) {
            case Update.SetPayload set ->
                members.addAll(
                        set.key() == null
                                ? set.payload().propertyNames()
                                : List.of(set.key().member()));
            case Update.DeletePayload delete -> delete.keys().forEach(path -> members.add(path.member()));
            case Update.Increment increment -> members.add(increment.key().member());
            case Update.Append append -> members.add(append.key().member());
            default -> editedMembers = null;
        }
    }

    /** Returns the top-level payload members that the operations can change, or null if they can change anything else. */
    public @Nullable Set<String> editedMembers() {
        return editedMembers;
    }

    /** Returns the feature version that defines the meaning of the operations. */
    public int featureVersion() {
        return featureVersion;
    }

    /** Returns the stored ids that the operations list, in order of first mention. */
    public Set<PointId> listedIds() {
        return listedSteps.keySet();
    }

    /** Returns what to look up in the indexes. An unlisted point can change only if one of these finds it. */
    public List<Scan> scans() {
        return scans;
    }

    /** Returns the filters of the {@link #scans}. */
    public List<Filter> filters() {
        return scans.stream().map(Scan::filter).toList();
    }

    /** Returns the steps to run on a point, in order. Run each before asking for the next, which depends on its result. */
    public Iterator<Step> steps(PointDraft point) {
        return new StepIterator(point);
    }

    /** Returns whether some operation selects by a filter that not every point matches. */
    public boolean hasConditionalScan() {
        return scans.stream().anyMatch(scan -> !scan.filter().isAll());
    }

    /** Returns whether a stored point is not listed, but matches the filter of some operation. Does not change the draft. */
    public boolean selects(PointDraft point) {
        FilterSteps filterSteps = filterStepsOf(point.id());
        if (filterSteps == null || listedSteps.containsKey(point.id())) {
            return false;
        }
        for (NavigableSet<Integer> orders : filterSteps.candidates(point)) {
            for (int order : orders) {
                if (point.matches(filterSteps.at(order).filter())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Like {@link #steps}, for a point that the batch {@link #selects}. A sole filter need not be tested again. */
    public Iterator<Step> stepsOfSelected(PointDraft point) {
        NavigableMap<Integer, FilterStep> steps = Objects.requireNonNull(filterStepsOf(point.id())).steps;
        return steps.size() == 1
                ? List.of(steps.firstEntry().getValue().change()).iterator()
                : steps(point);
    }

    /** Merges the steps that list a point with those whose filters may match it. */
    private final class StepIterator implements Iterator<Step> {
        private final PointDraft point;
        private final List<Step> listed;
        private final @Nullable FilterSteps filterSteps;
        private int listedPosition;
        private int lastOrder = -1;
        private @Nullable Step next;
        private List<NavigableSet<Integer>> candidates = List.of();

        /** Every change of the payload, including a delete, increases {@link PointDraft#rewrittenBytes}. */
        private long rewrittenBytesAtLookup = -1;

        StepIterator(PointDraft point) {
            this.point = point;
            listed = listedSteps.getOrDefault(point.id(), List.of());
            filterSteps = filterStepsOf(point.id());
        }

        @Override
        public boolean hasNext() {
            if (next == null) {
                next = advance();
            }
            return next != null;
        }

        @Override
        public Step next() {
            Step step = next != null ? next : advance();
            if (step == null) {
                throw new NoSuchElementException();
            }
            next = null;
            lastOrder = step.order();
            return step;
        }

        private @Nullable Step advance() {
            if (listedPosition == listed.size()) {
                return filterStepBefore(Integer.MAX_VALUE);
            }
            Step earlier = filterStepBefore(listed.get(listedPosition).order());
            return earlier != null ? earlier : listed.get(listedPosition++);
        }

        private @Nullable Step filterStepBefore(int limit) {
            if (filterSteps == null) {
                return null;
            }
            // A lookup reads the payload, which must not precede the overwriting of a damaged point.
            Integer following = filterSteps.steps.higherKey(lastOrder);
            if (following == null || following >= limit) {
                return null;
            }
            if (rewrittenBytesAtLookup != point.rewrittenBytes()) {
                rewrittenBytesAtLookup = point.rewrittenBytes();
                candidates = filterSteps.candidates(point);
            }
            int first = limit;
            for (NavigableSet<Integer> orders : candidates) {
                Integer order = orders.higher(lastOrder);
                if (order != null) {
                    first = Math.min(first, order);
                }
            }
            return first < limit ? filterSteps.at(first).ifMatching() : null;
        }
    }

    private @Nullable FilterSteps filterStepsOf(PointId stored) {
        if (schema.sharding() == Sharding.BY_ID) {
            return filterStepsByPrefix.get(0L);
        }
        return StoredIds.isKeyRecord(stored.high())
                ? null
                : filterStepsByPrefix.get(stored.high() & StoredIds.PREFIX_MASK);
    }

    private void add(int order, @Nullable StoredIds key, Update operation) {
        switch (operation) {
            case Update.Keyed keyed -> {
                StoredIds ids = new StoredIds(Objects.requireNonNull(Updates.onlyShardKey(keyed)));
                addStep(ids.keyRecord(), order, draft -> applyToKeyRecord(draft, ids.key(), keyed.update()));
                add(order, ids, keyed.update());
            }
            case Update.KeyChange change -> {
                if (change == Update.KeyChange.SHRINK || change == Update.KeyChange.DELETE) {
                    int maxPoints =
                            change == Update.KeyChange.SHRINK ? Update.KeyChange.SHRINK_POINTS : Integer.MAX_VALUE;
                    addScan(order, new Scan(Filter.all(), key, maxPoints), CompiledBatch::deleteWithKey);
                }
            }
            case Update.IfVersion conditional -> {
                addListed(key, conditional.id(), order, draft -> checkVersion(draft, conditional.version()));
                add(order, key, conditional.update());
            }
            case Update.Upsert upsert -> {
                CompiledFilter condition = compiler.apply(upsert.condition());
                for (Point point : upsert.points()) {
                    addListed(key, point.id(), order, draft -> upsert(draft, point, upsert.mode(), condition));
                }
            }
            case Update.UpdateVectors update -> {
                CompiledFilter condition = compiler.apply(update.condition());
                for (Point point : update.points()) {
                    addListed(key, point.id(), order, draft -> updateVectors(draft, point, condition));
                }
            }
            case Update.Selecting selecting -> {
                switch (selecting.selector()) {
                    case Selector.Ids(List<PointId> ids) ->
                        ids.forEach(id -> addListed(key, id, order, draft -> change(draft, selecting)));
                    case Selector.Where(Filter filter) ->
                        addScan(
                                order,
                                new Scan(filter, key, Integer.MAX_VALUE),
                                draft -> changeMatch(draft, selecting));
                }
            }
        }
    }

    private void addScan(int order, Scan scan, Function<PointDraft, Outcome> action) {
        CompiledFilter compiled = compiler.apply(scan.filter());
        StoredIds key = scan.key();
        scans.add(scan);
        long prefix = key == null ? 0 : key.keyRecord().high();
        FilterSteps ofKey = filterStepsByPrefix.computeIfAbsent(prefix, _ -> new FilterSteps());
        ofKey.selectors.put(order, scan.filter());
        ofKey.steps.put(order, new FilterStep(compiled, new Step(order, action)));
    }

    private void addListed(@Nullable StoredIds key, PointId id, int order, Function<PointDraft, Outcome> action) {
        if (key == null) {
            addStep(id, order, action);
            return;
        }
        addStep(key.of(id), order, draft -> {
            draft.identify(new KeyedId(key.key(), id));
            return action.apply(draft);
        });
    }

    private void addStep(PointId id, int order, Function<PointDraft, Outcome> action) {
        listedSteps.computeIfAbsent(id, _ -> new ArrayList<>(1)).add(new Step(order, action));
    }

    private Outcome applyToKeyRecord(PointDraft draft, ShardKey key, Update operation) {
        if (draft.isRecordOf(key)) {
            if (operation == Update.KeyChange.CREATE) {
                throw new GrapeException(
                        ErrorCode.SHARD_KEY_EXISTS,
                        "Sharding key " + key + " already exists; use it, or delete it first");
            }
            if (operation != Update.KeyChange.DELETE) {
                return Outcome.SKIPPED;
            }
            draft.delete();
            return Outcome.CHANGED;
        }
        boolean needsKey = operation instanceof Update.KeyChange || Updates.mayInsert(operation);
        // The record of another key has the same hash, so the operation would reach that key's points.
        if (!needsKey && !draft.exists() && featureVersion >= FeatureVersion.V6) {
            return Outcome.SKIPPED;
        }
        if (operation != Update.KeyChange.CREATE && operation != Update.KeyChange.CREATE_IF_ABSENT) {
            throw KeyedRows.unknownKey(key);
        }
        if (draft.exists()) {
            throw KeyedRows.collision("shard key " + key);
        }
        draft.createRecordOf(key);
        return Outcome.CHANGED;
    }

    private static Outcome checkVersion(PointDraft draft, long expected) {
        if (draft.version() != expected) {
            throw new GrapeException(
                    ErrorCode.VERSION_MISMATCH,
                    ErrorDetails.about(draft.callerId().toString()).withValues(expected, draft.version()),
                    draft + (draft.isPresent() ? " has version " + draft.version() : " does not exist")
                            + ", but the operation expects "
                            + (expected == PointDraft.ABSENT ? "a new point" : "version " + expected)
                            + "; read the point again and use its current version");
        }
        return Outcome.SKIPPED;
    }

    private Outcome upsert(PointDraft draft, Point point, Update.Mode mode, CompiledFilter condition) {
        boolean exists = draft.isPresent();
        boolean isAllowed =
                exists ? mode != Update.Mode.INSERT_ONLY && draft.matches(condition) : mode != Update.Mode.UPDATE_ONLY;
        if (!isAllowed) {
            return Outcome.SKIPPED;
        }
        draft.delete();
        setPayload(draft, point.payload());
        setVectors(draft, point);
        return exists ? Outcome.REPLACED : Outcome.INSERTED;
    }

    private Outcome updateVectors(PointDraft draft, Point point, CompiledFilter condition) {
        requireExists(draft);
        if (!draft.matches(condition)) {
            return Outcome.SKIPPED;
        }
        setVectors(draft, point);
        return Outcome.CHANGED;
    }

    /** Counts expired points too, because a client shrinks a key until a step deletes fewer points than it could. */
    private static Outcome deleteWithKey(PointDraft draft) {
        draft.delete();
        return Outcome.CHANGED;
    }

    private Outcome changeMatch(PointDraft draft, Update.Selecting operation) {
        return draft.isPresent() || operation instanceof Update.Delete ? change(draft, operation) : Outcome.SKIPPED;
    }

    private Outcome change(PointDraft draft, Update.Selecting operation) {
        if (operation instanceof Update.Delete && !draft.isPresent()) {
            // An expired point is deleted all the same, because it would return if the clock were set back.
            if (draft.exists()) {
                draft.delete();
            }
            return Outcome.SKIPPED;
        }
        requireExists(draft);
        switch (operation) {
            case Update.Delete _ -> draft.delete();
            case Update.ClearPayload _ -> draft.setPayload(new byte[0]);
            case Update.OverwritePayload overwrite -> setPayload(draft, overwrite.payload());
            case Update.SetPayload set -> draft.editPayload(editor -> editor.set(set.payload(), set.key()));
            case Update.DeletePayload delete ->
                draft.editPayload(editor -> delete.keys().forEach(editor::delete));
            case Update.Increment add -> draft.editPayload(editor -> editor.increment(add.key(), add.delta()));
            case Update.Append append -> draft.editPayload(editor -> editor.append(append.key(), append.values()));
            case Update.DeleteVectors delete ->
                delete.names()
                        .forEach(name -> draft.setVector(schema.column(name).id(), null));
        }
        return Outcome.CHANGED;
    }

    private void setPayload(PointDraft draft, ObjectNode payload) {
        draft.setPayload(storedPayloads.computeIfAbsent(payload, _ -> Updates.storedForm(draft.toString(), payload)));
    }

    private void setVectors(PointDraft draft, Point point) {
        point.vectors().forEach((name, vector) -> {
            VectorColumn column = schema.column(name);
            draft.setVector(
                    column.id(),
                    vector instanceof Vector.Text text
                            ? embed(draft, text, column)
                            : column.check(draft.toString(), vector));
        });
    }

    private Vector embed(PointDraft draft, Vector.Text text, VectorColumn column) {
        draft.addStepCost(EMBEDDING_COST + text.text().length());
        Bm25Tokens tokens = Bm25Tokens.of(column.spec());
        return embeddings
                .computeIfAbsent(tokens, _ -> new IdentityHashMap<>())
                .computeIfAbsent(text, _ -> Bm25Embedder.document(text, tokens));
    }

    private static void requireExists(PointDraft draft) {
        if (!draft.isPresent()) {
            throw new GrapeException(
                    ErrorCode.UNKNOWN_POINT,
                    ErrorDetails.about(draft.callerId().toString()),
                    draft
                            + " does not exist; upsert it first, or select the ids with a filter to ignore missing points");
        }
    }
}
