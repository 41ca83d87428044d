package io.grape.model.json;

import static io.grape.platform.testing.TestScale.scaled;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FloatParserTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0.0",
                "-0.0",
                "0e999",
                "1e+05",
                "1E-45",
                "7e-46",
                "3.4028235e38",
                "3.4028236e38",
                "-1e64",
                "1e65",
                "1e18446744073709551617",
                "1e-4294967297",
                "9999999999999999999999.5",
                "16777217.0",
                "16777219.0"
            })
    void agreesWithTheJdk(String number) {
        char[] text = ("[" + number + ",1").toCharArray();

        assertEquals((float) Double.parseDouble(number), FloatParser.parse(text, 1, number.length()), number);
    }

    @Test
    void agreesWithTheJdkAtAndBetweenRandomFloats() {
        Random random = new Random(Long.getLong("grape.test.seed", 1));
        for (int i = 0; i < scaled(10_000); i++) {
            float value = Float.intBitsToFloat(random.nextInt(Float.floatToIntBits(Float.MAX_VALUE)));
            BigDecimal nearTie = new BigDecimal(value + Math.ulp(value) / 2.0, new MathContext(random.nextInt(30)));
            agreesWithTheJdk(Float.toString(value));
            agreesWithTheJdk(Double.toString(-value));
            agreesWithTheJdk(nearTie.toString());
            agreesWithTheJdk(nearTie.toPlainString());
        }
    }
}
