package io.grape.reads.points;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class DecodeCacheTest {
    private final UnsafeBuffer request = new UnsafeBuffer(ByteBuffer.allocateDirect(1 << 16));
    private final DecodeCache<String> cache =
            new DecodeCache<>(field -> field.getStringWithoutLengthAscii(0, field.capacity()));

    private String get(int offset, String text) {
        request.putStringWithoutLengthAscii(offset, text);
        String value = cache.get(new UnsafeBuffer(request, offset, text.length()));
        assertThat(value).isEqualTo(text.isEmpty() ? null : text);
        return value;
    }

    @Test
    void repeatedFieldIsDecodedOnceAlthoughItsBufferIsReused() {
        String first = get(0, "year < 2000");
        get(0, "year < 2001");
        get(0, "");
        assertThat(get(3, "year < 2000")).isSameAs(first);
    }

    @Test
    void keepsALimitedNumberOfBytes() {
        String small = get(0, "small");
        String oversized = "x".repeat(DecodeCache.MAX_ENCODED_BYTES + 1);
        assertThat(get(0, oversized)).isNotSameAs(get(0, oversized));
        assertThat(get(0, "small")).isSameAs(small);

        get(0, "x".repeat(DecodeCache.MAX_ENCODED_BYTES));
        assertThat(get(0, "small")).isNotSameAs(small);
    }
}
