package io.grape.transport.driver;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.ext.CubicCongestionControlSupplier;
import io.grape.transport.driver.BottleneckProxy.Link;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Compares retransmission strategies over several simulated links. Runs only when selected by name. */
class CongestionMeasurement {
    private static final Duration RUN_DURATION = Duration.ofSeconds(4);
    private static final List<Link> LINKS = List.of(
            new Link(4, 100, 0, 0),
            new Link(100, 256, 0, 0),
            new Link(100, 256, 20, 0),
            new Link(500, 128, 1, 0),
            new Link(500, 2_048, 1, 0),
            new Link(500, 2_048, 1, 1),
            new Link(500, 2_048, 0, 25));
    private static final List<Consumer<MediaDriver.Context>> STRATEGIES = List.of(
            _ -> {},
            context -> context.retransmitUnicastLingerNs(Duration.ofMillis(100).toNanos()),
            context -> context.congestControlSupplier(new CubicCongestionControlSupplier()),
            PacedRetransmitFlowControl::install);

    @Test
    void compareRetransmissionStrategies() throws IOException {
        run(LINKS.getLast(), STRATEGIES.getLast());
        System.out.println("Goodput (Mbit/s) / send amplification / maximum heartbeat gap (ms)");
        System.out.println("| | Aeron defaults | 100 ms linger | Aeron CUBIC | paced |");
        for (Link link : LINKS) {
            StringBuilder row = new StringBuilder("| " + link + " |");
            for (Consumer<MediaDriver.Context> strategy : STRATEGIES) {
                BulkTransfer.Result result = run(link, strategy);
                row.append(String.format(
                        Locale.ROOT,
                        " %.1f / %.1f / %.0f |",
                        result.receivedBytes() * 8e-6 / result.seconds(),
                        result.sendAmplification(),
                        result.maxHeartbeatGapMs()));
            }
            System.out.println(row);
        }
    }

    private static BulkTransfer.Result run(Link link, Consumer<MediaDriver.Context> strategy) throws IOException {
        MediaDriver.Context context = DriverHandle.configureBuffers(new MediaDriver.Context())
                .aeronDirectoryName(CommonContext.generateRandomDirName())
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.INVOKER);
        strategy.accept(context);
        try (MediaDriver driver = MediaDriver.launch(context);
                Aeron aeron = Aeron.connect(new Aeron.Context()
                        .aeronDirectoryName(driver.aeronDirectoryName())
                        .useConductorAgentInvoker(true)
                        .driverAgentInvoker(driver.sharedAgentInvoker()))) {
            Runnable dutyCycle = () -> {
                aeron.conductorAgentInvoker().invoke();
                driver.sharedAgentInvoker().invoke();
            };
            return BulkTransfer.run(aeron, dutyCycle, link, Long.MAX_VALUE, RUN_DURATION);
        }
    }
}
