package io.grape.store.catalog;

import io.grape.engine.update.PointDraft;
import io.grape.model.json.RecordedBm25;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.MeasuredRecall;
import io.grape.model.schema.Names;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorSpec;
import io.grape.platform.HotPath;
import io.grape.store.storage.CollectionStore;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** A collection's definition and the store that holds this replica's points. Immutable, apart from the store, its history and the token buckets. */
public final class Collection extends CollectionDescriptor {
    private final CollectionStore store;
    private final DenseVector[] denseVectors;
    private final long fixedRowBytes;
    private final long[] nameHashes;
    private final @Nullable StrictLimits strictLimits;
    private final SequenceHistory history = new SequenceHistory();

    /** Creates a collection whose store has the columns of the definition's schema. */
    public Collection(CollectionDefinition definition, CollectionStore store) {
        this(definition, store, StrictLimits.of(definition.schema()));
    }

    private Collection(CollectionDefinition definition, CollectionStore store, @Nullable StrictLimits strictLimits) {
        super(definition);
        this.strictLimits = strictLimits;
        this.store = store;
        this.fixedRowBytes = PointDraft.fixedRowBytes(definition.schema());
        this.denseVectors = definition.schema().columns().stream()
                .filter(column -> column.spec().kind() == VectorSpec.Kind.DENSE)
                .map(DenseVector::of)
                .toArray(DenseVector[]::new);
        // A client that gives texts the recorded options sends the version of the schema that it took them from.
        long bm25Version = RecordedBm25.isAnyRecorded(definition.schema())
                ? definition.schema().version()
                : 0;
        this.nameHashes = LongStream.concat(
                        LongStream.of(0), definition.names().stream().mapToLong(Names::hash))
                .flatMap(hash -> LongStream.of(
                        StrictMode.requestHash(hash, definition.schema()), bm25Version == 0 ? 0 : hash ^ bm25Version))
                .sorted()
                .toArray();
    }

    /** Returns a copy with another store of the same points. It shares this collection's token buckets. */
    public Collection withStore(CollectionStore replacement) {
        return new Collection(definition(), replacement, strictLimits);
    }

    /** Returns the limits of strict mode, or null unless it is enabled. */
    public @Nullable StrictLimits strictLimits() {
        return strictLimits;
    }

    /** Returns the estimated storage that every row needs, whichever values it has. */
    public long fixedRowBytes() {
        return fixedRowBytes;
    }

    /** Returns the local store. */
    public CollectionStore store() {
        return store;
    }
    /** Returns the history of the store, which starts again with every new definition or store. Apply thread only. */
    public SequenceHistory history() {
        return history;
    }

    /** Adds the published writes to the {@link #history}, as the state after an entry. Apply thread only. */
    @HotPath
    public void recordSequence(long index) {
        history.record(index, store.sequence());
    }

    /** Returns the dense vector with a name in UTF-8, or null. */
    @HotPath
    public @Nullable DenseVector denseVector(DirectBuffer name) {
        for (DenseVector vector : denseVectors) {
            if (vector.name().compareTo(name) == 0) {
                return vector;
            }
        }
        return null;
    }

    /** Returns whether a request's {@link StrictMode#requestHash} is 0, or fits this collection's names and schema. */
    public boolean matchesName(long nameHash) {
        return nameHash == 0 || Arrays.binarySearch(nameHashes, nameHash) >= 0;
    }

    /** Returns what this replica has measured of the searches that follow the recall target. Thread-safe. */
    public List<MeasuredRecall> measuredRecall() {
        return store().recallEstimates().stream()
                .flatMap(estimate -> schema().columns().stream()
                        .filter(column -> column.id() == estimate.columnId())
                        // A default ef overrides the target, so earlier audits no longer describe the searches.
                        .filter(column ->
                                schema().defaultEf() == 0 || column.spec().kind() != VectorSpec.Kind.DENSE)
                        .map(column -> new MeasuredRecall(
                                column.name(),
                                estimate.kind().name().toLowerCase(Locale.ROOT),
                                estimate.recall(),
                                estimate.margin(),
                                estimate.audits(),
                                estimate.ef(),
                                estimate.isCapped())))
                .toList();
    }
}
