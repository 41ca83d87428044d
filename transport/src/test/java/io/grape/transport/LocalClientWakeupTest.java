package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Wait;
import io.grape.transport.driver.DriverConfig;
import io.grape.transport.driver.DriverHandle;
import io.grape.transport.driver.DriverThreadingMode;
import io.grape.transport.driver.IdleMode;
import io.grape.transport.driver.WakeableIdleStrategy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The threads park for an hour, so a message arrives only if its reader is woken. */
class LocalClientWakeupTest {
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);
    private static final DirectBuffer MESSAGE = TestClient.text("message");

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    @AfterEach
    void close() {
        CloseHelper.closeAll(resources);
    }

    @ParameterizedTest
    @CsvSource({"POLLER, true", "POLLER, false", "SHARED, true", "SHARED, false", "DEDICATED, false"})
    void requestsAndRepliesWakeTheirReaders(DriverThreadingMode mode, boolean usesIpc) {
        Node own = new Node(mode);
        Node target = usesIpc ? own : new Node(DriverThreadingMode.POLLER);
        Client client = new Client(own, usesIpc ? Channels.IPC : target.endpoint);
        client.send();
        Wait.until("the connection", () -> target.egress != null && target.egress.isConnected());
        BooleanSupplier hasUnsentReplies = target.transport.newUnsentReplyCheck();

        for (int i = 1; i <= 3; i++) {
            int round = i;
            own.poller.awaitLongPark();
            client.send();
            Wait.until("the request", () -> target.requests.get() == round + 1);

            client.poller.awaitLongPark();
            assertThat(target.egress.offer(MESSAGE, 0, MESSAGE.capacity())).isEqualTo(SendOutcome.SENT);
            Wait.until("the reply", () -> client.replies.get() == round);

            assertThat(hasUnsentReplies.getAsBoolean()).isEqualTo(!usesIpc);
            assertThat(hasUnsentReplies.getAsBoolean()).isFalse();
        }
    }

    @Test
    void nodePollsForAnIpcClientThatCannotWakeIt() {
        Node node = new Node(DriverThreadingMode.POLLER);
        // A handle for a node is never a local client, so it stands for another process.
        DriverHandle foreign = DriverHandle.forNode(DriverConfig.external(node.transport.aeronDirectory()), 2, "a:1");
        Client client = new Client(foreign, Channels.IPC);
        client.send();
        Wait.until("the connection", () -> node.egress != null);
        AtomicInteger deepParks = new AtomicInteger();
        node.poller.idle.enableDeepIdle(HOUR_NS, () -> deepParks.incrementAndGet() > 0);
        Wait.until("deep idle", () -> deepParks.get() > 0);

        client.send();

        Wait.until("the request", () -> node.requests.get() == 2);
    }

    private final class Poller {
        final WakeableIdleStrategy idle;
        private volatile boolean isInLongPark;
        private volatile boolean isStopped;

        Poller(WakeableIdleStrategy idle, IntSupplier dutyCycle) {
            this.idle = idle;
            Thread thread = Thread.ofPlatform().daemon().start(() -> {
                while (!isStopped) {
                    idle.idle(dutyCycle.getAsInt());
                    isInLongPark = false;
                }
            });
            resources.push(() -> {
                isStopped = true;
                idle.disableDeepIdle();
                thread.join();
            });
        }

        /** A thread that must poll never asks whether it may hibernate. */
        void awaitLongPark() {
            idle.enableHibernation(() -> {
                isInLongPark = true;
                return HOUR_NS;
            });
            idle.enableDeepIdle(HOUR_NS);
            Wait.until("a long park", () -> isInLongPark);
        }
    }

    private final class Node {
        final String endpoint = TestEndpoints.freeEndpoint();
        final AtomicInteger requests = new AtomicInteger();
        final NodeTransport transport;
        final Poller poller;
        volatile ClientEgress egress;

        Node(DriverThreadingMode mode) {
            transport = new TestTransport(1, endpoint)
                    .withDriver(DriverConfig.embedded().withThreadingMode(mode))
                    .open();
            resources.push(transport);
            poller = new Poller(
                    transport.pollerIdle(IdleMode.BACKOFF),
                    () -> transport.doSendWork() + transport.pollIngress(this::onRequest, 1));
        }

        private boolean onRequest(DirectBuffer buffer, int offset, int length, int sessionId) {
            egress = transport.openEgress(true);
            requests.incrementAndGet();
            return true;
        }
    }

    private final class Client {
        final AtomicInteger replies = new AtomicInteger();
        final Poller poller;
        private final PeerPublisher publisher;

        Client(Node own, String endpoint) {
            this(DriverHandle.forClient(DriverConfig.external(own.transport.aeronDirectory()), 1), endpoint);
        }

        Client(DriverHandle driver, String endpoint) {
            resources.push(driver);
            var spec = new StreamSpec(endpoint, StreamId.INGRESS, TransportConfig.DEFAULT_CLIENT_TERM_LENGTH, null);
            publisher = new PeerPublisher(driver, spec, () -> 0, System::nanoTime);
            resources.push(publisher);
            MessageHandler onReply = (buffer, offset, length, sessionId) -> replies.incrementAndGet() > 0;
            poller = new Poller(
                    driver.pollerIdle(IdleMode.BACKOFF),
                    () -> publisher.doSendWork() + driver.doWork() + publisher.poll(onReply, 1));
        }

        void send() {
            Wait.until("the offer", () -> publisher.offer(MESSAGE, 0, MESSAGE.capacity()) == SendOutcome.SENT);
            poller.idle.wake();
        }
    }
}
