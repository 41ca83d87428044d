package io.grape.cluster.recovery;

import io.grape.codecs.Operation;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.KeyedRows;
import io.grape.model.PointId;
import io.grape.model.key.StoredIds;
import io.grape.store.config.NodeLimits;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import io.grape.vectors.segment.StoreSalvage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A new store that receives the points of a damaged one.
 *
 * <p>A point with a damaged value is stored with a placeholder for it, and removed after the log has been replayed. An
 * entry that names the point is thus still applied to its other points, and one that replaces the value saves it. Not
 * thread-safe.
 */
final class RecoveredStore {
    private static final String PLACEHOLDER_KEY = UUID.randomUUID().toString();

    /** Repeated, this is a finite value of every datatype. */
    private static final byte[] PLACEHOLDER_VECTOR = {0x2D, 0x31, 0x27, 0x3B, 0x35, 0x29, 0x33, 0x3A};

    private final PointStore points;
    private final BitSet damagedRows = new BitSet();
    private final Set<String> problems = new LinkedHashSet<>();
    private boolean hasUnknownPoints;
    private boolean hasRunUpdates;
    private boolean isUncertain;

    private RecoveredStore(PointStore points) {
        this.points = points;
    }

    /** Creates a store with the points of an image, or an empty one. */
    static RecoveredStore create(Path directory, List<Column> columns, @Nullable StoreImage source) {
        PointStoreConfig config = PointStoreConfig.of(directory, columns, NodeLimits.UNLIMITED_BYTES);
        StoreManifest.Sizes sizes =
                source == null ? config.sizes() : source.manifest().sizes();
        var store = new RecoveredStore(PointStore.open(config, StoreManifest.empty(sizes, columns, 0), Runnable::run));
        try {
            if (source != null) {
                store.copy(source);
            }
            return store;
        } catch (RuntimeException ex) {
            store.points.close();
            throw ex;
        }
    }

    PointStore points() {
        return points;
    }

    private void copy(StoreImage source) {
        StoreSalvage.Losses losses;
        try (var salvage = new StoreSalvage(source.directory(), source.manifest())) {
            losses = salvage.forEachPoint(this::put);
        }
        // A hidden shard may lack key records that were purged or have yet to arrive.
        if (hasShardKeys() && losses.total() > 0) {
            restoreKeyRecords();
        }
        points.publish();
        hasUnknownPoints = losses.rows() > 0;
        isUncertain = losses.deletions() > 0 || losses.revisions() > 0;
        String where = " in " + source.directory();
        if (hasUnknownPoints) {
            problems.add("up to " + losses.rows() + " points" + where + " are lost together with their ids");
        }
        if (losses.deletions() > 0) {
            problems.add(
                    losses.deletions() + " deletions" + where + " are lost, so deleted points may have reappeared");
        }
        if (losses.revisions() > 0) {
            problems.add(losses.revisions() + " revisions" + where
                    + " are lost, so payloads, sparse vectors and multi-vectors may be stale");
        }
    }

    private boolean hasShardKeys() {
        return points.columns().contains(Column.SHARD_KEY);
    }

    /** Every point holds its key, so the loss of one key record need not make all of its points unreachable. */
    private void restoreKeyRecords() {
        Row scratch = new Row();
        int rowCount = points.writerView().rowCount();
        for (int row = 0; row < rowCount; row++) {
            StoreView view = points.writerView();
            if (!view.isLive(row) || damagedRows.get(row)) {
                continue;
            }
            long prefix = view.idHigh(row) & StoredIds.PREFIX_MASK;
            int keyRecord = view.find(prefix, 0);
            if (keyRecord == StoreView.NO_ROW || damagedRows.get(keyRecord)) {
                byte[] key = KeyedRows.identity(view, row, scratch).key().toBytes();
                points.put(scratch.reset(prefix, 0, view.version(row)).putOpaque(Column.SHARD_KEY, key));
                if (keyRecord != StoreView.NO_ROW) {
                    damagedRows.clear(keyRecord);
                }
            }
        }
    }

    /** Prepares an empty store for a replay of writes, which need their shard keys to exist. */
    void copyKeyRecordsTo(PointStore target) {
        if (!hasShardKeys()) {
            return;
        }
        StoreView view = points.writerView();
        Row scratch = new Row();
        for (int row = 0; row < view.rowCount(); row++) {
            if (view.isLive(row) && StoredIds.isKeyRecord(view.idHigh(row)) && !damagedRows.get(row)) {
                target.put(view.read(row, scratch));
            }
        }
        target.publish();
    }

    private void put(Row row, Set<Integer> damagedColumns) {
        if (damagedColumns.contains(Row.PAYLOAD)) {
            row.putPayload(("{\"" + PLACEHOLDER_KEY + "\":true}").getBytes(StandardCharsets.UTF_8));
        }
        for (Column column : points.columns()) {
            if (damagedColumns.contains(column.id())) {
                row.copyValueAs(new Row().reset(0, 0, 0).putPayload(placeholder(column)), Row.PAYLOAD, column.id());
            }
        }
        points.put(row);
        if (!damagedColumns.isEmpty()) {
            damagedRows.set(points.writerView().find(row.idHigh(), row.idLow()));
        }
    }

    private static byte[] placeholder(Column column) {
        byte[] value = new byte[column.dimension() == 0 ? PLACEHOLDER_VECTOR.length : column.vectorBytes()];
        for (int i = 0; i < value.length; i++) {
            value[i] = PLACEHOLDER_VECTOR[i % PLACEHOLDER_VECTOR.length];
        }
        return value;
    }

    /** Returns the versions of the points with placeholders. */
    LongStream damagedVersions() {
        return damagedRows.stream().mapToLong(points.writerView()::version);
    }

    /** Empties a store into which one write has put its points, and keeps those that are damaged here. */
    void takeDamagedPoints(PointStore written, int firstRow, Operation operation) {
        // A conditional part of an update may act differently on an empty store.
        hasRunUpdates |= operation == Operation.UPDATE;
        Row point = new Row();
        for (int source = firstRow; source < written.rowCount(); source++) {
            if (written.writerView().isLive(source)) {
                written.writerView().read(source, point);
                StoreView view = points.writerView();
                int row = view.find(point.idHigh(), point.idLow());
                if (row != StoreView.NO_ROW && damagedRows.get(row) && view.version(row) == point.version()) {
                    points.put(point);
                }
                written.delete(point.idHigh(), point.idLow());
            }
        }
        written.publish();
        points.publish();
    }

    /** Records a replayed write, whose outcome may have depended on what is lost. */
    void onReplayed(Operation operation, ErrorCode outcome) {
        boolean isUpdate = operation == Operation.UPDATE;
        boolean isRejected = outcome != ErrorCode.OK;
        hasRunUpdates |= isUpdate;
        // Placeholders keep the id and version, which are all that other writes and these rejections depend on.
        boolean mayDependOnValues =
                isUpdate && isRejected && outcome != ErrorCode.VERSION_MISMATCH && outcome != ErrorCode.UNKNOWN_POINT;
        if ((hasUnknownPoints && (isUpdate || isRejected)) || (!damagedRows.isEmpty() && mayDependOnValues)) {
            isUncertain = true;
            problems.add("later writes were replayed without the lost data, and may have had another outcome");
        }
    }

    /**
     * Removes the points that still have a placeholder, and reports all losses.
     *
     * @param isGroupUncertain whether unknown writes to any collection may be missing
     */
    void finish(String collection, boolean isGroupUncertain, RecoveryReport report) {
        problems.forEach(problem -> report.problem("collection '" + collection + "': " + problem));
        boolean areAllUncertain = isUncertain || isGroupUncertain;
        Row scratch = new Row();
        damagedRows.stream().forEach(original -> {
            StoreView view = points.writerView();
            PointId id = new PointId(view.idHigh(original), view.idLow(original));
            String name = nameOf(view, original);
            int row = view.find(id.high(), id.low());
            if (row != StoreView.NO_ROW && hasPlaceholder(view.read(row, scratch))) {
                points.delete(id.high(), id.low());
                report.lost(collection, name);
            } else if (hasRunUpdates && (row == StoreView.NO_ROW || !areAllUncertain)) {
                // It may have been replaced or deleted because a filter matched the placeholder.
                report.uncertain(collection, name);
            }
        });
        points.publish();
        if (areAllUncertain) {
            forEachId(id -> report.uncertain(collection, nameOf(id)));
        }
    }

    /** Returns the id that the application knows a live point by, with its shard key if it has one. */
    String nameOf(PointId stored) {
        StoreView view = points.writerView();
        return nameOf(view, view.find(stored.high(), stored.low()));
    }

    private String nameOf(StoreView view, int row) {
        return hasShardKeys()
                ? KeyedRows.describe(view, row)
                : new PointId(view.idHigh(row), view.idLow(row)).toString();
    }

    /** Visits the live points. The action may delete its point. */
    void forEachId(Consumer<PointId> action) {
        StoreView view = points.writerView();
        for (int row = 0; row < view.rowCount(); row++) {
            if (view.isLive(row)) {
                action.accept(new PointId(view.idHigh(row), view.idLow(row)));
            }
        }
    }

    private boolean hasPlaceholder(Row row) {
        for (Column column : points.columns()) {
            if (row.has(column.id())) {
                ByteBuffer value = ByteBuffer.wrap(row.array(), row.offset(column.id()), row.length(column.id()));
                if (value.equals(ByteBuffer.wrap(placeholder(column)))) {
                    return true;
                }
            }
        }
        return new String(row.payload(), StandardCharsets.UTF_8).contains(PLACEHOLDER_KEY);
    }
}
