package io.grape.benchmarks.replication;

import io.grape.benchmarks.replication.LoadLoop.Cell;
import io.grape.benchmarks.report.StolenTime;
import io.grape.transport.driver.IdleMode;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * The client process: connects, warms up, runs every cell of a {@link Load}, and prints a line for each.
 *
 * <p>Arguments: grape or the name of a peer, where the members are, then the load.
 */
final class ClientMain {
    private static final int WARM_UP_WINDOW = 64;

    private ClientMain() {}

    public static void main(String[] arguments) throws IOException {
        Load load = Load.of(Arrays.asList(arguments).subList(2, arguments.length));
        LoadLoop loop = new LoadLoop(IdleMode.of(load.idle()).newStrategy());
        try (LogClient client = connect(arguments, load, loop)) {
            run(load, loop, client, System.out::println);
        }
    }

    /** Warms up and runs every cell; says each as a {@link CellLine}, and why entries failed if some did. */
    static void run(Load load, LoadLoop loop, LogClient client, Consumer<String> lines) {
        // What a size needs is made now: a request of another kind after the warm-up would undo much of it.
        load.sizes().forEach(client::entryBytes);
        client.entryBytes(load.sizes().getFirst());
        loop.withWindow(client, WARM_UP_WINDOW, load.warmUpSeconds());
        for (int size : load.sizes()) {
            client.entryBytes(size);
            double saturation = 0;
            for (Offer offer : load.offers()) {
                StolenTime before = StolenTime.now();
                Cell cell = switch (offer.kind()) {
                    case RATE -> loop.atRate(client, offer.amount(), load.seconds());
                    case WINDOW -> loop.withWindow(client, offer.amount(), load.seconds());
                    case SHARE ->
                        loop.atRate(client, (int) Math.max(1, saturation * offer.amount() / 100), load.seconds());
                };
                double stolen = StolenTime.now().percentSince(before);
                if (offer.kind() == Offer.Kind.WINDOW) {
                    saturation = Math.max(saturation, cell.perSecond());
                }
                lines.accept(
                        new CellLine(size, offer, cell.perSecond(), cell.failed(), stolen, cell.latencyNs()).print());
                if (cell.failed() > 0) {
                    lines.accept(cell.failed() + " failed of " + size + " B, " + offer.title() + "; last: "
                            + cell.failure());
                }
            }
        }
    }

    private static LogClient connect(String[] arguments, Load load, LoadLoop loop) throws IOException {
        return switch (arguments[0]) {
            case GrapeContender.NAME -> new GrapeLogClient(List.of(arguments[1].split(",", -1)), load.idle(), loop);
            case AeronContender.NAME -> new AeronLogClient(arguments[1], load.idle(), loop);
            case BareContender.NAME -> BareContender.Client.connect(arguments[1], loop);
            default -> client(RaftLibrary.named(arguments[0]).orElseThrow(), arguments[1], loop);
        };
    }

    /** Its class is compiled when it is wanted, see {@link LibraryContender}. */
    private static LogClient client(RaftLibrary library, String endpoints, LoadLoop loop) {
        try {
            return Class.forName(library.clientClass())
                    .asSubclass(LogClient.class)
                    .getDeclaredConstructor(String.class, LogClient.Outcomes.class)
                    .newInstance(endpoints, loop);
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException("the client of " + library.title() + " cannot be made", failed);
        }
    }
}
