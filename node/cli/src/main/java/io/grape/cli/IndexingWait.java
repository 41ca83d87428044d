package io.grape.cli;

import io.grape.cli.progress.ProgressLine;
import io.grape.client.collection.CollectionInfo;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Shows the progress of indexing after a bulk import, until the group leaders have caught up.
 *
 * @param collection supplies the current state of the collection
 * @param progress the import's progress display
 */
record IndexingWait(Supplier<CollectionInfo> collection, ProgressLine progress) {
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Blocks until nothing is unindexed, or the backlog has not shrunk for {@code stallTimeout}. */
    void run(Duration stallTimeout) {
        long startNs = System.nanoTime();
        long lastProgressNs = startNs;
        long total = backlog();
        long remaining = total;
        ProgressLine display = progress.nextPhase(startNs);
        if (total > 0) {
            display.onNote(String.format(
                    Locale.ROOT,
                    "Indexing %,d points, which are already searchable; Ctrl-C only stops this display",
                    total));
        }
        while (remaining > 0 && System.nanoTime() - lastProgressNs < stallTimeout.toNanos()) {
            display.update(System.nanoTime(), 1 - (double) remaining / total, total - remaining, 0);
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            long backlog = backlog();
            if (backlog < remaining) {
                remaining = backlog;
                lastProgressNs = System.nanoTime();
            }
        }
        display.finish();
        display.onNote(
                remaining == 0
                        ? String.format(
                                Locale.ROOT, "Indexing finished after %.1f s", (System.nanoTime() - startNs) / 1e9)
                        : String.format(
                                Locale.ROOT,
                                "Stopped waiting: the backlog has not fallen below %,d points for %d s; "
                                        + "check for other writers, and for 'Indexing suspended' in the node's log",
                                remaining,
                                stallTimeout.toSeconds()));
    }

    private long backlog() {
        CollectionInfo state = collection.get();
        return Math.max(state.unindexedVectors(), state.unindexedPayloads());
    }
}
