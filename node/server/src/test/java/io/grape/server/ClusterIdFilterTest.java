package io.grape.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AppendEntriesEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.VoteRequestEncoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ClusterIdFilterTest {
    private final List<Long> persisted = new ArrayList<>();
    private final List<Integer> foreign = new ArrayList<>();

    @Test
    void nodeWithStateAcceptsOnlyItsOwnCluster() {
        ClusterIdFilter original = new ClusterIdFilter(0, () -> false, persisted::add, foreign::add);
        assertThat(acceptsAppend(original, 7, 0)).isFalse();
        assertThat(acceptsAppend(original, 0, 0)).isTrue();

        ClusterIdFilter restored = new ClusterIdFilter(7, () -> false, persisted::add, foreign::add);
        assertThat(acceptsAppend(restored, 0, 0)).isFalse();
        assertThat(acceptsVoteRequest(restored, 8)).isFalse();
        assertThat(acceptsVoteRequest(restored, 7)).isTrue();
        assertThat(persisted).isEmpty();
        assertThat(foreign).hasSize(3);
    }

    @Test
    void emptyNodeAdoptsOnlyTheIdOfTheFirstMetadataLeader() {
        ClusterIdFilter filter = new ClusterIdFilter(0, () -> true, persisted::add, foreign::add);
        assertThat(acceptsVoteRequest(filter, 7)).isFalse();
        assertThat(acceptsAppend(filter, 7, 1)).isFalse();
        assertThat(acceptsAppend(filter, 7, 0)).isTrue();
        assertThat(foreign).isEmpty();
        assertThat(acceptsAppend(filter, 8, 0)).isFalse();
        assertThat(acceptsAppend(filter, 0, 0)).isFalse();
        assertThat(persisted).containsExactly(7L);
    }

    @Test
    void queuedEntriesPreventAdoption() {
        ClusterIdFilter filter = new ClusterIdFilter(0, () -> true, persisted::add, foreign::add);
        assertThat(acceptsAppend(filter, 0, 1)).isTrue();
        assertThat(acceptsAppend(filter, 7, 0)).isFalse();
    }

    private static boolean acceptsAppend(ClusterIdFilter filter, long clusterId, int groupId) {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        AppendEntriesEncoder append =
                new AppendEntriesEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        append.groupId(groupId).entriesCount(0);
        append.putPayloads(new byte[0], 0, 0);
        return filter.accept(clusterId, buffer, 0, append.limit());
    }

    private static boolean acceptsVoteRequest(ClusterIdFilter filter, long clusterId) {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        VoteRequestEncoder request = new VoteRequestEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        return filter.accept(clusterId, buffer, 0, request.limit());
    }
}
