package io.grape.codecs;

import io.grape.codecs.sbe.ErrorReason;
import io.grape.codecs.sbe.ErrorReplyDecoder;
import io.grape.codecs.sbe.ErrorReplyEncoder;
import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * The facts of an error for programs, which must not parse its message. {@code docs/reference/errors.md} lists which
 * errors have which. Any of them can be absent: the rejection that is replayed
 * for a retried write has only its code.
 *
 * @param reason tells apart the errors that share a code
 * @param subject the name, id or setting that the error is about, or empty
 * @param expected the required value or the limit, or null
 * @param actual the value that was found instead, or null
 * @param hint the remedy with which the message ends, for callers that word the rest themselves, or empty
 * @param retryAfterMs the delay after which the request can succeed, or -1 if none is known
 */
public record ErrorDetails(
        ErrorReason reason,
        String subject,
        @Nullable Long expected,
        @Nullable Long actual,
        String hint,
        int retryAfterMs)
        implements Serializable {

    /** The details of an error that has only a code and a message. */
    public static final ErrorDetails NONE = about("");

    /** A subject can come from the request, and must not make the reply too long to send. */
    private static final int MAX_SUBJECT_CHARS = 1024;

    private static final long NO_VALUE = ErrorReplyEncoder.expectedNullValue();

    /** Truncates a very long subject. */
    public ErrorDetails {
        subject = subject.substring(0, Math.min(subject.length(), MAX_SUBJECT_CHARS));
    }

    /** Returns details with a reason and a subject. */
    public static ErrorDetails of(ErrorReason reason, String subject) {
        return new ErrorDetails(reason, subject, null, null, "", -1);
    }

    /** Returns details with a subject, for a code that needs no reason. */
    public static ErrorDetails about(String subject) {
        return of(ErrorReason.UNSPECIFIED, subject);
    }

    /** Returns a copy with the expected and the actual value. */
    public ErrorDetails withValues(long expected, long actual) {
        return new ErrorDetails(reason, subject, expected, actual, hint, retryAfterMs);
    }

    /** Returns a copy with a hint. */
    public ErrorDetails withHint(String hint) {
        return new ErrorDetails(reason, subject, expected, actual, hint, retryAfterMs);
    }

    /** Returns a copy with a delay. */
    public ErrorDetails withRetryAfterMs(int retryAfterMs) {
        return new ErrorDetails(reason, subject, expected, actual, hint, retryAfterMs);
    }

    /** Reads a reply whose text has been read. The reason of a newer release reads as {@code UNSPECIFIED}. */
    public static ErrorDetails decode(ErrorReplyDecoder reply) {
        ErrorReason reason = reply.reason();
        return new ErrorDetails(
                reason == ErrorReason.NULL_VAL || reason == ErrorReason.SBE_UNKNOWN ? ErrorReason.UNSPECIFIED : reason,
                reply.subject(),
                reply.expected() == NO_VALUE ? null : reply.expected(),
                reply.actual() == NO_VALUE ? null : reply.actual(),
                reply.hint(),
                reply.retryAfterMs());
    }

    /** Completes a reply whose text and delay have been written. */
    public void encode(ErrorReplyEncoder reply) {
        reply.reason(reason)
                .expected(expected == null ? NO_VALUE : expected)
                .actual(actual == null ? NO_VALUE : actual)
                .subject(subject)
                .hint(hint);
    }
}
