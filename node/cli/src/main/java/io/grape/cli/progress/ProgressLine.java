package io.grape.cli.progress;

import io.grape.ingest.ProgressListener;
import java.io.Console;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Displays the progress, throughput and remaining time of an import or export. Redraws one line on a terminal,
 * and otherwise prints a line every ten seconds. Not thread-safe.
 */
public final class ProgressLine implements ProgressListener {
    private static final int BAR_WIDTH = 30;
    private static final long TERMINAL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long PLAIN_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final PrintWriter out;
    private final boolean isTerminal;
    private final long startNs;
    private long lastPrintNs;
    private double startFraction = -1;
    private boolean isLineOpen;

    /**
     * Creates a display.
     *
     * @param out destination for progress output
     * @param isTerminal whether the line can be redrawn in place
     * @param startNs monotonic start time of the import
     */
    public ProgressLine(PrintWriter out, boolean isTerminal, long startNs) {
        this.out = out;
        this.isTerminal = isTerminal;
        this.startNs = startNs;
        this.lastPrintNs = startNs;
    }

    /** Returns a display that starts now, and is redrawn in place if the process has a terminal. */
    public static ProgressLine start(PrintWriter out) {
        boolean isTerminal = Optional.ofNullable(System.console())
                .filter(Console::isTerminal)
                .isPresent();
        return new ProgressLine(out, isTerminal, System.nanoTime());
    }

    /**
     * Prints progress if the refresh interval has elapsed.
     *
     * @param nowNs current monotonic time
     * @param fraction fraction of the file read, 0 to 1
     * @param points points committed in this run
     * @param rejected number of rejected rows
     */
    public void update(long nowNs, double fraction, long points, long rejected) {
        if (startFraction < 0) {
            startFraction = fraction;
        }
        if (fraction > 0 && points == 0 && rejected == 0) {
            // Reading is ahead of writing: a small file is read whole before its first write commits.
            return;
        }
        if (nowNs - lastPrintNs < (isTerminal ? TERMINAL_INTERVAL_NS : PLAIN_INTERVAL_NS)) {
            return;
        }
        lastPrintNs = nowNs;
        print(formatLine(nowNs, fraction, points, rejected));
    }

    private void print(String line) {
        if (isTerminal) {
            out.print("\r" + line + "\u001b[K");
            isLineOpen = true;
        } else {
            out.println(line);
        }
        out.flush();
    }

    /** Returns a display for a later phase, with its own rate and remaining time. */
    public ProgressLine nextPhase(long nowNs) {
        return new ProgressLine(out, isTerminal, nowNs);
    }

    @Override
    public void onProgress(double fraction, long points, long rejected) {
        update(System.nanoTime(), fraction, points, rejected);
    }

    @Override
    public void onNote(String line) {
        finish();
        out.println(line);
        out.flush();
    }

    private String formatLine(long nowNs, double fraction, long points, long rejected) {
        double seconds = (nowNs - startNs) / 1e9;
        double completedFraction = fraction - startFraction;
        String eta = completedFraction <= 0
                ? "?"
                : formatDuration(Duration.ofSeconds(Math.round(seconds * (1 - fraction) / completedFraction)));
        return String.format(
                Locale.ROOT,
                "%s %5.1f %%  %,d points  %,.0f/s  %s left%s",
                bar(fraction),
                fraction * 100,
                points,
                points / seconds,
                eta,
                rejected == 0 ? "" : String.format(Locale.ROOT, "  %,d rejected", rejected));
    }

    /** Returns a bar that is filled to a fraction from 0 to 1. */
    public static String bar(double fraction) {
        int filled = (int) Math.round(fraction * BAR_WIDTH);
        return "[" + "#".repeat(filled) + ".".repeat(BAR_WIDTH - filled) + "]";
    }

    private static String formatDuration(Duration duration) {
        return duration.toHours() > 0
                ? String.format(
                        Locale.ROOT,
                        "%d:%02d:%02d",
                        duration.toHours(),
                        duration.toMinutesPart(),
                        duration.toSecondsPart())
                : String.format(Locale.ROOT, "%d:%02d", duration.toMinutes(), duration.toSecondsPart());
    }

    /** Terminates the progress line, if one is being redrawn. */
    public void finish() {
        if (isLineOpen) {
            isLineOpen = false;
            out.println();
            out.flush();
        }
    }
}
