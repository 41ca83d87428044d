package io.grape.benchmarks.memory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The GC pauses of one JVM, parsed from {@code -Xlog:gc} output with the {@code uptime} decorator.
 *
 * @param pauses pauses in chronological order
 */
record GcLog(List<Pause> pauses) {
    private static final Pattern PAUSE_LINE =
            Pattern.compile("\\[(\\d+\\.\\d+)s] GC\\(\\d+\\) Pause (.*) (\\d+\\.\\d+)ms");

    /**
     * A stop-the-world pause.
     *
     * @param uptimeSeconds time since JVM start
     * @param description collection type, cause and heap sizes
     * @param durationMs duration in milliseconds
     */
    record Pause(double uptimeSeconds, String description, double durationMs) {}

    GcLog {
        pauses = List.copyOf(pauses);
    }

    static GcLog read(Path file) throws IOException {
        return parse(Files.readAllLines(file));
    }

    static GcLog parse(List<String> lines) {
        return new GcLog(lines.stream()
                .map(PAUSE_LINE::matcher)
                .filter(Matcher::matches)
                .map(line ->
                        new Pause(Double.parseDouble(line.group(1)), line.group(2), Double.parseDouble(line.group(3))))
                .toList());
    }

    /** Returns a log without the first {@code count} pauses. */
    GcLog skip(int count) {
        return new GcLog(pauses.subList(Math.min(count, pauses.size()), pauses.size()));
    }

    double maxPauseMs() {
        return pauses.stream().mapToDouble(Pause::durationMs).max().orElse(0);
    }
}
