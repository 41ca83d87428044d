package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.grape.transport.TestEndpoints;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class NakBackoffTest {
    private static final long MS = 1_000_000;

    private final NakBackoff backoff = new NakBackoff();

    /** Attempts a NAK every 2 ms, as Aeron does, and returns the times at which one was allowed. */
    private List<Integer> nakTimesMs(int streamId, int fromMs, int toMs) {
        List<Integer> timesMs = new ArrayList<>();
        for (int ms = fromMs; ms < toMs; ms += 2) {
            if (backoff.tryAcquire(7, streamId, -1, 64, ms * MS)) {
                timesMs.add(ms);
            }
        }
        return timesMs;
    }

    @Test
    void nakDelayGrowsUpToMaximum() {
        assertThat(nakTimesMs(1, 0, 40)).containsExactly(0, 2, 4, 6, 8, 10, 14, 18, 24, 30, 38);
        assertThat(nakTimesMs(1, 60_000, 61_000)).hasSize(25);
    }

    @Test
    void streamsBackOffIndependently() {
        nakTimesMs(1, 0, 1);
        assertThat(nakTimesMs(1, 1_000, 1_001)).hasSize(1);

        assertThat(nakTimesMs(2, 1_002, 1_008)).hasSize(3);
        assertThat(nakTimesMs(1, 1_008, 1_040)).isEmpty();
    }

    @Test
    void newGapResetsBackoff() {
        for (int streamId = 1; streamId <= 2; streamId++) {
            nakTimesMs(streamId, 0, 1);
            nakTimesMs(streamId, 1_000, 1_001);
        }

        assertThat(backoff.tryAcquire(7, 1, -1, 96, 1_001 * MS)).isTrue();
        assertThat(backoff.tryAcquire(7, 2, 0, 64, 1_001 * MS)).isTrue();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void pollerReadsManyQueuedNaksPerDutyCycle() throws IOException {
        int queued = 100;
        try (DriverHandle driver = DriverHandle.forClient(
                        DriverConfig.embedded().withThreadingMode(DriverThreadingMode.POLLER), 110);
                DatagramChannel receiver = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
                Publication publication = driver.aeron()
                        .addExclusivePublication(
                                "aeron:udp?term-length=64k|endpoint=127.0.0.1:"
                                        + receiver.socket().getLocalPort(),
                                1)) {
            receiver.configureBlocking(false);
            SocketAddress sender = null;
            while (sender == null) {
                driver.doWork();
                sender = receiver.receive(ByteBuffer.allocate(1));
            }
            for (int i = 0; i < queued; i++) {
                receiver.send(nakFor(publication), sender);
            }

            int cyclesWithReads = 0;
            while (naksReceived(driver) < queued) {
                long before = naksReceived(driver);
                driver.doWork();
                cyclesWithReads += naksReceived(driver) > before ? 1 : 0;
            }

            assertThat(cyclesWithReads).isLessThan(queued / 10);
        }
    }

    /** Asserts only an upper bound on the NAK rate, so a slow machine cannot cause a failure. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void driverAppliesBackoffToPersistentGap() throws IOException {
        try (DriverHandle driver = DriverHandle.forClient(
                        DriverConfig.embedded().withThreadingMode(DriverThreadingMode.POLLER), 111);
                Subscription subscription = TestEndpoints.subscribeOnEphemeralPort(driver, 1);
                DatagramChannel sender = DatagramChannel.open()) {
            URI receiver = URI.create("udp://" + subscription.resolvedEndpoint());
            sender.connect(new InetSocketAddress(receiver.getHost(), receiver.getPort()))
                    .configureBlocking(false);
            long startNs = System.nanoTime();

            int nakCount = 0;
            HeaderFlyweight response = new HeaderFlyweight(ByteBuffer.allocate(256));
            while (nakCount < 40) {
                sender.write(subscription.isConnected() ? heartbeatAfterGap() : setupFrame());
                driver.doWork();
                boolean hasResponse = sender.read(response.byteBuffer().clear()) > 0;
                nakCount += hasResponse && response.headerType() == HeaderFlyweight.HDR_TYPE_NAK ? 1 : 0;
            }

            int gapAgeMs = (int) ((System.nanoTime() - startNs) / MS);
            assertThat(nakCount).isLessThan(nakTimesMs(1, 0, gapAgeMs).size() + 10);
        }
    }

    private static ByteBuffer setupFrame() {
        ByteBuffer bytes = ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH);
        new SetupFlyweight(bytes)
                .streamId(1)
                .termLength(64 << 10)
                .mtuLength(1408)
                .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                .frameLength(SetupFlyweight.HEADER_LENGTH);
        return bytes;
    }

    private static ByteBuffer heartbeatAfterGap() {
        ByteBuffer bytes = ByteBuffer.allocate(DataHeaderFlyweight.HEADER_LENGTH);
        new DataHeaderFlyweight(bytes).streamId(1).termOffset(64).headerType(HeaderFlyweight.HDR_TYPE_DATA);
        return bytes;
    }

    private static ByteBuffer nakFor(Publication publication) {
        ByteBuffer bytes = ByteBuffer.allocateDirect(NakFlyweight.HEADER_LENGTH);
        new NakFlyweight(bytes)
                .sessionId(publication.sessionId())
                .streamId(publication.streamId())
                .termId(publication.initialTermId())
                .length(64)
                .headerType(HeaderFlyweight.HDR_TYPE_NAK)
                .frameLength(NakFlyweight.HEADER_LENGTH);
        return bytes;
    }

    private static long naksReceived(DriverHandle driver) {
        return driver.aeron().countersReader().getCounterValue(SystemCounterDescriptor.NAK_MESSAGES_RECEIVED.id());
    }
}
