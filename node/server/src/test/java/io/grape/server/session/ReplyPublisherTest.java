package io.grape.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReplyDecoder;
import io.grape.codecs.sbe.GetReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.common.security.Principal;
import io.grape.server.security.AuditLog;
import io.grape.store.request.UpdateCounts;
import io.grape.transport.SendOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ReplyPublisherTest {
    private static final int MAX_LENGTH = 8192;

    /** Records replies and rejects those above the maximum length. */
    private static final class RecordingEgress extends ConnectedEgress {
        private final List<String> received = new ArrayList<>();
        private int refusals;

        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            if (length > MAX_LENGTH) {
                return SendOutcome.TOO_LONG;
            }
            if (refusals > 0) {
                refusals--;
                return SendOutcome.BACK_PRESSURED;
            }
            MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
            if (header.templateId() == ErrorReplyDecoder.TEMPLATE_ID) {
                ErrorReplyDecoder error = new ErrorReplyDecoder().wrapAndApplyHeader(buffer, offset, header);
                received.add(error.correlationId() + ": " + error.code());
            } else {
                received.add("response");
            }
            return SendOutcome.SENT;
        }
    }

    private static ReplyPublisher newPublisher(RecordingEgress egress) {
        SessionRegistry registry = TestSessions.registry();
        registry.add(new Session(5, 1, 1, egress, Principal.ANONYMOUS, AuditLog.disabled(), 0));
        return new ReplyPublisher(registry, 1, () -> 0);
    }

    @Test
    void scopedKeyReceivesNoDetailsOfCorruption() {
        List<String> texts = new ArrayList<>();
        var recording = new ConnectedEgress() {
            @Override
            public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
                texts.add(new ErrorReplyDecoder()
                        .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder())
                        .text());
                return SendOutcome.SENT;
            }
        };
        for (Principal caller : List.of(Principal.ANONYMOUS, new Principal("shop", Role.READ, List.of("mine")))) {
            var sessions = TestSessions.registry();
            sessions.add(new Session(5, 1, 1, recording, caller, AuditLog.disabled(), 0));
            new ReplyPublisher(sessions, 1, () -> 0).rejected(5, 1, ErrorCode.DATA_CORRUPT, -1, "/data/theirs");
        }
        assertThat(texts).containsExactly("/data/theirs", ErrorMessages.text(ErrorCode.DATA_CORRUPT));
    }

    @Test
    void oversizedResponseIsReplacedByError() {
        RecordingEgress egress = new RecordingEgress();
        ReplyPublisher replies = newPublisher(egress);
        UnsafeBuffer response = new UnsafeBuffer(new byte[2 * MAX_LENGTH]);
        new GetReplyEncoder()
                .wrapAndApplyHeader(response, 0, new MessageHeaderEncoder())
                .sessionId(5)
                .correlationId(77);
        replies.send(5, response, MAX_LENGTH);
        replies.send(5, response, MAX_LENGTH + 1);
        assertThat(egress.received).containsExactly("response", "77: " + ErrorCode.MESSAGE_TOO_LARGE);
    }

    @Test
    void appliedUpdateIsNeverReportedAsRefused() {
        RecordingEgress egress = new RecordingEgress();
        ReplyPublisher replies = newPublisher(egress);
        egress.refusals = 1;

        replies.updated(5, 77, 1, new UpdateCounts(1, 1, 0), false);
        assertThat(egress.received).isEmpty();

        replies.updated(5, 77, 1, new UpdateCounts(1, 1, 0), true);
        assertThat(egress.received).containsExactly("response");
    }

    @Test
    void deliversLongErrorMessage() {
        RecordingEgress egress = new RecordingEgress();
        ReplyPublisher replies = newPublisher(egress);
        String groups = IntStream.rangeClosed(1, 1024).boxed().toList().toString();
        replies.rejected(5, 78, ErrorCode.INVALID_CONFIGURATION, -1, groups);
        assertThat(egress.received).containsExactly("78: " + ErrorCode.INVALID_CONFIGURATION);
    }
}
