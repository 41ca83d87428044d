package io.grape.client.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.ErrorCode;
import org.agrona.DirectBuffer;

/**
 * Merges the replies to the parts of a multi-group request into one outcome.
 *
 * <p>The outcome is delivered once all parts have completed. If any part failed, the request fails with the first
 * error. For a write, which is atomic only within each group, the message also states how many parts committed.
 *
 * <p>Thread-safe: parts may complete while others are still being submitted.
 */
public abstract class Gather {
    final ReplyHandler target;
    /** The group id and log index of the most recently merged reply. */
    int groupId;

    long index;
    private final int replyTemplateId;
    private final int parts;
    private int waiting;
    private int failed;
    private boolean isGivenUp;
    private ErrorCode code = ErrorCode.OK;
    private String text = "";

    Gather(ReplyHandler target, int replyTemplateId, int parts) {
        this.replyTemplateId = replyTemplateId;
        this.target = target;
        this.parts = parts;
        this.waiting = parts;
    }

    /** Returns the reply handler for the part with the given zero-based index. */
    public ReplyHandler part(int part) {
        return new Part(part);
    }

    private final class Part implements ReplyHandler {
        private final int part;

        Part(int part) {
            this.part = part;
        }

        @Override
        public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
            answered(part, templateId, buffer, offset);
        }

        @Override
        public void onError(ErrorCode errorCode, String errorText) {
            refused(errorCode, errorText);
        }

        @Override
        public void onPart(int groupId, long index) {
            target.onPart(groupId, index);
        }

        @Override
        public boolean asksAgain() {
            return target.asksAgain();
        }

        @Override
        public boolean isCancelled() {
            return target.isCancelled();
        }

        @Override
        public void onCancelled() {
            givenUp();
        }
    }

    private synchronized void answered(int part, int templateId, DirectBuffer buffer, int offset) {
        try {
            hear(part, templateId, buffer, offset);
        } finally {
            // Count the part even if the target's onPart throws. Otherwise the request would never complete.
            oneLess();
        }
    }

    private void hear(int part, int templateId, DirectBuffer buffer, int offset) {
        if (templateId != replyTemplateId) {
            note(ErrorCode.INTERNAL, "expected reply template " + replyTemplateId + ", but got " + templateId);
            return;
        }
        try {
            take(part, buffer, offset);
        } catch (RuntimeException undecodable) {
            note(ErrorCode.MALFORMED_MESSAGE, "cannot decode reply: " + undecodable);
            return;
        }
        target.onPart(groupId, index);
    }

    private synchronized void refused(ErrorCode errorCode, String errorText) {
        note(errorCode, errorText);
        oneLess();
    }

    private synchronized void givenUp() {
        isGivenUp = true;
        oneLess();
    }

    /** Records a failed part. Only the first error is reported. */
    final void note(ErrorCode errorCode, String errorText) {
        failed++;
        if (code == ErrorCode.OK) {
            code = errorCode;
            text = errorText;
        }
    }

    private void oneLess() {
        if (--waiting > 0) {
            return;
        }
        if (isGivenUp) {
            target.onCancelled();
        } else if (code != ErrorCode.OK) {
            String whole = failed == parts ? text : text + partly(parts - failed, parts);
            target.onError(code, whole);
        } else {
            finish();
        }
    }

    /** Returns text to append to the error message when only some parts failed. Empty by default. */
    String partly(int succeeded, int all) {
        return "";
    }

    /** Merges one part's reply and sets {@link #groupId} and {@link #index}. The buffer is valid only during this call. */
    abstract void take(int part, DirectBuffer buffer, int offset);

    /** Delivers the merged outcome to the target. Called once, after all parts have succeeded. */
    abstract void finish();
}
