package io.grape.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Wait;
import io.grape.transport.PeerPublisher;
import io.grape.transport.StreamId;
import io.grape.transport.StreamSpec;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverHandle;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class UnreachablePeerLogTest {
    /** On Kubernetes, the name of a restarting pod does not resolve. */
    @Test
    void peerWhoseNameDoesNotResolveCausesNoError() {
        var spec = new StreamSpec("absent.invalid:9410", StreamId.INGRESS, 64 << 10, null);
        CachedNanoClock clock = new CachedNanoClock();
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream standardError = System.err;
        System.setErr(new PrintStream(log, true, UTF_8));
        try (DriverHandle driver =
                        DriverHandle.forClient(DriverConfig.embedded().withRequiredSpace(0), 2);
                PeerPublisher publisher = new PeerPublisher(driver, spec, () -> 0, clock)) {
            Wait.until("an attempt to fail", () -> {
                clock.advance(TimeUnit.MILLISECONDS.toNanos(100));
                publisher.offer(new UnsafeBuffer(new byte[8]), 0, 8);
                publisher.doSendWork();
                return log.toString(UTF_8).contains("Connection failed");
            });
            // The driver executes commands in order, so this waits for those of the failed attempt.
            driver.aeron().addSubscription("aeron:ipc", 1).close();
        } finally {
            System.setErr(standardError);
        }
        assertThat(log.toString(UTF_8).lines().filter(line -> line.contains("] ERROR ")))
                .isEmpty();
    }
}
