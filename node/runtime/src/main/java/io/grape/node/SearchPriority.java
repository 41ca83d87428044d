package io.grape.node;

import io.grape.platform.HotPath;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * The nice value of the thread that searches, by how much of a core it takes.
 *
 * <p>A thread of consensus that has to wait does more in its next turn for the same price. A search costs what it costs: if the fair share of its thread is
 * a little less than the searches need, they queue without end (docs/adr/0090-searches-that-queue.md). So while it needs little it goes before all that go first. Once
 * it is busy it is one of them, because it would keep writes from the core; and behind them while its kernels are not compiled, because it would do the same to the compilers.
 *
 * <p>Thread: the one that searches.
 */
final class SearchPriority {
    /** Four times the share of a thread that goes first. */
    static final int LIGHT = -16;

    static final int BUSY = NodeThreads.FIRST;
    static final int BUSY_AND_COLD = -5;
    static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Of a core, from which on it is busy. */
    private static final int BUSY_PERCENT = 40;

    /** Below which it is light again: lower, because a busy one gets less of the core for having stepped back. */
    private static final int LIGHT_PERCENT = 25;

    private final LongSupplier cpuNs;
    private final BooleanSupplier isWarm;
    private final IntPredicate nice;
    private long lookedNs;
    private long ranNs;
    private int wanted;

    /**
     * @param cpuNs  processor time of the thread, which is about to begin
     * @param isWarm whether the kernels are compiled
     * @param nice   gives the thread the value of its process and so many steps, and tells whether that was allowed
     */
    SearchPriority(LongSupplier cpuNs, BooleanSupplier isWarm, IntPredicate nice) {
        this.cpuNs = cpuNs;
        this.isWarm = isWarm;
        this.nice = nice;
    }

    void onStart(long nowNs) {
        lookedNs = nowNs;
        ask(LIGHT);
    }

    /** Between two turns. */
    @HotPath
    void onTurn(long nowNs) {
        if (nowNs - lookedNs >= LOOK_NS) {
            look(nowNs);
        }
    }

    private void look(long nowNs) {
        long ranByNowNs = cpuNs.getAsLong();
        long percent = 100 * (ranByNowNs - ranNs) / (nowNs - lookedNs);
        ranNs = ranByNowNs;
        lookedNs = nowNs;
        int due = percent < (wanted == LIGHT ? BUSY_PERCENT : LIGHT_PERCENT) ? LIGHT : whenBusy();
        if (due != wanted) {
            ask(due);
        }
    }

    private int whenBusy() {
        return isWarm.getAsBoolean() ? BUSY : BUSY_AND_COLD;
    }

    /** An operator may have allowed no more than the others have. */
    private void ask(int steps) {
        wanted = steps;
        if (!nice.test(steps) && steps == LIGHT) {
            boolean _ = nice.test(BUSY);
        }
    }
}
