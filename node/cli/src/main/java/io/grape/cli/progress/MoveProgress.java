package io.grape.cli.progress;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/** Displays how many replicas or shards have moved. Thread-safe. */
public final class MoveProgress {
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int MAX_PROGRESS_LINES = 20;

    private MoveProgress() {}

    /**
     * Prints a progress bar until the operation completes or times out, and nothing if it is already complete.
     *
     * @param remainingWork polls the remaining units of work, which are 0 once the operation is complete
     * @return false on timeout
     */
    public static boolean await(Consumer<String> printLine, long seconds, IntSupplier remainingWork) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        int total = 1;
        int lastPrinted = -1;
        while (true) {
            int remaining = remainingWork.getAsInt();
            total = Math.max(total, remaining);
            if (remaining == 0 && lastPrinted < 0) {
                return true;
            }
            if (remaining == 0 || Math.abs(remaining - lastPrinted) > total / MAX_PROGRESS_LINES) {
                printLine.accept(String.format(
                        Locale.ROOT,
                        "%s %d of %d moved",
                        ProgressLine.bar((double) (total - remaining) / total),
                        total - remaining,
                        total));
                lastPrinted = remaining;
            }
            if (remaining == 0) {
                return true;
            }
            if (System.nanoTime() - deadlineNs >= 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }
}
