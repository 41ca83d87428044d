package io.grape.benchmarks.replication;

import io.grape.benchmarks.cluster.ProcStat;
import io.grape.benchmarks.replication.CellLine.Conditions;
import io.grape.benchmarks.replication.LoadLoop.Cell;
import io.grape.benchmarks.report.StolenTime;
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
 * The client process. Connects, warms up, runs every trial of a {@link Load} and prints one result line per trial.
 *
 * <p>Arguments: system name, member addresses, comma-separated member process ids, then the workload arguments.
 */
final class ClientMain {
    private static final int WARM_UP_WINDOW = 64;
    private static final double WARM_UP_PASS_SECONDS = 10;

    private ClientMain() {}

    public static void main(String[] arguments) {
        Load load = Load.of(Arrays.asList(arguments).subList(3, arguments.length));
        LoadLoop loop = new LoadLoop(IdleMode.of(load.idle()).newStrategy());
        long[] processIds = LongStream.concat(
                        LongStream.of(ProcessHandle.current().pid()),
                        Stream.of(arguments[2].split(",", -1)).mapToLong(Long::parseLong))
                .toArray();
        try (LogClient client = connect(arguments, load, loop)) {
            run(load, loop, client, () -> cpuSeconds(processIds), System.out::println);
        }
    }

    /**
     * Warms up and runs every trial, emitting a {@link CellLine} for each and the last error if any entries failed.
     *
     * @param used cumulative CPU seconds of the members and the client
     */
    static void run(Load load, LoadLoop loop, LogClient client, DoubleSupplier used, Consumer<String> lines) {
        // Prepare every entry size up front: a new request type after the warm-up would cause deoptimization.
        load.sizes().forEach(client::entryBytes);
        for (double left = load.warmUpSeconds(); left > 0; left -= WARM_UP_PASS_SECONDS) {
            warmUpPass(load, loop, client, Math.min(left, WARM_UP_PASS_SECONDS));
        }
        for (int size : load.sizes()) {
            client.entryBytes(size);
            double saturation = 0;
            for (Offer offer : load.offers()) {
                double usedBefore = used.getAsDouble();
                StolenTime before = StolenTime.now();
                Cell cell = offer(loop, client, offer, saturation, load.seconds());
                Conditions conditions = new Conditions(
                        StolenTime.now().percentSince(before), used.getAsDouble() - usedBefore);
                saturation = saturation(saturation, offer, cell);
                lines.accept(new CellLine(size, offer, cell.perSecond(), cell.failed(), conditions, cell.latencyNs())
                        .print());
                if (cell.failed() > 0) {
                    lines.accept(cell.failed() + " entries of " + size + " B failed at " + offer.title() + "; last error: " + cell.failure());
                }
            }
        }
    }

    /**
     * Spends half of the time in a closed loop, which triggers JIT compilation fastest, and half running every trial,
     * so that no code path is first taken during measurement.
     */
    private static void warmUpPass(Load load, LoadLoop loop, LogClient client, double seconds) {
        double halfOfASize = seconds / 2 / load.sizes().size();
        for (int size : load.sizes()) {
            client.entryBytes(size);
            loop.withWindow(client, load.windows().stream().reduce(WARM_UP_WINDOW, Math::max), halfOfASize);
            double saturation = 0;
            for (Offer offer : load.offers()) {
                Cell cell = offer(
                        loop,
                        client,
                        offer,
                        saturation,
                        halfOfASize / load.offers().size());
                saturation = saturation(saturation, offer, cell);
            }
        }
    }

    private static Cell offer(LoadLoop loop, LogClient client, Offer offer, double saturation, double seconds) {
        return switch (offer.kind()) {
            case RATE -> loop.atRate(client, offer.amount(), seconds);
            case WINDOW -> loop.withWindow(client, offer.amount(), seconds);
            case SHARE -> loop.atRate(client, (int) Math.max(1, saturation * offer.amount() / 100), seconds);
        };
    }

    /** Returns the highest closed-loop throughput so far, including the given trial. */
    private static double saturation(double before, Offer offer, Cell cell) {
        return offer.kind() == Offer.Kind.WINDOW ? Math.max(before, cell.perSecond()) : before;
    }

    private static LogClient connect(String[] arguments, Load load, LoadLoop loop) {
        return switch (arguments[0]) {
            case GrapeContender.NAME -> new GrapeLogClient(List.of(arguments[1].split(",", -1)), load.idle(), loop);
            case AeronContender.NAME -> new AeronLogClient(arguments[1], load.idle(), loop);
            default -> client(RaftLibrary.named(arguments[0]).orElseThrow(), arguments[1], loop);
        };
    }

    /** Uses reflection because {@link LibraryContender} compiles the client class on demand. */
    private static LogClient client(RaftLibrary library, String endpoints, LoadLoop loop) {
        try {
            return Class.forName(library.clientClass())
                    .asSubclass(LogClient.class)
                    .getDeclaredConstructor(String.class, LogClient.Outcomes.class)
                    .newInstance(endpoints, loop);
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException("cannot create the " + library.title() + " client", failed);
        }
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
