package io.grape.client.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.FrameValidator;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.model.PointId;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class PointBatchProperty {

    @SeededTest(cases = 100)
    void encodingRoundTripsAndMatchesEncodedLength(
            @Range(min = 1, max = 300) int points, @Range(min = 1, max = 40) int dimension, long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        PointBatch batch = new PointBatch(dimension);
        batch.add(5, new float[dimension], new byte[100]).clear();
        float[][] vectors = new float[points][dimension];
        byte[][] payloads = new byte[points][];
        for (int i = 0; i < points; i++) {
            for (int d = 0; d < dimension; d++) {
                vectors[i][d] = random.nextFloat();
            }
            payloads[i] = new byte[random.nextInt(20)];
            random.nextBytes(payloads[i]);
            batch.add(i, -i, vectors[i], payloads[i]);
        }
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        CollectionInfo collection =
                new CollectionInfo(CollectionDefinition.of(3, "points", dimension, Metric.COSINE), 0, 0, 0);
        int length = new ClientRequest()
                .bulk(seed % 2 == 0)
                .upsert(collection, batch, null)
                .writeTo(buffer, 1, 1, null);
        assertThat(length).isEqualTo((int) batch.encodedLength());
        assertThat(FrameValidator.validate(buffer, 0, length)).isEqualTo(ErrorCode.OK);
        UpsertDecoder upsert = new UpsertDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        assertThat(upsert.isBulk()).isEqualTo(seed % 2 == 0 ? BooleanType.TRUE : BooleanType.FALSE);
        int[] payloadLengths = new int[points];
        int i = 0;
        for (UpsertDecoder.PointsDecoder point : upsert.points()) {
            assertThat(point.id().high()).isEqualTo(i).isEqualTo(batch.idHigh(i));
            assertThat(point.id().low()).isEqualTo(-i).isEqualTo(batch.id(i));
            payloadLengths[i++] = point.payloadLength();
        }
        ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        upsert.skipShardKey();
        upsert.skipVectorName();
        assertThat(upsert.vectorsLength()).isEqualTo(points * dimension * Float.BYTES);
        upsert.getVectors(bytes, 0, upsert.vectorsLength());
        for (int p = 0; p < points; p++) {
            assertThat(payloadLengths[p]).isEqualTo(payloads[p].length);
            for (int d = 0; d < dimension; d++) {
                assertThat(bytes.getFloat((p * dimension + d) * Float.BYTES, ByteOrder.LITTLE_ENDIAN))
                        .isEqualTo(vectors[p][d]);
            }
        }
        byte[] allPayloads = new byte[upsert.payloadsLength()];
        upsert.getPayloads(allPayloads, 0, allPayloads.length);
        int offset = 0;
        for (byte[] payload : payloads) {
            assertThat(Arrays.copyOfRange(allPayloads, offset, offset + payload.length))
                    .isEqualTo(payload);
            offset += payload.length;
        }
        assertThat(offset).isEqualTo(allPayloads.length);
    }

    @Test
    void invalidPointLeavesBatchUnchanged() {
        PointBatch batch = new PointBatch(2).add(new UUID(7, 8), new float[2], null);
        assertThatThrownBy(() -> batch.add(1, new float[3]))
                .isInstanceOfSatisfying(
                        GrapeException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DIMENSION_MISMATCH));
        assertThat(batch.size()).isEqualTo(1);
        assertThat(batch.idHigh(0)).isEqualTo(PointId.of(new UUID(7, 8)).high());
        assertThat(batch.id(0)).isEqualTo(8);
        assertThatThrownBy(() -> batch.id(1)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> new PointBatch(0)).isInstanceOf(GrapeException.class);
    }
}
