package io.grape.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.FrameValidator;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.VoteRequestEncoder;
import io.grape.node.config.CheckpointSettings;
import io.grape.platform.testing.Wait;
import io.grape.transport.NodeTransport;
import io.grape.transport.Peer;
import io.grape.transport.TransportConfig;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class OlderPeerTest {
    @Test
    void nodeLogsWhyItDropsMessagesOfAnOlderRelease(@TempDir Path directory) {
        var frame = new ExpandableArrayBuffer();
        var header = new MessageHeaderEncoder();
        int length = new VoteRequestEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .sourceNodeId(2)
                .limit();
        header.version(FrameValidator.MIN_VERSION - 1);
        var log = new ByteArrayOutputStream();
        PrintStream standardError = System.err;
        System.setErr(new PrintStream(log, true, UTF_8));
        try (var nodes = new TestNodes(directory, CheckpointSettings.defaults());
                var peer = NodeTransport.open(
                        TransportConfig.of(2, nodes.endpoints().get(1), List.of()))) {
            nodes.start(1);
            peer.addPeer(new Peer(1, nodes.endpoints().getFirst()));
            Wait.until("the node to log the older release", () -> {
                peer.sendToPeer(1, frame, 0, length);
                peer.doSendWork();
                return log.toString(UTF_8).contains("a release before 0.4.0");
            });
        } finally {
            System.setErr(standardError);
        }
        assertThat(log.toString(UTF_8)).contains("schemaVersion=5", "grape backup restore");
    }
}
