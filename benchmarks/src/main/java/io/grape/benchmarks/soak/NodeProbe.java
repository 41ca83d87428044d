package io.grape.benchmarks.soak;

import io.grape.testbed.process.Jcmd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Samples a node's resource usage from {@code /proc}, {@code jcmd}, its data directory and {@code /metrics}. Not
 * thread-safe.
 */
final class NodeProbe {
    private static final Pattern HEAP_USED = Pattern.compile("used (\\d+)K");
    private static final Pattern SESSIONS = Pattern.compile("(?m)^grape_sessions(?:\\{[^}]*})? ([0-9.eE+]+)$");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final double KIB_PER_MIB = 1024;
    private static final double MIB = 1 << 20;

    private final long pid;
    private final double fixedHeapMib;
    private final Path dataDirectory;
    private final URI metricsUri;
    private final HttpClient http;

    /**
     * @param pid the node's process id
     * @param fixedHeapMib size of the node's heap, which must be fixed and pre-touched
     * @param metricsUri the node's metrics endpoint
     */
    NodeProbe(long pid, double fixedHeapMib, Path dataDirectory, URI metricsUri, HttpClient http) {
        this.pid = pid;
        this.fixedHeapMib = fixedHeapMib;
        this.dataDirectory = dataDirectory;
        this.metricsUri = metricsUri;
        this.http = http;
    }

    ResourceSample sample(double seconds) throws IOException {
        double heapKib = 0;
        for (String line : Jcmd.run(pid, "GC.run", "GC.heap_info").lines().toList()) {
            if (!line.contains("etaspace") && !line.contains("class space")) {
                Matcher used = HEAP_USED.matcher(line);
                heapKib += used.find() ? Long.parseLong(used.group(1)) : 0;
            }
        }
        Path process = Path.of("/proc", Long.toString(pid));
        String status = Files.readString(process.resolve("status"));
        return new ResourceSample(
                seconds,
                heapKib / KIB_PER_MIB,
                statusField(status, "RssAnon") / KIB_PER_MIB - fixedHeapMib,
                statusField(status, "Threads"),
                countEntries(process.resolve("fd")),
                Files.readAllLines(process.resolve("maps")).size(),
                sessions(),
                directorySizeBytes(dataDirectory) / MIB);
    }

    static double statusField(String status, String name) {
        Matcher line = Pattern.compile("(?m)^" + name + ":\\s+(\\d+)").matcher(status);
        if (!line.find()) {
            throw new IllegalStateException("/proc status has no field " + name);
        }
        return Double.parseDouble(line.group(1));
    }

    private double sessions() throws IOException {
        try {
            String page = http.send(
                            HttpRequest.newBuilder(metricsUri).timeout(TIMEOUT).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
            Matcher line = SESSIONS.matcher(page);
            if (!line.find()) {
                throw new IOException("metric grape_sessions not found at " + metricsUri);
            }
            return Double.parseDouble(line.group(1));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while reading metrics", e);
        }
    }

    private static long countEntries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.count();
        }
    }

    /** Returns the total size of the files in a directory. Retries if a file is deleted during the walk. */
    private static long directorySizeBytes(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.mapToLong(
                            file -> file.toFile().isFile() ? file.toFile().length() : 0)
                    .sum();
        } catch (UncheckedIOException e) {
            return directorySizeBytes(directory);
        }
    }
}
