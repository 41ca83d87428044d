package io.grape.server.ingress;

import io.grape.cluster.InboundDuty;
import io.grape.platform.HotPath;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Duties of many groups that are due every few seconds: some have their turn now, the others next. A thousand idle groups would
 * otherwise cost three thousand looks each time, more than all else that an idle node does.
 */
final class DutiesInTurn implements InboundDuty {
    /** Duties that are looked at at a time. */
    static final int A_TURN = 32;

    /** Between two times if there are more: an agent has several turns for each thing that wakes it. */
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
