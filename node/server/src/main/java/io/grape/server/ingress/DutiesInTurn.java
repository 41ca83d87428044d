package io.grape.server.ingress;

import io.grape.cluster.InboundDuty;
import io.grape.platform.HotPath;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Polls infrequent per-group tasks in round-robin batches. With thousands of groups, polling every task on every duty
 * cycle would dominate an idle node's CPU usage. Not thread-safe.
 */
final class DutiesInTurn implements InboundDuty {
    /** Maximum number of tasks polled per call. */
    static final int A_TURN = 32;

    /** Minimum interval between batches if there is more than one, because each wakeup causes several duty cycles. */
    static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final InboundDuty[] duties;
    private int next;
    private long lookedNs;

    DutiesInTurn(List<InboundDuty> duties) {
        this.duties = duties.toArray(InboundDuty[]::new);
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        if (duties.length > A_TURN && nowNs - lookedNs < PAUSE_NS) {
            return 0;
        }
        lookedNs = nowNs;
        int work = 0;
        int count = Math.min(A_TURN, duties.length);
        for (int i = 0; i < count; i++) {
            work += duties[next].doWork(nowNs);
            next = next + 1 == duties.length ? 0 : next + 1;
        }
        return work;
    }
}
