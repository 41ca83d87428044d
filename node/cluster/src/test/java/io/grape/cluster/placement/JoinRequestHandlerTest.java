package io.grape.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.JoinClusterEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RegisterNodeEncoder;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.InitialShardTable;
import io.grape.shards.table.NodeSpec;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class JoinRequestHandlerTest {
    @Test
    void oldNodeCannotJoinWhileAnActivationMayBeInTheLog() {
        var cluster = new ClusterState(new ShardRouter(InitialShardTable.of(16, 1, List.of(0))));
        Proposer log = (_, command, length) -> cluster.apply(RegisterNodeEncoder.TEMPLATE_ID, 1, command, 0, length);
        new PlacementCommands(log).register(NodeSpec.of(0), FeatureVersion.LATEST + 1, "");
        var join = new JoinClusterEncoder()
                .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
                .weight(1)
                .featureVersion(FeatureVersion.LATEST)
                .endpoint("localhost:1")
                .zone("");
        RequestView request = new RequestView();
        assertThat(request.tryWrap(join.buffer(), 0, join.limit())).isTrue();

        // A rejection is returned instead of sent.
        var handler = new JoinRequestHandler(cluster, List::of, (_, _) -> "", log, null);
        assertThat(handler.handle(request, FeatureVersion.LATEST, 0)).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }
}
