package io.grape.vectors.graph;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaBitQEncoderTest {
    private static final NodeLayout LAYOUT = new NodeLayout(768, 16);

    /** The grid that suits normal components would clip a very large one, and leave a cosine below 0.8. */
    @ParameterizedTest
    @CsvSource({"1, 0.993", "30, 0.82"})
    void codeKeepsTheDirectionOfItsVector(float firstComponent, double minCosine) {
        Random random = new Random(1);
        float[] vector = new float[LAYOUT.dimension()];
        vector[0] = firstComponent;
        for (int i = 1; i < vector.length; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        MemorySegment code = Arena.ofAuto().allocate(LAYOUT.codeStride(), NodeLayout.CACHE_LINE_BYTES);

        RaBitQEncoder.encode(vector, 0, code, 0, LAYOUT);

        double product = 0;
        double squaredNorm = 0;
        for (int i = 0; i < vector.length; i++) {
            short word = code.get(ValueLayout.JAVA_SHORT, LAYOUT.quantizedOffset() + 2L * (i % LAYOUT.words()));
            double level = ((word >> (4 * (i / LAYOUT.words()))) & 0xF) - RaBitQEncoder.ZERO_POINT;
            product += level * vector[i];
            squaredNorm += level * level;
        }
        assertThat(product / Math.sqrt(squaredNorm * code.get(NodeFiles.FLOAT, LAYOUT.normOffset())))
                .isGreaterThan(minCosine);
    }
}
