package io.grape.engine.update;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.CompiledFilter;
import io.grape.engine.filter.Expiry;
import io.grape.engine.filter.KeyedRows;
import io.grape.engine.filter.PayloadReader;
import io.grape.engine.filter.SortedArrays;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Updates;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** One point with the changes that a batch has made so far. Reads stored values only on demand. Not thread-safe. */
public final class PointDraft {
    /** The version of a point that does not exist. */
    static final long ABSENT = 0;

    /** Upper estimate of the storage for a row's or payload revision's id, version, checksums and index entries. */
    private static final int METADATA_BYTES = 128;

    /** Upper estimate of the padding and metadata of each column in a row. */
    private static final int COLUMN_OVERHEAD_BYTES = 80;

    /** What any change of the payload adds to {@link #rewrittenBytes}. */
    private static final int CHANGE_BYTES = 64;

    /** The write that makes the store match the draft. */
    public enum Effect {
        /** The stored point is unchanged. */
        NONE,
        /** The stored point is deleted. */
        DELETE,
        /** Only the payload and version change, so the vectors are neither rewritten nor indexed again. */
        PAYLOAD,
        /** The whole point is given to the store, which keeps what it can. */
        ROW
    }

    private final PointId id;
    private final Sharding sharding;
    private final StoreView view;
    private final int row;
    private final long newVersion;
    private final Row scratch;

    /** Changed vectors by column id; null for one that was removed. */
    private final Map<Integer, @Nullable Vector> vectors = new HashMap<>();

    /** Under custom sharding, the point's key and id once a step has listed it. */
    private @Nullable KeyedId identity;

    /** The key of a key record that a step has created. */
    private @Nullable ShardKey createdKey;

    private long version;
    private long stepCost;
    private long rewrittenBytes;
    private int editedStoredBytes;
    private boolean isChanged;
    private boolean keepsStoredVectors;
    private Expiry expiry = Expiry.NEVER;
    private @Nullable Boolean isStoredExpired;
    private byte @Nullable [] payloadBytes;
    private @Nullable ObjectNode payloadTree;
    private final SortedArrays sortedArrays = new SortedArrays();

    /**
     * Starts from the stored point.
     *
     * @param id the stored id
     * @param row the point's live row, or {@link StoreView#NO_ROW}
     * @param newVersion the version that any change gives the point
     * @param scratch buffer for reading and building rows
     */
    public PointDraft(PointId id, Sharding sharding, StoreView view, int row, long newVersion, Row scratch) {
        this.id = id;
        this.sharding = sharding;
        this.view = view;
        this.row = row;
        this.newVersion = newVersion;
        this.scratch = scratch;
        keepsStoredVectors = row != StoreView.NO_ROW;
        version = keepsStoredVectors ? view.version(row) : ABSENT;
    }

    /** Makes the steps treat the stored point as absent if it has expired, and returns this draft. */
    public PointDraft expiringBy(Expiry test) {
        expiry = test;
        return this;
    }

    /** Returns the point's stored id. */
    public PointId id() {
        return id;
    }

    PointId applicationId() {
        if (identity != null) {
            return identity.id();
        }
        return sharding == Sharding.BY_ID ? id : KeyedRows.pointId(view, row, scratch);
    }

    /** Returns the key and id under which a step has listed the point, or null without custom sharding. */
    public @Nullable KeyedId listedIdentity() {
        return identity;
    }

    /** Names the point that the next step means, or throws if a different one has the stored id. */
    void identify(KeyedId listed) {
        // An integer id is stored as it is, and the key is compared with its record.
        if (exists() && listed.id().isUuid()) {
            boolean isSame = identity != null
                    ? identity.equals(listed)
                    : KeyedRows.holds(view, row, Column.KEYED_ID, listed.toBytes(), scratch);
            if (!isSame) {
                throw KeyedRows.collision("point " + listed);
            }
        }
        identity = listed;
    }

    /** Returns whether this draft of a key record exists and belongs to the key. */
    boolean isRecordOf(ShardKey key) {
        if (!exists()) {
            return false;
        }
        return createdKey != null
                ? createdKey.equals(key)
                : KeyedRows.holds(view, row, Column.SHARD_KEY, key.toBytes(), scratch);
    }

    void createRecordOf(ShardKey key) {
        createdKey = key;
        setPayload(new byte[0]);
    }

    /** Returns what a row must hold about its key, unless it keeps the stored value or has none. */
    private byte[] newIdentity() {
        if (createdKey != null) {
            return createdKey.toBytes();
        }
        return identity == null || keepsStoredVectors ? new byte[0] : identity.toBytes();
    }

    /** Returns the stored row from which the draft started. */
    public int row() {
        return row;
    }

    /** Ends a step and returns its cost, as the number of payload bytes that could be parsed in the same time. */
    public long finishStep() {
        long cost = stepCost / PayloadReader.COST_PER_BYTE + (payloadBytes == null ? 0 : payloadBytes.length);
        stepCost = 0;
        return cost;
    }

    /** Adds work that is comparable to parsing {@code bytes} of payload to the cost of the current step. */
    void addStepCost(long bytes) {
        stepCost += bytes * PayloadReader.COST_PER_BYTE;
    }

    /** Returns the bytes that the changes of the payload have read and written, including one that failed. */
    long rewrittenBytes() {
        return rewrittenBytes;
    }

    /** Returns the size of the stored payload if the first change edited it, otherwise 0. */
    int editedStoredBytes() {
        return editedStoredBytes;
    }

    long version() {
        return isPresent() ? version : ABSENT;
    }

    /** Returns whether the point is stored, which includes one that has expired. */
    boolean exists() {
        return version != ABSENT;
    }

    /** Returns whether the point exists for the conditions of a write. What the batch writes cannot expire before its end. */
    boolean isPresent() {
        return exists() && !(keepsStoredVectors && isStoredExpired());
    }

    /** Returns whether the steps have deleted or replaced a stored point that had expired. */
    public boolean removesExpired() {
        return row != StoreView.NO_ROW && !keepsStoredVectors && isStoredExpired();
    }

    private boolean isStoredExpired() {
        if (isStoredExpired == null) {
            isStoredExpired = expiry.includes(view, row, cost -> stepCost += cost);
        }
        return isStoredExpired;
    }

    boolean matches(CompiledFilter filter) {
        return exists()
                && filter.test(
                        this::applicationId, this::payload, this::hasVector, sortedArrays, cost -> stepCost += cost);
    }

    /** Removes the point with all its values. Setting a value creates it again. */
    void delete() {
        setPayload(new byte[0]);
        vectors.clear();
        keepsStoredVectors = false;
        version = ABSENT;
    }

    void setPayload(byte[] json) {
        payloadBytes = json;
        payloadTree = null;
        sortedArrays.clear();
        rewrittenBytes += CHANGE_BYTES + json.length;
        markChanged();
    }

    void editPayload(Consumer<PayloadEditor> change) {
        String owner = toString();
        if (rewrittenBytes == 0) {
            editedStoredBytes = payloadBytes().length;
        }
        PayloadEditor editor = new PayloadEditor(owner, payload());
        try {
            change.accept(editor);
        } finally {
            rewrittenBytes += payloadBytes().length + editor.processedBytes();
            addStepCost(editor.processedBytes());
        }
        setPayload(Updates.storedForm(owner, payload()));
    }

    /** Sets a dense, sparse or multi-vector, or removes it if {@code vector} is null. */
    void setVector(int columnId, @Nullable Vector vector) {
        if (vector != null || hasVector(columnId)) {
            vectors.put(columnId, vector);
        }
        markChanged();
    }

    private void markChanged() {
        isChanged = true;
        version = newVersion;
    }

    private boolean hasVector(int columnId) {
        return vectors.containsKey(columnId)
                ? vectors.get(columnId) != null
                : keepsStoredVectors && view.hasVector(row, columnId);
    }

    ObjectNode payload() {
        if (payloadTree == null) {
            payloadTree = Payloads.parse(payloadBytes());
        }
        return payloadTree;
    }

    private byte[] payloadBytes() {
        if (payloadBytes == null) {
            payloadBytes = view.read(row, Row.PAYLOAD, scratch).payload();
        }
        return payloadBytes;
    }

    /** Returns the write that the changes so far require. */
    public Effect effect() {
        if (!exists()) {
            return row == StoreView.NO_ROW ? Effect.NONE : Effect.DELETE;
        }
        if (!isChanged) {
            return Effect.NONE;
        }
        return keepsStoredVectors && vectors.isEmpty() ? Effect.PAYLOAD : Effect.ROW;
    }

    /** Returns the estimated storage that every row needs, whichever values it has. */
    public static long fixedRowBytes(CollectionSchema schema) {
        long bytes = METADATA_BYTES + (schema.sharding() == Sharding.BY_KEY ? COLUMN_OVERHEAD_BYTES : 0L);
        for (VectorColumn column : schema.columns()) {
            boolean isDense = column.spec().kind() == VectorSpec.Kind.DENSE;
            bytes += COLUMN_OVERHEAD_BYTES + (isDense ? (long) column.spec().dimension() * Float.BYTES : 0);
        }
        return bytes;
    }

    /**
     * Returns the estimated storage that the {@link #effect} needs. It is the same on every replica.
     *
     * @throws GrapeException with {@code MESSAGE_TOO_LARGE} if the point would not fit in a log entry, so that its shard
     *     could not migrate
     */
    public long requiredBytes(CollectionSchema schema) {
        if (!isChanged || !exists()) {
            return 0;
        }
        long denseBytes = 0;
        long variableBytes = (long) payloadBytes().length + newIdentity().length;
        for (Column column : view.columns()) {
            if (hasVector(column.id()) && column.kind() == Column.Kind.DENSE) {
                denseBytes += column.vectorBytes();
            } else if (hasVector(column.id())) {
                variableBytes += switch (vectors.get(column.id())) {
                    case Vector.Sparse sparse -> (long) sparse.indices().length * (Integer.BYTES + Float.BYTES);
                    case Vector.Multi multi -> (long) multi.rows().length * column.vectorBytes();
                    case null, default -> view.read(row, column.id(), scratch).length(column.id());
                };
            }
        }
        if (denseBytes + variableBytes > Row.MAX_VALUE_BYTES) {
            throw new GrapeException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    this + " would have " + (denseBytes + variableBytes)
                            + " bytes of vectors and payload, but the maximum is " + Row.MAX_VALUE_BYTES
                            + "; divide it into several points");
        }
        return effect() == Effect.ROW ? fixedRowBytes(schema) + variableBytes : METADATA_BYTES + payloadBytes().length;
    }

    /**
     * Reads the stored values that the changes leave in place, and starts the scratch row with the vectors among them.
     * Replaced values are not read, so they may be damaged.
     */
    public void readKeptValues() {
        var _ = payloadBytes();
        scratch.reset(id.high(), id.low(), version);
        Row stored = new Row();
        for (Column column : view.columns()) {
            if (keepsStoredVectors && !vectors.containsKey(column.id())) {
                scratch.copyValue(view.read(row, column.id(), stored), column.id());
            }
        }
    }

    /** Builds the row to write in the scratch buffer. Unchanged vectors keep their checksums. */
    public Row toRow() {
        byte[] payload = payloadBytes();
        if (keepsStoredVectors && effect() == Effect.ROW) {
            readKeptValues();
        } else {
            scratch.reset(id.high(), id.low(), version);
        }
        for (Column column : view.columns()) {
            if (vectors.containsKey(column.id())) {
                switch (vectors.get(column.id())) {
                    case null -> scratch.remove(column.id());
                    case Vector.Dense dense -> scratch.putDense(column, dense.values());
                    case Vector.Multi multi -> scratch.putMulti(column, multi.rows());
                    case Vector.Sparse sparse -> scratch.putSparse(column, sparse.indices(), sparse.values());
                    case Vector.Text _, Vector.Document _ ->
                        throw new IllegalStateException("the text of " + this + " was not embedded");
                }
            }
        }
        if (sharding == Sharding.BY_KEY && !keepsStoredVectors) {
            scratch.putOpaque(createdKey != null ? Column.SHARD_KEY : Column.KEYED_ID, newIdentity());
        }
        return scratch.putPayload(payload);
    }

    /** Returns the id by which callers know the point. */
    PointId callerId() {
        return hasKeyedId() ? keyedIdentity().id() : id;
    }

    private boolean hasKeyedId() {
        return sharding != Sharding.BY_ID && !StoredIds.isKeyRecord(id.high());
    }

    private KeyedId keyedIdentity() {
        return identity != null ? identity : KeyedRows.identity(view, row, scratch);
    }

    @Override
    public String toString() {
        return "point " + (hasKeyedId() ? keyedIdentity() : id);
    }
}
