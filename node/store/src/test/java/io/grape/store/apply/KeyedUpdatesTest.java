package io.grape.store.apply;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.update.Selector.ids;
import static io.grape.model.update.Selector.where;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ActivateFeatureVersionEncoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ImportRowsEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.engine.filter.KeyedRows;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.model.update.Update.KeyChange;
import io.grape.shards.ShardHash;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.admission.TestAdmission;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.request.Requests;
import io.grape.store.request.UpdateCounts;
import io.grape.store.state.StateLimits;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.StoreFactory;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applies writes under shard keys to one store, where all keys meet. */
class KeyedUpdatesTest {
    private static final CollectionSchema SCHEMA =
            CollectionSchema.of(2, Metric.DOT).withIndex("n", IndexType.INTEGER).sharding(Sharding.BY_KEY);
    private static final int COLLECTION = ShardHash.BY_KEY_FLAG | 1;
    private static final ShardKey A = ShardKey.of("1");
    private static final ShardKey B = ShardKey.of(1);
    private static final ShardKey ABSENT = ShardKey.of("absent");
    private static final PointId UUID_ID = PointId.of(new UUID(-1, 5));
    private static final Selector ALL = where(Filter.all());

    private final TestAdmission validator = new TestAdmission(1 << 20);
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private DataStateMachine machine;
    private CollectionStore store;
    private long index;
    private String reply;

    private final class Recorder implements Replies {
        @Override
        public void written(long session, long correlation, long entryIndex, int changed, boolean duplicate) {
            reply = changed + " changed";
        }

        @Override
        public void updated(long session, long correlation, long entryIndex, UpdateCounts counts, boolean duplicate) {
            reply = counts.changed() + " changed";
        }

        @Override
        public void rejected(long session, long correlation, ErrorCode code) {
            reply = code.name();
        }

        @Override
        public void rejected(long session, long correlation, GrapeException reason) {
            reply = reason.code() + ": " + reason.getMessage();
        }
    }

    @BeforeEach
    void createCollection(@TempDir Path directory) {
        StoreFactory stores = (id, columns) ->
                new MappedStore(PointStore.create(PointStoreConfig.of(directory.resolve("c" + id), columns, 2L << 30)));
        OwnedShards shards = new OwnedShards(1, InitialShardTable.of(1, 1, List.of(1)));
        machine = new DataStateMachine(stores, new Recorder(), new StateLimits(10, 10), shards);
        submit(new Requests().create(1, 1, "c", SCHEMA));
        store = machine.catalog().byIdIncludingDropped(COLLECTION).store();
        for (ShardKey key : List.of(A, B)) {
            Point withUuid = new Point(UUID_ID, Map.of(), Payloads.of(Map.of("n", 2)));
            assertThat(under(key, KeyChange.CREATE, Update.upsert(point(0, 1), withUuid)))
                    .isEqualTo("3 changed");
        }
    }

    @AfterEach
    void close() {
        machine.close();
    }

    @Test
    void noOperationChangesAnEqualIdUnderAnotherKey() {
        List<Long> before = rows(B).stream().map(Row::digest).toList();
        for (PointId id : List.of(PointId.of(0), UUID_ID)) {
            Point point = new Point(id, Map.of("", Vector.dense(3, 4)), Payloads.empty());
            for (Selector selector : List.of(ids(id), where(new Filter.HasId(List.of(id))))) {
                for (Update operation : List.of(
                        Update.increment(selector, "n", 1),
                        Update.append(selector, "list", 1),
                        Update.setPayload(selector, Map.of("x", 1)),
                        Update.deletePayload(selector, "x"),
                        Update.overwritePayload(selector, Map.of("y", 1)),
                        Update.clearPayload(selector),
                        Update.updateVectors(point),
                        Update.deleteVectors(selector, ""),
                        Update.upsert(point).condition(new Filter.HasId(List.of(id))),
                        Update.delete(selector),
                        Update.upsert(point).ifVersion(0))) {
                    assertThat(under(A, operation)).as("%s", operation).isEqualTo("1 changed");
                    rows(A).forEach(new RowValidator(store.writerView().columns())::check);
                }
            }
        }
        assertThat(rows(B)).extracting(Row::digest).isEqualTo(before);
    }

    @Test
    void filtersOfOneEntryKeepToTheirKeysAndSpareKeyRecords() {
        assertThat(update(
                        Update.upsert(point(9, 10)).shardKey(B),
                        Update.increment(where(field("n").gt(1)), "n", 5).shardKey(B),
                        Update.delete(ALL).shardKey(A)))
                .isEqualTo("5 changed");
        assertThat(rows(A)).extracting(row -> KeyedRows.key(row)).containsExactly(A);
        assertThat(rows(B).subList(1, 4))
                .extracting(row -> Payloads.parse(row.payload()).get("n").intValue())
                .containsExactly(1, 15, 7);
    }

    @Test
    void manyFiltersByIdFindTheApplicationsId() {
        Update[] increments = new Update[20];
        Arrays.fill(increments, Update.increment(where(new Filter.HasId(List.of(UUID_ID))), "n", 1));
        assertThat(under(A, increments)).isEqualTo("20 changed");
    }

    @Test
    void errorsNameTheApplicationsIdsAndChangeNothing() {
        long sequence = store.writerView().sequence();
        assertThat(under(A, Update.delete(ALL), Update.clearPayload(ids(8))))
                .startsWith("UNKNOWN_POINT: point 8 of shard key");
        assertThat(under(B, Update.delete(ids(0)).ifVersion(0)))
                .startsWith("VERSION_MISMATCH: point 0 of shard key 1 ");
        assertThat(under(A, Update.append(where(field("n").gt(1)), "n", 1)))
                .contains("PAYLOAD_CONFLICT", UUID_ID.toString());
        assertThat(under(ABSENT, Update.clearPayload(ids(0)))).startsWith("UNKNOWN_SHARD_KEY");
        assertThat(under(ABSENT, KeyChange.DELETE)).startsWith("UNKNOWN_SHARD_KEY");
        assertThat(under(A, KeyChange.DELETE, Update.upsert(point(1, 1)))).startsWith("UNKNOWN_SHARD_KEY");
        assertThat(under(A, KeyChange.CREATE)).startsWith("SHARD_KEY_EXISTS");
        assertThat(under(A, KeyChange.SHRINK, Update.delete(ids(0)))).startsWith("BAD_REQUEST");
        assertThat(update(Update.delete(ALL))).startsWith("BAD_REQUEST: Shard key not specified");
        assertThat(submit(new Requests().delete(2, 1, COLLECTION, 0))).isEqualTo("BAD_REQUEST");
        assertThat(submit(new Requests().create(1, 2, "c", SCHEMA.sharding(Sharding.BY_ID))))
                .startsWith("COLLECTION_EXISTS");
        assertThat(store.writerView().sequence()).isEqualTo(sequence);
    }

    @Test
    void largeKeyShrinksInBoundedStepsAndCostsOtherKeysNothing() {
        StoredIds large = new StoredIds(A);
        for (int id = KeyChange.SHRINK_POINTS; id > 0; id--) {
            store.put(row(large.of(PointId.of(id)), new KeyedId(A, PointId.of(id))));
        }
        store.publish();
        long readBefore = store.writerView().rowsRead();
        assertThat(under(B, Update.delete(where(field("other").gt(1))))).isEqualTo("0 changed");
        assertThat(store.writerView().rowsRead() - readBefore).isLessThan(20);

        assertThat(under(A, KeyChange.SHRINK)).isEqualTo(KeyChange.SHRINK_POINTS + " changed");
        assertThat(rows(A).get(1).idLow()).isEqualTo(KeyChange.SHRINK_POINTS);
        assertThat(under(A, KeyChange.DELETE)).isEqualTo("3 changed");
        assertThat(rows(A)).isEmpty();
        assertThat(rows(B)).hasSize(3);
    }

    @Test
    void fromVersion6OnlyAnInsertNeedsItsKey() {
        ShardKey colliding = ShardKey.of("colliding");
        store.put(keyRecord(colliding, ShardKey.of("first")));
        store.publish();
        var activate = new ActivateFeatureVersionEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .featureVersion(FeatureVersion.V6);
        machine.apply(++index, EntryType.COMMAND.value(), buffer, 0, activate.limit());

        assertThat(under(ABSENT, Update.delete(ALL), Update.delete(ids(0)))).isEqualTo("0 changed");
        assertThat(under(ABSENT, Update.delete(ALL), Update.upsert(point(1, 1))))
                .startsWith("UNKNOWN_SHARD_KEY");
        assertThat(under(ABSENT, KeyChange.DELETE)).startsWith("UNKNOWN_SHARD_KEY");
        assertThat(under(colliding, Update.delete(ALL))).startsWith("UNKNOWN_SHARD_KEY");
    }

    /** Real collisions are too expensive to find, so the test stores rows under the hashes of other values. */
    @Test
    void secondKeyOrPointWithTheSameHashIsRejected() {
        PointId taken = new StoredIds(A).of(UUID_ID);
        store.put(row(taken, new KeyedId(A, PointId.of(new UUID(-1, 6)))));
        store.put(keyRecord(ABSENT, ShardKey.of("first")));
        store.publish();

        assertThat(under(ABSENT, KeyChange.CREATE_IF_ABSENT)).contains("same hash");
        assertThat(under(ABSENT, Update.delete(ALL))).startsWith("UNKNOWN_SHARD_KEY");
        assertThat(under(A, Update.delete(ids(UUID_ID)))).contains("same hash");
        assertThat(importRow(row(taken, new KeyedId(A, UUID_ID)))).contains("same hash");
        assertThat(importRow(keyRecord(ABSENT, ABSENT))).contains("same hash");
        assertThat(KeyedRows.exists(store.writerView(), new StoredIds(ABSENT), new Row()))
                .isFalse();
        assertThat(KeyedRows.find(store.writerView(), new StoredIds(A), UUID_ID, new Row()))
                .isEqualTo(StoreView.NO_ROW);
    }

    @Test
    void importedRowMustMatchItsStoredId() {
        PointId stored = new StoredIds(A).of(PointId.of(4));
        for (Row forged : List.of(
                new Row().reset(stored.high(), stored.low(), 1),
                row(stored, new KeyedId(B, PointId.of(4))),
                keyRecord(ABSENT, B),
                keyRecord(A, A).putPayload(new byte[] {'{', '}'}))) {
            assertThat(importRow(forged)).contains("does not match its stored id");
        }
        assertThat(importRow(row(stored, new KeyedId(A, PointId.of(4))))).isEqualTo("1 changed");
        assertThat(importRow(keyRecord(ABSENT, ABSENT))).isEqualTo("1 changed");
    }

    @Test
    void routingDependsOnExactlyThePrefix() {
        for (int bit = 0; bit < Long.SIZE; bit++) {
            boolean isIgnored = ShardHash.hash(COLLECTION, 1L << bit, bit) == ShardHash.hash(COLLECTION, 0, 0);
            assertThat(isIgnored).as("bit %d", bit).isEqualTo(((1L << bit) & StoredIds.PREFIX_MASK) == 0);
        }
    }

    private static Point point(long id, int n) {
        return Point.of(id, new float[] {id, 1}, Map.of("n", n));
    }

    private static Row row(PointId stored, KeyedId held) {
        return new Row().reset(stored.high(), stored.low(), 1).putOpaque(Column.KEYED_ID, held.toBytes());
    }

    private static Row keyRecord(ShardKey hashed, ShardKey held) {
        return new Row()
                .reset(new StoredIds(hashed).keyRecord().high(), 0, 1)
                .putOpaque(Column.SHARD_KEY, held.toBytes());
    }

    /** Returns the record of a key, followed by its points. */
    private List<Row> rows(ShardKey key) {
        StoredIds stored = new StoredIds(key);
        StoreView view = store.writerView();
        return IntStream.generate(view.ascendingIds(stored.keyRecord().high(), 0, WorkMeter.UNLIMITED)::next)
                .takeWhile(row -> row != StoreView.NO_ROW && stored.contains(view.idHigh(row)))
                .mapToObj(row -> view.read(row, new Row()))
                .toList();
    }

    private String under(ShardKey key, Update... operations) {
        return update(
                Stream.of(operations).map(operation -> operation.shardKey(key)).toArray(Update[]::new));
    }

    private String update(Update... operations) {
        byte[] body = UpdateBatches.encode(List.of(operations));
        return submit(new Requests().update(9, index, COLLECTION, body));
    }

    private String importRow(Row row) {
        ExpandableArrayBuffer encoded = new ExpandableArrayBuffer();
        var encoder = new ImportRowsEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        encoder.clientId(9).sequence(index).collectionId(COLLECTION).rowCount(1);
        return submit(
                buffer, encoder.putRows(encoded, 0, row.encode(encoded, 0)).limit());
    }

    private String submit(Requests request) {
        return submit(request.buffer(), request.length());
    }

    private String submit(ExpandableArrayBuffer frame, int length) {
        RequestView request = new RequestView();
        request.tryWrap(frame, 0, length);
        ErrorCode code = validator.validate(request, machine);
        reply = code.name();
        if (code == ErrorCode.OK) {
            machine.apply(++index, EntryType.COMMAND.value(), request.buffer(), 0, request.length());
            while (machine.isApplying()) {
                machine.resume();
            }
        }
        return reply;
    }
}
