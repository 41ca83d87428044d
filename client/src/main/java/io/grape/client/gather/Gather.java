package io.grape.client.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.ErrorCode;
import org.agrona.DirectBuffer;

/**
 * Hears the parts of one request and answers for the whole.
 *
 * <p>The whole fails if a part fails, once all of them have their outcome; the text then says how many parts succeeded, for
 * a write of several groups is atomic in each of them only. Thread-safe: parts may be submitted while others are answered.
 */
public abstract class Gather {
    final ReplyHandler target;
    /** Of the answer that was taken last: its group, and the position that it saw or made. */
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

    /** Returns the handler of one part, 0 to one less than their number. */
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
            // Also if the whole throws at a part: who waits for the outcome would wait for ever.
            oneLess();
        }
    }

    private void hear(int part, int templateId, DirectBuffer buffer, int offset) {
        if (templateId != replyTemplateId) {
            note(ErrorCode.INTERNAL, "Expected reply template " + replyTemplateId + ", but got " + templateId + ".");
            return;
        }
        try {
            take(part, buffer, offset);
        } catch (RuntimeException undecodable) {
            note(ErrorCode.MALFORMED_MESSAGE, "A reply contradicts itself: " + undecodable);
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

    /** Lets the whole fail with the first thing that went wrong. */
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

    /** Says what became of the parts that did not fail, or nothing. */
    String partly(int succeeded, int all) {
        return "";
    }

    /** Merges one part's reply and sets {@link #groupId} and {@link #index}. The buffer is valid only during this call. */
    abstract void take(int part, DirectBuffer buffer, int offset);

    /** All parts were answered: calls the target. */
    abstract void finish();
}
