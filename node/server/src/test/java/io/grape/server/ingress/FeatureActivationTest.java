package io.grape.server.ingress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.sbe.ActivateFeatureVersionEncoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RegisterNodeEncoder;
import io.grape.codecs.sbe.SetLimitsEncoder;
import io.grape.common.FaultException;
import io.grape.server.session.TestSessions;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.state.StateLimits;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class FeatureActivationTest {
    private static final int OLD = FeatureVersion.BASELINE;
    private static final int NEW = OLD + 1;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MetadataStateMachine state = newMetadata();
    private long index;

    private static MetadataStateMachine newMetadata() {
        var metadata = new MetadataStateMachine(
                new ClusterState(new ShardRouter(InitialShardTable.of(16, 1, List.of(0, 1)))),
                TestSessions.replies(0),
                new StateLimits(10, 10));
        metadata.setSupportedFeatureVersion(NEW);
        return metadata;
    }

    @Test
    void activationIsCheckedAgainstTheMembersWhenItIsApplied() {
        report(0, NEW, "");
        assertThat(activate(NEW)).as("node 1 has not reported").isEqualTo(OLD);
        report(1, NEW, "");
        report(2, OLD, "localhost:1");
        assertThat(activate(NEW)).as("an older node has joined").isEqualTo(OLD);
        state.cluster().changeNode(2, "", true);
        assertThat(activate(NEW)).isEqualTo(NEW);
        assertThat(activate(OLD)).isEqualTo(NEW);
    }

    @Test
    void snapshotCarriesTheVersionAndAnOlderReplicaRefusesIt() {
        report(0, NEW, "");
        report(1, NEW, "");
        activate(NEW);
        MetadataStateMachine copy = newMetadata();
        copy.load(index, state.save(), Map.of());
        assertThat(copy.featureVersion()).isEqualTo(NEW);
        assertThat(copy.cluster().maxFeatureVersion()).isEqualTo(NEW);

        MetadataStateMachine older = newMetadata();
        older.setSupportedFeatureVersion(OLD);
        assertThatThrownBy(() -> older.load(index, state.save(), Map.of()))
                .hasMessageContaining("supports only up to " + OLD);
    }

    @Test
    void olderReplicaStopsAtTheActivation() {
        state.setSupportedFeatureVersion(OLD);
        report(0, NEW, "");
        report(1, NEW, "");
        assertThatThrownBy(() -> activate(NEW))
                .isInstanceOf(FaultException.class)
                .hasMessageContaining("supports only up to " + OLD);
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
