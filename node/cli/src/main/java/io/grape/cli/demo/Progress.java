package io.grape.cli.demo;

import java.io.PrintWriter;
import java.util.Locale;

/** Displays progress as a redrawn bar on a terminal, or as one line per 25% otherwise. Not thread-safe. */
final class Progress {
    private static final int BAR_LENGTH = 40;
    private static final int PLAIN_STEPS = 4;

    private final PrintWriter out;
    private final String what;
    private final long total;
    private final boolean terminal;
    private int shown = -1;

    Progress(PrintWriter out, String what, long total, boolean terminal) {
        this.out = out;
        this.what = what;
        this.total = total;
        this.terminal = terminal;
    }

    /** Reports {@code done} completed units. Prints only when progress reaches a new step. */
    void update(long done) {
        int steps = terminal ? BAR_LENGTH : PLAIN_STEPS;
        int step = (int) (done * steps / total);
        if (step <= shown) {
            return;
        }
        shown = step;
        if (!terminal) {
            if (step > 0) {
                out.printf(Locale.ROOT, "   %s: %,d of %,d%n", what, done, total);
            }
        } else {
            out.printf(
                    Locale.ROOT,
                    "\r   %s [%s%s] %,d of %,d%s",
                    what,
                    "#".repeat(step),
                    ".".repeat(BAR_LENGTH - step),
                    done,
                    total,
                    step == BAR_LENGTH ? "\n" : "");
        }
        out.flush();
    }
}
