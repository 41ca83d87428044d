package io.grape.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AlterCollectionEncoder;
import io.grape.codecs.sbe.ChangePinEncoder;
import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.GroupMigrationCommandEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PinAction;
import io.grape.model.Point;
import io.grape.model.json.CatalogCodec;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.SchemaChange;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.Statuses;
import io.grape.store.expiry.ExpiryBatch;
import io.grape.store.expiry.ExpiryScan;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.Requests;
import io.grape.store.testing.StateMachineFixture;
import io.grape.vectors.search.StoreView;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the agent on a group with one shard. The test decides when a proposal commits, and what precedes it. */
class ExpiryAgentTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String PAST = NOW.minusSeconds(1).toString();
    private static final String FUTURE = NOW.plusMillis(1).toString();

    private final GroupStatus status = new GroupStatus();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private StateMachineFixture replica;
    private ExpiryAgent agent;
    private long nowNs;
    private long nowMs = NOW.toEpochMilli();
    private long sequence;

    @BeforeEach
    void createCollection(@TempDir Path directory) {
        replica = new StateMachineFixture(directory, 4);
        CollectionSchema schema = CollectionSchema.of(1, Metric.DOT).withExpiry("until");
        replica.apply(new Requests().create(1, ++sequence, "sessions", schema));
        List<HostedGroup> groups = List.of(new HostedGroup(1, replica.machine, replica::index, status));
        agent = new ExpiryAgent(() -> groups, () -> nowNs, () -> nowMs);
        Statuses.lead(status, true, 1);
    }

    @AfterEach
    void close() {
        replica.close();
    }

    @Test
    void onlyPointsWithADatetimeThatHasComeAreDeleted() throws Exception {
        write(Update.upsert(
                point(1, NOW.toString()),
                point(2, List.of(FUTURE, PAST)),
                point(3, FUTURE),
                point(4, 17),
                point(5, "yesterday"),
                Point.of(6, new float[] {1})));
        commit(nextRound());
        assertThat(ids()).containsExactly(3L, 4L, 5L, 6L);
        assertThat(nextRound()).isEmpty();

        nowMs++;
        commit(nextRound());
        assertThat(ids()).containsExactly(4L, 5L, 6L);
        assertThat(replica.machine.expiredPoints()).isEqualTo(3);
    }

    @Test
    void pointThatIsExtendedAfterTheProposalSurvives() throws Exception {
        writeExpired(5);
        List<DirectBuffer> entries = nextRound();
        write(Update.setPayload(Selector.ids(0), Map.of("until", FUTURE)));
        write(Update.deletePayload(Selector.ids(1), "until"));
        write(Update.upsert(point(2, FUTURE)));
        write(Update.increment(Selector.ids(3), "views", 1));
        commit(entries);
        assertThat(ids()).containsExactly(0L, 1L, 2L);

        write(Update.upsert(point(4, FUTURE)));
        commit(entries);
        assertThat(ids()).containsExactly(0L, 1L, 2L, 4L);
        assertThat(replica.machine.effects().hadEffect(replica.index())).isFalse();
    }

    @Test
    void proposalHasNoEffectOnceExpiryIsOff() throws Exception {
        writeExpired(1);
        List<DirectBuffer> entries = nextRound();
        var alter = new AlterCollectionEncoder().wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, header);
        alter.clientId(1).sequence(++sequence).collectionId(1);
        alter.changes(CatalogCodec.encodeChanges(List.of(new SchemaChange.SetExpiry(null))));
        replica.apply(alter.buffer(), alter.limit());
        commit(entries);
        assertThat(ids()).hasSize(1);
        assertThat(nextRound()).isEmpty();
    }

    @Test
    void backlogIsDeletedOneBoundedBatchAtATime() throws Exception {
        writeExpired(ExpiryScan.Budget.MAX_POINTS + 1);
        List<DirectBuffer> first = nextRound();
        assertThat(ExpiryBatch.decode(first.getFirst(), 0).points()).hasSize(ExpiryScan.Budget.MAX_POINTS);
        assertThat(poll()).isEmpty();
        assertThat(agent.isBusy()).isTrue();
        commit(first);
        commit(poll());
        assertThat(ids()).isEmpty();
        assertThat(poll()).isEmpty();
        assertThat(agent.isBusy()).isFalse();
    }

    @Test
    void onlyALeaderProposesAndItFindsThePointsOfALostProposalAgain() throws Exception {
        writeExpired(1);
        assertThat(nextRound()).hasSize(1);
        Statuses.lead(status, false, 2);
        assertThat(nextRound()).isEmpty();
        Statuses.lead(status, true, 3);
        commit(nextRound());
        assertThat(ids()).isEmpty();
    }

    @Test
    void writeEndsTheLookaheadOfAQuietStore() throws Exception {
        assertThat(nextRound()).isEmpty();
        assertThat(nextRound()).isEmpty();
        writeExpired(1);
        assertThat(nextRound()).hasSize(1);
    }

    @Test
    void migrationCopiesADeletionAndSealedOrHiddenShardsStayUnchanged() throws Exception {
        write(Update.upsert(point(1, PAST), point(2, FUTURE)));
        migrate(GroupMigrationAction.EXPORT_BEGIN);
        long copiedIndex = replica.index();
        commit(nextRound());
        assertThat(replica.machine
                        .shards()
                        .changesAfter(0, copiedIndex)
                        .recent()
                        .size())
                .isOne();

        nowMs++;
        replica.machine.shards().throttled().set(0, true);
        assertThat(nextRound()).isEmpty();
        replica.machine.shards().throttled().set(0, false);
        List<DirectBuffer> late = nextRound();
        for (GroupMigrationAction step : List.of(GroupMigrationAction.SEAL, GroupMigrationAction.DROP)) {
            migrate(step);
            commit(late);
            assertThat(ids()).containsExactly(2L);
            assertThat(nextRound()).isEmpty();
        }
    }

    @Test
    void expiryWaitsForABackupHoldAndOtherwiseInvalidatesIt() throws Exception {
        writeExpired(1);
        pin(PinAction.HOLD);
        long pinIndex = replica.index();
        replica.machine.writeHold().begin(1, nowNs);
        assertThat(nextRound()).isEmpty();

        replica.machine.writeHold().expire(nowNs);
        commit(nextRound());
        assertThat(pin(PinAction.END_HOLD)).as("not confirmed").isEqualTo("0: 0 at " + pinIndex);
    }

    private static Point point(long id, Object until) {
        return Point.of(id, new float[] {1}, Map.of("until", until));
    }

    private void writeExpired(int count) {
        write(Update.upsert(
                IntStream.range(0, count).mapToObj(id -> point(id, PAST)).toList()));
    }

    private void write(Update operation) {
        assertThat(replica.apply(new Requests().update(1, ++sequence, 1, operation)))
                .contains(" at ");
    }

    private void migrate(GroupMigrationAction action) {
        var command = new GroupMigrationCommandEncoder().wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, header);
        command.action(action).shard(0).migrationId(1).otherGroup(2).shardEpoch(2);
        command.sealedIndex(replica.index());
        replica.apply(command.buffer(), command.limit());
    }

    private String pin(PinAction action) {
        var change = new ChangePinEncoder().wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, header);
        return replica.apply(change.buffer(), change.pinId(1).action(action).limit());
    }

    private List<DirectBuffer> nextRound() throws Exception {
        nowNs += ExpiryAgent.ROUND_TIMEOUT_NS;
        return poll();
    }

    private List<DirectBuffer> poll() throws Exception {
        List<DirectBuffer> entries = new ArrayList<>();
        Agent ingress = agent.proposingAgent((_, command, _) -> entries.add(command));
        agent.doWork();
        ingress.doWork();
        assertThat(ingress.doWork()).isZero();
        return entries;
    }

    private void commit(List<DirectBuffer> entries) {
        assertThat(entries).isNotEmpty();
        entries.forEach(entry -> replica.apply(entry, entry.capacity()));
    }

    private List<Long> ids() {
        try (StoreView view =
                replica.machine.catalog().byIdIncludingDropped(1).store().newView()) {
            return IntStream.range(0, view.begin().rowCount())
                    .filter(view::isLive)
                    .mapToObj(view::idLow)
                    .sorted()
                    .toList();
        }
    }
}
