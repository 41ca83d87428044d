package io.grape.raft.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.lmax.disruptor.Sequence;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplyAgentTest {
    private static final int ENTRIES = 10;
    private static final short COMMAND = 1;

    @TempDir
    Path directory;

    private long nowNs;

    @Test
    void cycleEndsAtTimeLimit() {
        assertThat(appliedPerCycle(8, 250, 100)).containsExactly(3, 3, 3, 1);
    }

    @Test
    void entrySlowerThanTimeLimitIsAppliedAlone() {
        assertThat(appliedPerCycle(8, 250, 5_000)).hasSize(ENTRIES).containsOnly(1);
    }

    @Test
    void cycleOfFastEntriesEndsAtEntryLimit() {
        assertThat(appliedPerCycle(8, 250, 1)).containsExactly(8, 2);
    }

    @Test
    void slicedEntryCountsAsAppliedAfterItsLastSlice() {
        EntryApplier applier = new EntryApplier() {
            private int remainingSlices;

            @Override
            public void apply(long index, short entryType, DirectBuffer payload, int offset, int length) {
                assertThat(remainingSlices).isZero();
                remainingSlices = index == 3 ? 2 : 0;
            }

            @Override
            public boolean isApplying() {
                return remainingSlices > 0;
            }

            @Override
            public void resume() {
                remainingSlices--;
            }
        };

        assertThat(appliedPerCycle(applier, ApplyAgent.Budget.of(8))).containsExactly(2, 0, 1, 7);
    }

    private List<Integer> appliedPerCycle(int maxEntries, long budgetNs, long entryNs) {
        return appliedPerCycle(
                (index, type, bytes, offset, length) -> nowNs += entryNs,
                new ApplyAgent.Budget(maxEntries, budgetNs, () -> nowNs));
    }

    /** Returns the number of entries applied in each duty cycle. */
    private List<Integer> appliedPerCycle(EntryApplier applier, ApplyAgent.Budget budget) {
        try (Journal journal =
                Journal.open(JournalConfig.defaults(directory, 1, 0).withSizes(1 << 20, 1 << 16, 1 << 10))) {
            GroupLog log = journal.group(1);
            UnsafeBuffer payload = new UnsafeBuffer(new byte[8]);
            for (long index = 1; index <= ENTRIES; index++) {
                log.append(index, 1, COMMAND, payload, 0, payload.capacity());
            }
            journal.flush();
            Sequence applied = new Sequence(0);
            ApplyAgent agent = new ApplyAgent(log, new Sequence(ENTRIES), applied, applier, budget);
            List<Integer> counts = new ArrayList<>();
            for (long before = 0; agent.doWork() > 0; before = applied.get()) {
                counts.add((int) (applied.get() - before));
            }
            return counts;
        }
    }
}
