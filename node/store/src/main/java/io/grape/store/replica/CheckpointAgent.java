package io.grape.store.replica;

import io.grape.store.checkpoint.StateCapture;
import io.grape.store.compaction.RetiredStores;
import io.grape.store.snapshot.PreparedState;
import io.grape.store.checkpoint.MembershipTracker;
import io.grape.store.checkpoint.DamageTracker;
import io.grape.store.compaction.CompactionScheduler;
import io.grape.store.checkpoint.Checkpointer;
import io.grape.store.checkpoint.CheckpointVerifier;
import io.grape.store.checkpoint.CheckpointStep;
import io.grape.store.checkpoint.CheckpointPolicy;
import io.grape.store.checkpoint.CheckpointManifest;
import io.grape.store.checkpoint.Checkpoint;
import io.grape.store.snapshot.ApplyBarrier;
import com.lmax.disruptor.Sequence;
import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.journal.GroupLog;
import io.grape.store.request.DamagedPoints;
import io.grape.store.state.PlaceholderStore;
import io.grape.store.state.StateMachine;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Wraps the apply agent. Between duty cycles it captures checkpoints, installs snapshots and advances store
 * compaction.
 *
 * <p>Runs on the apply thread, because these operations need a stable state. For the same reason, they wait for an
 * entry that takes several duty cycles.
 */
final class CheckpointAgent implements Agent {
    private final Agent applyAgent;
    private final StateMachine machine;
    private final MembershipTracker members;
    private final GroupLog log;
    private final Sequence appliedIndex;
    private final Checkpointer checkpointer;
    private final CompactionScheduler compactions;
    private final RetiredStores retiredStores;
    private final ApplyBarrier barrier;
    private final CheckpointPolicy policy;
    private final LongSupplier journalPosition;
    private final NanoClock clock;
    private final CheckpointStep.Listener stepListener;
    private final CheckpointVerifier verifier;
    private final DamageTracker damage;

    private long lastIndex;
    private long lastTimeAdvances;
    private long lastJournalPosition;
    private long lastCaptureNs;
    private boolean applying;

    /** Whether a checkpoint must delete store files or record damage, even if no entry has been applied. */
    private boolean haveFilesChanged;

    CheckpointAgent(
            Agent applyAgent,
            StateMachine machine,
            MembershipTracker members,
            GroupLog log,
            Sequence appliedIndex,
            Checkpointer checkpointer,
            CompactionScheduler compactions,
            RetiredStores retiredStores,
            CheckpointPolicy policy,
            LongSupplier journalPosition,
            NanoClock clock,
            CheckpointStep.Listener stepListener,
            CheckpointVerifier verifier,
            DamageTracker damage) {
        this.damage = damage;
        this.compactions = compactions;
        this.retiredStores = retiredStores;
        this.applyAgent = applyAgent;
        this.machine = machine;
        this.members = members;
        this.log = log;
        this.appliedIndex = appliedIndex;
        this.checkpointer = checkpointer;
        this.barrier = checkpointer.barrier();
        this.policy = policy;
        this.journalPosition = journalPosition;
        this.clock = clock;
        this.stepListener = stepListener;
        this.verifier = verifier;
        this.lastIndex = appliedIndex.get();
        this.lastTimeAdvances = machine.timeAdvances();
        this.lastJournalPosition = journalPosition.getAsLong();
        this.lastCaptureNs = clock.nanoTime();
    }

    @Override
    public void onStart() {
        barrier.markStarted();
    }

    @Override
    public int doWork() throws Exception {
        if (machine.quarantine().isActive()) {
            barrier.releaseLog();
            return 0;
        }
        try {
            return runCycle();
        } catch (DamagedPointException ex) {
            // Rejecting or skipping the entry would make its outcome depend on this disk.
            machine.quarantine()
                    .enterForCorruptEntry("committed entry " + (appliedIndex.get() + 1) + " needs point "
                            + DamagedPoints.idOf(ex) + ", which is damaged: " + ex.getMessage());
            return 1;
        } catch (VectorsException ex) {
            if (ex.reason() != Reason.CORRUPT_FILE) {
                throw ex;
            }
            machine.quarantine().enterIfCorrupt(verifier.diagnose(ex));
            return 1;
        } catch (FaultException ex) {
            // The metadata group cannot be rebuilt online.
            if (log.groupId() == Checkpointer.METADATA_GROUP) {
                throw ex;
            }
            if (ex.code() == ErrorCode.DATA_CORRUPT && ex.severity() == FaultException.Severity.FAIL_GROUP) {
                // Only the log uses this severity, and it fails before any part of the entry is applied.
                machine.quarantine().enterForCorruptEntry(String.valueOf(ex.getMessage()));
            } else if (!machine.quarantine().enterIfCorrupt(ex)) {
                throw ex;
            }
            return 1;
        }
    }

    /** Hands the stores of a deleted replica to the threads that close them once their readers have finished. */
    private void discardStores() {
        machine.storesById().values().forEach(retiredStores::discard);
        discardPendingSnapshot();
        barrier.acknowledgeStop();
    }

    private int runCycle() throws Exception {
        if (!machine.isApplying()) {
            if (barrier.shouldPause()) {
                return 0;
            }
            installPendingSnapshot();
        }
        // Stays set if applying throws, so that a partially applied entry is never checkpointed.
        applying = true;
        int work = applyAgent.doWork();
        applying = false;
        if (machine.isApplying()) {
            return work;
        }
        haveFilesChanged |= retiredStores.poll() > 0;
        haveFilesChanged |= compactions.takeCheckpointRequest();
        haveFilesChanged |= damage.takeCheckpointRequest();
        return work + compactions.doWork() + captureIfDue();
    }

    private int captureIfDue() {
        long index = appliedIndex.get();
        long nowNs = clock.nanoTime();
        long entries = index - lastIndex;
        if (entries == 0 && nowNs - lastCaptureNs >= policy.intervalNs()) {
            // Restart the interval. Otherwise all groups would checkpoint together on the first write after an idle
            // period.
            lastCaptureNs = nowNs;
        }
        long bytes = journalPosition.getAsLong() - lastJournalPosition;
        boolean isRequested = haveFilesChanged || (checkpointer.isRequested() && index > checkpointer.newestIndex());
        boolean due = isRequested || policy.isDue(entries, bytes, nowNs - lastCaptureNs);
        // Wait for retired stores to close. This checkpoint could not delete their files, and there may be no later
        // one.
        if (!due || !checkpointer.isIdle() || !retiredStores.isEmpty()) {
            return 0;
        }
        if (onlyTimeAdvanced(entries) && !isRequested && !policy.exceedsLogLimit(entries, bytes)) {
            // Indexing may have progressed even without new writes.
            StateCapture.requestIndexCheckpoints(machine);
            lastCaptureNs = nowNs;
        } else {
            capture(index, nowNs);
        }
        return 1;
    }

    /**
     * Returns whether the last checkpoint succeeded and only {@code TimeAdvance} entries follow it. They are cheap to
     * replay, so idle groups need not sync their files.
     */
    private boolean onlyTimeAdvanced(long entries) {
        return entries == machine.timeAdvances() - lastTimeAdvances && checkpointer.newestIndex() >= lastIndex;
    }

    private long termAt(long index) {
        Checkpoint newest = checkpointer.newest();
        if (newest != null && newest.index() == index) {
            // The log may have been compacted up to this entry.
            return newest.manifest().term();
        }
        return log.readTerm(index);
    }

    private void capture(long index, long nowNs) {
        haveFilesChanged = false;
        StateCapture capture = StateCapture.of(machine, log.groupId(), index, termAt(index), members.membership());
        lastIndex = index;
        lastTimeAdvances = machine.timeAdvances();
        lastJournalPosition = journalPosition.getAsLong();
        lastCaptureNs = nowNs;
        checkpointer.counters().recordCapture(clock.nanoTime() - nowNs);
        checkpointer.submit(capture);
    }

    private void installPendingSnapshot() {
        PreparedState snapshot = barrier.takePendingState();
        if (snapshot != null) {
            swapState(snapshot);
        }
    }

    private void discardPendingSnapshot() {
        PreparedState unused = barrier.takePendingState();
        if (unused != null) {
            unused.close();
        }
    }

    private void swapState(PreparedState snapshot) {
        CheckpointManifest manifest = snapshot.manifest();
        compactions.abort();
        machine.load(
                manifest.index(),
                manifest.state(),
                id -> snapshot.stores().getOrDefault(id, PlaceholderStore.INSTANCE));
        members.reset(manifest.membership());
        lastIndex = manifest.index();
        lastTimeAdvances = machine.timeAdvances();
        lastCaptureNs = clock.nanoTime();
        // Publish the index last, because readers then assume that the snapshot is applied.
        appliedIndex.set(manifest.index());
        stepListener.reached(CheckpointStep.SWAPPED);
    }

    /** Takes a final checkpoint on clean shutdown if any entries were applied since the last one. */
    @Override
    public void onClose() {
        checkpointer.beginShutdown();
        compactions.abort();
        if (barrier.isStopRequested()) {
            discardStores();
            return;
        }
        if (machine.quarantine().isActive()) {
            discardPendingSnapshot();
            return;
        }
        if (!applying && machine.isApplying()) {
            while (machine.isApplying()) {
                machine.resume();
            }
            appliedIndex.incrementAndGet();
        }
        if (applying || barrier.shouldPause()) {
            return;
        }
        // If a snapshot is pending, the log was already reset and the old state can no longer be checkpointed.
        installPendingSnapshot();
        retiredStores.awaitAll();
        long index = appliedIndex.get();
        if (index > lastIndex) {
            capture(index, clock.nanoTime());
        }
    }

    @Override
    public String roleName() {
        return applyAgent.roleName();
    }
}
