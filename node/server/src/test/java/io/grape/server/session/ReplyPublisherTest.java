package io.grape.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReplyDecoder;
import io.grape.codecs.sbe.GetReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.server.security.Principal;
import io.grape.transport.SendOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ReplyPublisherTest {
    private static final int LONGEST = 8192;

    /** Records replies and rejects those above the maximum length. */
    private static final class Egress extends OpenEgress {
        private final List<String> heard = new ArrayList<>();

        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            if (length > LONGEST) {
                return SendOutcome.TOO_LONG;
            }
            MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
            if (header.templateId() == ErrorReplyDecoder.TEMPLATE_ID) {
                ErrorReplyDecoder error = new ErrorReplyDecoder().wrapAndApplyHeader(buffer, offset, header);
                heard.add(error.correlationId() + ": " + error.code());
            } else {
                heard.add("response");
            }
            return SendOutcome.SENT;
        }
    }

    private static ReplyPublisher repliesTo(Egress egress) {
        SessionRegistry registry = new SessionRegistry();
        registry.add(new Session(5, 1, 1, egress, Principal.ANYBODY, 0));
        return new ReplyPublisher(registry, 1);
    }

    @Test
    void aClientWhoseAnswerNoMessageCanHoldHearsSo() {
        Egress egress = new Egress();
        ReplyPublisher replies = repliesTo(egress);
        UnsafeBuffer answer = new UnsafeBuffer(new byte[2 * LONGEST]);
        new GetReplyEncoder()
                .wrapAndApplyHeader(answer, 0, new MessageHeaderEncoder())
                .sessionId(5)
                .correlationId(77);
        replies.send(5, answer, LONGEST);
        replies.send(5, answer, LONGEST + 1);
        assertThat(egress.heard).containsExactly("response", "77: " + ErrorCode.MESSAGE_TOO_LARGE);
    }

    @Test
    void aLongExplanationReachesTheClient() {
        Egress egress = new Egress();
        ReplyPublisher replies = repliesTo(egress);
        String groups = IntStream.rangeClosed(1, 1024).boxed().toList().toString();
        replies.refused(5, 78, ErrorCode.INVALID_CONFIGURATION, -1, groups);
        assertThat(egress.heard).containsExactly("78: " + ErrorCode.INVALID_CONFIGURATION);
    }
}
