package io.grape.client;

import io.grape.client.collection.WriteResult;
import io.grape.codecs.GrapeException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the outcomes of a {@link BatchIngestor} to the application, and counts them. One thread reports at a time. */
final class IngestOutcomes {
    private static final Logger LOG = LoggerFactory.getLogger(IngestOutcomes.class);

    final AtomicLong acknowledged = new AtomicLong();
    final AtomicLong failed = new AtomicLong();

    private final BatchIngestor.@Nullable Listener listener;
    private long[] ids = {};
    private volatile @Nullable GrapeException firstFailure;
    private volatile @Nullable Throwable firstListenerFailure;
    private volatile @Nullable Thread reportingThread;

    IngestOutcomes(BatchIngestor.@Nullable Listener listener) {
        this.listener = listener;
    }

    /** Returns whether the caller is a listener or a dependent stage. After the client is closed, any thread can run those. */
    boolean isReporting() {
        return Thread.currentThread().equals(reportingThread);
    }

    /** Reports the writes without an error together, and then each run of writes that share an error. */
    void report(List<PendingWrite> writes, WriteResult result) {
        reportingThread = Thread.currentThread();
        try {
            report(writes, result, null);
            for (int start = 0, end = 0; start < writes.size(); start = end) {
                GrapeException error = writes.get(start).error;
                do {
                    end++;
                } while (end < writes.size() && isOutcome(writes.get(end), error));
                if (error != null) {
                    if (firstFailure == null) {
                        firstFailure = error.withMessage(
                                "The first was point " + writes.get(start).id() + ": " + error.getMessage());
                    }
                    report(writes.subList(start, end), result, error);
                }
            }
        } finally {
            reportingThread = null;
        }
    }

    @SuppressWarnings("ReferenceEquality") // The writes of a failed batch share one exception.
    private static boolean isOutcome(PendingWrite write, @Nullable GrapeException error) {
        return write.error == error;
    }

    private void report(List<PendingWrite> writes, WriteResult result, @Nullable GrapeException error) {
        ids = ids.length < writes.size() ? new long[2 * writes.size()] : ids;
        int count = 0;
        for (PendingWrite write : writes) {
            if (isOutcome(write, error)) {
                (error == null ? acknowledged : failed).incrementAndGet();
                if (write.future == null) {
                    ids[count++] = write.idLow;
                } else if (error == null) {
                    write.future.complete(result);
                } else {
                    write.future.completeExceptionally(error);
                }
            }
        }
        try {
            if (listener != null && count > 0 && error == null) {
                listener.onAcknowledged(ids, count, result);
            } else if (listener != null && count > 0 && error != null) {
                listener.onFailed(ids, count, error);
            }
        } catch (RuntimeException | Error thrown) {
            LOG.error("The listener of an ingestor failed: points={}", count, thrown);
            firstListenerFailure = firstListenerFailure == null ? thrown : firstListenerFailure;
        }
    }

    /** Throws if a write has failed, or the listener may have missed an outcome. */
    void checkNoFailure() {
        GrapeException first = firstFailure;
        if (first != null) {
            throw first.withMessage(failed + " of " + (failed.get() + acknowledged.get())
                    + " points were rejected or have an unknown outcome. " + first.getMessage());
        }
        if (firstListenerFailure != null) {
            throw new IllegalStateException("all points were written, but the listener threw", firstListenerFailure);
        }
    }
}
