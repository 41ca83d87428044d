package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.transport.fault.LinkFaults;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class FaultInjectingSenderTest {
    private static final int PEER = 7;

    private final List<String> delivered = new ArrayList<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[16]);
    private final FaultInjectingSender sender = new FaultInjectingSender((peer, message, offset, length) -> {
        delivered.add(peer + ":" + message.getStringWithoutLengthAscii(offset, length));
        return SendOutcome.SENT;
    });

    private record ScriptedFaults(int copies, Deque<Long> delaysNs) implements LinkFaults {
        static ScriptedFaults of(int copies, Long... delaysNs) {
            return new ScriptedFaults(copies, new ArrayDeque<>(List.of(delaysNs)));
        }

        @Override
        public int copies(int peerNodeId) {
            return copies;
        }

        @Override
        public long delayNs(int peerNodeId) {
            return delaysNs.remove();
        }
    }

    private SendOutcome send(LinkFaults faults, String text, long nowNs) {
        int length = buffer.putStringWithoutLengthAscii(4, text);
        return sender.send(faults, PEER, buffer, 4, length, nowNs);
    }

    @Test
    void droppedMessageIsReportedAsSent() {
        assertThat(send(ScriptedFaults.of(0), "lost", 0)).isEqualTo(SendOutcome.SENT);
        sender.sendDue(Long.MAX_VALUE / 2);
        assertThat(delivered).isEmpty();
    }

    @Test
    void duplicatedMessageIsDeliveredTwice() {
        send(ScriptedFaults.of(2, 0L, 0L), "twin", 0);
        assertThat(delivered).containsExactly("7:twin", "7:twin");
    }

    @Test
    void delayedMessagesAreDeliveredInDeadlineOrder() {
        send(ScriptedFaults.of(1, 100L), "late", 1000);
        send(ScriptedFaults.of(1, 50L), "less", 1000);
        send(ScriptedFaults.of(1, 0L), "now", 1000);
        assertThat(sender.delayedCount()).isEqualTo(2);
        assertThat(sender.sendDue(1049)).isZero();
        assertThat(sender.sendDue(1050)).isEqualTo(1);
        send(ScriptedFaults.of(1, 0L), "next", 1100);
        assertThat(delivered).containsExactly("7:now", "7:less", "7:late", "7:next");
    }

    @Test
    void equalDeadlinesKeepSendOrderAcrossClockOverflow() {
        long nearWrap = Long.MAX_VALUE - 5;
        send(ScriptedFaults.of(1, 10L), "a", nearWrap);
        send(ScriptedFaults.of(1, 10L), "b", nearWrap);
        send(ScriptedFaults.of(1, 2L), "c", nearWrap);
        sender.sendDue(nearWrap + 10);
        assertThat(delivered).containsExactly("7:c", "7:a", "7:b");
    }

    @Test
    void dropsMessagesWhenDelayQueueIsFull() {
        for (int i = 0; i <= FaultInjectingSender.MAX_DELAYED_MESSAGES; i++) {
            send(ScriptedFaults.of(1, 1L), "x", 0);
        }
        assertThat(sender.delayedCount()).isEqualTo(FaultInjectingSender.MAX_DELAYED_MESSAGES);
    }
}
