package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Wait;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class PlaintextQueueTest {
    private static final int SENDERS = 3;
    private static final int FRAMES = 5_000;

    @Test
    void framesOfConcurrentSendersSurvivePageBoundariesAndTrimming() {
        var queue = new PlaintextQueue(4096, 37);
        for (int sender = 0; sender < SENDERS; sender++) {
            long id = sender;
            Thread.ofPlatform().daemon().start(() -> {
                var message = new UnsafeBuffer(new byte[Integer.BYTES]);
                for (int i = 0; i < FRAMES; i++) {
                    message.putInt(0, i, ByteOrder.LITTLE_ENDIAN);
                    Wait.until("accepted", () -> queue.offer(~id, message, 1, message, 1, 3));
                }
            });
        }
        ByteBuffer stream = ByteBuffer.allocate(SENDERS * FRAMES * 16).order(ByteOrder.LITTLE_ENDIAN);
        Wait.until("all frames", () -> {
            for (ByteBuffer page = queue.poll(); page != null; page = queue.poll()) {
                queue.trim();
                stream.put(page);
            }
            return !stream.hasRemaining();
        });

        int[] next = new int[SENDERS];
        for (stream.flip(); stream.hasRemaining(); ) {
            assertThat(stream.getInt()).isEqualTo(Integer.BYTES);
            assertThat(next[(int) ~stream.getLong()]++).isEqualTo(stream.getInt());
        }
        assertThat(queue.sizeBytes()).isZero();
    }
}
