package io.grape.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.EntryType;
import io.grape.engine.index.PayloadIndexer;
import io.grape.engine.index.StoreIndex;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.Requests;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.IgnoredReplies;
import io.grape.store.testing.TestMachines;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.VectorsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubberTest {
    private static final long MIB = 1 << 20;

    private long nowNs;
    private long position;
    private boolean isCorrupt;

    @Test
    void verifiesAtTheConfiguredRateAndQuarantinesInALaterPass() {
        DataStateMachine state = createCollection(new TenMibStore());
        Scrubber scrubber = scrubberOf(state);

        run(scrubber, 5);
        assertThat(scrubber.verifiedBytes()).isBetween(5 * MIB, 6 * MIB);
        run(scrubber, 10);
        assertThat(scrubber.verifiedBytes()).isEqualTo(10 * MIB);
        assertThat(state.quarantine().isActive()).isFalse();

        isCorrupt = true;
        run(scrubber, 10);
        assertThat(state.quarantine().reason()).contains("segment-0-3");
    }

    @Test
    void verifiesPayloadIndexes(@TempDir Path directory) {
        List<Runnable> indexing = new ArrayList<>();
        try (PointStore points = PointStore.create(PointStoreConfig.of(directory, List.of(), 1L << 30));
                PayloadIndexer indexer = new PayloadIndexer(0)) {
            StoreIndex index = indexer.indexFor(points, _ -> {}, (task, _) -> indexing.add(task), () -> 0);
            EmptyStore store = new EmptyStore() {
                @Override
                public StoreIndex payloadIndex() {
                    return index;
                }
            };
            Scrubber scrubber = scrubberOf(createCollection(store));
            points.put(new Row().reset(0, 1, 1));
            points.publish();
            index.define(CollectionSchema.empty().withIndex("n", IndexType.INTEGER));
            List.copyOf(indexing).forEach(Runnable::run);

            run(scrubber, 1);

            assertThat(scrubber.verifiedBytes()).isPositive();
            index.close();
        }
    }

    private static DataStateMachine createCollection(EmptyStore store) {
        DataStateMachine state = TestMachines.data((id, columns) -> store, new IgnoredReplies(), 10, 10);
        Requests create = new Requests().create(1, 1, "points", 2, Metric.DOT);
        state.apply(1, EntryType.COMMAND.value(), create.buffer(), 0, create.length());
        return state;
    }

    /** Returns a scrubber whose first pass is due. */
    private Scrubber scrubberOf(DataStateMachine state) {
        Scrubber scrubber = new Scrubber(
                () -> List.of(new HostedGroup(1, state, () -> 1, new GroupStatus())), List.of(), MIB, () -> nowNs);
        nowNs = Scrubber.PAUSE_BETWEEN_PASSES_NS;
        return scrubber;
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
