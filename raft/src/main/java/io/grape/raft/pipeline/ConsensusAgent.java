package io.grape.raft.pipeline;

import com.lmax.disruptor.EventPoller;
import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.raft.core.MessageList;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.RaftOutput;
import io.grape.raft.core.liveness.HeartbeatAdapter;
import io.grape.raft.journal.Journal;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Drives the Raft groups of a pipeline and owns the write side of its journal.
 *
 * <p>Each duty cycle runs these steps, whose order is required for safety:
 *
 * <ol>
 *   <li>Report newly durable writes to the groups and release the messages that waited for them.
 *   <li>Drain the inbound ring into the groups, and tick those whose timers are due.
 *   <li>Send the messages that do not depend on durability.
 *   <li>Flush all staged records in one write, and hold the messages that depend on it.
 *   <li>Publish commit indexes to the apply agent, capped at the locally written index.
 * </ol>
 *
 * <p>While the staged batch is full and waits for the disk, the ring is not drained. If that lasts, the agent sheds the
 * proposals and appends in the ring, which their senders repeat, so that heartbeats and votes do not wait behind them.
 *
 * <p>Only groups with activity are visited, so the cost of an idle cycle does not depend on the number of groups.
 *
 * <p>See the extended Raft paper, section 5, and for parallel append and replication Ongaro's thesis, section 10.2.1.
 * Confined to the pipeline thread. Does not allocate in steady state.
 */
public final class ConsensusAgent implements Agent {
    /** Maximum events per duty cycle. Bounds the batch size and the time between clock reads. */
    private static final int BATCH_LIMIT = 512;

    private static final int OUTBOX_BYTES = 1 << 20;

    /**
     * Time between duty cycles in excess of this is treated as a process pause. Time up to the threshold still counts
     * towards timeouts; otherwise a persistently slow node would never detect a failed leader. The sleep interval is
     * added while all groups are idle.
     */
    private static final long PAUSE_THRESHOLD_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Matches the timer period of the underlying transport streams. */
    private static final long MAX_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Shedding starts after this fraction of the election timeout, so that a leader and a follower can stall in turn. */
    private static final int STALLS_PER_ELECTION_TIMEOUT = 3;

    private final ShutdownLeaderTransfer shutdownTransfer = new ShutdownLeaderTransfer();
    private final LeaderPlacement placement;
    private final GroupTable groups;
    private final InboundRing inbound;
    private final LongSupplier durablePosition;
    private final PipelinePorts ports;
    private final NanoClock clock;
    private final Counters<PipelineCounter> counters = new Counters<>(PipelineCounter.class);

    private final RaftOutput output;
    private final DurableOutbox outbox = new DurableOutbox(OUTBOX_BYTES);
    private final BatchWriter writer;
    private final PendingSyncQueue pendingSyncs;
    private final ClientRequests requests;
    private final HeartbeatCoalescer heartbeats;
    private final long tickIntervalNs;
    private final SlotSet due;
    private final SlotSet dirty;
    private final long sleepNs;
    private final EventPoller.Handler<InboundSlot> onEvent = this::onEvent;

    private ProposalListener proposals = (_, _, _, _, _, _) -> {};
    private TickWheel wheel;
    private long nowNs;
    private long lastCapacityNs;
    private boolean isShedding;
    private long arenaEnd;
    private int eventCount;

    /**
     * @param groups the pipeline's groups
     * @param journal the journal that stores their logs; this agent takes ownership of its write side
     * @param inbound source of events
     * @param durablePosition supplies the journal position that is durable under the sync policy
     * @param ports output sinks and clock
     * @param config intervals and limits
     */
    public ConsensusAgent(
            GroupTable groups,
            Journal journal,
            InboundRing inbound,
            LongSupplier durablePosition,
            PipelinePorts ports,
            PipelineConfig config) {
        this.groups = groups;
        this.inbound = inbound;
        this.durablePosition = durablePosition;
        this.ports = ports;
        this.clock = ports.clock();
        this.output = new RaftOutput(true, ports.peers()::backlogBytes);
        this.writer = new BatchWriter(journal, groups, durablePosition, config.flushBytes(), counters);
        this.pendingSyncs = writer.pendingSyncs();
        this.requests = new ClientRequests(groups, ports, config, counters, output);
        this.heartbeats = new HeartbeatCoalescer(groups, ports.peers(), counters);
        this.tickIntervalNs = config.tickIntervalNs();
        this.wheel = new TickWheel(groups.count(), config.tickIntervalNs(), clock.nanoTime());
        this.placement = new LeaderPlacement(groups, clock.nanoTime());
        this.due = new SlotSet(groups.count());
        this.dirty = new SlotSet(groups.count());
        this.sleepNs = Math.min(groups.config().timing().livenessIntervalNs(), MAX_SLEEP_NS);
        this.nowNs = clock.nanoTime();
        for (int slot = 0; slot < groups.count(); slot++) {
            wheel.schedule(slot, groups.at(slot).group.nextDueNs());
        }
    }

    /** Sets the listener. Call before the pipeline thread starts. */
    public void setProposalListener(ProposalListener listener) {
        proposals = listener;
    }

    /** Returns the groups. */
    public GroupTable groups() {
        return groups;
    }

    /** Returns the control for transferring all leaderships before a clean shutdown. Thread-safe. */
    public ShutdownLeaderTransfer shutdownTransfer() {
        return shutdownTransfer;
    }

    /** Returns the control for preferred leader placement. */
    public LeaderPlacement placement() {
        return placement;
    }

    /**
     * Marks a group as modified outside this agent, so that the next duty cycle processes its output. Pipeline thread
     * only.
     */
    public void touch(int groupId) {
        int slot = groups.slotOf(groupId);
        if (slot != GroupTable.NO_SLOT) {
            dirty.add(slot);
        }
    }

    /** Adapts to an addition to or removal from the table. Call on the pipeline thread, between duty cycles. */
    public void onGroupsChanged() {
        // The next duty cycle visits every group, which schedules its timer again.
        wheel = new TickWheel(groups.count(), tickIntervalNs, nowNs);
        due.fill(groups.count());
        dirty.fill(groups.count());
        writer.onGroupsChanged();
        heartbeats.onGroupsChanged();
    }

    /** Calls {@link RaftGroup#resign} on one of the pipeline's groups. Pipeline thread only. */
    public void resign(int groupId) {
        int slot = groups.slotOf(groupId);
        groups.at(slot).group.resign(clock.nanoTime(), output);
        dirty.add(slot);
    }

    /**
     * Returns whether no group has a timer scheduled, so that one duty cycle per {@link #sleepNs} is enough. Pipeline
     * thread only.
     */
    @HotPath
    public boolean allIdle() {
        return wheel.isEmpty();
    }

    /** Returns the maximum time between duty cycles while {@linkplain #allIdle all groups are idle}. */
    public long sleepNs() {
        return sleepNs;
    }

    /** Returns whether proposals are rejected because the journal has no space. Pipeline thread only. */
    public boolean isStorageFull() {
        return writer.isStorageFull();
    }

    /** Returns the pipeline's counters. */
    public Counters<PipelineCounter> counters() {
        return counters;
    }

    @Override
    @HotPath
    public int doWork() throws Exception {
        updateClock();
        int work = onDurable();

        eventCount = 0;
        if (writer.hasCapacity()) {
            lastCapacityNs = nowNs;
        }
        isShedding =
                nowNs - lastCapacityNs > groups.config().timing().electionTimeoutNs() / STALLS_PER_ELECTION_TIMEOUT;
        if (canTakeEvent()) {
            inbound.poller().poll(onEvent);
        }
        if (eventCount > 0) {
            inbound.arena().releaseBelow(arenaEnd);
            work += eventCount;
        }
        tick();
        shutdownTransfer.poll(groups, dirty, nowNs);
        placement.poll(dirty, nowNs);
        boolean isWarm = placement.isWarm(nowNs);
        for (int i = 0; i < dirty.count(); i++) {
            int slot = dirty.get(i);
            groups.at(slot).group.onApplied(groups.at(slot).appliedIndex(), isWarm, nowNs);
            groups.at(slot).group.endOfBatch(nowNs, output);
            writer.touch(slot);
        }
        work += emit();
        work += requests.poll(nowNs);
        publishAndReschedule();
        return work;
    }

    /**
     * Reads the clock and reports process pauses to the groups, so that a CPU-starved node does not consider its
     * peers unreachable.
     */
    @HotPath
    private void updateClock() {
        long previousNs = nowNs;
        nowNs = clock.nanoTime();
        long pausedNs = nowNs - previousNs - PAUSE_THRESHOLD_NS - (allIdle() ? sleepNs : 0);
        if (pausedNs > 0) {
            for (int slot = 0; slot < groups.count(); slot++) {
                groups.at(slot).group.onPaused(pausedNs);
            }
        }
    }

    @HotPath
    private int onDurable() {
        long durable = durablePosition.getAsLong();
        int work = 0;
        while (pendingSyncs.isHeadDurable(durable)) {
            int slot = groups.slotOf(pendingSyncs.groupId());
            if (slot != GroupTable.NO_SLOT) {
                RaftGroup group = groups.at(slot).group;
                group.onDurable(pendingSyncs.term(), pendingSyncs.index(), nowNs, output);
                group.onTermDurable(pendingSyncs.currentTerm(), nowNs, output);
                dirty.add(slot);
            }
            pendingSyncs.remove();
            work++;
        }
        return work + outbox.release(pendingSyncs.removedCount(), ports.peers());
    }

    @HotPath
    private boolean onEvent(InboundSlot event, long sequence, boolean endOfBatch) {
        DirectBuffer body = inbound.bufferOf(event);
        int offset = inbound.arena().offsetOf(event.bodyPosition);
        switch (event.kind) {
            case InboundSlot.RAFT_MESSAGE -> onRaftMessage(event, body, offset);
            case InboundSlot.PROPOSAL -> onProposal(event, body, offset);
            case InboundSlot.READ -> onRead(event, body, offset);
            default -> counters.increment(PipelineCounter.UNKNOWN_EVENTS);
        }
        inbound.releaseLargeBody(event);
        arenaEnd = event.arenaEnd;
        eventCount++;
        return eventCount < BATCH_LIMIT && canTakeEvent();
    }

    @HotPath
    private boolean canTakeEvent() {
        return isShedding ? writer.hasCapacityForStates() : writer.hasCapacity();
    }

    /** Routes a peer message by the group id in the message. */
    @HotPath
    private void onRaftMessage(InboundSlot event, DirectBuffer message, int offset) {
        int length = event.length;
        if (RaftRoute.hasGroupId(length) && HeartbeatAdapter.supportsTemplate(RaftRoute.templateId(message, offset))) {
            onHeartbeatBatch(message, offset, length, event.groupId == InboundRing.SEVERAL_PIPELINES);
            return;
        }
        int slot =
                RaftRoute.hasGroupId(length) ? groups.slotOf(RaftRoute.groupId(message, offset)) : GroupTable.NO_SLOT;
        if (slot == GroupTable.NO_SLOT) {
            counters.increment(PipelineCounter.UNKNOWN_GROUPS);
            return;
        }
        // Empty appends are shed too. Rejecting one would make the leader send its entries again at once.
        if (isShedding && RaftRoute.isReplication(message, offset)) {
            return;
        }
        RaftGroup group = groups.at(slot).group;
        group.step(message, offset, length, nowNs, output);
        if (RaftRoute.isFrom(group.leaderNodeId(), message, offset, length)) {
            heartbeats.onLeaderMessage(group.leaderNodeId(), nowNs);
        }
        dirty.add(slot);
    }

    /** Handles a peer's coalesced heartbeats or heartbeat replies. */
    @HotPath
    private void onHeartbeatBatch(DirectBuffer message, int offset, int length, boolean isShared) {
        HeartbeatAdapter heartbeat = heartbeats.adapter();
        if (heartbeat.wrap(message, offset, length) == HeartbeatAdapter.MALFORMED) {
            counters.increment(PipelineCounter.MALFORMED_FRAMES);
            return;
        }
        heartbeats.onFrame(heartbeat, dirty, nowNs);
        while (heartbeat.next()) {
            int slot = groups.slotOf(heartbeat.groupId());
            if (slot != GroupTable.NO_SLOT) {
                groups.at(slot).group.step(heartbeat, nowNs, output);
                dirty.add(slot);
            } else if (!isShared) {
                counters.increment(PipelineCounter.UNKNOWN_GROUPS);
            }
        }
    }

    @HotPath
    private void onProposal(InboundSlot event, DirectBuffer body, int offset) {
        int slot = groups.slotOf(event.groupId);
        if (slot == GroupTable.NO_SLOT) {
            requests.rejectUnknownGroup(event);
        } else if (writer.isStorageFull()) {
            requests.rejectStorageFull(event);
        } else if (isShedding) {
            requests.rejectOverload(event);
        } else {
            long index = requests.propose(groups.at(slot).group, event, body, offset, nowNs);
            if (index >= 0) {
                proposals.onProposed(slot, index, body, offset, event.length, nowNs);
            }
            dirty.add(slot);
        }
    }

    @HotPath
    private void onRead(InboundSlot event, DirectBuffer body, int offset) {
        int slot = groups.slotOf(event.groupId);
        if (slot == GroupTable.NO_SLOT) {
            requests.rejectUnknownGroup(event);
        } else {
            requests.read(groups.at(slot), event, body, offset, nowNs);
            dirty.add(slot);
        }
    }

    /** Ticks the groups whose timers are due. */
    @HotPath
    private void tick() {
        wheel.advance(nowNs, due);
        heartbeats.tick(dirty, nowNs, output);
        for (int i = 0; i < due.count(); i++) {
            int slot = due.get(i);
            groups.at(slot).group.tick(nowNs, output);
            dirty.add(slot);
        }
        due.clear();
    }

    /** Emits this duty cycle's output, deferring messages that must wait for durability. */
    @HotPath
    private int emit() {
        int work = 0;
        MessageList immediate = output.sendNow();
        for (int i = 0; i < immediate.count(); i++) {
            send(immediate, i);
            work++;
        }
        work += heartbeats.emit(output, nowNs);
        if (immediate.count() > 0 && writer.willWriteImmediately()) {
            // Send before the local write, because the followers' writes also incur a network round trip.
            ports.peers().flush();
        }
        work += writer.flush(eventCount > 0 || dirty.count() > 0);
        MessageList deferred = output.sendOnceDurable();
        long coveringMark = writer.coveringMark();
        for (int i = 0; i < deferred.count(); i++) {
            if (!outbox.hold(
                    coveringMark,
                    deferred.destinationNodeId(i),
                    deferred.buffer(),
                    deferred.offset(i),
                    deferred.length(i))) {
                counters.increment(PipelineCounter.OUTBOX_FULL);
            }
            work++;
        }
        outbox.release(pendingSyncs.removedCount(), ports.peers());
        requests.onResults(output.reads());
        IdentityEventLogger.report(output, groups.config().nodeId());
        output.clear();
        return work;
    }

    @HotPath
    private void send(MessageList messages, int i) {
        if (!ports.peers()
                .send(messages.destinationNodeId(i), messages.buffer(), messages.offset(i), messages.length(i))) {
            counters.increment(PipelineCounter.SEND_FAILURES);
        }
    }

    /** Publishes the progress of each modified group to other threads and schedules its next tick. */
    @HotPath
    private void publishAndReschedule() {
        for (int i = 0; i < dirty.count(); i++) {
            int slot = dirty.get(i);
            groups.publish(slot);
            heartbeats.updateHibernation(slot);
            wheel.schedule(slot, groups.at(slot).group.nextDueNs());
        }
        if (dirty.count() > 0) {
            counters.add(PipelineCounter.VISITS, dirty.count());
            dirty.clear();
        }
    }

    @Override
    public String roleName() {
        return "consensus";
    }
}
