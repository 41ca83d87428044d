package io.grape.benchmarks.capacity;

import io.grape.testbed.process.Jcmd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The memory use and paging of a node, read from {@code /proc}.
 *
 * @param vectorBytes resident part of the mapped full vectors
 * @param indexBytes resident part of the other mapped files of the stores: graphs, codes and row records
 * @param nativeBytes anonymous memory outside the heap, which includes the id map and the JVM's own structures
 * @param majorFaults page faults that waited for the disk
 * @param readBytes bytes read from the disk
 */
record NodeUsage(long vectorBytes, long indexBytes, long nativeBytes, long majorFaults, long readBytes) {
    private static final Pattern MAPPING = Pattern.compile("([0-9a-f]+)-[0-9a-f]+ .*");
    private static final Pattern HEAP_ADDRESS = Pattern.compile("0x([0-9a-f]+)");

    /** Field index counted from after the command name; see proc(5). */
    private static final int MAJOR_FAULTS_FIELD = 9;

    static NodeUsage of(long pid) throws IOException {
        LongSummaryStatistics heap = HEAP_ADDRESS
                .matcher(Jcmd.run(pid, "GC.heap_info"))
                .results()
                .mapToLong(address -> Long.parseLong(address.group(1), 16))
                .summaryStatistics();
        Path proc = Path.of("/proc", Long.toString(pid));
        long vectorKib = 0;
        long indexKib = 0;
        long nativeKib = 0;
        String mapping = "";
        long start = 0;
        for (String line : Files.readAllLines(proc.resolve("smaps"))) {
            Matcher header = MAPPING.matcher(line);
            if (header.matches()) {
                mapping = line;
                start = Long.parseUnsignedLong(header.group(1), 16);
            } else if (line.startsWith("Anonymous:") && (start < heap.getMin() || start >= heap.getMax())) {
                nativeKib += number(line);
            } else if (line.startsWith("Rss:") && isVectorFile(mapping)) {
                vectorKib += number(line);
            } else if (line.startsWith("Rss:") && mapping.contains("/collections/")) {
                indexKib += number(line);
            }
        }
        String stat = Files.readString(proc.resolve("stat"));
        long faults = Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[MAJOR_FAULTS_FIELD]);
        long read = Files.readAllLines(proc.resolve("io")).stream()
                .filter(line -> line.startsWith("read_bytes:"))
                .mapToLong(NodeUsage::number)
                .sum();
        return new NodeUsage(vectorKib << 10, indexKib << 10, nativeKib << 10, faults, read);
    }

    static boolean isVectorFile(String path) {
        return path.matches(".*/collections/.*/segment-[^/]*");
    }

    private static long number(String line) {
        return Long.parseLong(line.replaceAll("\\D", ""));
    }
}
