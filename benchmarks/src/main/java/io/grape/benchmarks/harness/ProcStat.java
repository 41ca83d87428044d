package io.grape.benchmarks.harness;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Resource usage of a process, read from {@code /proc}. Methods throw {@link UncheckedIOException} if the process has
 * exited or the system is not Linux.
 *
 * @param cpuSeconds user plus system CPU time, including that of exited children, with a resolution of 10 ms
 * @param residentBytes resident set size, including heap, off-heap memory and mapped files
 * @param majorFaults page faults that waited for the disk
 */
public record ProcStat(double cpuSeconds, long residentBytes, long majorFaults) {
    /** Bytes per MiB. */
    public static final double MIB = 1 << 20;

    /** USER_HZ, which is 100 on all Linux platforms that Java supports. */
    private static final double TICKS_PER_SECOND = 100;

    /** Field index counted from after the parenthesized command name, which may contain spaces; see proc(5). */
    private static final int MAJOR_FAULTS_FIELD = 9;

    private static final int UTIME_FIELD = 11;
    private static final int CSTIME_FIELD = 14;

    /** Reads the current usage of a process. */
    public static ProcStat of(long pid) {
        return parse(read(pid, "stat"), read(pid, "status"));
    }

    /** Reads the page faults and the CPU time of one thread, with the memory of its process. */
    public static ProcStat ofThread(long pid, String task) {
        return parse(read(pid, "task/" + task + "/stat"), read(pid, "status"));
    }

    static ProcStat parse(String stat, String status) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        long ticks = Arrays.stream(fields, UTIME_FIELD, CSTIME_FIELD + 1)
                .mapToLong(Long::parseLong)
                .sum();
        return new ProcStat(
                ticks / TICKS_PER_SECOND, field(status, "VmRSS") << 10, Long.parseLong(fields[MAJOR_FAULTS_FIELD]));
    }

    /** Returns the CPU time in the {@code stat} file of a thread. */
    static double ownCpuSeconds(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[UTIME_FIELD]) + Long.parseLong(fields[UTIME_FIELD + 1])) / TICKS_PER_SECOND;
    }

    /** Returns the total CPU time of processes and their descendants. */
    public static double totalCpuSeconds(List<Long> pids) {
        return sumWithDescendants(pids, pid -> of(pid).cpuSeconds());
    }

    /** Returns the resident bytes of processes and their descendants, dividing each shared page among its users (PSS). */
    public static double proportionalBytes(List<Long> pids) {
        return sumWithDescendants(pids, pid -> 1024.0 * field(read(pid, "smaps_rollup"), "Pss"));
    }

    private static double sumWithDescendants(List<Long> pids, ToDoubleFunction<Long> value) {
        double sum = 0;
        for (long pid : pids) {
            sum += value.applyAsDouble(pid);
            for (ProcessHandle child :
                    ProcessHandle.of(pid).orElseThrow().descendants().toList()) {
                try {
                    sum += value.applyAsDouble(child.pid());
                } catch (UncheckedIOException exited) {
                    // A short-lived child, such as an autovacuum worker, now counts towards its parent.
                }
            }
        }
        return sum;
    }

    /** Returns the content of a file in the directory of a process. */
    public static String read(long pid, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the number in the line {@code NAME: NUMBER} of such a file. */
    public static long field(String content, String name) {
        Matcher line = Pattern.compile("(?m)^" + name + ":\\s+(\\d+)").matcher(content);
        if (!line.find()) {
            throw new UncheckedIOException(new IOException("no field " + name + " in /proc; has the process exited?"));
        }
        return Long.parseLong(line.group(1));
    }

    /** Returns the processes that listen on a TCP port, as far as this user may see them. */
    public static List<Long> listeningOn(int port) throws IOException {
        // The columns are the slot, the local and remote address, the state, five others and the inode; see proc(5).
        Pattern listening =
                Pattern.compile(String.format(Locale.ROOT, " *\\d+: \\w+:%04X \\S+ 0A(?: +\\S+){5} +(\\d+) .*", port));
        Set<Path> sockets = new HashSet<>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                Matcher socket = listening.matcher(line);
                if (socket.matches()) {
                    sockets.add(Path.of("socket:[" + socket.group(1) + "]"));
                }
            }
        }
        return ProcessHandle.allProcesses()
                .map(ProcessHandle::pid)
                .filter(pid -> hasOpen(pid, sockets))
                .toList();
    }

    private static boolean hasOpen(long pid, Set<Path> files) {
        for (File descriptor : Objects.requireNonNullElse(new File("/proc/" + pid + "/fd").listFiles(), new File[0])) {
            try {
                if (files.contains(Files.readSymbolicLink(descriptor.toPath()))) {
                    return true;
                }
            } catch (IOException closed) {
                // It was closed after the listing, so it is not a listening socket.
            }
        }
        return false;
    }
}
