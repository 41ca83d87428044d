package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SegmentOffloadTest {
    @AutoClose
    private DatagramChannel receiver;

    @AutoClose
    private DatagramChannel sender;

    private SegmentOffload offload;

    @BeforeEach
    void connect() throws IOException, ReflectiveOperationException {
        receiver = DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        sender = DatagramChannel.open().connect(receiver.getLocalAddress());
        assumeTrue(DatagramReader.isAvailable());
        offload = new SegmentOffload(sender, () -> null);
    }

    private int nextLength() throws IOException {
        ByteBuffer datagram = ByteBuffer.allocate(1 << 16);
        receiver.receive(datagram);
        return datagram.position();
    }

    @Test
    void segmentsOnlyOffloadedWrite() throws IOException {
        assertThat(offload.write(ByteBuffer.allocate(2_500), 1_000)).isEqualTo(2_500);
        sender.write(ByteBuffer.allocate(1_400));

        assertThat(new int[] {nextLength(), nextLength(), nextLength(), nextLength()})
                .containsExactly(1_000, 1_000, 500, 1_400);
    }

    @Test
    void rejectedWriteSendsNothing() throws IOException {
        assertThat(offload.write(ByteBuffer.allocate(60_000), 10)).isEqualTo(SegmentOffload.REJECTED);
        sender.write(ByteBuffer.allocate(77));

        assertThat(nextLength()).isEqualTo(77);
    }
}
