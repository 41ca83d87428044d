package io.grape.raft.pipeline;

import com.lmax.disruptor.Sequence;
import io.grape.platform.HotPath;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.LogEntry;
import java.util.List;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Applies committed entries in each group's log order, reading them directly from the mapped journal.
 *
 * <p>The agent gates on each group's published commit index and publishes its applied index. Both are Disruptor
 * sequences, so an entry's bytes and position are visible before its index is. Groups with pending entries are served
 * round-robin, each limited by a {@link Budget}; idle groups are skipped. A long entry advances by one slice per duty
 * cycle. Runs on a dedicated or shared agent thread.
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

    /** The log, sequences and state machine of one group. */
    private static final class Source {
        private final GroupLog log;
        private final Sequence published;
        private final Sequence applied;
        private final EntryApplier applier;

        Source(GroupLog log, Sequence published, Sequence applied, EntryApplier applier) {
            this.log = log;
            this.published = published;
            this.applied = applied;
            this.applier = applier;
        }
    }

    private final Source[] sources;
    private final ReadySlots ready;
    private final boolean alwaysPoll;
    private final Budget budget;
    private final long[] pendingSlots;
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
        this(new Source[] {new Source(log, published, applied, applier)}, new ReadySlots(1), true, budget);
    }

    /**
     * Creates an agent for all groups of a pipeline. It must be that pipeline's only apply agent.
     *
     * @param groups the pipeline's groups
     * @param appliers the state machine of each slot
     * @param batchLimit maximum entries per group per duty cycle
     * @throws IllegalArgumentException if there is not exactly one state machine per group
     */
    public static ApplyAgent of(GroupTable groups, List<EntryApplier> appliers, int batchLimit) {
        if (appliers.size() != groups.count()) {
            throw new IllegalArgumentException(
                    groups.count() + " groups cannot be applied by " + appliers.size() + " state machines");
        }
        Source[] sources = new Source[groups.count()];
        for (int slot = 0; slot < sources.length; slot++) {
            GroupSlot group = groups.at(slot);
            sources[slot] = new Source(group.log(), group.published(), group.applied(), appliers.get(slot));
        }
        return new ApplyAgent(sources, groups.ready(), false, Budget.of(batchLimit));
    }

    private ApplyAgent(Source[] sources, ReadySlots ready, boolean alwaysPoll, Budget budget) {
        this.sources = sources;
        this.ready = ready;
        this.alwaysPoll = alwaysPoll;
        this.budget = budget;
        this.pendingSlots = new long[ready.wordCount()];
        // Start with every group pending, since entries may already be committed.
        for (int slot = 0; slot < sources.length; slot++) {
            pendingSlots[slot / Long.SIZE] |= 1L << slot;
        }
    }

    @Override
    @HotPath
    public int doWork() {
        int work = 0;
        for (int word = 0; word < pendingSlots.length; word++) {
            long bits = pendingSlots[word] | ready.take(word);
            if (bits == 0) {
                continue;
            }
            pendingSlots[word] = bits;
            while (bits != 0) {
                int bit = Long.numberOfTrailingZeros(bits);
                bits &= bits - 1;
                Source source = sources[word * Long.SIZE + bit];
                work += apply(source);
                if (!alwaysPoll && source.applied.get() >= source.published.get()) {
                    pendingSlots[word] &= ~(1L << bit);
                }
            }
        }
        return work;
    }

    /** Applies one group's entries within the budget and returns the number of entries or slices. */
    @HotPath
    private int apply(Source source) {
        long next = source.applied.get() + 1;
        if (source.applier.isApplying()) {
            source.applier.resume();
            if (!source.applier.isApplying()) {
                source.applied.set(next);
            }
            // Start no further entry, so that a series of long entries cannot starve checkpoints.
            return 1;
        }
        long last = Math.min(source.published.get(), next + budget.maxEntries() - 1);
        long startNs = next < last ? budget.clock().nanoTime() : 0;
        int work = 0;
        while (next <= last && (work == 0 || budget.clock().nanoTime() - startNs < budget.maxDurationNs())) {
            source.log.read(next, entry);
            source.applier.apply(
                    next, entry.entryType(), entry.payload(), 0, entry.payload().capacity());
            if (source.applier.isApplying()) {
                return work + 1;
            }
            source.applied.set(next);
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
