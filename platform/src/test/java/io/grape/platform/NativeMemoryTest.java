package io.grape.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class NativeMemoryTest {
    @Test
    void sparseBuffersStartWithZerosAndLeaveTheirNeighboursIntact() {
        byte[] ones = new byte[20_000];
        Arrays.fill(ones, (byte) 1);
        List<ByteBuffer> buffers = new ArrayList<>();
        for (int bytes = 1; bytes < ones.length; bytes += 997) {
            ByteBuffer buffer = NativeMemory.allocateSparse(bytes);
            assertThat(buffer).isEqualTo(ByteBuffer.allocate(bytes));
            buffers.add(buffer.put(0, ones, 0, bytes));
        }

        assertThat(buffers).allMatch(buffer -> buffer.equals(ByteBuffer.wrap(ones, 0, buffer.capacity())));
    }
}
