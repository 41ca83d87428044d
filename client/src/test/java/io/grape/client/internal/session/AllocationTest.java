package io.grape.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.client.ReplyFrames;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SessionConnectDecoder;
import io.grape.codecs.sbe.SessionStatus;
import io.grape.codecs.sbe.StatusDecoder;
import io.grape.codecs.sbe.UpsertEncoder;
import io.grape.codecs.sbe.WriteReplyEncoder;
import io.grape.transport.MessageHandler;
import io.grape.transport.SendOutcome;
import java.lang.management.ManagementFactory;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Verifies that a write's round trip through the session layer does not allocate after warm-up. */
class AllocationTest {
    private static final int WARMUP_WRITES = 20_000;
    private static final int MEASURED_WRITES = 20_000;

    /** Replies to each write on the next poll, using preallocated buffers. */
    private static final class EchoNetwork implements ClientNetwork, NodeLink {
        private static final int TEMPLATE_ID_OFFSET = 2;
        private final UnsafeBuffer event = new UnsafeBuffer(new byte[0]);
        private final UnsafeBuffer reply = new UnsafeBuffer(ReplyFrames.write(0, 0, 1, 1, false));
        private boolean hasEvent;
        private boolean hasReply;

        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            int template = buffer.getShort(offset + TEMPLATE_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
            if (template == SessionConnectDecoder.TEMPLATE_ID) {
                long correlationId = buffer.getLong(offset + 8, ByteOrder.LITTLE_ENDIAN);
                event.wrap(ReplyFrames.sessionEvent(
                        new ReplyFrames.Event(correlationId, 5, 1, 1, 1),
                        SessionStatus.OPEN,
                        ErrorCode.OK,
                        Map.of(1, "node1:9000"),
                        ""));
                hasEvent = true;
            } else if (template == UpsertEncoder.TEMPLATE_ID) {
                int block = MessageHeaderEncoder.ENCODED_LENGTH;
                reply.putBytes(block, buffer, offset + block, WriteReplyEncoder.groupIdEncodingOffset());
                hasReply = true;
            } else if (template != StatusDecoder.TEMPLATE_ID) {
                assertThat(template).isPositive();
            }
            return SendOutcome.SENT;
        }

        @Override
        public int poll(MessageHandler handler, int limit) {
            if (hasEvent) {
                hasEvent = false;
                handler.onMessage(event, 0, event.capacity(), 1);
            }
            if (hasReply) {
                hasReply = false;
                handler.onMessage(reply, 0, reply.capacity(), 1);
            }
            return 0;
        }

        @Override
        public NodeLink open(String endpoint) {
            return this;
        }

        @Override
        public boolean isFailed() {
            return false;
        }

        @Override
        public void close() {}
    }

    /** Counts outcomes. */
    private static final class Counter implements ReplyHandler {
        int replies;

        @Override
        public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
            replies++;
        }

        @Override
        public void onError(GrapeException error) {
            throw new AssertionError(error.code() + " " + error.getMessage());
        }
    }

    private long nowNs;

    @Test
    void writeDoesNotAllocateAfterWarmup() {
        EchoNetwork network = new EchoNetwork();
        SessionConfig config =
                new SessionConfig(List.of("node1:9000"), 9, 1, 1_000_000_000, 4, false, new byte[0], false, false);
        ClientCore core = new ClientCore(config, network, () -> nowNs, NoOpIdleStrategy.INSTANCE, 1);
        UpsertEncoder upsert = new UpsertEncoder();
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        Counter counter = new Counter();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocatedBefore = 0;
        for (int i = 0; i < WARMUP_WRITES + MEASURED_WRITES; i++) {
            if (i == WARMUP_WRITES) {
                allocatedBefore = threads.getCurrentThreadAllocatedBytes();
            }
            RequestSlot slot = core.acquire(0);
            upsert.wrapAndApplyHeader(slot.buffer(), 0, header).collectionId(1).dimension(1);
            upsert.pointsCount(0);
            upsert.putShardKey(network.reply, 0, 0)
                    .putVectorName(network.reply, 0, 0)
                    .putVectors(network.reply, 0, 0)
                    .putPayloads(network.reply, 0, 0);
            core.submit(
                    slot, upsert.limit(), true, RequestSlot.LEADER, LeaderCache.METADATA_GROUP, counter, 1_000_000_000);
            for (int cycle = 0; cycle < 4; cycle++) {
                nowNs += 10_000;
                core.doWork();
            }
        }
        long allocated = threads.getCurrentThreadAllocatedBytes() - allocatedBefore;
        assertThat(counter.replies).isEqualTo(WARMUP_WRITES + MEASURED_WRITES);
        assertThat(core.lastSequence()).isEqualTo(WARMUP_WRITES + MEASURED_WRITES);
        // Allow less than one byte per write, for allocations by the measurement itself and by JIT compilation.
        assertThat(allocated).isLessThan(MEASURED_WRITES);
    }
}
