package io.grape.gateway.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.gateway.TestCluster;
import java.net.URI;
import java.net.http.HttpResponse;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleRoutesTest {
    private static final Pattern REFERENCE = Pattern.compile("(?:src=\"|href=\"|from '(?=[./]))([^#'\"]+)");
    private static final String PROXIED = "/vectors/dashboard";

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "/index.html"})
    void servesEveryFileThatThePageNeedsUnderAnyPrefix(String start) {
        Set<String> files = new HashSet<>();
        load(start, files);

        assertThat(files).contains("/console.css", "/query.js", "/uplot.js", "/uplot.css");
    }

    private static void load(String file, Set<String> files) {
        if (files.add(file)) {
            HttpResponse<String> response = get(file);
            assertThat(response.statusCode()).as(file).isEqualTo(200);
            assertThat(response.headers().allValues("Content-Security-Policy"))
                    .singleElement()
                    .asString()
                    .contains("default-src 'none'", "script-src 'self';");
            REFERENCE.matcher(response.body()).results().forEach(match -> {
                String link = URI.create(PROXIED + file).resolve(match.group(1)).toString();
                assertThat(link).startsWith(PROXIED + "/");
                load(link.substring(PROXIED.length()), files);
            });
        }
    }

    @Test
    void servesNothingElseFromTheClassPath() {
        assertThat(get("/absent.js").statusCode()).isEqualTo(404);
        assertThat(get("/ConsoleRoutes.class").statusCode()).isEqualTo(404);
        assertThat(get("/..%2Fconsole%2Fmain.js").statusCode()).isIn(400, 404);
    }

    private static HttpResponse<String> get(String file) {
        return TestCluster.shared().send("GET", "/dashboard" + file, "");
    }
}
