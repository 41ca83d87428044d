package io.grape.raft.pipeline;

import io.grape.platform.HotPath;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.Role;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Transfers leadership of all of a pipeline's groups before a clean shutdown. Each successor campaigns immediately,
 * so clients do not wait for an election timeout. See Ongaro's thesis, section 3.10.
 *
 * <p>Any thread may request the transfer and wait for it; the pipeline thread performs it. The request stays in
 * effect, so a regained leadership is transferred again.
 */
public final class ShutdownLeaderTransfer {
    private final CountDownLatch done = new CountDownLatch(1);
    private volatile boolean requested;

    ShutdownLeaderTransfer() {}

    /** Requests the transfer of all leaderships. */
    public void request() {
        requested = true;
    }

    /**
     * Waits until no transferable leadership remains.
     *
     * @return false if the timeout elapsed first
     */
    public boolean await(long timeoutNs) throws InterruptedException {
        return done.await(timeoutNs, TimeUnit.NANOSECONDS);
    }

    /** Starts any requested transfers and marks the affected groups dirty. Pipeline thread only. */
    @HotPath
    void poll(GroupTable groups, SlotSet dirty, long nowNs) {
        if (!requested) {
            return;
        }
        boolean transferPending = false;
        for (int slot = 0; slot < groups.count(); slot++) {
            RaftGroup group = groups.at(slot).group;
            if (group.role() == Role.LEADER
                    && (group.isTransferring() || group.transferLeadership(RaftGroup.NO_NODE, nowNs))) {
                transferPending = true;
                dirty.add(slot);
            }
        }
        if (!transferPending) {
            done.countDown();
        }
    }
}
