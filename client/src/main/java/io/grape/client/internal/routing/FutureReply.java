package io.grape.client.internal.routing;

import io.grape.client.collection.Position;
import io.grape.client.collection.UpdateException;
import io.grape.client.internal.session.ReplyHandler;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.agrona.DirectBuffer;

/**
 * A future that is completed with the decoded reply to a request.
 *
 * <p>Cancelling the future discards an unsent request, and releases the slot of an in-flight read within about a
 * millisecond. It does not undo a write that has already been sent.
 */
public final class FutureReply<T> extends CompletableFuture<T> implements ReplyHandler {
    /** Decodes a reply frame into a result. */
    @FunctionalInterface
    public interface Decoder<T> {
        /**
         * Decodes the frame at {@code offset}.
         *
         * @param positions positions of the groups that responded; empty for a single-group request, whose position
         *     is in the frame
         */
        T decode(DirectBuffer buffer, int offset, List<Position> positions);
    }

    private final int templateId;
    private final Decoder<T> decoder;
    private final List<Position> positions = new ArrayList<>(0);

    public FutureReply(int templateId, Decoder<T> decoder) {
        this.templateId = templateId;
        this.decoder = decoder;
    }

    @Override
    public void onPart(int groupId, long index) {
        positions.add(new Position(groupId, index));
    }

    @Override
    public void onReply(int replyTemplateId, DirectBuffer buffer, int offset, int length) {
        if (replyTemplateId != templateId) {
            onError(new GrapeException(
                    ErrorCode.INTERNAL, "expected reply template " + templateId + ", but got " + replyTemplateId));
            return;
        }
        try {
            complete(decoder.decode(buffer, offset, positions));
        } catch (RuntimeException cause) {
            completeExceptionally(
                    new GrapeException(ErrorCode.MALFORMED_MESSAGE, "cannot decode reply: " + cause, cause));
        }
    }

    @Override
    public void onError(GrapeException error) {
        completeExceptionally(error);
    }

    /** Waits for a result, and rethrows a failure with the caller's stack trace. */
    public static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new GrapeException(
                    ErrorCode.TIMED_OUT,
                    "interrupted while waiting for a response; the request may still complete",
                    interrupted);
        } catch (ExecutionException | CompletionException failure) {
            if (failure.getCause() instanceof UpdateException partial) {
                partial.fillInStackTrace();
                throw partial;
            }
            if (failure.getCause() instanceof GrapeException cause) {
                throw cause.withMessage(cause.getMessage());
            }
            throw new GrapeException(ErrorCode.INTERNAL, "request failed: " + failure.getCause(), failure);
        }
    }
}
