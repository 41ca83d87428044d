package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.Aeron;
import io.aeron.FragmentAssembler;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.grape.transport.FreePorts;
import io.grape.transport.StreamId;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends bulk data through a {@link BottleneckProxy} at the maximum rate, with heartbeats on a separate stream.
 * Single-threaded.
 */
final class BulkTransfer {
    private static final int MESSAGE_BYTES = 1 << 16;
    private static final long HEARTBEAT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_BYTES]);
    private final FragmentAssembler assembler =
            new FragmentAssembler((buffer, offset, length, _) -> onBulk(buffer.getLong(offset), length));
    private final long startNs = System.nanoTime();
    private long nextHeartbeatNs = startNs;
    private long lastHeartbeatReceivedNs = startNs;
    private long maxHeartbeatGapNs;
    private long sentBytes;
    private long receivedBytes;

    /**
     * Measurements from one transfer.
     *
     * @param sendAmplification bytes offered to the link per byte received
     * @param maxHeartbeatGapMs longest interval between received heartbeats, which are sent every 50 ms
     */
    record Result(long receivedBytes, double seconds, double sendAmplification, double maxHeartbeatGapMs) {}

    /**
     * Sends until {@code bytes} bytes have been received or the timeout expires.
     *
     * @param driverDutyCycle runs one duty cycle of the media driver
     */
    static Result run(Aeron aeron, Runnable driverDutyCycle, BottleneckProxy.Link link, long bytes, Duration timeout)
            throws IOException {
        int port = FreePorts.find(1).getFirst();
        String channel = "aeron:udp?endpoint=127.0.0.1:" + port;
        try (BottleneckProxy bottleneck = new BottleneckProxy(link, port);
                Subscription bulkSubscription = aeron.addSubscription(channel, StreamId.BULK);
                Subscription heartbeatSubscription = aeron.addSubscription(channel, StreamId.RAFT);
                Publication bulk = publication(aeron, bottleneck, StreamId.BULK);
                Publication heartbeats = publication(aeron, bottleneck, StreamId.RAFT)) {
            BulkTransfer transfer = new BulkTransfer();
            while (transfer.receivedBytes < bytes && transfer.elapsedNs() < timeout.toNanos()) {
                transfer.send(bulk, bytes);
                transfer.exchangeHeartbeats(heartbeats, heartbeatSubscription);
                driverDutyCycle.run();
                bottleneck.doWork();
                bulkSubscription.poll(transfer.assembler, Integer.MAX_VALUE);
            }
            return new Result(
                    transfer.receivedBytes,
                    transfer.elapsedNs() / 1e9,
                    (double) bottleneck.offeredBytes() / transfer.receivedBytes,
                    transfer.maxHeartbeatGapNs / 1e6);
        }
    }

    private static Publication publication(Aeron aeron, BottleneckProxy bottleneck, int streamId) {
        return aeron.addExclusivePublication(
                "aeron:udp?term-length=4m|mtu=1408|endpoint=" + bottleneck.endpoint(), streamId);
    }

    private long elapsedNs() {
        return System.nanoTime() - startNs;
    }

    private void send(Publication bulk, long bytes) {
        message.putLong(0, sentBytes);
        if (sentBytes < bytes && bulk.offer(message) > 0) {
            sentBytes += MESSAGE_BYTES;
        }
    }

    private void onBulk(long position, int length) {
        assertThat(position).isEqualTo(receivedBytes);
        receivedBytes += length;
    }

    private void exchangeHeartbeats(Publication out, Subscription in) {
        long nowNs = System.nanoTime();
        if (nowNs >= nextHeartbeatNs && out.offer(message, 0, Long.BYTES) > 0) {
            nextHeartbeatNs = nowNs + HEARTBEAT_INTERVAL_NS;
        }
        maxHeartbeatGapNs = Math.max(maxHeartbeatGapNs, nowNs - lastHeartbeatReceivedNs);
        if (in.poll((_, _, _, _) -> {}, Integer.MAX_VALUE) > 0) {
            lastHeartbeatReceivedNs = nowNs;
        }
    }
}
