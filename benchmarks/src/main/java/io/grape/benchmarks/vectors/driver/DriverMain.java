package io.grape.benchmarks.vectors.driver;

import com.sun.management.OperatingSystemMXBean;
import io.grape.benchmarks.vectors.data.FloatRows;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;

/**
 * Driver process for the JVM-based engines. Takes the engine name followed by the arguments listed in the package
 * documentation.
 */
public final class DriverMain {
    /** Number of neighbours per query. */
    public static final int K = 10;

    private DriverMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Job job = Job.parse(Arrays.asList(arguments).subList(1, arguments.length));
        try (Index index = newIndex(arguments[0], job)) {
            if (job.mode().equals("build")) {
                build(index, job);
            } else {
                serve(index, job);
            }
        }
        // Libraries may leave non-daemon threads running.
        System.exit(0);
    }

    private static Index newIndex(String name, Job job) throws IOException {
        return switch (name) {
            case "grape" -> new GrapeIndex(job, false);
            case "grape-target" -> new GrapeIndex(job, true);
            case "lucene" -> new LuceneIndex(job);
            case "jvector" -> new JVectorIndex(job);
            default -> throw new IllegalArgumentException("unknown engine " + name);
        };
    }

    private static void build(Index index, Job job) throws IOException, InterruptedException {
        OperatingSystemMXBean process = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long cpuNs = process.getProcessCpuTime();
        long startNs = System.nanoTime();
        index.build(job.threads());
        respond("@built " + (System.nanoTime() - startNs) + " " + (process.getProcessCpuTime() - cpuNs));
    }

    private static void serve(Index index, Job job) throws IOException {
        float[][] queries = readQueries(job);
        index.open();
        respond("@ready");
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            List<String> fields = List.of(line.split(" "));
            int ef = Integer.parseInt(fields.get(1));
            index.prepare(queries, ef);
            respond(runQueries(index, job, queries, ef));
        }
    }

    private static float[][] readQueries(Job job) throws IOException {
        FloatRows rows = FloatRows.map(job.queryFile(), job.dimension());
        float[][] queries = new float[job.queries()][job.dimension()];
        for (int i = 0; i < queries.length; i++) {
            rows.read(i, queries[i]);
        }
        return queries;
    }

    private static String runQueries(Index index, Job job, float[][] queries, int ef) throws IOException {
        int[][] resultIds = new int[queries.length][K];
        long[] latencies = new long[queries.length];
        long cpuNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        long startNs = System.nanoTime();
        long before = startNs;
        for (int i = 0; i < queries.length; i++) {
            int count = index.search(queries[i], ef, resultIds[i]);
            if (count < K) {
                Arrays.fill(resultIds[i], count, K, -1);
            }
            long after = System.nanoTime();
            latencies[i] = after - before;
            before = after;
        }
        long wallNs = before - startNs;
        cpuNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpuNs;
        ByteBuffer bytes = ByteBuffer.allocate(queries.length * (K * Integer.BYTES + Long.BYTES))
                .order(ByteOrder.LITTLE_ENDIAN);
        for (int[] rows : resultIds) {
            for (int row : rows) {
                bytes.putInt(row);
            }
        }
        for (long latency : latencies) {
            bytes.putLong(latency);
        }
        Files.write(job.directory().resolve("results.bin"), bytes.array());
        return "@done " + wallNs + " " + cpuNs;
    }

    @SuppressWarnings("SystemOut") // stdout carries the line protocol
    private static void respond(String line) {
        System.out.println(line);
        System.out.flush();
    }
}
