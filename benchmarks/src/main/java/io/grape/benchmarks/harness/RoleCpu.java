package io.grape.benchmarks.harness;

import io.grape.benchmarks.report.Report;
import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * CPU time by thread role, read from {@code /proc}. A role is a thread's name without its numbers.
 *
 * @param seconds user and system time of each role
 */
public record RoleCpu(Map<String, Double> seconds) implements Serializable {
    /** The role of all threads of this process. */
    public static final String CLIENT = "client";

    private static final String OTHER = "other: minor roles, exited threads and child processes";
    private static final double MIN_REPORTED_SHARE = 0.01;

    private record ThreadTime(String role, double seconds) {}

    /** Starts to measure some servers and this process. The result gives the time that they have used since. */
    public static Supplier<RoleCpu> start(List<Long> serverPids) {
        Map<Path, ThreadTime> before = threads(serverPids);
        double serversBefore = ProcStat.totalCpuSeconds(serverPids);
        double clientBefore = ownSeconds();
        return () -> {
            double clientSeconds = ownSeconds() - clientBefore;
            double total = ProcStat.totalCpuSeconds(serverPids) - serversBefore;
            Map<String, Double> roles = new TreeMap<>();
            threads(serverPids).forEach((thread, time) -> {
                ThreadTime earlier = before.get(thread);
                roles.merge(time.role(), time.seconds() - (earlier == null ? 0 : earlier.seconds()), Double::sum);
            });
            roles.values().removeIf(value -> value <= MIN_REPORTED_SHARE * total);
            roles.put(OTHER, Math.max(0, total - new RoleCpu(roles).serverSeconds()));
            roles.put(CLIENT, clientSeconds);
            return new RoleCpu(roles);
        };
    }

    private static double ownSeconds() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
    }

    private static Map<Path, ThreadTime> threads(List<Long> pids) {
        Map<Path, ThreadTime> threads = new HashMap<>();
        for (long pid : pids) {
            for (File task :
                    Objects.requireNonNull(new File("/proc/" + pid + "/task").listFiles(), "the server has exited")) {
                try {
                    String stat = Files.readString(task.toPath().resolve("stat"));
                    String name = stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
                    threads.put(task.toPath(), new ThreadTime(roleOf(name), ProcStat.ownCpuSeconds(stat)));
                } catch (IOException exited) {
                    // Its time remains in the total of its process.
                }
            }
        }
        return threads;
    }

    static String roleOf(String threadName) {
        // A bar, as in the threads of Qdrant, would end the cell of a table.
        String role = threadName.replaceAll("^grape-(\\d+-)?|[-#]\\d+|-$|\\|.*", "");
        // A node's gateway has a client thread of its own.
        return role.equals(CLIENT) ? "gateway client" : role;
    }

    /** Returns the time of all roles except the {@link #CLIENT}. */
    public double serverSeconds() {
        return seconds.values().stream().mapToDouble(Double::doubleValue).sum() - clientSeconds();
    }

    /** Returns the time of this process. */
    public double clientSeconds() {
        return seconds.getOrDefault(CLIENT, 0.0);
    }

    /** Adds a round to one row for each role. */
    public void addRound(Report report, String system, long requests) {
        seconds.forEach(
                (role, value) -> report.round(system + ": " + role).info("CPU us/request", 1, 1e6 * value / requests));
    }
}
