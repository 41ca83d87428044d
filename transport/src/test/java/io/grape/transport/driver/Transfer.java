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
 * Sends bulk data through a {@link Bottleneck} at the maximum rate, with heartbeats on a separate stream.
 * Single-threaded.
 */
final class Transfer {
    private static final int MESSAGE_BYTES = 1 << 16;
    private static final long HEARTBEAT_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_BYTES]);
    private final FragmentAssembler assembler =
            new FragmentAssembler((buffer, offset, length, _) -> onBulk(buffer.getLong(offset), length));
    private final long beginNs = System.nanoTime();
    private long beatNs = beginNs;
    private long heardNs = beginNs;
    private long longestSilenceNs;
    private long sentBytes;
    private long arrivedBytes;

    /**
     * Measurements from one transfer.
     *
     * @param copies bytes offered to the link per byte received
     * @param longestSilenceMs longest interval between received heartbeats, which are sent every 50 ms
     */
    record Outcome(long arrivedBytes, double seconds, double copies, double longestSilenceMs) {}

    /**
     * Sends until {@code bytes} bytes have been received or the timeout expires.
     *
     * @param driverWork runs one duty cycle of the media driver
     */
    static Outcome run(Aeron aeron, Runnable driverWork, Bottleneck.Link link, long bytes, Duration patience)
            throws IOException {
        int port = FreePorts.find(1).getFirst();
        String in = "aeron:udp?endpoint=127.0.0.1:" + port;
        try (Bottleneck bottleneck = new Bottleneck(link, port);
                Subscription bulkIn = aeron.addSubscription(in, StreamId.BULK);
                Subscription beatsIn = aeron.addSubscription(in, StreamId.RAFT);
                Publication bulk = publication(aeron, bottleneck, StreamId.BULK);
                Publication beats = publication(aeron, bottleneck, StreamId.RAFT)) {
            Transfer transfer = new Transfer();
            while (transfer.arrivedBytes < bytes && transfer.elapsedNs() < patience.toNanos()) {
                transfer.send(bulk, bytes);
                transfer.beat(beats, beatsIn);
                driverWork.run();
                bottleneck.doWork();
                bulkIn.poll(transfer.assembler, Integer.MAX_VALUE);
            }
            return new Outcome(
                    transfer.arrivedBytes,
                    transfer.elapsedNs() / 1e9,
                    (double) bottleneck.offeredBytes() / transfer.arrivedBytes,
                    transfer.longestSilenceNs / 1e6);
        }
    }

    private static Publication publication(Aeron aeron, Bottleneck bottleneck, int streamId) {
        return aeron.addExclusivePublication(
                "aeron:udp?term-length=4m|mtu=1408|endpoint=" + bottleneck.endpoint(), streamId);
    }

    private long elapsedNs() {
        return System.nanoTime() - beginNs;
    }

    private void send(Publication bulk, long bytes) {
        message.putLong(0, sentBytes);
        if (sentBytes < bytes && bulk.offer(message) > 0) {
            sentBytes += MESSAGE_BYTES;
        }
    }

    private void onBulk(long position, int length) {
        assertThat(position).isEqualTo(arrivedBytes);
        arrivedBytes += length;
    }

    private void beat(Publication out, Subscription in) {
        long nowNs = System.nanoTime();
        if (nowNs >= beatNs && out.offer(message, 0, Long.BYTES) > 0) {
            beatNs = nowNs + HEARTBEAT_NS;
        }
        longestSilenceNs = Math.max(longestSilenceNs, nowNs - heardNs);
        if (in.poll((_, _, _, _) -> {}, Integer.MAX_VALUE) > 0) {
            heardNs = nowNs;
        }
    }
}
