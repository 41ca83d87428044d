package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.NodeHeartbeatDecoder;
import io.grape.platform.testing.Wait;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverThreadingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Sends messages that exceed the term length between two transports. */
class LargeMessageTest {
    private static final int TERM_BYTES = 1 << 16;

    private static NodeTransport open(int nodeId, String endpoint) {
        return new TestTransport(nodeId, endpoint)
                .withDriver(DriverConfig.embedded()
                        .withThreadingMode(DriverThreadingMode.SHARED)
                        .withRequiredSpace(0))
                .withLengths(TERM_BYTES, TERM_BYTES, 8192)
                .open();
    }

    private static UnsafeBuffer message(int templateId, int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        var message = new UnsafeBuffer(bytes);
        new MessageHeaderEncoder().wrap(message, 0).templateId(templateId);
        return message;
    }

    @Test
    void appendsStayInOrderWhileHeartbeatsOvertakeThem() {
        String endpoint = TestEndpoints.freeEndpoint();
        UnsafeBuffer large = message(AppendEntriesDecoder.TEMPLATE_ID, 1 << 20);
        UnsafeBuffer small = message(AppendEntriesDecoder.TEMPLATE_ID, 100);
        UnsafeBuffer heartbeat = message(NodeHeartbeatDecoder.TEMPLATE_ID, 50);
        try (NodeTransport receiver = open(2, endpoint);
                NodeTransport sender = open(1, TestEndpoints.freeEndpoint())) {
            sender.addPeer(new Peer(2, endpoint));
            TestEndpoints.untilSent(sender, () -> sender.sendToPeer(2, large, 0, large.capacity()));
            // Checked now, because retrying a later message sends fragments of this one.
            assertThat(sender.backlogBytes(2)).isGreaterThanOrEqualTo(large.capacity());
            for (UnsafeBuffer message : List.of(small, heartbeat)) {
                TestEndpoints.untilSent(sender, () -> sender.sendToPeer(2, message, 0, message.capacity()));
            }
            assertThat(sender.backlogBytes(2)).isGreaterThan(large.capacity() - TERM_BYTES);
            List<UnsafeBuffer> deliveries = new ArrayList<>();
            // Refuses each message once, as a full ring does.
            MessageHandler handler = (buffer, offset, length, session) ->
                    deliveries.add(TestClient.copy(buffer, offset, length)) && deliveries.size() % 2 == 0;
            Wait.until("all messages", () -> {
                sender.doSendWork();
                receiver.pollRaft(handler, 64);
                return deliveries.size() == 6;
            });
            assertThat(deliveries).containsExactly(heartbeat, heartbeat, large, large, small, small);
        }
    }

    @Test
    void slowClientReceivesEveryAcceptedReply() {
        String endpoint = TestEndpoints.freeEndpoint();
        try (NodeTransport node = open(1, endpoint);
                TestClient client = new TestClient(node, endpoint, TERM_BYTES, null)) {
            client.exchange("connect", "open");
            ClientEgress egress = client.egress;
            List<UnsafeBuffer> replies = IntStream.of(500_000, 8000, 8001, 8002, 8003, 8004, 40, 300_000)
                    .mapToObj(length -> message(GetReplyDecoder.TEMPLATE_ID, length))
                    .toList();
            replies.forEach(reply ->
                    assertThat(egress.offer(reply, 0, reply.capacity())).isEqualTo(SendOutcome.SENT));
            assertThat(egress.offer(replies.getFirst(), 0, MessageLimits.MAX_REPLY_BYTES))
                    .isEqualTo(SendOutcome.BACK_PRESSURED);
            List<UnsafeBuffer> received = client.replies;
            client.until("all replies", () -> {
                egress.doSendWork();

                return received.size() == replies.size();
            });
            assertThat(received).containsExactlyInAnyOrderElementsOf(replies);
        }
    }
}
