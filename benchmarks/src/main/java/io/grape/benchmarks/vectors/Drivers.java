package io.grape.benchmarks.vectors;

import io.grape.benchmarks.vectors.data.PythonEnvironment;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.grape.benchmarks.vectors.driver.DriverMain;
import io.grape.platform.JavaCommand;
import io.grape.testbed.process.Subprocess;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Locates or compiles the drivers that can run on this machine, and reports why any others are skipped. */
final class Drivers {
    /** The engines that Grape can be compared with. */
    static final List<String> BASELINES =
            List.of("symphonyqg", "symphonyqg-8", "svs", "faiss", "scann", "lucene", "jvector", "hnswlib", "usearch");

    private static final Path SOURCES = Path.of("benchmarks", "src", "main", "native");
    private static final Path HNSWLIB_HEADER = Path.of("/usr/include/hnswlib/hnswlib.h");
    private static final int HEAP_GIB = 4;

    /** SymphonyQG needs this many, and the product codes of Faiss an even number. */
    private static final int MIN_LIBRARY_DIMENSION = 64;

    private final Path home;
    private final Path workDir;
    private final PrintWriter out;
    private List<String> pythonDriver = List.of();

    Drivers(Path home, Path workDir, PrintWriter out) {
        this.home = home;
        this.workDir = workDir;
        this.out = out;
    }

    /** Returns Grape with one and with two build threads and with a recall target, followed by the requested baselines that are available. */
    List<IndexEngine> find(List<String> baselines, VectorSet set) throws IOException {
        List<IndexEngine> engines = new ArrayList<>();
        engines.add(new IndexEngine("grape", IndexEngine.GRAPE, 1, javaCommand(IndexEngine.GRAPE)));
        engines.add(new IndexEngine("grape, 2 build threads", IndexEngine.GRAPE, 2, javaCommand(IndexEngine.GRAPE)));
        engines.add(new IndexEngine(
                "grape, recall target",
                IndexEngine.GRAPE,
                1,
                javaCommand("grape-target"),
                IndexEngine.Calls.BY_TARGET));
        for (String baseline : baselines) {
            if (baseline.isBlank()) {
                continue;
            }
            List<String> driver = switch (baseline) {
                case "lucene", "jvector" -> javaCommand(baseline);
                case "hnswlib" -> hnswlibCommand();
                case "usearch" -> usearchCommand();
                case "symphonyqg", "symphonyqg-8", "svs", "faiss", "scann" -> pythonCommand(baseline, "single", set);
                default ->
                    throw new IllegalArgumentException("unknown engine " + baseline + "; expected one of " + BASELINES);
            };
            if (!driver.isEmpty()) {
                engines.add(new IndexEngine(baseline, baseline, 1, driver));
                if (baseline.equals("hnswlib")) {
                    engines.add(new IndexEngine("hnswlib, 2 build threads", baseline, 2, driver));
                } else if (driver.contains("single")) {
                    engines.add(new IndexEngine(
                            baseline + ", batch",
                            baseline,
                            1,
                            pythonCommand(baseline, "batch", set),
                            IndexEngine.Calls.BATCH));
                }
            }
        }
        return engines;
    }

    /**
     * Returns the command for a JVM driver. It inherits this JVM's flags, except for heap and GC settings, which are
     * fixed for all engines.
     */
    private static List<String> javaCommand(String name) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String flag : JavaCommand.inheritableFlags()) {
            if (!flag.startsWith("-Xm") && !flag.endsWith("GC")) {
                command.add(flag);
            }
        }
        command.addAll(List.of("-Xms1g", "-Xmx" + HEAP_GIB + "g", "-XX:+UseParallelGC", "-XX:ParallelGCThreads=1"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), DriverMain.class.getName(), name));
        return command;
    }

    private List<String> pythonCommand(String library, String calls, VectorSet set) {
        if (set.dimension() < MIN_LIBRARY_DIMENSION || set.dimension() % 2 != 0) {
            return skip(library, "it needs an even dimension of at least " + MIN_LIBRARY_DIMENSION);
        }
        try {
            if (pythonDriver.isEmpty()) {
                pythonDriver = PythonEnvironment.command(home, workDir, "library_driver");
            }
            return Stream.concat(pythonDriver.stream(), Stream.of(library, calls))
                    .toList();
        } catch (IOException e) {
            return skip(library, e.toString());
        }
    }

    private List<String> hnswlibCommand() throws IOException {
        Path source = home.resolve(SOURCES).resolve("hnswlib_driver.cpp");
        Path binary = workDir.resolve("hnswlib_driver");
        if (!Files.exists(HNSWLIB_HEADER)) {
            return skip("hnswlib", HNSWLIB_HEADER + " is missing (Debian: libhnswlib-dev)");
        }
        if (!isOnPath("g++")) {
            return skip("hnswlib", "g++ is not on the PATH");
        }
        Subprocess.run(
                Duration.ofMinutes(10),
                "g++",
                "-O3",
                "-march=native",
                "-std=c++17",
                "-w",
                "-o",
                binary.toString(),
                source.toString(),
                "-pthread");
        return List.of(binary.toString());
    }

    private List<String> usearchCommand() {
        Path module = home.resolve("benchmarks").resolve("node_modules").resolve("usearch");
        Path installed = Files.isDirectory(module)
                ? module
                : workDir.resolve("node_modules").resolve("usearch");
        if (!Files.isDirectory(installed.resolve("prebuilds"))) {
            return skip("usearch", "run npm install usearch@2.25.3 in " + workDir);
        }
        if (!isOnPath("node")) {
            return skip("usearch", "Node.js (node) is not on the PATH");
        }
        Path script = home.resolve(SOURCES).resolve("usearch_driver.js");
        return List.of("node", script.toString(), installed.toAbsolutePath().toString());
    }

    private List<String> skip(String name, String reason) {
        out.println("Skipping " + name + ": " + reason);
        return List.of();
    }

    static boolean isOnPath(String program) {
        String path = System.getenv().getOrDefault("PATH", "");
        for (String directory : path.split(":", -1)) {
            if (Files.isExecutable(Path.of(directory, program))) {
                return true;
            }
        }
        return false;
    }
}
