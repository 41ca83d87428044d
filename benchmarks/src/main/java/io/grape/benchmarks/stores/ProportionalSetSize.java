package io.grape.benchmarks.stores;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Reads the Linux proportional set size (PSS): resident memory, with each shared page divided among the processes
 * that map it.
 */
final class ProportionalSetSize {
    private ProportionalSetSize() {}

    /** Returns the total PSS of a process and its descendants in bytes, or NaN if unavailable. */
    static double bytes(long pid) throws IOException {
        ProcessHandle root = ProcessHandle.of(pid).orElseThrow();
        double bytes = 0;
        for (ProcessHandle process :
                Stream.concat(Stream.of(root), root.descendants()).toList()) {
            bytes += readPssBytes(process.pid());
        }
        return bytes;
    }

    private static double readPssBytes(long pid) throws IOException {
        Path file = Path.of("/proc", Long.toString(pid), "smaps_rollup");
        if (!Files.isReadable(Path.of("/proc/self/smaps_rollup"))) {
            return Double.NaN;
        }
        try {
            for (String line : Files.readAllLines(file)) {
                if (line.startsWith("Pss:")) {
                    return 1024.0 * Long.parseLong(line.replaceAll("[^0-9]", ""));
                }
            }
        } catch (NoSuchFileException ex) {
            return 0;
        }
        return Double.NaN;
    }
}
