package io.grape.store.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;

class UpsertViewTest {
    private final Requests requests = new Requests();
    private final UpsertView view = new UpsertView();

    @Test
    void readsVectorsAndPayloads() {
        requests.upsert(5, 6, 4, 3, 98, true, new float[] {1, 2}, new float[] {3, 4}, new float[] {5, 6});
        view.wrap(requests.buffer(), 0);
        assertThat(view.count()).isEqualTo(3);
        assertThat(view.dimension()).isEqualTo(2);
        assertThat(view.isConsistent()).isTrue();
        assertThat(view.payloadLength(1)).isEqualTo(2);
        assertThat(view.payloadLength(2)).isEqualTo(3);
        assertThat(view.buffer().getStringWithoutLengthAscii(view.payloadsOffset(), 7))
                .isEqualTo("9899100");
        assertThat(view.buffer().getFloat(view.vectorOffset(2) + 4, ByteOrder.LITTLE_ENDIAN))
                .isEqualTo(6f);
    }

    @Test
    void detectsVectorLengthMismatch() {
        requests.upsert(1, 1, 0, 1, 1, false, new float[] {1, 2});
        int dimensionOffset = MessageHeaderEncoder.ENCODED_LENGTH + UpsertEncoder.dimensionEncodingOffset();
        requests.buffer().putInt(dimensionOffset, 3, ByteOrder.LITTLE_ENDIAN);
        assertThat(view.wrap(requests.buffer(), 0).isConsistent()).isFalse();
    }

    @Test
    void detectsPayloadLengthMismatch() {
        for (int invalidLength : new int[] {-1, 3, Integer.MAX_VALUE}) {
            requests.upsert(1, 1, 0, 1, 10, true, new float[] {1}, new float[] {2});
            view.wrap(requests.buffer(), 0);
            assertThat(view.isConsistent()).isTrue();
            int position = MessageHeaderEncoder.ENCODED_LENGTH + UpsertEncoder.BLOCK_LENGTH + 4 + 16;
            requests.buffer().putInt(position, invalidLength, ByteOrder.LITTLE_ENDIAN);
            assertThat(view.isConsistent())
                    .as("payload length " + invalidLength)
                    .isFalse();
        }
    }
}
