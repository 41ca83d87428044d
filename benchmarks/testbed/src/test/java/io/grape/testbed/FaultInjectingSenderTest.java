package io.grape.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.transport.LinkFaults;
import io.grape.transport.SendOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class FaultInjectingSenderTest {
    private static final int PEER = 7;

    private final List<String> delivered = new ArrayList<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[16]);
    private final LinkFaults.Link link = (peer, message, offset, length) -> {
        delivered.add(peer + ":" + message.getStringWithoutLengthAscii(offset, length));
        return SendOutcome.SENT;
    };
    private final ScriptedRules rules = new ScriptedRules();
    private final FaultInjectingSender sender = new FaultInjectingSender(rules);

    private static final class ScriptedRules implements FaultInjectingSender.Rules {
        private final Deque<Long> delaysNs = new ArrayDeque<>();

        @Override
        public int copies(int peerNodeId, DirectBuffer message, int offset, int length) {
            return delaysNs.size();
        }

        @Override
        public long delayNs(int peerNodeId) {
            return delaysNs.remove();
        }
    }

    /** Sends one copy for each delay. */
    private SendOutcome send(List<Long> delaysNs, String text, long nowNs) {
        rules.delaysNs.addAll(delaysNs);
        int length = buffer.putStringWithoutLengthAscii(4, text);
        return sender.send(link, PEER, buffer, 4, length, nowNs);
    }

    @Test
    void droppedMessageIsReportedAsSent() {
        assertThat(send(List.of(), "lost", 0)).isEqualTo(SendOutcome.SENT);
        sender.sendDue(link, Long.MAX_VALUE / 2);
        assertThat(delivered).isEmpty();
    }

    @Test
    void duplicatedMessageIsDeliveredTwice() {
        send(List.of(0L, 0L), "twin", 0);
        assertThat(delivered).containsExactly("7:twin", "7:twin");
    }

    @Test
    void delayedMessagesAreDeliveredInDeadlineOrder() {
        send(List.of(100L), "late", 1000);
        send(List.of(50L), "less", 1000);
        send(List.of(0L), "now", 1000);
        assertThat(sender.delayedCount()).isEqualTo(2);
        assertThat(sender.sendDue(link, 1049)).isZero();
        assertThat(sender.sendDue(link, 1050)).isEqualTo(1);
        send(List.of(0L), "next", 1100);
        assertThat(delivered).containsExactly("7:now", "7:less", "7:late", "7:next");
    }

    @Test
    void equalDeadlinesKeepSendOrderAcrossClockOverflow() {
        long nearWrap = Long.MAX_VALUE - 5;
        send(List.of(10L), "a", nearWrap);
        send(List.of(10L), "b", nearWrap);
        send(List.of(2L), "c", nearWrap);
        sender.sendDue(link, nearWrap + 10);
        assertThat(delivered).containsExactly("7:c", "7:a", "7:b");
    }

    @Test
    void dropsMessagesWhenDelayQueueIsFull() {
        for (int i = 0; i <= FaultInjectingSender.MAX_DELAYED_MESSAGES; i++) {
            send(List.of(1L), "x", 0);
        }
        assertThat(sender.delayedCount()).isEqualTo(FaultInjectingSender.MAX_DELAYED_MESSAGES);
    }
}
