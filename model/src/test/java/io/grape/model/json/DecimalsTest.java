package io.grape.model.json;

import static io.grape.platform.testing.TestScale.scaled;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grape.model.Parsers;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class DecimalsTest {
    private static final Parsers PARSERS = Parsers.json().with(RequestReader::withFastVectors);
    private final long seed = Long.getLong("grape.test.seed", 1);
    private final Random random = new Random(seed);

    @ParameterizedTest
    @ValueSource(
            floats = {
                0f,
                -0f,
                1f,
                -1f,
                0.1f,
                0.5f,
                0.001f,
                9.999999e-4f,
                1e-4f,
                0.99999994f,
                255f,
                100f,
                123456.79f,
                9999999f,
                1e7f,
                -1.17549435e-37f,
                1e10f,
                Float.MAX_VALUE
            })
    void floatsLookAsInTheJdk(float value) {
        assertThat(text(value)).isEqualTo(Float.toString(value));
    }

    @Test
    void valuesThatJsonLacksAreStrings() {
        assertThat(Trees.toJson(new PackedArray.Components(new float[] {Float.NaN, Float.NEGATIVE_INFINITY})))
                .isEqualTo("[\"NaN\",\"-Infinity\"]");
    }

    @Test
    void componentsOfEmbeddingsAreAsShortAsPossible() {
        for (int i = 0; i < scaled(20_000); i++) {
            float value = (float) (random.nextGaussian() * Math.pow(10, random.nextInt(-6, 3)));
            assertThat(text(value)).as("seed %d", seed).hasSameSizeAs(Float.toString(value));
        }
    }

    /** The shortest decimal of the first value gives another float if it is rounded to a double first, as in Python. */
    @Test
    void otherParsersReadTheSameFloat() {
        IntStream powersOfTwo =
                IntStream.range(1, 255).flatMap(e -> IntStream.rangeClosed((e << 23) - 1, (e << 23) + 1));
        IntStream edges = IntStream.concat(IntStream.of(Float.floatToIntBits(7.038531e-26f), 1, 2, 7), powersOfTwo);
        IntStream.concat(edges, random.ints(scaled(20_000))).forEach(bits -> {
            float value = finite(bits);
            assertEquals(value, Float.parseFloat(text(value)));
            assertEquals(value, (float) Double.parseDouble(text(value)));
        });
    }

    @Test
    void indicesOfEveryLengthAreUnsigned() {
        int[] indices = IntStream.concat(
                        IntStream.of(0, 9, 10, 99_999_999, 100_000_000, 1_000_000_000, -1),
                        random.ints(5000).map(bits -> bits >>> random.nextInt(32)))
                .toArray();

        assertThat(Trees.toJson(new PackedArray.Indices(indices)))
                .isEqualTo(Arrays.toString(Arrays.stream(indices)
                                .mapToLong(Integer::toUnsignedLong)
                                .toArray())
                        .replace(" ", ""));
        assertThat(Trees.toJson(new PackedArray.Indices(new int[0]))).isEqualTo("[]");
    }

    @Test
    void sampledFloatsSurviveTheRoundTrip() {
        assertRoundTrip(random.ints(scaled(200_000)).toArray());
    }

    @Test
    @Tag("slow")
    void everyFloatSurvivesTheRoundTrip() {
        IntStream.range(0, 1 << 20)
                .parallel()
                .forEach(high -> assertRoundTrip(
                        IntStream.range(0, 1 << 12).map(low -> high << 12 | low).toArray()));
    }

    private static void assertRoundTrip(int[] bits) {
        float[] values = new float[bits.length];
        for (int i = 0; i < bits.length; i++) {
            values[i] = finite(bits[i]);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(16 * bits.length);
        Trees.writeJson(Trees.object("vector", new PackedArray.Components(values)), out);
        JsonNode tree = Parsers.readDocument(
                PARSERS.open(new ByteArrayInputStream(out.toByteArray()), out.size()), RequestReader::read);

        int wrong = Arrays.mismatch(values, ((PackedArray.Components) tree.get("vector")).array());
        assertEquals(-1, wrong, () -> values[wrong] + " was written as " + text(values[wrong]));
    }

    private static float finite(int bits) {
        float value = Float.intBitsToFloat(bits);
        return Float.isFinite(value) ? value : 0;
    }

    private static String text(float value) {
        byte[] out = new byte[Decimals.MAX_BYTES];
        return new String(out, 0, Decimals.writeFloat(value, out, 0), US_ASCII);
    }
}
