package io.grape.gateway;

import static io.grape.platform.testing.TestScale.scaled;

import io.grape.model.json.Trees;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

class RestApiTest {
    private static final Pattern RECORD_TEXT = Pattern.compile("[A-Z]\\w+\\[\\w+=");
    private static final List<JsonNode> HOSTILE_VALUES =
            Trees.fromJson("""
        [null, true, 0, -1, 0.5, 1e39, 1e-50, 65537, 2147483647, 2147483648, 9223372036854775807,
         18446744073709551616, "", "k", "a[", "\\u0000", "\\ud800", [], [[]], [null], [1, 2], [[1, 2]], [3e38, 3e38],
         {}, {"": {}}, {"indices": [], "values": []}, {"text": "a", "model": "bm25"}]""").valueStream().toList();

    private final TestCluster cluster = TestCluster.shared();

    private record Step(String method, String path, String body, int status, String expected) {
        static Step parse(String line) {
            String[] sides = line.split(" => ", 2);
            String[] request = (sides[0] + " ").split(" ", 3);
            String path = request[1].replaceFirst("^P", "C/points").replaceFirst("^C", "/collections/rest");
            return new Step(
                    request[0],
                    path,
                    request[2].strip(),
                    Integer.parseInt(sides[1].substring(0, 3)),
                    sides[1].substring(4));
        }
    }

    private static List<Step> session(String collection) throws IOException {
        try (InputStream in = RestApiTest.class.getResourceAsStream("rest-session.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(Step::parse)
                    .map(step -> new Step(
                            step.method(),
                            step.path().replace("rest", collection),
                            step.body().replace("\"rest", "\"" + collection),
                            step.status(),
                            step.expected()))
                    .toList();
        }
    }

    @Test
    void operationsHaveQdrantsShapesAndStatuses() throws IOException {
        SoftAssertions softly = new SoftAssertions();
        for (Step step : session("rest")) {
            HttpResponse<String> response = cluster.send(step.method(), step.path(), step.body());
            boolean matches = step.expected().startsWith("~")
                    ? response.body().contains(step.expected().substring(1))
                    : result(response).equals(Trees.fromJson(step.expected()));
            if (!matches || response.statusCode() != step.status()) {
                softly.fail(step + " returned " + response.statusCode() + " " + response.body());
            }
        }
        softly.assertAll();
    }

    private static JsonNode result(HttpResponse<String> response) {
        return Trees.fromJson(response.body().replaceAll("\"(version|operation_id)\":\\d+,", ""))
                .path("result");
    }

    @Test
    @Tag("extended")
    void fuzzedRequestsNeverCauseServerErrors() throws IOException {
        long seed = Long.getLong("grape.seed", 1);
        Random random = new Random(seed);
        SoftAssertions softly = new SoftAssertions();
        for (Step step : session("fuzz")) {
            if (step.status() != 200) {
                continue;
            }
            cluster.send(step.method(), step.path(), step.body());
            for (int i = 0; step.body().length() > 2 && i < scaled(12); i++) {
                String body = mutate(step.body(), random);
                HttpResponse<String> response = cluster.send(step.method(), step.path(), body);
                if (response.statusCode() >= 500
                        || response.statusCode() == 408
                        || RECORD_TEXT.matcher(response.body()).find()) {
                    softly.fail("seed " + seed + ": " + step.path() + " " + body + " returned " + response.body());
                }
            }
        }
        softly.assertAll();
    }

    private static String mutate(String json, Random random) {
        if (random.nextInt(6) == 0) {
            int at = random.nextInt(json.length());
            return json.substring(0, at) + (char) random.nextInt(256) + json.substring(at + 1);
        }
        JsonNode tree = Trees.fromJson(json);
        List<Consumer<JsonNode>> slots = new ArrayList<>();
        collectSlots(tree, slots);
        slots.get(random.nextInt(slots.size())).accept(HOSTILE_VALUES.get(random.nextInt(HOSTILE_VALUES.size())));
        return tree.toString().replace("\ud800", "\\ud800");
    }

    private static void collectSlots(JsonNode node, List<Consumer<JsonNode>> slots) {
        if (node instanceof ObjectNode object) {
            object.propertyNames().forEach(name -> slots.add(value -> object.set(name, value)));
        } else if (node instanceof ArrayNode array) {
            slots.add(array::add);
        }
        node.forEach(child -> collectSlots(child, slots));
    }
}
