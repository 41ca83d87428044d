package io.grape.durability.replica;

import com.lmax.disruptor.Sequence;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.CheckpointVerifier;
import io.grape.durability.checkpoint.MembershipTracker;
import io.grape.durability.snapshot.ApplyBarrier;
import io.grape.durability.snapshot.PreparedState;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.DamagedPoints;
import io.grape.store.state.StateMachine;
import io.grape.store.storage.Quarantine;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import org.agrona.concurrent.Agent;

/**
 * A replica's duty cycle on the apply thread. Snapshots, checkpoints and compaction need a stable state, so they run
 * between entries, and wait for an entry that takes several duty cycles.
 *
 * <p>Runs until the replica is quarantined, and quarantines it if it finds corruption.
 */
final class ReplicaAgent implements Agent {
    private final Agent applyAgent;
    private final int groupId;
    private final StateMachine machine;
    private final Quarantine quarantine;
    private final CheckpointStep.Listener stepListener;
    private final Sequence appliedIndex;
    private final ApplyBarrier barrier;
    private final MembershipTracker members;
    private final CheckpointVerifier verifier;
    private final StoreMaintenance maintenance;

    /** Stays set if applying throws, so that a partially applied entry is never checkpointed. */
    private boolean mayBeInconsistent;

    ReplicaAgent(
            Agent applyAgent,
            GroupCheckpoints.Setup setup,
            Sequence appliedIndex,
            ApplyBarrier barrier,
            MembershipTracker members,
            CheckpointVerifier verifier,
            StoreMaintenance maintenance) {
        this.applyAgent = applyAgent;
        this.groupId = setup.log().groupId();
        this.machine = setup.machine();
        this.quarantine = machine.quarantine();
        this.stepListener = setup.stepListener();
        this.appliedIndex = appliedIndex;
        this.barrier = barrier;
        this.members = members;
        this.verifier = verifier;
        this.maintenance = maintenance;
    }

    @Override
    public void onStart() {
        barrier.markStarted();
    }

    @Override
    public int doWork() throws Exception {
        if (quarantine.isActive()) {
            barrier.releaseLog();
            return 0;
        }
        try {
            return applyAndMaintain();
        } catch (DamagedPointException ex) {
            // Rejecting or skipping the entry would make its outcome depend on this disk.
            quarantine.enterForCorruptEntry("committed entry " + (appliedIndex.get() + 1) + " needs point "
                    + DamagedPoints.idOf(ex) + ", which is damaged: " + ex.getMessage());
            return 1;
        } catch (VectorsException ex) {
            if (ex.reason() != Reason.CORRUPT_FILE) {
                throw ex;
            }
            quarantine.enterIfCorrupt(verifier.diagnose(ex));
            return 1;
        } catch (FaultException ex) {
            // The metadata group cannot be rebuilt online.
            if (groupId == HostedGroups.METADATA) {
                throw ex;
            }
            if (ex.code() == ErrorCode.DATA_CORRUPT && ex.severity() == FaultException.Severity.FAIL_GROUP) {
                // The entry is unreadable or needs a damaged dropped collection. No part of it has been published.
                quarantine.enterForCorruptEntry(String.valueOf(ex.getMessage()));
            } else if (!quarantine.enterIfCorrupt(ex)) {
                throw ex;
            }
            return 1;
        }
    }

    private int applyAndMaintain() throws Exception {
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

    /** Replaces the replica's state with a snapshot that has been received, if there is one. Call between entries. */
    private void loadPendingSnapshot() {
        PreparedState snapshot = barrier.takePendingState();
        if (snapshot == null) {
            return;
        }
        CheckpointManifest manifest = snapshot.manifest();
        machine.load(manifest.index(), manifest.state(), snapshot.stores());
        members.reset(manifest.membership());
        // Publish the index last, because readers then assume that the snapshot is applied.
        appliedIndex.set(manifest.index());
        stepListener.reached(CheckpointStep.SWAPPED);
        maintenance.onSnapshotLoaded(appliedIndex.get());
    }

    /** Closes the stores of the pending snapshot, if there is one. */
    private void discardPendingSnapshot() {
        PreparedState unused = barrier.takePendingState();
        if (unused != null) {
            unused.close();
        }
    }

    @Override
    public void onClose() {
        maintenance.beginShutdown();
        if (barrier.isStopRequested()) {
            machine.stores().discardAll();
            discardPendingSnapshot();
            barrier.acknowledgeStop();
        } else if (quarantine.isActive()) {
            discardPendingSnapshot();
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
