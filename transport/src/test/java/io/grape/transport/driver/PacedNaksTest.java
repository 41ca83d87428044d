package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.grape.transport.Polling;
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

class PacedNaksTest {
    private static final long MS = 1_000_000;

    private final PacedNaks naks = new PacedNaks();

    /** Attempts a NAK every 2 ms, as Aeron does, and returns the times at which one was allowed. */
    private List<Integer> named(int streamId, int fromMs, int toMs) {
        List<Integer> atMs = new ArrayList<>();
        for (int ms = fromMs; ms < toMs; ms += 2) {
            if (naks.isDue(7, streamId, -1, 64, ms * MS)) {
                atMs.add(ms);
            }
        }
        return atMs;
    }

    @Test
    void aGapIsNamedEverMoreSeldomButNeverGivenUp() {
        assertThat(named(1, 0, 40)).containsExactly(0, 2, 4, 6, 8, 10, 14, 18, 24, 30, 38);
        assertThat(named(1, 60_000, 61_000)).hasSize(25);
    }

    @Test
    void streamsArePacedEachByItself() {
        named(1, 0, 1);
        assertThat(named(1, 1_000, 1_001)).hasSize(1);

        assertThat(named(2, 1_002, 1_008)).hasSize(3);
        assertThat(named(1, 1_008, 1_040)).isEmpty();
    }

    @Test
    void aGapAtAnotherPlaceIsNamedAtOnce() {
        for (int streamId = 1; streamId <= 2; streamId++) {
            named(streamId, 0, 1);
            named(streamId, 1_000, 1_001);
        }

        assertThat(naks.isDue(7, 1, -1, 96, 1_001 * MS)).isTrue();
        assertThat(naks.isDue(7, 2, 0, 64, 1_001 * MS)).isTrue();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void naksThatHaveQueuedUpAreReadManyToATurnOfThePoller() throws IOException {
        int queued = 100;
        try (DriverHandle driver =
                        DriverHandle.forClient(DriverConfig.embedded().withThreads(DriverThreads.POLLER), 110);
                DatagramChannel receiver = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
                Publication out = driver.aeron()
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
                receiver.send(nakFor(out), sender);
            }

            int turnsThatRead = 0;
            while (naksRead(driver) < queued) {
                long before = naksRead(driver);
                driver.doWork();
                turnsThatRead += naksRead(driver) > before ? 1 : 0;
            }

            assertThat(turnsThatRead).isLessThan(queued / 10);
        }
    }

    /** Asserts only an upper bound on the NAK rate, so a slow machine cannot cause a failure. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aDriverNamesAGapThatStaysOpenNoMoreOftenThanItsPaceAllows() throws IOException {
        try (DriverHandle driver =
                        DriverHandle.forClient(DriverConfig.embedded().withThreads(DriverThreads.POLLER), 111);
                Subscription in = Polling.listening(driver, 1);
                DatagramChannel sender = DatagramChannel.open()) {
            URI receiver = URI.create("udp://" + in.resolvedEndpoint());
            sender.connect(new InetSocketAddress(receiver.getHost(), receiver.getPort()))
                    .configureBlocking(false);
            long beginNs = System.nanoTime();

            int heard = 0;
            HeaderFlyweight answer = new HeaderFlyweight(ByteBuffer.allocate(256));
            while (heard < 40) {
                sender.write(in.isConnected() ? heartbeatBehindAGap() : setup());
                driver.doWork();
                boolean isAnswered = sender.read(answer.byteBuffer().clear()) > 0;
                heard += isAnswered && answer.headerType() == HeaderFlyweight.HDR_TYPE_NAK ? 1 : 0;
            }

            int openMs = (int) ((System.nanoTime() - beginNs) / MS);
            assertThat(heard).isLessThan(named(1, 0, openMs).size() + 10);
        }
    }

    private static ByteBuffer setup() {
        ByteBuffer bytes = ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH);
        new SetupFlyweight(bytes)
                .streamId(1)
                .termLength(64 << 10)
                .mtuLength(1408)
                .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                .frameLength(SetupFlyweight.HEADER_LENGTH);
        return bytes;
    }

    private static ByteBuffer heartbeatBehindAGap() {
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

    private static long naksRead(DriverHandle driver) {
        return driver.aeron().countersReader().getCounterValue(SystemCounterDescriptor.NAK_MESSAGES_RECEIVED.id());
    }
}
