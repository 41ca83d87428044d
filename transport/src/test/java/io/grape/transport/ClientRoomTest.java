package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import org.junit.jupiter.api.Test;

class ClientRoomTest {
    private static final long MIB = 1 << 20;

    @Test
    void aClientIsLetInOnlyIfThereIsMemoryForItAndAllBeforeIt() {
        long[] free = {30 * MIB};
        ClientRoom room = new ClientRoom(() -> free[0], 12 * MIB);
        room.take();
        room.take();
        assertThatThrownBy(room::take)
                .hasMessageContaining("30 MiB free, but 2 existing clients plus this one need up to 36 MiB")
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.MEMORY_LIMIT));
        room.giveBack();
        room.take();
        free[0] = 40 * MIB;
        room.take();
    }
}
