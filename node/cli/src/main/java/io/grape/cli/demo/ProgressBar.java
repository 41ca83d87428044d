package io.grape.cli.demo;

import java.io.PrintWriter;
import java.util.Locale;

/** Displays progress as a redrawn bar on a terminal, or as one line per 25% otherwise. Not thread-safe. */
final class ProgressBar {
    private static final int BAR_WIDTH = 40;
    private static final int PLAIN_STEPS = 4;

    private final PrintWriter out;
    private final String label;
    private final long total;
    private final boolean terminal;
    private int lastStep = -1;

    ProgressBar(PrintWriter out, String label, long total, boolean terminal) {
        this.out = out;
        this.label = label;
        this.total = total;
        this.terminal = terminal;
    }

    /** Reports {@code done} completed units. Prints only when progress reaches a new step. */
    void update(long done) {
        int steps = terminal ? BAR_WIDTH : PLAIN_STEPS;
        int step = (int) (done * steps / total);
        if (step <= lastStep) {
            return;
        }
        lastStep = step;
        if (!terminal) {
            if (step > 0) {
                out.printf(Locale.ROOT, "   %s: %,d of %,d%n", label, done, total);
            }
        } else {
            out.printf(
                    Locale.ROOT,
                    "\r   %s [%s%s] %,d of %,d%s",
                    label,
                    "#".repeat(step),
                    ".".repeat(BAR_WIDTH - step),
                    done,
                    total,
                    step == BAR_WIDTH ? "\n" : "");
        }
        out.flush();
    }
}
