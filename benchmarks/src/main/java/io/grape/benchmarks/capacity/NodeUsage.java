package io.grape.benchmarks.capacity;

import io.grape.benchmarks.harness.ProcStat;
import io.grape.testbed.process.Jcmd;
import java.io.IOException;
import java.util.LongSummaryStatistics;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The memory use of a node, read from {@code /proc}.
 *
 * @param valueBytes resident part of the mapped vectors and payloads
 * @param indexBytes resident part of the other mapped files of the stores: graphs, codes and row records
 * @param nativeBytes anonymous memory outside the heap, which includes the id map and the JVM's own structures
 */
record NodeUsage(long valueBytes, long indexBytes, long nativeBytes) {
    private static final Pattern MAPPING = Pattern.compile("([0-9a-f]+)-[0-9a-f]+ .*");
    private static final Pattern HEAP_ADDRESS = Pattern.compile("0x([0-9a-f]+)");

    static NodeUsage of(long pid) throws IOException {
        LongSummaryStatistics heap = HEAP_ADDRESS
                .matcher(Jcmd.run(pid, "GC.heap_info"))
                .results()
                .mapToLong(address -> Long.parseLong(address.group(1), 16))
                .summaryStatistics();

        long valueKib = 0;
        long indexKib = 0;
        long nativeKib = 0;
        String mapping = "";
        long start = 0;
        for (String line : ProcStat.read(pid, "smaps").lines().toList()) {
            Matcher header = MAPPING.matcher(line);
            if (header.matches()) {
                mapping = line;
                start = Long.parseUnsignedLong(header.group(1), 16);
            } else if (line.startsWith("Anonymous:") && (start < heap.getMin() || start >= heap.getMax())) {
                nativeKib += number(line);
            } else if (line.startsWith("Rss:") && mapping.matches(".*/collections/.*/(segment|payload)-[-0-9]+")) {
                valueKib += number(line);
            } else if (line.startsWith("Rss:") && mapping.contains("/collections/")) {
                indexKib += number(line);
            }
        }
        return new NodeUsage(valueKib << 10, indexKib << 10, nativeKib << 10);
    }

    private static long number(String line) {
        return Long.parseLong(line.replaceAll("\\D", ""));
    }
}
