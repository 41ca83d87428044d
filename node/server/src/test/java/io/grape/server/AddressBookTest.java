package io.grape.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.FrameCheck;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.core.RaftGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.FirstTable;
import io.grape.transport.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class AddressBookTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private record Sent(int to, UnsafeBuffer message) {}

    private final List<Sent> sent = new ArrayList<>();
    private final int[] leaders = {1, 1};
    private long leaderChanges;

    private ClusterNodes nodesOf(int nodeId, int... known) {
        List<MemberConfig> members = new ArrayList<>();
        members.add(new MemberConfig(nodeId, "localhost:" + (9000 + nodeId)));
        for (int other : known) {
            members.add(new MemberConfig(other, "localhost:" + (9000 + other)));
        }
        return new ClusterNodes(nodeId, members, new ClusterState(new ShardRouter(FirstTable.of(16, 1, List.of(nodeId)))));
    }

    private AddressBook bookOf(int nodeId, ClusterNodes nodes) {
        return new AddressBook(nodeId, nodes, List.of(() -> leaders[0], () -> leaders[1]), () -> leaderChanges, 0);
    }

    private boolean send(int to, org.agrona.DirectBuffer message, int offset, int length) {
        byte[] copy = new byte[length];
        message.getBytes(offset, copy);
        UnsafeBuffer frame = new UnsafeBuffer(copy);
        assertThat(FrameCheck.check(frame, 0, length)).isEqualTo(ErrorCode.OK);
        return sent.add(new Sent(to, frame));
    }

    @Test
    void whoIsLedByAStrangerAsksAndCanAnswerThen() {
        ClusterNodes joining = nodesOf(4, 1);
        AddressBook asks = bookOf(4, joining);
        assertThat(asks.ask(this::send, SECOND_NS))
                .as("leader is known")
                .isZero();
        leaders[1] = 3;
        leaderChanges++;
        assertThat(asks.ask(this::send, 2 * SECOND_NS)).isOne();
        assertThat(asks.ask(this::send, 2 * SECOND_NS + 1)).as("within the query interval").isZero();
        Sent question = sent.removeFirst();
        assertThat(question.to()).isEqualTo(1);

        bookOf(1, nodesOf(1, 2, 3, 4)).heard(this::send, question.message(), 0);
        Sent answer = sent.removeFirst();
        assertThat(answer.to()).isEqualTo(4);
        asks.heard(this::send, answer.message(), 0);
        assertThat(asks.peers().stream().map(Peer::nodeId)).containsExactly(1, 2, 3);
        assertThat(asks.ask(this::send, 3 * SECOND_NS)).isZero();
    }

    @Test
    void whoHearsOfNoLeaderAsksOnceAnElectionWouldBeOver() {
        AddressBook asks = bookOf(4, nodesOf(4, 1, 2));
        assertThat(asks.ask(this::send, 10 * SECOND_NS)).isZero();
        leaders[0] = RaftGroup.NO_NODE;
        assertThat(asks.ask(this::send, 11 * SECOND_NS)).isZero();
        assertThat(asks.ask(this::send, 12 * SECOND_NS)).isEqualTo(2);
    }

    @Test
    void whatIsKnownStaysAndWhatIsNoAddressIsNotTaken() {
        ClusterNodes nodes = nodesOf(4, 1);
        Map<Integer, String> told = Map.of(1, "elsewhere:1", 4, "elsewhere:4", 2, "no port", 3, "", -3, "localhost:1");
        assertThat(nodes.learn(told)).isFalse();
        assertThat(nodes.peers()).containsExactly(Peer.of(1, "localhost:9001"));
    }

    @Test
    void aQuestionThatIsNotAnsweredIsAskedAgainThoughNoLeaderHasChanged() {
        AddressBook asks = bookOf(4, nodesOf(4, 1));
        leaders[1] = 3;

        assertThat(asks.ask(this::send, SECOND_NS)).isOne();
        assertThat(asks.ask(this::send, 2 * SECOND_NS)).isOne();
    }
}
