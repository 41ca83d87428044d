package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.grape.platform.testing.Wait;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class MessageAdapterTest {
    private static final int MAX_MESSAGE_LENGTH = 20_000;
    private static final String IPC = "aeron:ipc?term-length=1m";
    private static DriverHandle driver;
    private static int nextStreamId = 100;

    private final List<byte[]> received = new ArrayList<>();

    @BeforeAll
    static void startDriver() {
        driver = DriverHandle.forClient(DriverConfig.embedded().withRequiredSpace(0), 1);
    }

    @AfterAll
    static void stopDriver() {
        driver.close();
    }

    private static Aeron aeron() {
        return driver.aeron();
    }

    private boolean collect(DirectBuffer buffer, int offset, int length, int sessionId) {
        byte[] copy = new byte[length];
        buffer.getBytes(offset, copy);
        received.add(copy);
        return true;
    }

    private static byte[] message(long seed, int length) {
        byte[] bytes = new byte[length];
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        random.nextBytes(bytes);
        return bytes;
    }

    private static void send(ExclusivePublication publication, byte[] message) {
        UnsafeBuffer buffer = new UnsafeBuffer(message);
        Wait.until("sent", () -> publication.offer(buffer, 0, message.length) > 0);
    }

    @Test
    void reassemblesFragmentedMessagesInOrder() {
        int streamId = nextStreamId++;
        int[] lengths = {1, 1376, 1377, 5000, MAX_MESSAGE_LENGTH, 17};
        try (MessageAdapter adapter = new MessageAdapter(aeron().addSubscription(IPC, streamId), MAX_MESSAGE_LENGTH);
                ExclusivePublication publication = aeron().addExclusivePublication(IPC, streamId)) {
            for (int i = 0; i < lengths.length; i++) {
                send(publication, message(i, lengths[i]));
            }
            Wait.until("all messages", () -> {
                adapter.poll(this::collect, 10);
                return received.size() == lengths.length;
            });
        }
        for (int i = 0; i < lengths.length; i++) {
            assertThat(received.get(i)).isEqualTo(message(i, lengths[i]));
        }
    }

    @Test
    void redeliversMessageUntilConsumed() {
        int streamId = nextStreamId++;
        int[] remainingAborts = {3};
        MessageHandler abortingHandler = (buffer, offset, length, sessionId) ->
                remainingAborts[0]-- > 0 ? false : collect(buffer, offset, length, sessionId);
        try (MessageAdapter adapter = new MessageAdapter(aeron().addSubscription(IPC, streamId), MAX_MESSAGE_LENGTH);
                ExclusivePublication publication = aeron().addExclusivePublication(IPC, streamId)) {
            send(publication, message(1, 9000));
            send(publication, message(2, 100));
            Wait.until("long and short message", () -> {
                adapter.poll(abortingHandler, 10);
                if (received.size() == 1 && remainingAborts[0] < 0) {
                    remainingAborts[0] = 3;
                }
                return received.size() == 2;
            });
        }
        assertThat(received).containsExactly(message(1, 9000), message(2, 100));
    }

    @Test
    void dropsOversizedMessagesAndDeliversNextIntact() {
        int streamId = nextStreamId++;
        try (MessageAdapter adapter = new MessageAdapter(aeron().addSubscription(IPC, streamId), 1000);
                ExclusivePublication publication = aeron().addExclusivePublication(IPC, streamId)) {
            send(publication, message(1, 1001));
            send(publication, message(2, 60_000));
            send(publication, message(3, 1000));
            Wait.until("the short message", () -> {
                adapter.poll(this::collect, 100);
                return !received.isEmpty();
            });
            assertThat(adapter.oversizedMessages()).isEqualTo(2);
        }
        assertThat(received).containsExactly(message(3, 1000));
    }

    @Test
    void reportsUnavailableImageOnce() {
        int streamId = nextStreamId++;
        List<Integer> closedSessionIds = new ArrayList<>();
        try (MessageAdapter adapter = new MessageAdapter(aeron().addSubscription(IPC, streamId), MAX_MESSAGE_LENGTH)) {
            adapter.onUnavailableImage(closedSessionIds::add);
            int firstSessionId;
            ExclusivePublication first = aeron().addExclusivePublication(IPC, streamId);
            try (ExclusivePublication second = aeron().addExclusivePublication(IPC, streamId)) {
                firstSessionId = first.sessionId();
                send(first, message(1, 3000));
                send(second, message(2, 3000));
                Wait.until("both", () -> {
                    adapter.poll(this::collect, 10);
                    return received.size() == 2 && adapter.senderCount() == 2;
                });
                first.close();
                Wait.until("image unavailable", () -> {
                    adapter.poll(this::collect, 10);
                    return !closedSessionIds.isEmpty();
                });
                adapter.poll(this::collect, 10);
                assertThat(closedSessionIds).containsExactly(firstSessionId);
                assertThat(adapter.senderCount()).isEqualTo(1);
            }
        }
    }

    @Test
    void reportsImageReplacedBetweenPolls() {
        int streamId = nextStreamId++;
        List<Integer> closedSessionIds = new ArrayList<>();
        Subscription subscription = aeron().addSubscription(IPC, streamId);
        try (MessageAdapter adapter = new MessageAdapter(subscription, MAX_MESSAGE_LENGTH)) {
            adapter.onUnavailableImage(closedSessionIds::add);
            ExclusivePublication first = aeron().addExclusivePublication(IPC, streamId);
            send(first, message(1, 3000));
            Wait.until("the message", () -> {
                adapter.poll(this::collect, 10);
                return received.size() == 1;
            });
            int firstSessionId = first.sessionId();
            first.close();
            try (ExclusivePublication replacement = aeron().addExclusivePublication(IPC, streamId)) {
                Wait.until(
                        "image replaced",
                        () -> subscription.imageBySessionId(firstSessionId) == null
                                && subscription.imageBySessionId(replacement.sessionId()) != null);
                adapter.poll(this::collect, 10);
                assertThat(closedSessionIds).containsExactly(firstSessionId);
            }
        }
    }
}
