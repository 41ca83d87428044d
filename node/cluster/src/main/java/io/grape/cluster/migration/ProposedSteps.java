package io.grape.cluster.migration;

import io.grape.shards.migration.MigrationStep;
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
    static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long MAX_RETRY_INTERVAL_NS = 4 * RETRY_INTERVAL_NS;

    private final Int2ObjectHashMap<Proposal> byShard = new Int2ObjectHashMap<>();

    private record Proposal(MigrationStep step, long migrationId, long proposedNs, long backoffNs) {}

    boolean isDue(MigrationTable.Entry entry, MigrationStep step, long nowNs) {
        Proposal last = findMatching(entry, step);
        return last == null || nowNs - last.proposedNs() >= last.backoffNs();
    }

    boolean isRetry(MigrationTable.Entry entry, MigrationStep step) {
        return findMatching(entry, step) != null;
    }

    void onProposed(MigrationTable.Entry entry, MigrationStep step, long nowNs) {
        Proposal last = findMatching(entry, step);
        long backoffNs = last == null ? RETRY_INTERVAL_NS : Math.min(2 * last.backoffNs(), MAX_RETRY_INTERVAL_NS);
        byShard.put(entry.shard(), new Proposal(step, entry.migration().migrationId(), nowNs, backoffNs));
    }

    /** Discards the state of a shard whose migration has finished. */
    void remove(int shard) {
        byShard.remove(shard);
    }

    private @Nullable Proposal findMatching(MigrationTable.Entry entry, MigrationStep step) {
        Proposal last = byShard.get(entry.shard());
        long id = entry.migration().migrationId();
        return last != null && last.step() == step && last.migrationId() == id ? last : null;
    }
}
