package io.grape.store.replica;

import com.lmax.disruptor.Sequence;
import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.checkpoint.CheckpointVerifier;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.DamagedPoints;
import io.grape.store.snapshot.ApplyBarrier;
import io.grape.store.storage.Quarantine;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import org.agrona.concurrent.Agent;

/** Runs a replica's apply agent until the replica is quarantined, and quarantines it if the agent finds corruption. */
final class QuarantineGuard implements Agent {
    private final Agent delegate;
    private final int groupId;
    private final Quarantine quarantine;
    private final Sequence appliedIndex;
    private final ApplyBarrier barrier;
    private final CheckpointVerifier verifier;

    QuarantineGuard(
            Agent delegate,
            int groupId,
            Quarantine quarantine,
            Sequence appliedIndex,
            ApplyBarrier barrier,
            CheckpointVerifier verifier) {
        this.delegate = delegate;
        this.groupId = groupId;
        this.quarantine = quarantine;
        this.appliedIndex = appliedIndex;
        this.barrier = barrier;
        this.verifier = verifier;
    }

    @Override
    public void onStart() {
        delegate.onStart();
    }

    @Override
    public int doWork() throws Exception {
        if (quarantine.isActive()) {
            barrier.releaseLog();
            return 0;
        }
        try {
            return delegate.doWork();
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

    @Override
    public void onClose() {
        delegate.onClose();
    }

    @Override
    public String roleName() {
        return delegate.roleName();
    }
}
