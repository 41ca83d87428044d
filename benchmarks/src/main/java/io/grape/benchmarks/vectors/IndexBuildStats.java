package io.grape.benchmarks.vectors;

import io.grape.benchmarks.vectors.data.VectorSet;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.stream.Stream;
import org.agrona.IoUtil;

/**
 * The cost of building an index. Stored next to the index so that searches can be measured in a later run.
 *
 * @param wallSeconds elapsed time, including reading the vectors and saving the index
 * @param cpuSeconds CPU time of the whole process
 * @param bytes total size of the index files
 * @param loadAverage system load average at the start of the build, or NaN if unknown
 */
record IndexBuildStats(double wallSeconds, double cpuSeconds, double bytes, double loadAverage) {
    private static final String FILE = "build.properties";

    static boolean exists(IndexEngine engine, VectorSet set) {
        return Files.exists(engine.directory(set).resolve(FILE));
    }

    /** Deletes the files of an index. */
    static void deleteIndex(IndexEngine engine, VectorSet set) {
        Path directory = engine.directory(set);
        IoUtil.delete(directory.toFile(), false);
    }

    static IndexBuildStats read(IndexEngine engine, VectorSet set) throws IOException {
        Properties properties = new Properties();
        try (Reader in = Files.newBufferedReader(engine.directory(set).resolve(FILE))) {
            properties.load(in);
        }
        return new IndexBuildStats(
                readDouble(properties, "wallSeconds"),
                readDouble(properties, "cpuSeconds"),
                bytes(engine.directory(set)),
                readDouble(properties, "loadAverage"));
    }

    private static double readDouble(Properties properties, String name) {
        return Double.parseDouble(properties.getProperty(name, "NaN"));
    }

    static void write(IndexEngine engine, VectorSet set, DriverProcess.Timing timing, double loadAverage)
            throws IOException {
        Properties properties = new Properties();
        properties.setProperty("wallSeconds", Double.toString(timing.wallNs() / 1e9));
        properties.setProperty("cpuSeconds", Double.toString(timing.cpuNs() / 1e9));
        properties.setProperty("loadAverage", Double.toString(loadAverage));
        try (Writer out = Files.newBufferedWriter(engine.directory(set).resolve(FILE))) {
            properties.store(out, null);
        }
    }

    private static double bytes(Path directory) throws IOException {
        double sum = 0;
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = file.getFileName().toString();
                boolean isHarnessFile = name.equals(FILE) || name.equals("results.bin") || name.equals("driver.log");
                sum += isHarnessFile ? 0 : Files.size(file);
            }
        }
        return sum;
    }
}
