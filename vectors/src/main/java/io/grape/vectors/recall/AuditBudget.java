package io.grape.vectors.recall;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Limits the time of a node's audits. They always get a small share, and urgent ones also get some of the time in which the node is
 * idle. Elapsed time counts, so waiting for a disk does too. Not thread-safe.
 */
public final class AuditBudget {
    /** The share of the process's CPU time, or of one processor if it uses less. With the wake-ups, that stays below 2 %. */
    private static final double STEADY_SHARE = 0.0125;

    /** The share of one processor that an idle node adds. */
    private static final double IDLE_SHARE = 0.3;

    /** A node is idle while its other work takes less than this share of its processors. */
    private static final double MAX_IDLE_LOAD = 0.25;

    /** The kernel counts CPU time in ticks of 10 ms. */
    private static final long MIN_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long MAX_INSTALLMENT_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_SAVED_NS = TimeUnit.SECONDS.toNanos(1);

    private final NanoClock clock;
    private final LongSupplier processCpuNs;
    private final int processors;
    private long intervalStartNs;
    private long intervalStartCpuNs;
    private long auditedNs;
    private double steadyNs;
    private double idleNs;

    /** Creates a budget for a process with the given total CPU time and number of processors. */
    public AuditBudget(NanoClock clock, LongSupplier processCpuNs, int processors) {
        this.clock = clock;
        this.processCpuNs = processCpuNs;
        this.processors = processors;
        this.intervalStartNs = clock.nanoTime();
    }

    /** Returns a budget for this process. */
    public static AuditBudget ofProcess() {
        return new AuditBudget(
                SystemNanoClock.INSTANCE,
                () -> ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime(),
                Runtime.getRuntime().availableProcessors());
    }

    /** Returns whether an audit may start. If so, {@link #charge} must follow. */
    public boolean allows(boolean isUrgent) {
        long elapsedNs = clock.nanoTime() - intervalStartNs;
        if (elapsedNs >= MIN_INTERVAL_NS) {
            long cpuNs = processCpuNs.getAsLong();
            double load = (double) (cpuNs - intervalStartCpuNs - auditedNs) / elapsedNs;
            double share = STEADY_SHARE * Math.max(1, load);
            steadyNs = Math.min(steadyNs + share * elapsedNs, share * MAX_SAVED_NS);
            idleNs = load < MAX_IDLE_LOAD * processors
                    ? Math.min(idleNs + IDLE_SHARE * elapsedNs, IDLE_SHARE * MAX_SAVED_NS)
                    : Math.min(idleNs, 0);
            intervalStartNs += elapsedNs;
            intervalStartCpuNs = cpuNs;
            auditedNs = 0;
        }
        return steadyNs > 0 || (isUrgent && idleNs > 0);
    }

    public long nowNs() {
        return clock.nanoTime();
    }

    /**
     * Charges for an audit that has just ended, or for the rest of an earlier one. A long audit is paid in parts, each on a turn of
     * its column, so that it does not hold up the audits of others.
     *
     * @param elapsedNs the time that was just spent
     * @param owedNs what the column has yet to pay for earlier audits
     * @return what it owes now
     */
    public long charge(long elapsedNs, long owedNs) {
        long spentNs = Math.min(MAX_INSTALLMENT_NS, owedNs + elapsedNs);
        auditedNs += elapsedNs;
        if (steadyNs > 0) {
            steadyNs -= spentNs;
        } else {
            idleNs -= spentNs;
        }
        return owedNs + elapsedNs - spentNs;
    }
}
