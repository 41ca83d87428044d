package io.grape.server.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.FrameValidator;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.Statuses;
import io.grape.server.session.TestSessions;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.group.HostedGroup;
import io.grape.store.state.StateLimits;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.TestMachines;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

class LimitsReconcilerTest {
    private static final StateLimits DESIRED_LIMITS = new StateLimits(20, 30);

    private final GroupStatus status = new GroupStatus();
    private final DataStateMachine stateMachine =
            TestMachines.data((_, _) -> new EmptyStore(), TestSessions.replies(1), 10, 10);
    private final List<Runnable> commits = new ArrayList<>();
    private final Reconciler reconciler =
            Reconciler.ofLimits(new HostedGroup(1, stateMachine, () -> 0, status), DESIRED_LIMITS, this::propose);
    private boolean isFull;

    private boolean propose(int groupId, DirectBuffer command, int length) {
        assertThat(groupId).isOne();
        assertThat(FrameValidator.validate(command, 0, length)).isSameAs(ErrorCode.OK);
        return !isFull && commits.add(() -> stateMachine.apply(1, EntryType.COMMAND.value(), command, 0, length));
    }

    @Test
    void followerDoesNotPropose() {
        reconciler.doWork(0);

        assertThat(commits).isEmpty();
    }

    @Test
    void leaderRetriesUntilLimitsAreApplied() {
        Statuses.lead(status, true, 1);
        reconciler.doWork(0);
        reconciler.doWork(Reconciler.RETRY_INTERVAL_NS - 1);
        assertThat(commits).hasSize(1);
        reconciler.doWork(Reconciler.RETRY_INTERVAL_NS);

        commits.getLast().run();
        reconciler.doWork(9 * Reconciler.RETRY_INTERVAL_NS);

        assertThat(commits).hasSize(2);
        assertThat(stateMachine.limits()).isEqualTo(DESIRED_LIMITS);
    }

    @Test
    void retriesOnNextCycleWhenQueueWasFull() {
        Statuses.lead(status, true, 1);
        isFull = true;
        reconciler.doWork(0);
        isFull = false;
        reconciler.doWork(1);

        assertThat(commits).hasSize(1);
    }
}
