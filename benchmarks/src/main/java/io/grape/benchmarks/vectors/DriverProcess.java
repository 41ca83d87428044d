package io.grape.benchmarks.vectors;

import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.benchmarks.vectors.driver.DriverMain;
import io.grape.cli.demo.cluster.ShutdownHook;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Controls an index driver process through its line protocol. Not thread-safe. */
final class DriverProcess implements AutoCloseable {
    private final IndexEngine engine;
    private final VectorSet set;
    private final Process process;
    private final BufferedReader in;
    private final Writer commands;
    private final ShutdownHook hook;

    /** Wall-clock and CPU time reported by a driver. */
    record Timing(long wallNs, long cpuNs) {}

    /** The result ids and latencies from one pass over all queries. */
    @SuppressWarnings("ArrayRecordComponent") // read once, by one caller
    record Pass(Timing timing, int[] resultIds, long[] latenciesNs) {}

    private DriverProcess(IndexEngine engine, VectorSet set, String mode) throws IOException {
        this.engine = engine;
        this.set = set;
        Files.createDirectories(engine.directory(set));
        // Library logs are written to the index directory.
        Path log = engine.directory(set).resolve("driver.log");
        this.process = new ProcessBuilder(engine.command(mode, set))
                .redirectError(ProcessBuilder.Redirect.to(log.toFile()))
                .start();
        // A driver does not read stdin during a build, so it could outlive this JVM by minutes.
        this.hook = ShutdownHook.add("end-driver", process::destroyForcibly);
        this.in = process.inputReader(StandardCharsets.US_ASCII);
        this.commands = process.outputWriter(StandardCharsets.US_ASCII);
    }

    /** Builds an index, replacing any existing one. */
    static Timing build(IndexEngine engine, VectorSet set) throws IOException {
        try (DriverProcess driver = new DriverProcess(engine, set, "build")) {
            return driver.readTiming("@built");
        }
    }

    /** Starts a driver in search mode and waits until it is ready. */
    static DriverProcess serve(IndexEngine engine, VectorSet set) throws IOException {
        DriverProcess driver = new DriverProcess(engine, set, "serve");
        try {
            driver.readResponse("@ready");
            return driver;
        } catch (IOException e) {
            driver.close();
            throw e;
        }
    }

    IndexEngine engine() {
        return engine;
    }

    /** Runs every query once. */
    Pass search(int ef) throws IOException {
        commands.write("search " + ef + "\n");
        commands.flush();
        Timing timing = readTiming("@done");
        ByteBuffer bytes = ByteBuffer.wrap(
                        Files.readAllBytes(engine.directory(set).resolve("results.bin")))
                .order(ByteOrder.LITTLE_ENDIAN);
        int[] resultIds = new int[set.queries() * DriverMain.K];
        bytes.asIntBuffer().get(resultIds);
        long[] latencies = new long[set.queries()];
        bytes.position(resultIds.length * Integer.BYTES)
                .slice()
                .order(ByteOrder.LITTLE_ENDIAN)
                .asLongBuffer()
                .get(latencies);
        return new Pass(timing, resultIds, latencies);
    }

    /** Returns the driver's resident set size, including mapped files, or NaN if unavailable. */
    double residentBytes() throws IOException {
        Path status = Path.of("/proc", Long.toString(process.pid()), "status");
        if (!Files.isReadable(status)) {
            return Double.NaN;
        }
        for (String line : Files.readAllLines(status)) {
            if (line.startsWith("VmRSS:")) {
                return 1024.0 * Long.parseLong(line.replaceAll("[^0-9]", ""));
            }
        }
        return Double.NaN;
    }

    private Timing readTiming(String prefix) throws IOException {
        List<String> fields = List.of(readResponse(prefix).split(" "));
        return new Timing(Long.parseLong(fields.get(1)), Long.parseLong(fields.get(2)));
    }

    /** Returns the next line with the given prefix, skipping any output from libraries. */
    private String readResponse(String prefix) throws IOException {
        List<String> skippedLines = new ArrayList<>();
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            if (line.startsWith(prefix)) {
                return line;
            }
            skippedLines.add(line);
        }
        throw new IOException("the " + engine.label() + " driver exited unexpectedly; see "
                + engine.directory(set).resolve("driver.log") + "; output: " + skippedLines);
    }

    @Override
    public void close() {
        try {
            commands.close();
            process.waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
        } finally {
            hook.close();
        }
    }
}
