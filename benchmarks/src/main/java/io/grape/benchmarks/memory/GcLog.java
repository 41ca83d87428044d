package io.grape.benchmarks.memory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The collections of one JVM, as {@code -Xlog:gc} with the decoration {@code uptime} writes them.
 *
 * @param pauses in the order of their time
 */
record GcLog(List<Pause> pauses) {
    private static final Pattern LINE = Pattern.compile("\\[(\\d+\\.\\d+)s] GC\\(\\d+\\) Pause (.*) (\\d+\\.\\d+)ms");

    /**
     * A collection that stopped the threads.
     *
     * @param atSeconds since the start of the JVM
     * @param what      kind and cause, with what it freed
     * @param ms        how long
     */
    record Pause(double atSeconds, String what, double ms) {}

    /** Copies the list. */
    GcLog {
        pauses = List.copyOf(pauses);
    }

    static GcLog read(Path file) throws IOException {
        return parse(Files.readAllLines(file));
    }

    static GcLog parse(List<String> lines) {
        return new GcLog(lines.stream()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .map(line ->
                        new Pause(Double.parseDouble(line.group(1)), line.group(2), Double.parseDouble(line.group(3))))
                .toList());
    }

    /** Returns those after the first {@code count}. */
    GcLog after(int count) {
        return new GcLog(pauses.subList(Math.min(count, pauses.size()), pauses.size()));
    }

    double longestMs() {
        return pauses.stream().mapToDouble(Pause::ms).max().orElse(0);
    }
}
