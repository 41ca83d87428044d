package io.grape.durability.checkpoint;

import io.grape.raft.journal.GroupLog;
import io.grape.store.state.StateMachine;
import java.util.function.LongSupplier;
import org.agrona.concurrent.NanoClock;

/** Decides when a replica takes a checkpoint, and captures its state. Call on the apply thread, between entries. */
public final class CheckpointScheduler {
    private final StateMachine machine;
    private final MembershipTracker members;
    private final GroupLog log;
    private final Checkpointer checkpointer;
    private final CheckpointPolicy policy;
    private final LongSupplier journalPosition;
    private final NanoClock clock;
    private final RestartWork work;
    private long lastIndex;
    private long lastTimeAdvances;
    private long lastJournalPosition;
    private long lastCaptureNs;
    private boolean haveFilesChanged;

    /** Creates a scheduler for a state machine that is at the newest checkpoint. */
    public CheckpointScheduler(
            StateMachine machine,
            MembershipTracker members,
            GroupLog log,
            Checkpointer checkpointer,
            CheckpointPolicy policy,
            LongSupplier journalPosition,
            NanoClock clock) {
        this.machine = machine;
        this.members = members;
        this.log = log;
        this.checkpointer = checkpointer;
        this.policy = policy;
        this.journalPosition = journalPosition;
        this.clock = clock;
        this.work = new RestartWork(machine);
        this.lastJournalPosition = journalPosition.getAsLong();
        onLoaded(checkpointer.newestIndex());
    }

    /** Measures the next interval from the checkpoint or snapshot that the state machine has just loaded. */
    public void onLoaded(long index) {
        lastIndex = index;
        lastTimeAdvances = machine.timeAdvances();
        lastCaptureNs = clock.nanoTime();
        work.onLoaded(lastCaptureNs);
    }

    /** Makes a checkpoint due even if no entry has been applied, so that it deletes store files or records damage. */
    public void onFilesChanged() {
        haveFilesChanged = true;
    }

    /** Stops throttling the checkpoints that are being written. */
    public void beginShutdown() {
        checkpointer.beginShutdown();
    }

    /** Takes a checkpoint if any entries were applied since the last one. */
    public void captureIfChanged(long index) {
        if (index > lastIndex) {
            capture(index, clock.nanoTime());
        }
    }

    /** Takes a checkpoint at the applied index if one is due, and returns the amount of work done. */
    public int captureIfDue(long index) {
        long nowNs = clock.nanoTime();
        work.poll(nowNs);
        if (!checkpointer.isIdle()) {
            return 0;
        }
        if (haveFilesChanged || (checkpointer.isRequested() && index > checkpointer.newestIndex())) {
            capture(index, nowNs);
            return 1;
        }
        long elapsedNs = nowNs - lastCaptureNs;
        if (elapsedNs < policy.minIntervalNs()) {
            return 0;
        }
        long entries = index - lastIndex;
        long bytes = journalPosition.getAsLong() - lastJournalPosition;
        if (entries == 0 || (onlyTimeAdvanced(entries) && !policy.exceedsLogLimit(entries, bytes))) {
            checkpointIndexesIfDue(nowNs);
            return 0;
        }
        double progress = Math.max(work.progress(), policy.progress(entries, bytes, elapsedNs));
        CheckpointTurns turns = members.turns();
        boolean hasTurn = policy.allowsTurns() && turns.hasTurn(lastIndex, index, progress);
        if (progress < 1 && !hasTurn) {
            return 0;
        }
        capture(index, nowNs);
        return 1;
    }

    /**
     * Saves the graphs that have changed without new writes. Also restarts the interval, or all groups would checkpoint
     * together on the first write after an idle period.
     */
    private void checkpointIndexesIfDue(long nowNs) {
        if (work.progress() >= 1 || nowNs - lastCaptureNs >= policy.intervalNs()) {
            StateCapture.requestIndexCheckpoints(machine);
            work.onCheckpoint();
            lastCaptureNs = nowNs;
        }
    }

    /**
     * Returns whether the last checkpoint succeeded and only clock entries follow it. They are cheap to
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
        work.onCheckpoint();
        StateCapture capture = StateCapture.of(machine, log.groupId(), index, termAt(index), members.membership());
        lastIndex = index;
        lastTimeAdvances = machine.timeAdvances();
        lastJournalPosition = journalPosition.getAsLong();
        lastCaptureNs = nowNs;
        long maxStallNs = checkpointer.counters().get(CheckpointCounter.MAX_STALL_NS);
        checkpointer.counters().set(CheckpointCounter.MAX_STALL_NS, Math.max(maxStallNs, clock.nanoTime() - nowNs));
        checkpointer.submit(capture, machine.stores().history().capture(index));
    }
}
