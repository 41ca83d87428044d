package io.grape.store.checkpoint;

import com.lmax.disruptor.Sequence;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.LogEntry;
import io.grape.store.state.NoStore;
import io.grape.store.state.StateMachine;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Wraps the apply agent. Between duty cycles it captures checkpoints, installs snapshots and advances store
 * compaction.
 *
 * <p>Runs on the apply thread, because these operations need a stable state.
 */
final class CheckpointAgent implements Agent {
    private final Agent apply;
    private final StateMachine machine;
    private final MembershipTracker members;
    private final GroupLog log;
    private final Sequence applied;
    private final Checkpointer checkpointer;
    private final StoreRenewals renewals;
    private final LeavingStores leaving;
    private final ApplyHold hold;
    private final CheckpointPolicy policy;
    private final LongSupplier journalPosition;
    private final NanoClock clock;
    private final CheckpointStep.Listener steps;
    private final CheckpointVerifier verification;
    private final LogEntry entry = new LogEntry();
    private long lastIndex;
    private long lastTimeAdvances;
    private long lastPosition;
    private long lastNs;
    private boolean applying;

    CheckpointAgent(
            Agent apply,
            StateMachine machine, MembershipTracker members, GroupLog log, Sequence applied,
            Checkpointer checkpointer,
            StoreRenewals renewals,
            LeavingStores leaving,
            CheckpointPolicy policy,
            LongSupplier journalPosition,
            NanoClock clock,
            CheckpointStep.Listener steps,
            CheckpointVerifier verification) {
        this.renewals = renewals;
        this.leaving = leaving;
        this.apply = apply;
        this.machine = machine;
        this.members = members;
        this.log = log;
        this.applied = applied;
        this.checkpointer = checkpointer;
        this.hold = checkpointer.hold();
        this.policy = policy;
        this.journalPosition = journalPosition;
        this.clock = clock;
        this.steps = steps;
        this.verification = verification;
        this.lastIndex = applied.get();
        this.lastTimeAdvances = machine.timeAdvances();
        this.lastPosition = journalPosition.getAsLong();
        this.lastNs = clock.nanoTime();
    }

    @Override
    public int doWork() throws Exception {
        if (hold.mustHold()) {
            return 0;
        }
        takeArrived();
        // Stays set if applying throws, so that a partially applied entry is never checkpointed.
        applying = true;
        int work = apply();
        applying = false;
        if (leaving.poll() > 0) {
            // The files of a retired store are deleted by the next checkpoint, so request one to free the space.
            checkpointer.request();
        }
        return work + renewals.doWork() + captureIfDue();
    }

    private int apply() throws Exception {
        try {
            return apply.doWork();
        } catch (VectorsException ex) {
            if (ex.reason() == Reason.CORRUPT_FILE) {
                throw verification.blame(ex);
            }
            throw ex;
        }
    }

    private int captureIfDue() {
        long index = applied.get();
        long nowNs = clock.nanoTime();
        long entries = index - lastIndex;
        if (entries == 0 && nowNs - lastNs >= policy.intervalNs()) {
            // Restart the interval. Otherwise all groups would checkpoint together on the first write after an idle
            // period.
            lastNs = nowNs;
        }
        long bytes = journalPosition.getAsLong() - lastPosition;
        boolean isWanted = checkpointer.isRequested() && index > checkpointer.newestIndex();
        boolean due = isWanted || policy.isDue(entries, bytes, nowNs - lastNs);
        // Wait for retired stores to close. This checkpoint could not delete their files, and there may be no later
        // one.
        if (!due || !checkpointer.isIdle() || !leaving.isEmpty()) {
            return 0;
        }
        if (isAllSavedButTime(entries) && !isWanted && !policy.isLong(entries, bytes)) {
            // Indexing may have progressed even without new writes.
            StateCapture.requestGraphs(machine);
            lastNs = nowNs;
        } else {
            capture(index, nowNs);
        }
        return 1;
    }

    /**
     * Returns whether the last checkpoint succeeded and only {@code TimeAdvance} entries follow it. They are cheap to
     * replay, so idle groups need not sync their files.
     */
    private boolean isAllSavedButTime(long entries) {
        return entries == machine.timeAdvances() - lastTimeAdvances && checkpointer.newestIndex() >= lastIndex;
    }

    private void capture(long index, long nowNs) {
        log.read(index, entry);
        StateCapture capture = StateCapture.of(
                machine,
                log.groupId(),
                index,
                entry.term(),
                members.membership());
        lastIndex = index;
        lastTimeAdvances = machine.timeAdvances();
        lastPosition = journalPosition.getAsLong();
        lastNs = nowNs;
        checkpointer.counters().captured(clock.nanoTime() - nowNs);
        checkpointer.submit(capture);
    }

    private void takeArrived() {
        PreparedState arrived = hold.take();
        if (arrived != null) {
            swap(arrived);
        }
    }

    private void swap(PreparedState arrived) {
        CheckpointManifest manifest = arrived.manifest();
        renewals.giveUp();
        machine
                .load(manifest.index(), manifest.state(), id -> arrived.stores().getOrDefault(id, NoStore.INSTANCE));
        members.reset(manifest.membership());
        lastIndex = manifest.index();
        lastTimeAdvances = machine.timeAdvances();
        lastNs = clock.nanoTime();
        // Publish the index last, because readers then assume that the snapshot is applied.
        applied.set(manifest.index());
        steps.reached(CheckpointStep.SWAPPED);
    }

    /** Takes a final checkpoint on clean shutdown if any entries were applied since the last one. */
    @Override
    public void onClose() {
        checkpointer.hurry();
        renewals.giveUp();
        if (applying || hold.mustHold()) {
            return;
        }
        // If a snapshot is pending, the log was already reset and the old state can no longer be checkpointed.
        takeArrived();
        leaving.awaitAll();
        long index = applied.get();
        if (index > lastIndex) {
            capture(index, clock.nanoTime());
        }
    }

    @Override
    public String roleName() {
        return apply.roleName();
    }
}
