package io.grape.benchmarks.replication;

import io.grape.benchmarks.cluster.ProcStat;
import io.grape.benchmarks.replication.LoadGenerator.TrialStats;
import io.grape.benchmarks.replication.TrialResult.CpuUsage;
import io.grape.benchmarks.report.StealTime;
import io.grape.transport.driver.IdleMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The client process. Connects, warms up, runs every trial of a {@link Workload} and prints one result line per trial.
 *
 * <p>Arguments: system name, member addresses, comma-separated member process ids, then the workload arguments.
 */
final class ClientMain {
    private static final int WARM_UP_WINDOW = 64;
    private static final double WARM_UP_PASS_SECONDS = 10;

    private ClientMain() {}

    public static void main(String[] arguments) {
        Workload workload = Workload.parse(Arrays.asList(arguments).subList(3, arguments.length));
        LoadGenerator generator =
                new LoadGenerator(IdleMode.of(workload.idleStrategy()).newStrategy());
        long[] processIds = LongStream.concat(
                        LongStream.of(ProcessHandle.current().pid()),
                        Stream.of(arguments[2].split(",", -1)).mapToLong(Long::parseLong))
                .toArray();
        try (LogClient client = connect(arguments, workload, generator)) {
            run(workload, generator, client, () -> cpuSeconds(processIds), System.out::println);
        }
    }

    /**
     * Warms up and runs every trial, emitting a {@link TrialResult} for each and the last error if any entries failed.
     *
     * @param cpuTime cumulative CPU seconds of the members and the client
     */
    static void run(
            Workload workload,
            LoadGenerator generator,
            LogClient client,
            DoubleSupplier cpuTime,
            Consumer<String> lines) {
        // Prepare every entry size up front: a new request type after the warm-up would cause deoptimization.
        workload.entrySizes().forEach(client::setEntryBytes);
        for (double remainingSeconds = workload.warmUpSeconds();
                remainingSeconds > 0;
                remainingSeconds -= WARM_UP_PASS_SECONDS) {
            warmUpPass(workload, generator, client, Math.min(remainingSeconds, WARM_UP_PASS_SECONDS));
        }
        for (int size : workload.entrySizes()) {
            client.setEntryBytes(size);
            double saturation = 0;
            for (LoadLevel level : workload.levels()) {
                double cpuBefore = cpuTime.getAsDouble();
                StealTime before = StealTime.now();
                TrialStats stats = runTrial(generator, client, level, saturation, workload.seconds());
                CpuUsage cpuUsage =
                        new CpuUsage(StealTime.now().percentSince(before), cpuTime.getAsDouble() - cpuBefore);
                saturation = updateSaturation(saturation, level, stats);
                lines.accept(
                        new TrialResult(size, level, stats.perSecond(), stats.failed(), cpuUsage, stats.latencyNs())
                                .format());
                if (stats.failed() > 0) {
                    lines.accept(stats.failed() + " entries of " + size + " B failed at " + level.label()
                            + "; last error: " + stats.lastError());
                }
            }
        }
    }

    /**
     * Spends half of the time in a closed loop, which triggers JIT compilation fastest, and half running every trial,
     * so that no code path is first taken during measurement.
     */
    private static void warmUpPass(Workload workload, LoadGenerator generator, LogClient client, double seconds) {
        double phaseSeconds = seconds / 2 / workload.entrySizes().size();
        for (int size : workload.entrySizes()) {
            client.setEntryBytes(size);
            generator.runClosedLoop(
                    client, workload.windows().stream().reduce(WARM_UP_WINDOW, Math::max), phaseSeconds);
            double saturation = 0;
            for (LoadLevel level : workload.levels()) {
                TrialStats stats = runTrial(
                        generator,
                        client,
                        level,
                        saturation,
                        phaseSeconds / workload.levels().size());
                saturation = updateSaturation(saturation, level, stats);
            }
        }
    }

    private static TrialStats runTrial(
            LoadGenerator generator, LogClient client, LoadLevel level, double saturation, double seconds) {
        return switch (level.kind()) {
            case RATE -> generator.runOpenLoop(client, level.amount(), seconds);
            case WINDOW -> generator.runClosedLoop(client, level.amount(), seconds);
            case SATURATION_PERCENT ->
                generator.runOpenLoop(client, (int) Math.max(1, saturation * level.amount() / 100), seconds);
        };
    }

    /** Returns the highest closed-loop throughput so far, including the given trial. */
    private static double updateSaturation(double before, LoadLevel level, TrialStats stats) {
        return level.kind() == LoadLevel.Kind.WINDOW ? Math.max(before, stats.perSecond()) : before;
    }

    private static LogClient connect(String[] arguments, Workload workload, LoadGenerator generator) {
        return switch (arguments[0]) {
            case GrapeSystem.NAME ->
                new GrapeLogClient(List.of(arguments[1].split(",", -1)), workload.idleStrategy(), generator);
            case BareLogSystem.NAME -> new BareLogClient(arguments[1], generator);
            case AeronSystem.NAME -> new AeronLogClient(arguments[1], workload.idleStrategy(), generator);
            default -> throw new IllegalArgumentException("unknown system " + arguments[0]);
        };
    }

    /** Returns the total CPU time of the processes, or NaN on a system without /proc. */
    private static double cpuSeconds(long[] processIds) {
        if (!Files.isDirectory(Path.of("/proc/self"))) {
            return Double.NaN;
        }
        try {
            double seconds = 0;
            for (long processId : processIds) {
                seconds += ProcStat.of(processId).cpuSeconds();
            }
            return seconds;
        } catch (IOException ex) {
            throw new UncheckedIOException("a cluster member has exited; see its log for the cause", ex);
        }
    }
}
