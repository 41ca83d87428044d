package io.grape.node;

import io.grape.cluster.monitor.ThreadTimes;
import io.grape.vectors.priority.ScheduledThread;
import io.grape.vectors.priority.ScheduledThread.Times;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lends the JVM's second compiler the priority of the threads that go first while they keep it from the processors.
 *
 * <p>They go first because they mostly sleep. Where they do not, that is often for want of the very code that the compiler waits to make: an inversion of priorities, which
 * lasts as long as the load. A loan ends after some seconds, so that a compiler that is merely busy stays behind them. So does one that waits for the compilers of other
 * processes while the threads of its own have little to do: nothing that it makes would be worth their waiting. Thread: that of the upkeep.
 */
final class CompilerShare implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger(CompilerShare.class);

    /** Its name is cut to what the system knows of it. */
    private static final String SECOND_COMPILER = "C2 CompilerThre";

    private static final long LOOK_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LOAN_NS = TimeUnit.SECONDS.toNanos(3);

    /** So many times as long as it runs a thread waits beside one whose nice value is lower by 10. */
    private static final int STARVED = 9;

    /** Threads that go first are busy if together they have more than one part in so many of a core. */
    private static final int BUSY = 4;

    private static final List<String> FIRST_ROLES = List.of("pipeline", "apply", "query");

    private final Function<String, @Nullable Thread> threads;
    private long firstBeforeNs;
    private @Nullable ScheduledThread compiler;
    private Times before = new Times(0, 0);
    private long lookedNs;
    private boolean isLent;

    /** @param threads of the node by the roles of their agents; null for one that does not run yet */
    CompilerShare(Function<String, @Nullable Thread> threads) {
        this.threads = threads;
    }

    @Override
    public void onStart() {
        lookedNs = System.nanoTime();
        try {
            compiler = ScheduledThread.named(SECOND_COMPILER).orElse(null);
        } catch (IOException ex) {
            giveUp(ex.toString());
        }
    }

    @Override
    public int doWork() {
        long nowNs = System.nanoTime();
        if (compiler != null && nowNs - lookedNs >= (isLent ? LOAN_NS : LOOK_NS)) {
            try {
                look(compiler, nowNs - lookedNs);
            } catch (IOException ex) {
                giveUp(ex.toString());
            }
            lookedNs = nowNs;
        }
        return 0;
    }

    private void look(ScheduledThread watched, long passedNs) throws IOException {
        Times now = watched.times();
        long firstNs = firstRanNs();
        if (isLent) {
            isLent = !watched.nice(0);
        } else if (isStarved(before, now, passedNs) && areBusy(firstNs - firstBeforeNs, passedNs)) {
            isLent = watched.nice(NodeThreads.FIRST);
            if (!isLent) {
                giveUp("no thread may go first");
            }
        }
        before = now;
        firstBeforeNs = firstNs;
    }

    private long firstRanNs() {
        long sumNs = 0;
        for (String role : FIRST_ROLES) {
            sumNs += ThreadTimes.cpuNs(threads.apply(role));
        }
        return sumNs;
    }

    /** Whether threads that ran for so long between two looks would gain much by better code. */
    static boolean areBusy(long ranNs, long passedNs) {
        return ranNs > passedNs / BUSY;
    }

    /** Whether a thread waited for a processor most of the time between two looks, and hardly had one. */
    static boolean isStarved(Times before, Times now, long passedNs) {
        long waitedNs = now.waitedNs() - before.waitedNs();
        return waitedNs > passedNs / 2 && waitedNs > STARVED * (now.ranNs() - before.ranNs());
    }

    private void giveUp(String why) {
        LOG.debug("the second compiler keeps its priority: {}", why);
        onClose();
    }

    @Override
    public void onClose() {
        if (compiler != null && isLent) {
            isLent = !compiler.nice(0);
        }
        CloseHelper.close(compiler);
        compiler = null;
    }

    @Override
    public String roleName() {
        return "compiler-share";
    }
}
