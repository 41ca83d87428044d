package io.grape.server.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.DeleteEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.Replies;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class AdmissionQueueTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[MessageLimits.MAX_ENTRY_BYTES]);
    private final HostedGroup group = new HostedGroup(1, null, () -> 0, new GroupStatus());
    private Runnable validation = () -> {};
    private boolean isPipelineFull;
    private long correlationId;
    private final AdmissionQueue queue = new AdmissionQueue(
            tasks::add,
            (_, _) -> validation.run(),
            (request, _) -> !isPipelineFull && events.add(request.operation() + " of " + request.sessionId()),
            new Replies() {
                @Override
                public void written(long session, long correlation, long index, int changed, boolean duplicate) {}

                @Override
                public void rejected(long session, long correlation, ErrorCode code) {
                    events.add(code.name());
                }
            });

    @Test
    void updateDelaysOnlyThePlainWritesOfItsOwnSession() {
        update(1, 128);
        delete(1);
        delete(2);
        queue.poll();
        assertThat(events).containsExactly("DELETE of 2");

        validateNext();
        delete(1);

        assertThat(events).containsExactly("DELETE of 2", "UPDATE of 1", "DELETE of 1", "DELETE of 1");
    }

    @Test
    void updateThatFailsValidationNeverReachesTheLog() {
        for (RuntimeException failure :
                List.of(new GrapeException(ErrorCode.BAD_REQUEST, "no"), new IllegalStateException("bug"))) {
            validation = () -> {
                throw failure;
            };
            update(1, 128);
            validateNext();
        }

        assertThat(events).containsExactly("BAD_REQUEST", "INTERNAL");
    }

    @Test
    void fullQueueOrPipelineCausesBackPressure() {
        update(1, frame.capacity());
        update(1, frame.capacity());
        assertThat(update(1, 128)).isFalse();

        isPipelineFull = true;
        validateNext();

        assertThat(events).containsExactly("BACK_PRESSURE");
        assertThat(update(1, 128)).isTrue();
    }

    @Test
    void updateThatIsResentWhileItWaitsIsValidatedAndProposedOnce() {
        update(1, 128);
        assertThat(offer(128)).isTrue();
        assertThat(tasks).hasSize(1);
        validateNext();
        assertThat(events).containsExactly("UPDATE of 1");

        // The reply may have been lost, so a later copy must get one.
        offer(128);
        validateNext();
        assertThat(events).containsExactly("UPDATE of 1", "UPDATE of 1");
    }

    private void validateNext() {
        tasks.remove().run();
        queue.poll();
    }

    private boolean update(long session, int length) {
        new UpdateEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .sessionId(session)
                .correlationId(++correlationId);
        return offer(length);
    }

    private void delete(long session) {
        new DeleteEncoder()
                .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .sessionId(session)
                .correlationId(++correlationId);
        offer(128);
    }

    private boolean offer(int length) {
        RequestView request = new RequestView();
        request.tryWrap(frame, 0, length);
        return queue.offer(request, group);
    }
}
