package io.grape.raft.pipeline;

import com.lmax.disruptor.Sequence;
import io.grape.platform.HotPath;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import org.agrona.concurrent.Agent;

/**
 * Reports applied indexes to the journal and drives its segment recycling.
 *
 * <p>Runs on the pipeline thread after the consensus agent, so copied entries are written by the next flush.
 * Allocates only the list of entries to copy.
 */
public final class JournalMaintenance implements Agent {
    /** Number of groups visited per duty cycle, in round-robin order. */
    private static final int GROUPS_PER_CYCLE = 16;

    private final Journal journal;
    private final GroupLog[] logs;
    private final Sequence[] applied;
    private int next;

    /**
     * Creates an agent for a single group.
     *
     * @param journal the pipeline's journal
     * @param log the group's log
     * @param applied the group's applied index; the apply agent does not reread entries up to it
     */
    public JournalMaintenance(Journal journal, GroupLog log, Sequence applied) {
        this(journal, new GroupLog[] {log}, new Sequence[] {applied});
    }

    /** Creates an agent for all groups of a pipeline. */
    public static JournalMaintenance of(Journal journal, GroupTable groups) {
        GroupLog[] logs = new GroupLog[groups.count()];
        Sequence[] applied = new Sequence[groups.count()];
        for (int slot = 0; slot < logs.length; slot++) {
            logs[slot] = groups.at(slot).log();
            applied[slot] = groups.at(slot).applied();
        }
        return new JournalMaintenance(journal, logs, applied);
    }

    private JournalMaintenance(Journal journal, GroupLog[] logs, Sequence[] applied) {
        this.journal = journal;
        this.logs = logs;
        this.applied = applied;
    }

    @Override
    @HotPath
    public int doWork() {
        // Exclude the last applied entry, because a checkpoint rereads it for its term.
        int count = Math.min(logs.length, GROUPS_PER_CYCLE);
        for (int i = 0; i < count; i++) {
            logs[next].appliedThrough(applied[next].get() - 1);
            next = next + 1 == logs.length ? 0 : next + 1;
        }
        return journal.maintain();
    }

    @Override
    public String roleName() {
        return "journal maintenance";
    }
}
