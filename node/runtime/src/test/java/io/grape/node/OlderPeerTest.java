package io.grape.node;

import io.grape.codecs.FrameValidator;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.VoteRequestEncoder;
import io.grape.node.config.CheckpointSettings;
import io.grape.platform.testing.Wait;
import io.grape.transport.LinkFaults;
import io.grape.transport.NodeTransport;
import io.grape.transport.Peer;
import io.grape.transport.SenderPolicy;
import io.grape.transport.TransportConfig;
import io.grape.transport.driver.DriverConfig;
import java.nio.file.Path;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class OlderPeerTest {
    @Test
    void nodeDropsMessagesOfAReleaseBeforeThePreviousOne(@TempDir Path directory) {
        var frame = new ExpandableArrayBuffer();
        var header = new MessageHeaderEncoder();
        int length = new VoteRequestEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .sourceNodeId(2)
                .limit();
        header.version(FrameValidator.MIN_PEER_VERSION - 1);
        try (var nodes = new TestNodes(directory, CheckpointSettings.defaults());
                var peer = NodeTransport.open(
                        new TransportConfig(
                                2,
                                nodes.endpoints().get(1),
                                null,
                                DriverConfig.embedded(),
                                TransportConfig.Lengths.DEFAULT,
                                SenderPolicy.OPEN,
                                LinkFaults.NONE),
                        System::nanoTime)) {
            nodes.start(1);
            peer.addPeer(new Peer(1, nodes.endpoints().getFirst()));
            Wait.until("the node to drop the message", () -> {
                peer.sendToPeer(1, frame, 0, length);
                peer.doSendWork();
                String metrics = nodes.node(1).statusPages().get("/metrics", "").body();
                return metrics.lines().anyMatch(line -> line.matches("grape_malformed_frames_total [1-9].*"));
            });
        }
    }
}
