package io.grape.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ChecksumsTest {
    @Test
    void textHasAnUnsignedChecksum() {
        assertThat(Checksums.withCrcLine("123456789", StandardCharsets.UTF_8))
                .isEqualTo("123456789crc=" + 0xE306_9283L + "\n");
    }

    @Test
    void trailerCoversEveryPrecedingByte() {
        ByteBuffer bytes = ByteBuffer.allocate(13).order(ByteOrder.LITTLE_ENDIAN);
        bytes.put("123456789".getBytes(StandardCharsets.UTF_8));

        assertThat(Checksums.putTrailer(bytes).getInt(9)).isEqualTo(0xE306_9283);
        assertThat(Checksums.hasValidTrailer(bytes)).isTrue();
        for (int i = 0; i < bytes.limit(); i++) {
            byte intact = bytes.get(i);
            assertThat(Checksums.hasValidTrailer(bytes.put(i, (byte) ~intact))).isFalse();
            bytes.put(i, intact);
        }
        assertThat(Checksums.hasValidTrailer(ByteBuffer.allocate(3))).isFalse();
    }
}
