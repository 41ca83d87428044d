package io.grape.cluster.migration;

import io.grape.shards.migration.HandoffStep;
import io.grape.shards.migration.MigrationTable;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the last migration step proposed for each shard and when to retry it. An unapplied step was either lost in a
 * leader change or is queued for a lagging state machine. In the second case each duplicate delays the next step, so
 * retries back off exponentially.
 *
 * <p>Confined to the inbound agent's thread.
 */
final class ProposedSteps {
    /** Delay before the first retry. */
    static final long AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long LONGEST_AGAIN_NS = 4 * AGAIN_NS;

    private final Int2ObjectHashMap<Proposed> byShard = new Int2ObjectHashMap<>();

    private record Proposed(HandoffStep step, long migrationId, long atNs, long pauseNs) {}

    boolean isDue(MigrationTable.Entry entry, HandoffStep step, long nowNs) {
        Proposed last = same(entry, step);
        return last == null || nowNs - last.atNs() >= last.pauseNs();
    }

    boolean isRepetition(MigrationTable.Entry entry, HandoffStep step) {
        return same(entry, step) != null;
    }

    void proposed(MigrationTable.Entry entry, HandoffStep step, long nowNs) {
        Proposed last = same(entry, step);
        long pauseNs = last == null ? AGAIN_NS : Math.min(2 * last.pauseNs(), LONGEST_AGAIN_NS);
        byShard.put(entry.shard(), new Proposed(step, entry.migration().migrationId(), nowNs, pauseNs));
    }

    /** Discards the state of a shard whose migration has finished. */
    void forget(int shard) {
        byShard.remove(shard);
    }

    private @Nullable Proposed same(MigrationTable.Entry entry, HandoffStep step) {
        Proposed last = byShard.get(entry.shard());
        long id = entry.migration().migrationId();
        return last != null && last.step() == step && last.migrationId() == id ? last : null;
    }
}
