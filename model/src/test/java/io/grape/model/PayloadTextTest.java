package io.grape.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PayloadTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"{}", " {\"é\": [1, null, {\"a\": 2.5}]}\n"})
    void acceptsObjects(String json) {
        assertThatCode(() -> Payloads.checkText(json.getBytes(UTF_8))).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {" ", "word", "[1]", "{", "{}{}", "{\"a\":1,\"a\":2}", "{\"a\":1e999}", "{\"é\":1}", "{\0}\0"})
    void rejectsEverythingElse(String text) {
        assertThatThrownBy(() -> Payloads.checkText(text.getBytes(ISO_8859_1)))
                .isInstanceOf(ModelException.class)
                .hasMessageContaining("payload");
    }

    @Test
    void rejectsHalfOfASurrogatePair() {
        Payloads.checkText("{\"a\":\"\\ud83d\\ude00\"}".getBytes(UTF_8));
        assertThatThrownBy(() -> Payloads.checkText("{\"a\":[\"x\\ud83d\"]}".getBytes(UTF_8)))
                .hasMessageContaining("unpaired surrogate 0xd83d at index 1");
    }

    @Test
    void limitsTheNumberOfObjectsAndArrays() {
        String json = "{\"a\":[" + "[],".repeat(Payloads.MAX_CONTAINERS - 2);
        Payloads.checkText((json + "0]}").getBytes(UTF_8));
        assertThatThrownBy(() -> Payloads.checkText((json + "{}]}").getBytes(UTF_8)))
                .hasMessageContaining("objects and arrays in a payload is 250001");
    }
}
