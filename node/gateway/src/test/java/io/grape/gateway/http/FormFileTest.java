package io.grape.gateway.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class FormFileTest {
    private static final String TYPE = "multipart/form-data; boundary=end";
    private static final String LAST = "--end--\r\n";

    private static String part(String name, String content) {
        return "--end\r\nContent-Disposition: form-data; name=\"" + name + "\"\r\n\r\n" + content + "\r\n";
    }

    private static String copy(String type, String body) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new FormFile("file").copy(type, new ByteArrayInputStream(body.getBytes(ISO_8859_1)), out, _ -> {});
        return out.toString(ISO_8859_1);
    }

    @Test
    void contentIsExactWhereverTheBodyIsSplit() throws IOException {
        for (int padding = FormFile.CHUNK_BYTES - 100; padding < FormFile.CHUNK_BYTES; padding++) {
            String content = "x".repeat(padding) + "\r\r\n--en\n\n-\0\r}";
            assertThat(copy(TYPE, part("file", content) + part("other", "y") + LAST))
                    .isEqualTo(content);
        }
    }

    @Test
    void incompleteAndAmbiguousFormsAreRejected() {
        String file = part("file", "x");
        for (String body : List.of(
                "", file, file + file + LAST, part("other", "x") + LAST, part("n".repeat(9000), "") + file + LAST)) {
            assertThatThrownBy(() -> copy(TYPE, body)).hasMessageStartingWith("Payload error");
        }
        assertThatThrownBy(() -> copy("", file + LAST)).hasMessageContaining("content type");
    }
}
