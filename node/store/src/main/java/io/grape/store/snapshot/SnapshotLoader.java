package io.grape.store.snapshot;

import com.lmax.disruptor.Sequence;
import io.grape.store.checkpoint.CheckpointManifest;
import io.grape.store.checkpoint.CheckpointStep;
import io.grape.store.checkpoint.MembershipTracker;
import io.grape.store.state.StateMachine;

/** Replaces a replica's state with a snapshot that has been received. Call on the apply thread, between entries. */
public final class SnapshotLoader {
    private final ApplyBarrier barrier;
    private final StateMachine machine;
    private final MembershipTracker members;
    private final Sequence appliedIndex;
    private final CheckpointStep.Listener stepListener;

    /** Creates a loader for the snapshots that pass the barrier. */
    public SnapshotLoader(
            ApplyBarrier barrier,
            StateMachine machine,
            MembershipTracker members,
            Sequence appliedIndex,
            CheckpointStep.Listener stepListener) {
        this.barrier = barrier;
        this.machine = machine;
        this.members = members;
        this.appliedIndex = appliedIndex;
        this.stepListener = stepListener;
    }

    /** Loads the pending snapshot, and returns whether there was one. */
    public boolean loadPending() {
        PreparedState snapshot = barrier.takePendingState();
        if (snapshot == null) {
            return false;
        }
        CheckpointManifest manifest = snapshot.manifest();
        machine.load(manifest.index(), manifest.state(), snapshot.stores());
        members.reset(manifest.membership());
        // Publish the index last, because readers then assume that the snapshot is applied.
        appliedIndex.set(manifest.index());
        stepListener.reached(CheckpointStep.SWAPPED);
        return true;
    }

    /** Closes the stores of the pending snapshot, if there is one. */
    public void discardPending() {
        PreparedState unused = barrier.takePendingState();
        if (unused != null) {
            unused.close();
        }
    }
}
