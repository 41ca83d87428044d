package io.grape.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.EntryType;
import io.grape.model.schema.Metric;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.Requests;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.IgnoredReplies;
import io.grape.store.testing.TestMachines;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ScrubberTest {
    private static final long MIB = 1 << 20;

    private long nowNs;
    private long position;
    private boolean isCorrupt;

    @Test
    void verifiesAtTheConfiguredRateAndQuarantinesInALaterPass() {
        DataStateMachine state = TestMachines.data((id, columns) -> new TenMibStore(), new IgnoredReplies(), 10, 10);
        Requests create = new Requests().create(1, 1, "points", 2, Metric.DOT);
        state.apply(1, EntryType.COMMAND.value(), create.buffer(), 0, create.length());
        Scrubber scrubber = new Scrubber(
                () -> List.of(new HostedGroup(1, state, () -> 1, new GroupStatus())), List.of(), MIB, () -> nowNs);
        nowNs = Scrubber.PAUSE_BETWEEN_PASSES_NS;

        run(scrubber, 5);
        assertThat(scrubber.verifiedBytes()).isBetween(5 * MIB, 6 * MIB);
        run(scrubber, 10);
        assertThat(scrubber.verifiedBytes()).isEqualTo(10 * MIB);
        assertThat(state.quarantine().isActive()).isFalse();

        isCorrupt = true;
        run(scrubber, 10);
        assertThat(state.quarantine().reason()).contains("segment-0-3");
    }

    private void run(Scrubber scrubber, int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            nowNs += TimeUnit.MILLISECONDS.toNanos(100);
            scrubber.doWork();
        }
    }

    private final class TenMibStore extends EmptyStore {
        @Override
        public long scrub(long maxBytes) {
            if (isCorrupt) {
                throw new VectorsException(Reason.CORRUPT_FILE, "file segment-0-3 is corrupt");
            }
            long bytes = Math.min(maxBytes, 10 * MIB - position);
            position = bytes == 0 ? 0 : position + bytes;
            return bytes;
        }
    }
}
