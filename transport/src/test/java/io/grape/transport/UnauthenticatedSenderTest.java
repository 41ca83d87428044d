package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.grape.platform.testing.Wait;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sends Aeron setup frames to a node from plain sockets, which never authenticate. */
class UnauthenticatedSenderTest {
    private static final int TERM_LENGTH = 64 << 10;

    private final String endpoint = TestEndpoints.freeEndpoint();
    private final NodeTransport node = new TestTransport(1, endpoint).open();

    @AfterEach
    void stopNode() {
        node.close();
    }

    @Test
    void oversizedTermsGetNoMemory() throws IOException {
        try (DatagramChannel sender = socket("127.0.0.1")) {
            for (int streamId : List.of(StreamId.INGRESS, StreamId.RAFT, StreamId.BULK)) {
                sendSetup(sender, streamId, 1, 64 << 20);
            }
            awaitRepliesToAnotherHost(1);

            assertThat(images()).hasSize(1);
        }
    }

    @Test
    void oneHostCannotTakeAllStreams() throws IOException {
        try (DatagramChannel sender = socket("127.0.0.1")) {
            for (int sessionId = 1; sessionId <= 150; sessionId++) {
                sendSetup(sender, StreamId.INGRESS, sessionId, TERM_LENGTH);
            }
            awaitRepliesToAnotherHost(1);

            assertThat(images()).hasSize(64 + 1);
        }
    }

    @Test
    void silentAddressReceivesAtMostThreeTimesWhatItSent() throws IOException {
        try (DatagramChannel accepted = socket("127.0.0.1");
                DatagramChannel refused = socket("127.0.0.1")) {
            sendSetup(accepted, StreamId.INGRESS, 1, TERM_LENGTH);
            sendSetup(refused, StreamId.INGRESS, 2, 64 << 20);
            awaitRepliesToAnotherHost(8 * SetupFlyweight.HEADER_LENGTH);

            assertThat(drain(accepted)).isBetween(1, 3 * SetupFlyweight.HEADER_LENGTH);
            assertThat(drain(refused)).isBetween(1, 3 * SetupFlyweight.HEADER_LENGTH);
        }
    }

    @Test
    void clientIsServedAfterMalformedFrames() throws IOException {
        Random random = new Random(1);
        int[] edges = {0, 1, 8, 31, 32, 40, 64, TERM_LENGTH - 32, TERM_LENGTH, -32, Integer.MAX_VALUE, Integer.MIN_VALUE
        };
        try (DatagramChannel sender = socket("127.0.0.1");
                TestClient client = new TestClient(node, endpoint, TERM_LENGTH, null)) {
            for (int sessionId = 0; sessionId < 60; sessionId++) {
                sendSetup(sender, StreamId.INGRESS, sessionId, TERM_LENGTH);
            }
            client.exchange("before", "ok");
            for (int i = 0; i < 600; i++) {
                ByteBuffer frame = ByteBuffer.allocate(96);
                new DataHeaderFlyweight(frame)
                        .streamId(StreamId.INGRESS)
                        .sessionId(i % 60)
                        .termOffset(random.nextBoolean() ? 0 : edges[random.nextInt(edges.length)])
                        .flags((short) (random.nextInt(4) << 6))
                        .headerType(random.nextInt(random.nextBoolean() ? 2 : 12))
                        .frameLength(edges[random.nextInt(edges.length)]);
                sender.send(
                        frame.limit(random.nextBoolean() ? 64 : 8 + random.nextInt(89)), Channels.resolve(endpoint));
            }
            awaitRepliesToAnotherHost(1);
            try (TestClient late = new TestClient(node, endpoint, TERM_LENGTH, null)) {
                late.exchange("after", "ok");
            }
        }
    }

    /** The node handles setup frames in order, and sends to all streams at the same rate. */
    private void awaitRepliesToAnotherHost(int bytes) throws IOException {
        try (DatagramChannel other = socket("127.0.0.2")) {
            int[] received = {0};
            Wait.until("replies", () -> {
                sendSetup(other, StreamId.INGRESS, -1, TERM_LENGTH);
                node.pollIngress((message, offset, length, sessionId) -> true, 10);
                received[0] += drain(other);
                return received[0] >= bytes;
            });
        }
    }

    private File[] images() {
        return node.aeronDirectory().resolve("aeron/images").toFile().listFiles();
    }

    private DatagramChannel socket(String host) throws IOException {
        DatagramChannel socket = DatagramChannel.open().bind(new InetSocketAddress(host, 0));
        socket.configureBlocking(false);
        return socket;
    }

    private void sendSetup(DatagramChannel socket, int streamId, int sessionId, int termLength) {
        ByteBuffer frame = ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH);
        new SetupFlyweight(frame)
                .streamId(streamId)
                .sessionId(sessionId)
                .termLength(termLength)
                .mtuLength(1408)
                .flags(SetupFlyweight.SEND_RESPONSE_SETUP_FLAG)
                .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                .frameLength(SetupFlyweight.HEADER_LENGTH);
        try {
            socket.send(frame, Channels.resolve(endpoint));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int drain(DatagramChannel socket) {
        ByteBuffer buffer = ByteBuffer.allocate(1024);
        int bytes = 0;
        try {
            while (socket.receive(buffer.clear()) != null) {
                bytes += buffer.position();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes;
    }
}
