package io.grape.raft.pipeline;

import com.lmax.disruptor.Sequence;
import io.grape.platform.HotPath;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.LogEntry;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Applies one group's committed entries in log order, reading them directly from the mapped journal.
 *
 * <p>The agent gates on the group's published commit index and publishes its applied index. Both are Disruptor
 * sequences, so an entry's bytes and position are visible before its index is. Each duty cycle is limited by a
 * {@link Budget}, and a long entry advances by one slice per cycle. Runs on a dedicated or shared agent thread.
 */
public final class ApplyAgent implements Agent {
    /**
     * Limits the work done for one group per duty cycle. Applying an entry takes from a microsecond to milliseconds,
     * so a count alone would not stop a replica that is catching up from starving other groups.
     *
     * @param maxEntries maximum number of entries
     * @param maxDurationNs elapsed time after which no further entry is started
     * @param clock monotonic clock
     */
    public record Budget(int maxEntries, long maxDurationNs, NanoClock clock) {
        /** Returns a budget with an entry limit and no time limit. */
        public static Budget of(int maxEntries) {
            return new Budget(maxEntries, Long.MAX_VALUE, () -> 0);
        }
    }

    private final GroupLog log;
    private final Sequence published;
    private final Sequence applied;
    private final EntryApplier applier;
    private final Budget budget;
    private final LogEntry entry = new LogEntry();

    /**
     * Creates an agent for a single group.
     *
     * @param log the group's log
     * @param published index up to which entries may be applied; written by the consensus agent
     * @param applied last applied index; written by this agent
     * @param applier the state machine
     * @param budget work limit per duty cycle, so that other agents on the thread can run
     */
    public ApplyAgent(GroupLog log, Sequence published, Sequence applied, EntryApplier applier, Budget budget) {
        this.log = log;
        this.published = published;
        this.applied = applied;
        this.applier = applier;
        this.budget = budget;
    }

    /** Applies entries within the budget and returns the number of entries or slices. */
    @Override
    @HotPath
    public int doWork() {
        long next = applied.get() + 1;
        if (applier.isApplying()) {
            applier.resume();
            if (!applier.isApplying()) {
                applied.set(next);
            }
            // Start no further entry, so that a series of long entries cannot starve checkpoints.
            return 1;
        }
        long last = Math.min(published.get(), next + budget.maxEntries() - 1);
        long startNs = next < last ? budget.clock().nanoTime() : 0;
        int work = 0;
        while (next <= last && (work == 0 || budget.clock().nanoTime() - startNs < budget.maxDurationNs())) {
            log.read(next, entry);
            applier.apply(
                    next, entry.entryType(), entry.payload(), 0, entry.payload().capacity());
            if (applier.isApplying()) {
                return work + 1;
            }
            applied.set(next);
            next++;
            work++;
        }
        return work;
    }

    @Override
    public String roleName() {
        return "apply";
    }
}
