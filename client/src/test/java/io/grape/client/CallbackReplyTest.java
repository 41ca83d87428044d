package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.ClientFixture.RecordingCallback;
import io.grape.client.callback.GetCallback;
import io.grape.client.callback.PointCursor;
import io.grape.client.callback.WriteCallback;
import io.grape.client.internal.routing.CallbackReply;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Verifies that each callback receives one outcome and that the handler always returns to its pool. */
class CallbackReplyTest {
    private static final UnsafeBuffer WRITE_REPLY = new UnsafeBuffer(ReplyFrames.write(1, 2, 33, 4, true));
    private static final UnsafeBuffer SEARCH_REPLY =
            new UnsafeBuffer(ReplyFrames.search(1, 2, new long[] {4}, new float[] {0.5f}));
    private static final UnsafeBuffer GET_REPLY = new UnsafeBuffer(ReplyFrames.get(1, 2, new long[] {2}, 1));

    private final ManyToManyConcurrentArrayQueue<CallbackReply> freeList = new ManyToManyConcurrentArrayQueue<>(2);
    private final CallbackReply reply = new CallbackReply(freeList);
    private final RecordingCallback recorder = new RecordingCallback();

    private void deliver(int templateId, UnsafeBuffer frame) {
        reply.onReply(templateId, frame, 0, frame.capacity());
    }

    private void assertReleased() {
        assertThat(freeList.poll()).isSameAs(reply);
        assertThat(freeList.poll()).isNull();
    }

    @Test
    void deliversEachReplyTypeToMatchingCallback() {
        reply.forWrite(recorder);
        deliver(WriteReplyDecoder.TEMPLATE_ID, WRITE_REPLY);
        assertReleased();
        reply.forSearch(recorder);
        deliver(SearchReplyDecoder.TEMPLATE_ID, SEARCH_REPLY);
        assertReleased();
        reply.forGet(recorder);
        deliver(GetReplyDecoder.TEMPLATE_ID, GET_REPLY);
        assertReleased();
        assertThat(recorder.lines).containsExactly("written 33", "hits 41 of 1000: 4@0.5v1", "points 42: 2=20[2.0]");
    }

    @Test
    void unexpectedReplyTypeFailsRequest() {
        reply.forWrite(recorder);
        deliver(GetReplyDecoder.TEMPLATE_ID, GET_REPLY);
        assertReleased();
        reply.forSearch(recorder);
        deliver(WriteReplyDecoder.TEMPLATE_ID, WRITE_REPLY);
        assertReleased();
        reply.forGet(recorder);
        deliver(SearchReplyDecoder.TEMPLATE_ID, SEARCH_REPLY);
        assertReleased();
        assertThat(recorder.lines)
                .containsExactly(
                        "INTERNAL unexpected reply template 42",
                        "INTERNAL unexpected reply template " + WriteReplyDecoder.TEMPLATE_ID,
                        "INTERNAL unexpected reply template " + SearchReplyDecoder.TEMPLATE_ID);
    }

    @Test
    void handlerIsReleasedWhenCallbackThrows() {
        GetCallback failing = new GetCallback() {
            @Override
            public void onPoints(PointCursor points) {
                throw new IllegalStateException("callback failure");
            }

            @Override
            public void onError(GrapeException error) {}
        };
        reply.forGet(failing);
        assertThatThrownBy(() -> deliver(GetReplyDecoder.TEMPLATE_ID, GET_REPLY))
                .hasMessage("callback failure");
        assertReleased();
    }

    @Test
    void onlyWriteCallbacksReceiveParts() {
        List<String> parts = new ArrayList<>();
        WriteCallback callback = new WriteCallback() {
            @Override
            public void onWritten(int groupId, long index, int changed, boolean duplicate) {
                parts.add("written " + groupId + " " + index + " " + changed + " " + duplicate);
            }

            @Override
            public void onPart(int groupId, long index) {
                parts.add("part " + groupId + " " + index);
            }

            @Override
            public void onError(GrapeException error) {}
        };
        reply.forSearch(recorder).onPart(1, 5);
        reply.release();
        reply.forWrite(callback).onPart(2, 6);
        deliver(WriteReplyDecoder.TEMPLATE_ID, WRITE_REPLY);
        assertThat(parts).containsExactly("part 2 6", "written 0 33 4 true");
        assertThat(recorder.lines).isEmpty();
    }

    @Test
    void outcomeWithoutPendingRequestIsInternalError() {
        assertThatThrownBy(() -> reply.onError(new GrapeException(ErrorCode.TIMED_OUT, "late")))
                .hasMessageContaining("reply handler has no pending request: late")
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INTERNAL));
    }
}
