package io.grape.transport.driver;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.ext.CubicCongestionControlSupplier;
import io.grape.transport.driver.Bottleneck.Link;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Compares retransmission strategies over several simulated links. Runs only when selected by name. */
class CongestionMeasurement {
    private static final Duration EACH = Duration.ofSeconds(4);
    private static final List<Link> LINKS = List.of(
            new Link(4, 100, 0, 0),
            new Link(100, 256, 0, 0),
            new Link(100, 256, 20, 0),
            new Link(500, 128, 1, 0),
            new Link(500, 2_048, 1, 0),
            new Link(500, 2_048, 1, 1),
            new Link(500, 2_048, 0, 25));
    private static final List<Consumer<MediaDriver.Context>> WAYS = List.of(
            _ -> {},
            context -> context.retransmitUnicastLingerNs(Duration.ofMillis(100).toNanos()),
            context -> context.congestControlSupplier(new CubicCongestionControlSupplier()),
            PacedRetransmits::installIn);

    @Test
    void measure() throws IOException {
        run(LINKS.getLast(), WAYS.getLast());
        System.out.println("Goodput (Mbit/s) / send amplification / maximum heartbeat gap (ms)");
        System.out.println("| | Aeron defaults | 100 ms linger | Aeron CUBIC | paced |");
        for (Link link : LINKS) {
            StringBuilder row = new StringBuilder("| " + link + " |");
            for (Consumer<MediaDriver.Context> way : WAYS) {
                Transfer.Outcome outcome = run(link, way);
                row.append(String.format(
                        Locale.ROOT,
                        " %.1f / %.1f / %.0f |",
                        outcome.arrivedBytes() * 8e-6 / outcome.seconds(),
                        outcome.copies(),
                        outcome.longestSilenceMs()));
            }
            System.out.println(row);
        }
    }

    private static Transfer.Outcome run(Link link, Consumer<MediaDriver.Context> way) throws IOException {
        MediaDriver.Context context = DriverHandle.withBuffers(
                        new MediaDriver.Context(), DriverConfig.DEFAULT_SOCKET_BUFFER_LENGTH)
                .aeronDirectoryName(CommonContext.generateRandomDirName())
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.INVOKER);
        way.accept(context);
        try (MediaDriver driver = MediaDriver.launch(context);
                Aeron aeron = Aeron.connect(new Aeron.Context()
                        .aeronDirectoryName(driver.aeronDirectoryName())
                        .useConductorAgentInvoker(true)
                        .driverAgentInvoker(driver.sharedAgentInvoker()))) {
            Runnable work = () -> {
                aeron.conductorAgentInvoker().invoke();
                driver.sharedAgentInvoker().invoke();
            };
            return Transfer.run(aeron, work, link, Long.MAX_VALUE, EACH);
        }
    }
}
