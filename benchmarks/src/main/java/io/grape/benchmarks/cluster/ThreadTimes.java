package io.grape.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Processor time of the threads of processes, by what the threads are called. The system knows 15 characters of a name; the number of
 * a node is left out, so that the same threads of several nodes are one.
 *
 * @param seconds of each thread that lives
 * @param total   seconds of the processes, with those of threads that have ended
 */
public record ThreadTimes(Map<Task, Double> seconds, double total) {
    /** What threads used that are there no more, and what the system counts of the process but of none of its threads. */
    private static final String ENDED = "ended";

    private static final String COMPILER = "compiler";
    private static final int SHOWN = 8;

    /**
     * A thread.
     *
     * @param id   the system's number of it
     * @param kind what it is called, without numbers
     */
    public record Task(long id, String kind) {}

    /** Copies the map. */
    public ThreadTimes {
        seconds = Map.copyOf(seconds);
    }

    /**
     * Reads those of some processes together.
     *
     * @throws IOException if there is no such process, or no /proc
     */
    public static ThreadTimes of(long... processIds) throws IOException {
        Map<Task, Double> living = new HashMap<>();
        double total = 0;
        for (long processId : processIds) {
            try (DirectoryStream<Path> tasks =
                    Files.newDirectoryStream(Path.of("/proc", Long.toString(processId), "task"))) {
                for (Path task : tasks) {
                    living.putAll(read(task));
                }
            }
            total += ProcStat.of(processId).cpuSeconds();
        }
        return new ThreadTimes(living, total);
    }

    private static Map<Task, Double> read(Path task) throws IOException {
        try {
            String stat = Files.readString(task.resolve("stat"));
            String name = stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
            return Map.of(
                    new Task(Long.parseLong(task.getFileName().toString()), kind(name)), ProcStat.cpuSeconds(stat));
        } catch (IOException ex) {
            if (Files.exists(task)) {
                throw ex;
            }
            return Map.of(); // It ended while it or the others were read.
        }
    }

    /** Names of threads of the compiler and the collector are many and mean little one by one. */
    static String kind(String name) {
        if (name.startsWith("C1 ") || name.startsWith("C2 ")) {
            return COMPILER;
        }
        return name.replaceFirst("^grape-\\d+-", "").replaceFirst("[- #]*\\d+$", "");
    }

    /** Returns the seconds of the threads that compile. */
    public double ofCompilers() {
        return seconds.entrySet().stream()
                .filter(thread -> thread.getKey().kind().equals(COMPILER))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }

    /** Returns what was used since an earlier look. */
    public ThreadTimes since(ThreadTimes before) {
        Map<Task, Double> used = new HashMap<>();
        seconds.forEach((task, now) -> used.put(task, now - before.seconds.getOrDefault(task, 0.0)));
        return new ThreadTimes(used, total - before.total);
    }

    /**
     * Returns the greatest as text, in microseconds for each of so many things.
     *
     * @param things that were done meanwhile
     */
    public String microsPer(long things) {
        Map<String, Double> kinds = new TreeMap<>();
        seconds.forEach((task, used) -> kinds.merge(task.kind(), used, Double::sum));
        kinds.put(ENDED, total - seconds.values().stream().reduce(0.0, Double::sum));
        return kinds.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue(Comparator.reverseOrder()))
                .limit(SHOWN)
                .map(each -> String.format(Locale.ROOT, "%s %.1f", each.getKey(), each.getValue() * 1e6 / things))
                .collect(Collectors.joining(", "));
    }
}
