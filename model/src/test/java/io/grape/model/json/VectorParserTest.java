package io.grape.model.json;

import static io.grape.platform.testing.TestScale.scaled;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.Parsers;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.databind.JsonNode;

class VectorParserTest {
    private static final Parsers JACKSON = Parsers.json();
    private static final Parsers FAST = Parsers.json().with(RequestReader::withFastVectors);
    private static final List<String> SEPARATORS = List.of(",", ",", ",", ", ", ",\n\t ", " ,", ",\r\n", "\n,\n\n");
    private static final String NOISE = "0123456789.eE+-, \n[]{}\":/xN\0\u00b0\u00ff";

    private final long seed = Long.getLong("grape.test.seed", 1);
    private final Random random = new Random(seed);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0",
                "-0",
                "-0.0",
                "0e999",
                "1e+05",
                "1E-45",
                "7e-46",
                "7.1e-46",
                "3.4028235e38",
                "3.4028236e38",
                "-1e64",
                "1e65",
                "1e18446744073709551617",
                "1e-4294967297",
                "9999999999999999999999.5",
                "16777217",
                "16777219.0",
                "7.038531e-26",
                "1.00000017881393421514957253748434595763683319091796875",
                "9007199791611905",
                "0.12345678",
                "0.1234567812345678"
            })
    void componentIsTheNearestFloat(String number) {
        float nearest = Float.parseFloat(number);

        assertThat(components("[" + number + "," + number + "]")).containsExactly(nearest, nearest);
    }

    @Test
    void componentsAtAndBetweenRandomFloatsAreTheNearestFloats() {
        for (int i = 0; i < scaled(20_000); i++) {
            componentIsTheNearestFloat(number());
        }
    }

    @Test
    void ordinaryVectorsNeedAlmostNoTokens() {
        String dense = random.doubles(10_000)
                .mapToObj(x -> Double.toString((x - 0.5) / 8))
                .collect(Collectors.joining(", "));
        String indices = random.ints(10_000).mapToObj(Integer::toUnsignedString).collect(Collectors.joining(",\n  "));
        byte[] json = ("{\"vector\": {\"values\": [" + dense + "], \"indices\": [" + indices + "]}}").getBytes(UTF_8);
        // Jackson counts tokens only if it has a limit.
        Parsers counting = Parsers.json(
                        StreamReadConstraints.builder().maxTokenCount(200).build())
                .with(RequestReader::withFastVectors);

        // A large document replaces the factory.
        for (int i = 0; i < 8; i++) {
            JsonNode tree = read(counting.open(new ByteArrayInputStream(json), json.length));
            assertThat(tree.get("vector").values())
                    .allSatisfy(array -> assertThat(array).hasSize(10_000));
        }
    }

    @Test
    void byteOrderMarkIsSkipped() {
        assertThat(read(FAST.open(new ByteArrayInputStream("\uFEFF{\"a\":1}".getBytes(UTF_8)), 10)))
                .hasToString("{\"a\":1}");
        assertThat(read(FAST.open(InputStream.nullInputStream(), 0)).isMissingNode())
                .isTrue();
    }

    @Test
    @Tag("fuzz")
    void valuesErrorsAndTheirLocationsAreJacksonsWhereverTheInputIsSplit() {
        int rejected = 0;
        int inputs = scaled(5_000);
        for (int i = 0; i < inputs; i++) {
            String head = "{\"query\":";
            StringBuilder json = new StringBuilder(head + "{\"indices\":" + array(this::index) + ",\"values\":["
                    + array(this::number) + "," + array(this::number) + "]}}");
            for (int edits = random.nextInt(3); edits > 0; edits--) {
                int at = random.nextInt(head.length(), json.length());
                String noise = random.nextInt(4) == 0 ? "" : "" + NOISE.charAt(random.nextInt(NOISE.length()));
                json.replace(at, at + random.nextInt(2), noise);
            }
            byte[] bytes = json.substring(0, i % 16 == 0 ? random.nextInt(head.length(), json.length()) : json.length())
                    .getBytes(ISO_8859_1);
            int chunk = 1 + random.nextInt(i % 2 == 0 ? 40 : 1000);

            Object expected = outcome(JACKSON, bytes, chunk);
            assertThat(outcome(FAST, bytes, chunk))
                    .as("seed %d, chunks of %d: %s", seed, chunk, json)
                    .isEqualTo(expected);
            rejected += expected instanceof String ? 1 : 0;
        }
        assertThat(rejected).isBetween(inputs / 5, inputs * 4 / 5);
    }

    private String array(Supplier<String> element) {
        String separator = SEPARATORS.get(random.nextInt(SEPARATORS.size()));
        return Stream.generate(element).limit(random.nextInt(6)).collect(Collectors.joining(separator, "[", "]"));
    }

    private String index() {
        return Long.toString(random.nextLong() >>> random.nextInt(30, 64));
    }

    private String number() {
        float value = random.nextBoolean()
                ? (float) random.nextGaussian()
                : Float.intBitsToFloat(random.nextInt(Float.floatToIntBits(Float.MAX_VALUE)));
        BigDecimal nearTie = new BigDecimal(value + Math.ulp(value) / 2.0, new MathContext(random.nextInt(45)));
        return switch (random.nextInt(5)) {
            case 0 -> Float.toString(value);
            case 1 -> Double.toString(-value).replace('E', 'e');
            case 2 -> nearTie.toString();
            case 3 -> nearTie.toPlainString();
            default -> index();
        };
    }

    /** Returns the tree, or the error with its location. */
    private static Object outcome(Parsers parsers, byte[] json, int chunk) {
        InputStream in = new ByteArrayInputStream(json) {
            @Override
            public synchronized int read(byte[] target, int offset, int length) {
                // Both parsers read the start of the input in their own way, and then continue at the same offsets.
                return super.read(target, offset, Math.min(length, pos < 4 ? 4 - pos : chunk));
            }
        };
        try {
            return read(parsers.open(in, json.length));
        } catch (JacksonException ex) {
            return ex.getOriginalMessage() + " at " + ex.getLocation().offsetDescription();
        }
    }

    private static float[] components(String array) {
        byte[] json = ("{\"vector\":" + array + ",\"limit\":10}").getBytes(UTF_8);
        return ((PackedArray.Components) read(FAST.open(new ByteArrayInputStream(json), json.length))
                        .get("vector"))
                .array();
    }

    private static JsonNode read(JsonParser parser) {
        return Parsers.readDocument(parser, RequestReader::read);
    }
}
