package io.grape.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class JsonBodyTest {
    @Test
    void errorsDoNotReferToTheSettingsOfTheParser() {
        assertThatThrownBy(() -> parse("{\"vector\": [NaN]}"))
                .hasMessageStartingWith("Non-standard token 'NaN' at line 1 column ");
        assertThatThrownBy(() -> parse("[".repeat(200)))
                .hasMessage("Document nesting depth (161) exceeds the maximum allowed (160)");
        for (String json : new String[] {"[+1]", "[/* comment */]", "[\u001e]", "[1"}) {
            assertThatThrownBy(() -> parse(json))
                    .message()
                    .contains("at line 1")
                    .doesNotContain("Feature");
        }
    }

    @Test
    void utf16IsRejectedWithTheRemedy() {
        assertThatThrownBy(() -> parse("{\0}\0")).hasMessage("the body contains a NUL byte; send JSON in UTF-8");
    }

    private static void parse(String json) throws IOException {
        try (JsonBody body = new JsonBody(new Semaphore(1 << 20))) {
            body.readChunk(new ByteArrayInputStream(json.getBytes(UTF_8)), 1 << 20);
            body.parse();
        }
    }
}
