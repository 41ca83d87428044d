package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Wait;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs each JSON file in the resource directory {@code cases}, or those that match the regular expression in {@code
 * -Dgrape.cases}. A case has a {@code description} and {@code steps}, and creates the collection named after its file.
 *
 * <p>A step has a {@code method}, a {@code path}, one {@code status} or a list of acceptable ones, and optionally:
 *
 * <ul>
 *   <li>{@code body}: sent as JSON; a string is sent as it is.
 *   <li>{@code expect}: part of the response. Objects may have further members; lists must match element by element.
 *   <li>{@code poll_seconds}: if present, the step is repeated until it passes, within the deadline of {@link Wait}.
 * </ul>
 */
@Tag("extended")
class ApiCasesTest {
    private final TestCluster cluster = TestCluster.shared();

    private static Path directory() throws URISyntaxException {
        return Path.of(ApiCasesTest.class.getResource("cases").toURI());
    }

    static List<String> cases() throws IOException, URISyntaxException {
        try (Stream<Path> files = Files.list(directory())) {
            return files.map(file -> file.getFileName().toString().replace(".json", ""))
                    .filter(name -> name.matches(System.getProperty("grape.cases", ".*")))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void everyStepHasTheExpectedResponse(String name) throws URISyntaxException {
        JsonNode scenario = JsonMapper.shared().readTree(directory().resolve(name + ".json"));
        try {
            int number = 0;
            for (JsonNode step : scenario.required("steps")) {
                String label = name + ", step " + ++number;
                if (step.has("poll_seconds")) {
                    Wait.until(label, () -> passes(step, send(step)));
                    continue;
                }
                HttpResponse<String> response = send(step);
                assertThat(passes(step, response))
                        .withFailMessage(
                                "%s: expected %s %s, but received %s %s",
                                label, step.get("status"), step.path("expect"), response.statusCode(), response.body())
                        .isTrue();
            }
        } finally {
            cluster.send("DELETE", "/collections/" + name, "");
        }
    }

    private HttpResponse<String> send(JsonNode step) {
        JsonNode body = step.path("body");
        return cluster.send(
                step.required("method").stringValue(),
                step.required("path").stringValue(),
                body.isString() ? body.stringValue() : body.toString());
    }

    private static boolean passes(JsonNode step, HttpResponse<String> response) {
        JsonNode status = step.required("status");
        Stream<JsonNode> acceptable = status.isArray() ? status.valueStream() : Stream.of(status);
        return acceptable.anyMatch(code -> code.intValue() == response.statusCode())
                && (!step.has("expect") || contains(JsonMapper.shared().readTree(response.body()), step.get("expect")));
    }

    private static boolean contains(JsonNode actual, JsonNode expected) {
        if (expected.isObject()) {
            return actual.isObject()
                    && expected.propertyStream()
                            .allMatch(member -> contains(actual.path(member.getKey()), member.getValue()));
        }
        if (expected.isArray()) {
            return actual.isArray()
                    && actual.size() == expected.size()
                    && IntStream.range(0, expected.size()).allMatch(i -> contains(actual.get(i), expected.get(i)));
        }
        return actual.equals(expected);
    }
}
