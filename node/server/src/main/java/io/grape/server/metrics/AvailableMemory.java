package io.grape.server.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads how much more memory Linux can give this process. The JDK's free memory counts the file cache as used, so it
 * approaches zero on a healthy node. See proc_meminfo(5) and the kernel's cgroup documentation. Thread-safe.
 */
final class AvailableMemory {
    private static final Controller V1 =
            new Controller("sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_");
    private static final Controller V2 = new Controller("sys/fs/cgroup", "memory.max", "memory.current", "");

    private AvailableMemory() {}

    /** Returns the available bytes according to the file system at {@code root}, or NaN if they are unknown. */
    static double bytes(Path root) {
        try {
            double available = 1024 * value(Files.readAllLines(root.resolve("proc/meminfo")), "MemAvailable:");
            for (String line : Files.readAllLines(root.resolve("proc/self/cgroup"))) {
                String[] fields = line.split(":", 3); // hierarchy, controllers, path
                if (fields[1].isEmpty() || fields[1].equals("memory")) {
                    Controller controller = fields[1].isEmpty() ? V2 : V1;
                    available = Math.min(available, controller.availableBytes(root, fields[2]));
                }
            }
            return Math.max(0, available);
        } catch (IOException | NumberFormatException unknown) {
            return Double.NaN;
        }
    }

    private static double value(List<String> lines, String name) {
        return lines.stream()
                .map(line -> line.split(" +", -1))
                .filter(fields -> fields[0].equals(name))
                .mapToDouble(fields -> Double.parseDouble(fields[1]))
                .findFirst()
                .orElse(Double.NaN);
    }

    /** The files of one version of the memory controller. */
    private record Controller(String mount, String limitFile, String usageFile, String statPrefix) {
        /** The limits of all ancestors apply. A container may see its own group at the mount point. */
        double availableBytes(Path root, String group) throws IOException {
            Path top = root.resolve(mount);
            double available = Double.POSITIVE_INFINITY;
            Path directory = root.resolve(mount + group);
            while (directory != null && directory.startsWith(top)) {
                available = Math.min(available, headroomBytes(directory));
                directory = directory.getParent();
            }
            return available;
        }

        private double headroomBytes(Path directory) throws IOException {
            Path limitPath = directory.resolve(limitFile);
            String limit = Files.exists(limitPath) ? Files.readString(limitPath).strip() : "max";
            if (limit.equals("max")) {
                return Double.POSITIVE_INFINITY;
            }
            List<String> stat = Files.readAllLines(directory.resolve("memory.stat"));
            double cacheBytes = value(stat, statPrefix + "active_file") + value(stat, statPrefix + "inactive_file");
            double usedBytes = Double.parseDouble(Files.readString(directory.resolve(usageFile)));
            return Double.parseDouble(limit) - usedBytes + cacheBytes;
        }
    }
}
