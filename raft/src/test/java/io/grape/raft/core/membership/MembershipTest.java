package io.grape.raft.core.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class MembershipTest {
    private static final Membership THREE_VOTERS = Membership.ofVoters(List.of(3, 1, 2));

    @Test
    void learnerChangeNeedsNoJointConfiguration() {
        Membership target = Membership.of(List.of(1, 2, 3), List.of(4));
        assertThat(THREE_VOTERS.transitionTo(target)).isEqualTo(target).hasSameHashCodeAs(target);
        assertThat(target.isVoter(4)).isFalse();
        assertThat(target.isMember(4)).isTrue();
    }

    @Test
    void voterChangeEntersAndLeavesJointConfiguration() {
        Membership joint = THREE_VOTERS.transitionTo(Membership.of(List.of(2, 4), List.of(1)));
        assertThat(joint).hasToString("voters=[2, 4] outgoing=[1, 2, 3] learners=[1]");
        assertThat(joint.isJoint()).isTrue();
        assertThat(joint.memberCount()).isEqualTo(4);
        assertThat(joint.isVoter(1))
                .as("a demoted voter votes until the change completes")
                .isTrue();
        assertThat(joint.isIncoming(1)).isFalse();
        assertThat(joint.leaveJoint()).isEqualTo(Membership.of(List.of(2, 4), List.of(1)));
        assertThat(joint.leaveJoint()).isNotEqualTo(joint);
    }

    @Test
    void rejectsDuplicateOrNegativeNodeIds() {
        assertThatIllegalArgumentException().isThrownBy(() -> Membership.of(List.of(1, 1), List.of()));
        assertThatIllegalArgumentException().isThrownBy(() -> Membership.of(List.of(1), List.of(1)));
        assertThatIllegalArgumentException().isThrownBy(() -> Membership.of(List.of(-1), List.of()));
    }

    @Test
    void codecRoundTripsAndToleratesMalformedInput() {
        Membership joint = THREE_VOTERS.transitionTo(Membership.of(List.of(2, 4), List.of(1, 9)));
        DirectBuffer encoded = ConfigurationCodec.encode(joint);
        assertThat(ConfigurationCodec.decode(encoded, 0, encoded.capacity())).isEqualTo(joint);
        for (int length = 0; length < encoded.capacity(); length++) {
            assertThat(ConfigurationCodec.decode(encoded, 0, length)).isNull();
        }
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            byte[] corrupted = new byte[encoded.capacity()];
            encoded.getBytes(0, corrupted);
            corrupted[random.nextInt(corrupted.length)] = (byte) random.nextInt(256);
            ConfigurationCodec.decode(new UnsafeBuffer(corrupted), 0, corrupted.length);
        }
    }

    @Test
    void truncationRestoresPreviousConfiguration() {
        Membership twoVoters = Membership.ofVoters(List.of(1, 2));
        Membership oneVoter = Membership.ofVoters(List.of(1));
        MembershipHistory history = new MembershipHistory(0, THREE_VOTERS);
        history.appended(5, twoVoters);
        history.appended(9, oneVoter);
        assertThat(history.current()).isEqualTo(oneVoter);
        assertThat(history.at(4)).isEqualTo(THREE_VOTERS);
        assertThat(history.at(5)).isEqualTo(twoVoters);
        assertThat(history.truncatedFrom(10)).isFalse();
        assertThat(history.truncatedFrom(6)).isTrue();
        assertThat(history.current()).isEqualTo(twoVoters);
        assertThat(history.currentIndex()).isEqualTo(5);
        assertThat(history.truncatedFrom(1)).isTrue();
        assertThat(history.current()).isEqualTo(THREE_VOTERS);
    }

    @Test
    void compactionKeepsConfigurationInEffectAtItsIndex() {
        Membership twoVoters = Membership.ofVoters(List.of(1, 2));
        Membership oneVoter = Membership.ofVoters(List.of(1));
        MembershipHistory history = new MembershipHistory(0, THREE_VOTERS);
        history.appended(5, twoVoters);
        history.appended(9, oneVoter);
        history.compactedTo(4);
        assertThat(history.at(4)).isEqualTo(THREE_VOTERS);
        history.compactedTo(7);
        assertThat(history.at(7)).isEqualTo(twoVoters);
        assertThat(history.at(3)).as("compacted").isEqualTo(twoVoters);
        history.reset(20, THREE_VOTERS);
        assertThat(history.current()).isEqualTo(THREE_VOTERS);
        assertThat(history.currentIndex()).isEqualTo(20);
    }
}
