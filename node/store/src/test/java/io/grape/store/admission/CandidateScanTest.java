package io.grape.store.admission;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.update.Selector.where;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ActivateFeatureVersionEncoder;
import io.grape.codecs.sbe.AlterCollectionEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.json.CatalogCodec;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.SchemaChange;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.store.apply.Candidates;
import io.grape.store.catalog.Collection;
import io.grape.store.request.Requests;
import io.grape.store.storage.MappedStore;
import io.grape.store.testing.StateMachineFixture;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Row;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CandidateScanTest {
    private static final Update DELETE_ZEROS = Update.delete(where(field("n").eq(0)));

    @TempDir
    Path directory;

    private StateMachineFixture replica;
    private long sequence;

    @BeforeEach
    void open() {
        replica = newReplica("leader");
    }

    @AfterEach
    void close() {
        replica.close();
    }

    @Test
    @Tag("extended")
    void applyReadsOnlyThePayloadsOfCandidatesAndChangedPoints() {
        load(100_000, PointId::of, 10_000);
        Update edit = Update.setPayload(where(field("n").eq(0)), Map.of("seen", true));

        assertThat(payloadsRead(scanned(edit), 10)).isEqualTo(10);
        assertThat(payloadsRead(scanned(DELETE_ZEROS), 10)).isZero();
        RequestView late = scanned(Update.delete(where(field("n").eq(1))));
        apply(request(Update.setPayload(Selector.ids(1, 2, 3), Map.of("n", -1))));
        assertThat(payloadsRead(late, 9)).isEqualTo(3);
        assertThat(replica.machine.filteredWriteScans()).isZero();

        assertThat(payloadsRead(request(DELETE_ZEROS), 0)).isEqualTo(100_000 - 19);
        assertThat(replica.machine.filteredWriteScans()).isOne();
        assertThat(replica.machine.filteredWrites()).isEqualTo(4);
    }

    @Test
    void writesBetweenSlicesAreTakenIntoAccount() {
        load(20_000, PointId::of, 10_000);
        RequestView delete = request(DELETE_ZEROS);
        CandidateScan scan = new TestAdmission(0).checkOperations(delete, replica.machine);
        assertThat(scan.runSlice()).isFalse();
        apply(request(
                Update.setPayload(Selector.ids(0, 10_000), Map.of("n", 1)),
                Update.setPayload(Selector.ids(1, 19_999), Map.of("n", 0)),
                Update.upsert(Point.of(20_000).payload(Map.of("n", 0)))));
        finish(scan);

        assertThat(payloadsRead(delete, 3)).isEqualTo(8);
    }

    @Test
    @Tag("extended")
    void delayedCandidatesGiveTheOutcomeOfAScan() {
        try (StateMachineFixture scanning = newReplica("scanning")) {
            long seed = Long.getLong("grape.test.seed", 1);
            Random random = new Random(seed);
            List<RequestView> inFlight = new ArrayList<>();
            for (int i = 0; i < 1_000; i++) {
                inFlight.add(scanned(Stream.generate(() -> BatchByFilterTest.operation(random))
                        .limit(random.nextBoolean() ? 1 : random.nextInt(2, 30))
                        .toArray(Update[]::new)));
                while (inFlight.size() > random.nextInt(5)) {
                    RequestView entry = inFlight.remove(random.nextInt(inFlight.size()));
                    String reply = apply(entry);
                    assertThat(scanning.apply(entry.buffer(), Candidates.remove(entry)))
                            .as("seed %d", seed)
                            .isEqualTo(reply);
                    assertThat(scanning.hash()).as("seed %d", seed).isEqualTo(replica.hash());
                }
            }
            assertThat(replica.machine.filteredWriteScans()).isZero();
            assertThat(scanning.machine.filteredWriteScans()).isGreaterThan(500);
        }
    }

    @Test
    void applyScansAfterTheSchemaChangedTheMeaningOfTheFilter() {
        apply(request(Update.upsert(Point.of(1).payload(Map.of("title", "ALIEN")))));
        RequestView delete = scanned(Update.delete(where(field("title").text("alien"))));
        indexTitle();

        assertThat(payloadsRead(delete, 1)).isPositive();
        assertThat(replica.machine.filteredWriteScans()).isOne();
    }

    @Test
    void filtersChangeTheirMeaningAtTheActivation() {
        Update upsert = Update.upsert(
                Point.of(1).payload(Map.of("title", "ALIEN")),
                Point.of(2).payload(Map.of("title", "aliens", "tags", Arrays.asList("a", null))),
                Point.of(3).payload(Map.of("title", "salient")));
        Update byText = Update.delete(where(field("title").text("alien")));
        Update byNull = Update.delete(where(Filter.not(field("tags").isNull())));
        apply(request(upsert));
        payloadsRead(scanned(byText), 2);
        apply(request(upsert));
        payloadsRead(scanned(byNull), 3);
        apply(request(upsert));
        RequestView inFlight = scanned(byText);

        var activate = new ActivateFeatureVersionEncoder()
                .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
                .featureVersion(FeatureVersion.V5);
        replica.apply(activate.buffer(), activate.limit());

        payloadsRead(inFlight, 1);
        apply(request(upsert));
        payloadsRead(scanned(byNull), 2);
        assertThat(replica.machine.filteredWriteScans()).isOne();
    }

    @Test
    void scanStartsAgainIfTheCollectionIsAlteredMeanwhile() {
        load(20_000, PointId::of, 10_000);
        RequestView delete = request(DELETE_ZEROS);
        CandidateScan scan = new TestAdmission(0).checkOperations(delete, replica.machine);
        assertThat(scan.runSlice()).isFalse();
        indexTitle();
        finish(scan);

        assertThat(payloadsRead(delete, 2)).isZero();
    }

    @Test
    void applyScansAfterTheStoreWasReplaced() {
        load(10, PointId::of, 10);
        RequestView before = scanned(DELETE_ZEROS);
        apply(request(Update.setPayload(Selector.ids(1), Map.of("n", 0))));
        RequestView after = scanned(Update.delete(where(field("n").eq(2))));
        var copy = new MappedStore(PointStore.create(
                PointStoreConfig.of(directory.resolve("copy"), collection().columns(), 1L << 30)));
        for (int row = 9; row >= 0; row--) {
            copy.put(collection().store().writerView().read(row, new Row()));
        }
        copy.publish();
        replica.machine.stores().replace(collection(), copy);

        assertThat(payloadsRead(before, 2)).isEqualTo(12);
        assertThat(payloadsRead(after, 1)).isZero();
    }

    @Test
    @Tag("extended")
    void candidatesThatDoNotFitTheEntryAreLeftOut() {
        Random random = new Random(1);
        load(10_000, _ -> PointId.of(new UUID(random.nextLong(), random.nextLong())), 1);
        RequestView fitting = scanned(Update.setPayload(where(field("n").eq(0)), Map.of("seen", true)));
        assertThat(25 * Candidates.length(fitting)).as("250,000 UUIDs").isBetween(1, MessageLimits.MAX_ENTRY_BYTES);
        // Once in the dry run, and all but the first again to write.
        assertThat(payloadsRead(fitting, 10_000)).isBetween(19_000L, 19_999L);

        Update large = Update.upsert(Point.of(1).payload(Map.of("text", "x".repeat(2 << 20))));
        RequestView full = scanned(large, large, large, large, DELETE_ZEROS);
        assertThat(Candidates.length(full)).isZero();
        assertThat(apply(full)).contains(": 10004 at");
    }

    @Test
    void clientCannotSupplyCandidates() {
        RequestView forged = scanned(DELETE_ZEROS);

        assertThatThrownBy(() -> new TestAdmission(0).checkOperations(forged, replica.machine))
                .hasMessageContaining("only a leader may set");
    }

    private StateMachineFixture newReplica(String name) {
        var created = new StateMachineFixture(directory.resolve(name), 10);
        created.apply(new Requests().create(2, 1, "c", CollectionSchema.empty()));
        return created;
    }

    private Collection collection() {
        return replica.machine.catalog().byIdIncludingDropped(1);
    }

    private void load(int count, IntFunction<PointId> ids, int distinctValues) {
        Row row = new Row();
        for (int i = 0; i < count; i++) {
            PointId id = ids.apply(i);
            collection()
                    .store()
                    .put(row.reset(id.high(), id.low(), 1)
                            .putPayload(Payloads.toBytes(Payloads.empty().put("n", i % distinctValues))));
        }
        collection().store().publish();
        collection().recordSequence(replica.index());
    }

    private RequestView request(Update... operations) {
        Requests update = new Requests().update(1, ++sequence, 1, UpdateBatches.encode(List.of(operations)));
        RequestView request = new RequestView();
        request.tryWrap(update.buffer(), 0, update.length());
        return request;
    }

    private RequestView scanned(Update... operations) {
        RequestView request = request(operations);
        CandidateScan scan = new TestAdmission(0).checkOperations(request, replica.machine);
        if (scan != null) {
            finish(scan);
        }
        return request;
    }

    private static void finish(CandidateScan scan) {
        boolean hasEnded = false;
        while (!hasEnded) {
            hasEnded = scan.runSlice();
        }
        scan.finish();
    }

    private String apply(RequestView entry) {
        return replica.apply(entry.buffer(), entry.length());
    }

    private long payloadsRead(RequestView entry, int expectedChanges) {
        long before = collection().store().writerView().rowsRead();
        assertThat(apply(entry)).contains(": " + expectedChanges + " at");
        return collection().store().writerView().rowsRead() - before;
    }

    private void indexTitle() {
        var alter = new AlterCollectionEncoder()
                .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder());
        var change = new SchemaChange.CreateIndex(PayloadPath.parse("title"), PayloadIndex.of(IndexType.TEXT));
        alter.clientId(3).sequence(1).collectionId(1).changes(CatalogCodec.encodeChanges(List.of(change)));
        replica.apply(alter.buffer(), alter.limit());
    }
}
