package io.grape.server.ingress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ActivateFeatureVersionEncoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RegisterNodeEncoder;
import io.grape.codecs.sbe.SetLimitsEncoder;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionRegistry;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.state.StateLimits;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class FeatureActivationTest {
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MetadataStateMachine state = newMetadata();
    private long index;

    private static MetadataStateMachine newMetadata() {
        return new MetadataStateMachine(
                new ClusterState(new ShardRouter(InitialShardTable.of(16, 1, List.of(0, 1)))),
                new ReplyPublisher(new SessionRegistry(), 0),
                new StateLimits(10, 10));
    }

    @Test
    void activationIsCheckedAgainstTheMembersWhenItIsApplied() {
        report(0, 2, "");
        assertThat(activate(2)).as("node 1 has not reported").isOne();
        report(1, 2, "");
        report(2, 1, "localhost:1");
        assertThat(activate(2)).as("an older node has joined").isOne();
        state.cluster().changeNode(2, "", true);
        assertThat(activate(2)).isEqualTo(2);
        assertThat(activate(1)).isEqualTo(2);
    }

    @Test
    void snapshotCarriesTheVersionAndAnOlderReplicaRefusesIt() {
        report(0, 2, "");
        report(1, 2, "");
        activate(2);
        MetadataStateMachine copy = newMetadata();
        copy.load(index, state.save(), Map.of());
        assertThat(copy.featureVersion()).isEqualTo(2);
        assertThat(copy.cluster().maxFeatureVersion()).isEqualTo(2);

        MetadataStateMachine older = newMetadata();
        older.setSupportedFeatureVersion(1);
        assertThatThrownBy(() -> older.load(index, state.save(), Map.of()))
                .hasMessageContaining("supports only up to 1");
    }

    @Test
    void olderReplicaStopsAtTheActivation() {
        state.setSupportedFeatureVersion(1);
        report(0, 2, "");
        report(1, 2, "");
        assertThatThrownBy(() -> activate(2))
                .isInstanceOf(FaultException.class)
                .hasMessageContaining("supports only up to 1");
    }

    @Test
    void entryOfANewerSchemaIsAppliedOnlyIfItHasNoNewField() {
        int length = new StateLimits(5, 5).encode(buffer);
        header.wrap(buffer, 0).version(MessageHeaderEncoder.SCHEMA_VERSION + 1);
        apply(length);

        new StateLimits(7, 7).encode(buffer);
        header.version(MessageHeaderEncoder.SCHEMA_VERSION + 1).blockLength(SetLimitsEncoder.BLOCK_LENGTH + 4);
        assertThatThrownBy(() -> apply(length + 4)).hasMessageContaining("entry 2 has fields of schema version");
        assertThat(state.limits()).isEqualTo(new StateLimits(5, 5));
    }

    private void report(int nodeId, int version, String endpoint) {
        apply(new RegisterNodeEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .weight(1)
                .nodeId(nodeId)
                .featureVersion(version)
                .endpoint(endpoint)
                .zone("")
                .limit());
    }

    private int activate(int version) {
        apply(new ActivateFeatureVersionEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .featureVersion(version)
                .limit());
        return state.featureVersion();
    }

    private void apply(int length) {
        state.apply(++index, EntryType.COMMAND.value(), buffer, 0, length);
    }
}
