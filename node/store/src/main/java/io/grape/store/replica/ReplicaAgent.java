package io.grape.store.replica;

import com.lmax.disruptor.Sequence;
import io.grape.store.snapshot.ApplyBarrier;
import io.grape.store.snapshot.SnapshotLoader;
import io.grape.store.state.StateMachine;
import org.agrona.concurrent.Agent;

/**
 * A replica's duty cycle on the apply thread. Snapshots, checkpoints and compaction need a stable state, so they run
 * between entries, and wait for an entry that takes several duty cycles.
 */
final class ReplicaAgent implements Agent {
    private final Agent applyAgent;
    private final StateMachine machine;
    private final Sequence appliedIndex;
    private final ApplyBarrier barrier;
    private final SnapshotLoader snapshots;
    private final StoreMaintenance maintenance;

    /** Stays set if applying throws, so that a partially applied entry is never checkpointed. */
    private boolean mayBeInconsistent;

    ReplicaAgent(
            Agent applyAgent,
            StateMachine machine,
            Sequence appliedIndex,
            ApplyBarrier barrier,
            SnapshotLoader snapshots,
            StoreMaintenance maintenance) {
        this.applyAgent = applyAgent;
        this.machine = machine;
        this.appliedIndex = appliedIndex;
        this.barrier = barrier;
        this.snapshots = snapshots;
        this.maintenance = maintenance;
    }

    @Override
    public void onStart() {
        barrier.markStarted();
    }

    @Override
    public int doWork() throws Exception {
        if (!machine.isApplying()) {
            if (barrier.shouldPause()) {
                return 0;
            }
            loadPendingSnapshot();
        }
        mayBeInconsistent = true;
        int work = applyAgent.doWork();
        mayBeInconsistent = false;
        return machine.isApplying() ? work : work + maintenance.doWork(appliedIndex.get());
    }

    private void loadPendingSnapshot() {
        if (snapshots.loadPending()) {
            maintenance.onSnapshotLoaded(appliedIndex.get());
        }
    }

    @Override
    public void onClose() {
        maintenance.beginShutdown();
        if (barrier.isStopRequested()) {
            machine.stores().discardAll();
            snapshots.discardPending();
            barrier.acknowledgeStop();
        } else if (machine.quarantine().isActive()) {
            snapshots.discardPending();
        } else if (!mayBeInconsistent) {
            shutDownCleanly();
        }
    }

    private void shutDownCleanly() {
        if (machine.isApplying()) {
            while (machine.isApplying()) {
                machine.resume();
            }
            appliedIndex.incrementAndGet();
        }
        if (!barrier.shouldPause()) {
            // If a snapshot is pending, the log was already reset and the old state can no longer be checkpointed.
            loadPendingSnapshot();
            maintenance.takeFinalCheckpoint(appliedIndex.get());
        }
    }

    @Override
    public String roleName() {
        return applyAgent.roleName();
    }
}
