package io.grape.benchmarks.report;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Describes the machine that runs a benchmark. Includes the one-minute load average, because background load affects
 * results.
 */
public final class MachineInfo {
    private MachineInfo() {}

    /**
     * Describes this machine and JVM.
     *
     * @param directory a directory on the disk under test
     * @throws IOException if the directory does not exist
     */
    public static Map<String, String> describe(Path directory) throws IOException {
        Map<String, String> metadata = new LinkedHashMap<>();
        metadata.put("processors", Integer.toString(Runtime.getRuntime().availableProcessors()));
        metadata.put("cpu", processorName());
        metadata.put("load average", loadAverage());
        metadata.put("os", System.getProperty("os.name") + " " + System.getProperty("os.version"));
        metadata.put("jvm", System.getProperty("java.vm.name") + " " + System.getProperty("java.vm.version"));
        metadata.put(
                "disk",
                Files.getFileStore(directory).type() + " at "
                        + Files.getFileStore(directory).name());
        return metadata;
    }

    private static String loadAverage() {
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        return load < 0 ? "not known" : String.format(Locale.ROOT, "%.2f", load);
    }

    /** Returns the CPU model and its widest SIMD extension, which determines the distance kernels in use. */
    private static String processorName() throws IOException {
        Path info = Path.of("/proc/cpuinfo");
        if (!Files.isReadable(info)) {
            return System.getProperty("os.arch");
        }
        List<String> lines = Files.readAllLines(info);
        String name = value(lines, "model name", System.getProperty("os.arch"));
        List<String> flags = List.of(value(lines, "flags", "").split(" "));
        if (flags.contains("avx512f")) {
            return name + ", AVX-512";
        }
        return flags.contains("avx2") ? name + ", AVX2" : name;
    }

    private static String value(List<String> lines, String key, String defaultValue) {
        return lines.stream()
                .filter(line -> line.startsWith(key))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse(defaultValue);
    }
}
