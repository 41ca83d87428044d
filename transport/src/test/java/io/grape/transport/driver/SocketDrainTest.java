package io.grape.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.protocol.HeaderFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class SocketDrainTest implements SocketDrain.Source {
    private static final InetSocketAddress SOURCE = new InetSocketAddress(1);

    private final ArrayDeque<Integer> types = new ArrayDeque<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(64);
    private final HeaderFlyweight header = new HeaderFlyweight(buffer);
    private final SocketDrain drain = new SocketDrain();
    private int handled;

    @Override
    public InetSocketAddress read(ByteBuffer target) {
        target.clear();
        if (types.isEmpty()) {
            return null;
        }
        header.headerType(types.remove());
        target.position(32);
        return SOURCE;
    }

    @Override
    public boolean tryHandle(UnsafeBuffer frame, int length, InetSocketAddress source) {
        boolean isStatus = header.headerType() == HeaderFlyweight.HDR_TYPE_SM;
        handled += isStatus ? 1 : 0;
        return isStatus;
    }

    @Test
    void eachFrameIsHandledOnceAndCountsAsWork() {
        types.addAll(Collections.nCopies(SocketDrain.MAX_FRAMES + 10, HeaderFlyweight.HDR_TYPE_SM));
        types.add(HeaderFlyweight.HDR_TYPE_DATA);
        types.add(HeaderFlyweight.HDR_TYPE_SM);

        assertCycle(SocketDrain.MAX_FRAMES - 1, HeaderFlyweight.HDR_TYPE_SM);
        assertCycle(10, HeaderFlyweight.HDR_TYPE_DATA);
        assertCycle(1, HeaderFlyweight.HDR_TYPE_EXT);
        assertThat(drain.receive(this, buffer)).isNull();
    }

    private void assertCycle(int handledFrames, int typeForAeron) {
        handled = 0;
        assertThat(drain.receive(this, buffer)).isEqualTo(SOURCE);
        assertThat(List.of(handled, header.headerType(), buffer.position()))
                .containsExactly(handledFrames, typeForAeron, 32);
    }
}
