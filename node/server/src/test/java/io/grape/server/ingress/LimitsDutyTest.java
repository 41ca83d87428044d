package io.grape.server.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.FrameCheck;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.Statuses;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionRegistry;
import io.grape.store.group.HostedGroup;
import io.grape.store.state.NoStore;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

class LimitsDutyTest {
    private static final StateLimits WANTED = new StateLimits(20, 30);

    private final GroupStatus status = new GroupStatus();
    private final StateMachine machine =
            new StateMachine(NoStore::create, new ReplyPublisher(new SessionRegistry(), 1), 10, 10);
    private final List<Runnable> commits = new ArrayList<>();
    private final LimitsDuty duty = new LimitsDuty(new HostedGroup(1, machine, () -> 0, status), WANTED, this::propose);
    private boolean isFull;

    private boolean propose(int groupId, DirectBuffer command, int length) {
        assertThat(groupId).isOne();
        assertThat(FrameCheck.check(command, 0, length)).isSameAs(ErrorCode.OK);
        return !isFull && commits.add(() -> machine.apply(1, EntryType.COMMAND.value(), command, 0, length));
    }

    @Test
    void aFollowerProposesNothing() {
        duty.doWork(0);

        assertThat(commits).isEmpty();
    }

    @Test
    void aLeaderProposesItsLimitsUntilTheyAreApplied() {
        Statuses.lead(status, true, 1);
        duty.doWork(0);
        duty.doWork(LimitsDuty.AGAIN_NS - 1);
        assertThat(commits).hasSize(1);
        duty.doWork(LimitsDuty.AGAIN_NS);

        commits.getLast().run();
        duty.doWork(9 * LimitsDuty.AGAIN_NS);

        assertThat(commits).hasSize(2);
        assertThat(machine.limits()).isEqualTo(WANTED);
    }

    @Test
    void whatFoundNoRoomIsProposedInTheNextTurn() {
        Statuses.lead(status, true, 1);
        isFull = true;
        duty.doWork(0);
        isFull = false;
        duty.doWork(1);

        assertThat(commits).hasSize(1);
    }
}
