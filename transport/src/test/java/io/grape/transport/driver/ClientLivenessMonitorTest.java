package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.Aeron;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.grape.platform.testing.Wait;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientLivenessMonitorTest {
    private final AtomicLong monotonicOffsetNs = new AtomicLong();
    private final AtomicLong wallOffsetNs = new AtomicLong();
    private final DriverHandle.Clocks clocks = new DriverHandle.Clocks(
            () -> System.nanoTime() + monotonicOffsetNs.get(),
            () -> System.currentTimeMillis() + TimeUnit.NANOSECONDS.toMillis(wallOffsetNs.get()));

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"POLLER, 8, 8", "POLLER, 0, 8", "POLLER, 0, -8", "SHARED, 720, 720", "DEDICATED, 0, 8"})
    void driverAndClientsInItsProcessSurviveClockJumps(DriverThreadingMode mode, int monotonicHours, int wallHours) {
        try (DriverHandle driver = launch(mode);
                DriverHandle gateway = DriverHandle.forClient(DriverConfig.external(driver.directory()), 1)) {
            awaitCommand(driver, driver);
            awaitCommand(driver, gateway);
            for (int jump = 0; jump < 3; jump++) {
                wallOffsetNs.addAndGet(TimeUnit.HOURS.toNanos(wallHours));
                monotonicOffsetNs.addAndGet(TimeUnit.HOURS.toNanos(monotonicHours));
                run(driver, TimeUnit.SECONDS.toNanos(3));
                awaitCommand(driver, driver);
                awaitCommand(driver, gateway);
            }
            assertThat(clientTimeouts(driver)).isZero();
        }
    }

    @Test
    void clientKilledInTheMiddleOfACommandIsRemoved() {
        try (DriverHandle driver = launch(DriverThreadingMode.POLLER);
                Aeron killed = Aeron.connect(new Aeron.Context()
                        .aeronDirectoryName(driver.directory().toString())
                        .useConductorAgentInvoker(true))) {
            killed.asyncAddSubscription("aeron:ipc", 1);
            awaitCommand(driver, driver);
            assertThat(killed.context().toDriverBuffer().tryClaim(1, 64)).isPositive();

            run(driver, ClientLivenessMonitor.CHECK_INTERVAL_NS);
            assertThat(clientTimeouts(driver)).isZero();
            run(driver, 2 * ClientLivenessMonitor.CHECK_INTERVAL_NS);
            assertThat(clientTimeouts(driver)).isOne();
            awaitCommand(driver, driver);
        }
    }

    @Test
    void clientInTheSameProcessNoticesThatTheDriverHasClosed() {
        DriverHandle driver = launch(DriverThreadingMode.SHARED);
        try (driver;
                DriverHandle gateway = DriverHandle.forClient(DriverConfig.external(driver.directory()), 1)) {
            driver.close();
            Wait.until("the client closes", () -> {
                gateway.doWork();
                return gateway.aeron().isClosed();
            });
        }
    }

    private DriverHandle launch(DriverThreadingMode mode) {
        DriverConfig config = DriverConfig.embedded()
                .withDirectory(directory.resolve("driver"))
                .withThreadingMode(mode);
        return DriverHandle.open(config, "node", clocks);
    }

    private void run(DriverHandle driver, long durationNs) {
        for (long elapsedNs = 0; elapsedNs < durationNs; elapsedNs += ClientLivenessMonitor.MAX_CYCLE_NS) {
            wallOffsetNs.addAndGet(ClientLivenessMonitor.MAX_CYCLE_NS);
            monotonicOffsetNs.addAndGet(ClientLivenessMonitor.MAX_CYCLE_NS);
            driver.doWork();
        }
    }

    private static void awaitCommand(DriverHandle driver, DriverHandle client) {
        long registrationId = client.aeron().asyncAddSubscription("aeron:ipc", 1);
        Wait.until("the driver responds", () -> {
            driver.doWork();
            client.doWork();
            return client.aeron().getSubscription(registrationId) != null;
        });
    }

    private static long clientTimeouts(DriverHandle driver) {
        return driver.aeron().countersReader().getCounterValue(SystemCounterDescriptor.CLIENT_TIMEOUTS.id());
    }
}
