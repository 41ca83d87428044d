package io.grape.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class SaltedCrcTest {
    @Test
    void coversLittleEndianSaltAndLengthThenRange() {
        CRC32C expected = new CRC32C();
        expected.update(new byte[] {7, 0, 0, 0, 2, 0, 0, 0, 20, 30});
        ByteBuffer bytes = ByteBuffer.wrap(new byte[] {10, 20, 30, 40});
        assertThat(new SaltedCrc().compute(bytes, 1, 3, 7, 2)).isEqualTo((int) expected.getValue());
    }
}
