package io.grape.cli.demo;

import io.grape.cli.progress.ProgressLine;
import java.io.PrintWriter;
import java.util.Locale;

/** Formats the demo's output as numbered steps with indented lines. Not thread-safe. */
final class DemoOutput {
    private final PrintWriter writer;
    private final boolean terminal;

    DemoOutput(PrintWriter writer, boolean terminal) {
        this.writer = writer;
        this.terminal = terminal;
    }

    void step(int number, String title) {
        writer.printf(Locale.ROOT, "%n%d. %s%n", number, title);
        writer.flush();
    }

    void line(String format, Object... arguments) {
        writer.printf(Locale.ROOT, "   " + format + "%n", arguments);
        writer.flush();
    }

    ProgressLine progress() {
        return new ProgressLine(writer, terminal, System.nanoTime());
    }
}
