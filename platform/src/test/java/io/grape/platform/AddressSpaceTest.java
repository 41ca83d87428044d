package io.grape.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;

class AddressSpaceTest {
    @Test
    void prefetchReadsOneBytePerCacheLine() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment memory = arena.allocate(256).fill((byte) 1);
            long[] addresses = {AddressSpace.bounded(memory.address()), memory.address() + 128};
            assertThat(AddressSpace.prefetch(addresses, 2, 0, 128)).isEqualTo(4);
        }
    }
}
