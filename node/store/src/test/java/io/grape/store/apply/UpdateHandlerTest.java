package io.grape.store.apply;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.update.Selector.ids;
import static io.grape.model.update.Selector.where;
import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ActivateFeatureVersionEncoder;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.engine.index.StoreIndex;
import io.grape.engine.trace.RequestTracer;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.admission.TestAdmission;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.capacity.IndexingBackpressure;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.catalog.Collection;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Replies;
import io.grape.store.request.Requests;
import io.grape.store.request.UpdateCounts;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateSample;
import io.grape.store.storage.CollectionStore;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.StoreFactory;
import io.grape.store.testing.EmptyStore;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.collection.IndexConfig;
import io.grape.vectors.collection.VectorCollection;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpdateHandlerTest {
    private static final CollectionSchema SCHEMA = CollectionSchema.of(2, Metric.DOT)
            .withVector("s", VectorSpec.bm25())
            .withVector("m", VectorSpec.multi(2, Metric.DOT));
    private static final Selector ALL = where(Filter.all());
    private static final int SHARDS = 4;

    @TempDir
    Path directory;

    private final BitSet shards = new BitSet();
    private final TestAdmission validator = new TestAdmission(1 << 20);
    private DataStateMachine machine;
    private CollectionStore store;
    private StoreView view;
    private long index;
    private long sequence;
    private String reply;
    private long budgetBytes = 2L << 30;

    private final class Recorder implements Replies {
        @Override
        public void written(long session, long correlation, long entryIndex, int changed, boolean duplicate) {}

        @Override
        public void updated(long session, long correlation, long entryIndex, UpdateCounts counts, boolean duplicate) {
            reply = counts.changed() + " changed, " + counts.inserted() + " inserted, " + counts.replaced()
                    + " replaced";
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

    /** Reports unlimited space until it is refreshed. */
    private final DiskSpaceMonitor disk = new DiskSpaceMonitor(() -> 1L << 30, () -> Long.MAX_VALUE, 0, () -> 0);

    @BeforeEach
    void open() {
        StoreFactory stores = (id, columns) -> new MappedStore(
                VectorCollection.of(
                        PointStore.create(PointStoreConfig.of(directory.resolve("c" + id), columns, budgetBytes)),
                        IndexConfig.disabled()),
                StoreIndex.NONE,
                new NodeBudget(Long.MAX_VALUE, disk),
                IndexingBackpressure.NONE);
        machine = new DataStateMachine(
                stores,
                new Recorder(),
                new StateLimits(10, 10),
                new OwnedShards(1, InitialShardTable.of(SHARDS, 1, List.of(1))));
        Requests create = new Requests().create(1, 1, "c", SCHEMA);
        machine.apply(++index, EntryType.COMMAND.value(), create.buffer(), 0, create.length());
        store = machine.catalog().byIdIncludingDropped(1).store();
        view = store.newView();
        shards.set(0, SHARDS);
    }

    @AfterEach
    void close() {
        view.close();
        machine.close();
    }

    private static byte[] body(Update... operations) {
        return UpdateBatches.encode(List.of(operations));
    }

    /** Returns the entry that the leader would append. */
    private RequestView propose(byte[] body) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        byte[] bits = shards.toByteArray();
        UpdateEncoder encoder = new UpdateEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        encoder.clientId(9).acknowledgedThrough(sequence).sequence(++sequence).collectionId(1);

        encoder.putShards(bits, 0, bits.length)
                .putOperations(body, 0, body.length)
                .putCandidates(new byte[0], 0, 0);
        RequestView request = new RequestView();
        request.tryWrap(buffer, 0, encoder.limit());
        assertThat(validator.validate(request, machine)).isEqualTo(ErrorCode.OK);
        return request;
    }

    private String apply(RequestView entry, Runnable betweenSlices) {
        reply = null;
        machine.apply(++index, EntryType.COMMAND.value(), entry.buffer(), 0, entry.length());
        while (machine.isApplying()) {
            betweenSlices.run();
            machine.resume();
        }
        return reply;
    }

    private String update(Update... operations) {
        return apply(propose(body(operations)), () -> {});
    }

    private static Point point(long id, int n) {
        return Point.of(id, new float[] {id, 1}, Map.of("n", n));
    }

    private void load(int count) {
        Row row = new Row();
        for (int id = 0; id < count; id++) {
            store.put(row.reset(0, id, 1)
                    .putPayload(Payloads.toBytes(Payloads.empty().put("n", id))));
        }
        store.publish();
    }

    private StoreView latest() {
        view.end();
        return view.begin();
    }

    private Column column(String name) {
        Collection collection = machine.catalog().byIdIncludingDropped(1);
        return collection.columns().get(collection.schema().column(name).id());
    }

    private Row read(long id) {
        return latest().read(view.find(0, id), new Row());
    }

    private String payload(long id) {
        return Payloads.parse(read(id).payload()).toString().replace("\"", "");
    }

    @ParameterizedTest
    @CsvSource({"UPSERT, 2, 1, 1, {n:9}", "INSERT_ONLY, 1, 1, 0, {n:0}", "UPDATE_ONLY, 1, 0, 1, {n:9}"})
    void modeAndConditionChoosePoints(Update.Mode mode, int changed, int inserted, int replaced, String first) {
        load(2);

        assertThat(update(Update.upsert(point(0, 9), point(1, 9), point(2, 9))
                        .mode(mode)
                        .condition(field("n").lt(1))))
                .isEqualTo("%d changed, %d inserted, %d replaced", changed, inserted, replaced);
        assertThat(List.of(payload(0), payload(1))).containsExactly(first, "{n:1}");
        assertThat(store.size()).isEqualTo(2 + inserted);
    }

    @Test
    void laterOperationsSeeEarlierOnes() {
        load(3);

        update(
                Update.upsert(point(3, 1)),
                Update.increment(where(field("n").lt(2)), "n", 10),
                Update.append(where(field("n").gt(10)), "tags", "x"),
                Update.delete(where(field("n").lt(5))),
                Update.deletePayload(ids(3), "n"),
                Update.delete(ids(99)));

        assertThat(reply).startsWith("8 changed");
        assertThat(List.of(payload(0), payload(1), payload(3)))
                .containsExactly("{n:10}", "{n:11,tags:[x]}", "{tags:[x]}");
        assertThat(store.size()).isEqualTo(3);
    }

    @Test
    void vectorsAndPayloadChangeIndependently() {
        update(Update.upsert(point(1, 1).vector("s", Vector.text("quiet place")).vector("m", 3, 4)));

        update(Update.clearPayload(ALL), Update.setPayload(ids(1), Map.of("a", 1)));
        assertThat(latest().rowCount()).isOne();
        update(
                Update.updateVectors(Point.of(1, new float[] {7, 8})),
                Update.updateVectors(Point.of(1).vector("m", 0, 0))
                        .condition(field("a").gt(1)));
        assertThat(read(1).dense(column(""))).containsExactly(7, 8);
        assertThat(read(1).sparseIndices(column("s"))).hasSize(2);
        update(Update.deleteVectors(ALL, "", "s"));
        assertThat(read(1).has(column("").id()) || read(1).has(column("s").id()))
                .isFalse();
        assertThat(read(1).multi(column("m"))).isDeepEqualTo(new float[][] {{3, 4}});
        assertThat(payload(1)).isEqualTo("{a:1}");
        update(Update.upsert(Point.of(1)));
        assertThat(read(1).encodedLength()).isEqualTo(Row.HEADER_BYTES);
    }

    @Test
    void changedMultiVectorKeepsTheRowOnceNoMemberCanRollBack() {
        update(Update.upsert(point(1, 0)));
        update(Update.updateVectors(Point.of(1).vector("m", 1, 2)));
        assertThat(view.begin().rowCount()).isEqualTo(2);

        var activate = new ActivateFeatureVersionEncoder()
                .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
                .featureVersion(FeatureVersion.V5);
        machine.apply(++index, EntryType.COMMAND.value(), activate.buffer(), 0, activate.limit());
        update(Update.updateVectors(Point.of(1).vector("m", 3, 4)));
        assertThat(read(1).multi(column("m"))).isDeepEqualTo(new float[][] {{3, 4}});
        update(Update.deleteVectors(ALL, "m"));

        assertThat(read(1).has(column("m").id())).isFalse();
        assertThat(view.begin().rowCount()).isEqualTo(2);
    }

    @Test
    void compareAndSetSucceedsOnce() {
        Update insert = Update.upsert(point(1, 0)).ifVersion(0);
        assertThat(update(insert)).startsWith("1 changed");
        assertThat(update(insert)).startsWith("VERSION_MISMATCH: point 1 has version 2");

        Update overwrite = Update.overwritePayload(ids(1), Map.of("a", 1)).ifVersion(read(1).version());
        assertThat(update(overwrite)).startsWith("1 changed");
        assertThat(update(overwrite)).startsWith("VERSION_MISMATCH: point 1 has version 4");
        assertThat(payload(1)).isEqualTo("{a:1}");
    }

    @Test
    void rejectedBatchChangesNothing() {
        String large = "x".repeat(2_200_000);
        update(Update.upsert(point(3, 1), point(2, 1), point(1, 0).payload(Map.of("a", large))));
        Vector sparse = Vector.sparse(IntStream.range(0, 900_000).toArray(), new float[900_000]);
        long hash = store.stateHash();

        Map.of(
                        "UNKNOWN_POINT: point 99", Update.clearPayload(ids(2, 99)),
                        "UNKNOWN_VECTOR", Update.deleteVectors(ALL, "nothing"),
                        "DIMENSION_MISMATCH: point 5", Update.upsert(Point.of(5, new float[3])),
                        "NOT_FINITE: point 5", Update.upsert(Point.of(5, new float[] {1e30f, 0})),
                        "PAYLOAD_CONFLICT: cannot update \"n\" of point 2", Update.increment(ALL, "n", Long.MAX_VALUE),
                        "PAYLOAD_TOO_LARGE: point 1", Update.append(ids(1), "b", large),
                        "MESSAGE_TOO_LARGE: point 1",
                                Update.updateVectors(Point.of(1).vector("s", sparse)))
                .forEach((error, operation) -> {
                    assertThat(update(Update.upsert(point(4, 0)), operation)).startsWith(error);
                    assertThat(machine.effects().hadEffect(index)).isFalse();
                });
        store.publish();
        assertThat(store.stateHash()).isEqualTo(hash);
    }

    @Test
    void updateThatWouldExceedTheBudgetIsRejected() {
        close();
        directory = directory.resolve("small");
        budgetBytes = 64 << 20;
        open();
        load(100);

        assertThat(update(Update.overwritePayload(ALL, Map.of("a", "x".repeat(1 << 20)))))
                .startsWith("MEMORY_LIMIT");
        assertThat(payload(0)).isEqualTo("{n:0}");
    }

    @Test
    void backPressureNamesDiskSpaceOrMigration() {
        RequestView request = propose(body(Update.clearPayload(ALL)));

        disk.refresh();
        machine.pendingWrites().add(2L << 30);
        assertThat(validator.validate(request, machine)).isEqualTo(ErrorCode.BACK_PRESSURE);
        assertThat(request.rejectionMessage(ErrorCode.BACK_PRESSURE, "")).contains("disk space");

        machine.shards().throttled().set(0, true);
        assertThat(validator.validate(request, machine)).isEqualTo(ErrorCode.BACK_PRESSURE);
        assertThat(request.rejectionMessage(ErrorCode.BACK_PRESSURE, "")).contains("shard migration");
    }

    @Test
    void allowanceCountsEarlierUpdatesAndExemptsDeletes() {
        load(1);
        List<String> replies = new ArrayList<>();
        for (Update operation : List.of(Update.clearPayload(ALL), Update.clearPayload(ALL), Update.delete(ALL))) {
            RequestView entry = propose(body(operation));
            new UpdateEncoder()
                    .wrap((MutableDirectBuffer) entry.buffer(), MessageHeaderEncoder.ENCODED_LENGTH)
                    .storageLimit(200)
                    .isDiskLimit(BooleanType.TRUE);
            replies.add(apply(entry, () -> {}).split("[,:]", 2)[0]);
        }

        assertThat(replies).containsExactly("1 changed", "STORAGE_FULL", "1 changed");
    }

    @Test
    void retryAfterRestoreGetsTheOriginalCounts() {
        load(3);
        RequestView entry =
                propose(body(Update.upsert(point(1, 0), point(2, 0), point(3, 0)), Update.increment(ALL, "n", 1)));
        assertThat(apply(entry, () -> {})).isEqualTo("7 changed, 1 inserted, 2 replaced");
        long updatedBytes = machine.stores().updatedBytes().get();
        byte[] state = machine.save();
        machine = new DataStateMachine(
                (_, _) -> new EmptyStore(), new Recorder(), new StateLimits(10, 10), machine.shards());
        machine.load(index, state, id -> store);

        assertThat(apply(entry, () -> {})).isEqualTo("7 changed, 1 inserted, 2 replaced");
        assertThat(payload(0)).isEqualTo("{n:1}");
        assertThat(machine.stores().updatedBytes().get()).isEqualTo(updatedBytes);
    }

    @Test
    void operationsAreConfinedToTheNamedShards() {
        load(100);
        shards.clear(0);
        long[] others = LongStream.range(0, 100)
                .filter(id -> machine.shards().shardOf(1, 0, id) == 0)
                .toArray();

        update(Update.delete(ALL));

        assertThat(update(Update.delete(ids(others)))).startsWith("MALFORMED_MESSAGE");
        assertThat(store.size()).isPositive().isEqualTo(others.length);
    }

    @Test
    void slowWriteByFilterIsLoggedWithoutValues() {
        List<String> log = new ArrayList<>();
        machine.setTracer(new RequestTracer(() -> 0, (_, _, _) -> 250_000_000, _ -> "c", log::add), 1);
        load(3_000);

        update(Update.setPayload(where(field("n").eq("secret")), Map.of("k", "secret")));
        update(Update.append(ALL, "n", "secret"));

        assertThat(log).hasSize(2).noneMatch(line -> line.contains("secret"));
        assertThat(log.getFirst())
                .isEqualTo("Slow request: collection=c group=1 operation=UPDATE outcome=OK totalMs=250 queuedMs=250"
                        + " rowsRead=3000 plan={Update filter=[n]: candidates=3000 indexes=[]} suppressed=0");
        assertThat(log.getLast()).contains("outcome=" + reply.split(":")[0]);
    }

    @Test
    void deleteByFilterIsSlicedAndInvisibleUntilItEnds() {
        deleteInSlices(5_000);
    }

    @Test
    @Tag("slow")
    void deleteOfAMillionPointsIsSliced() {
        deleteInSlices(1_000_001);
    }

    private void deleteInSlices(int points) {
        load(points);
        StateSample before = machine.sample();
        AtomicInteger slices = new AtomicInteger();

        apply(propose(body(Update.delete(where(field("n").gt(0))))), () -> {
            slices.incrementAndGet();
            StateSample during = machine.sample();
            assertThat(during).usingRecursiveComparison().isEqualTo(before);
            assertThat(latest().size()).isEqualTo(points);
            assertThat(payload(1)).isEqualTo("{n:1}");
        });

        assertThat(reply).startsWith((points - 1) + " changed");
        assertThat(slices).hasValueGreaterThan(points / 1_000);
        assertThat(latest().size()).isOne();
    }

    @Test
    @Tag("fuzz")
    void damagedOperationsAreAppliedOrRejected() {
        long seed = Long.getLong("grape.test.seed", 1);
        Random random = new Random(seed);
        List<Update> samples = List.of(
                Update.upsert(point(1, 1).vector("s", Vector.text("a word")).vector("m", 1, 2))
                        .condition(field("n").lt(5)),
                Update.updateVectors(Point.of(1).vector("s", Vector.sparse(new int[] {4, 2}, new float[] {1, 2}))),
                Update.setPayload(where(field("n").gt(0.5)), Map.of("k", List.of(1.5, "é")))
                        .at("a[].b"),
                Update.increment(ALL, "n", 1.5),
                Update.append(ids(1), "a", Map.of("b", 1)),
                Update.deleteVectors(ids(1), "m").ifVersion(3));
        for (int i = 0; i < scaled(3_000); i++) {
            byte[] body = body(samples.get(i % samples.size()));
            body[random.nextInt(body.length)] ^=
                    (byte) (random.nextBoolean() ? 1 << random.nextInt(8) : random.nextInt());
            long sequenceBefore = store.writerView().sequence();
            RequestView entry = propose(body);
            try {
                validator.checkOperations(entry, machine);
            } catch (GrapeException refused) {
                continue;
            }

            assertThat(apply(entry, () -> {})).as("seed %d, input %d", seed, i).doesNotStartWith("INTERNAL");
            assertThat(reply.endsWith("replaced") || store.writerView().sequence() == sequenceBefore)
                    .isTrue();
        }
        assertThat(store.size()).isPositive();
    }

    @Test
    void expensiveFilterShortensTheSlices() {
        load(100);
        Filter filter = new Filter.Or(Collections.nCopies(5_000, field("n").lt(0)));
        AtomicInteger slices = new AtomicInteger();

        apply(propose(body(Update.delete(where(filter)))), slices::incrementAndGet);

        assertThat(reply).startsWith("0 changed");
        assertThat(slices).hasValueGreaterThan(25);
    }
}
