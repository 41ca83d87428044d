package io.grape.gateway.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks responses against an OpenAPI description. An object must have exactly the described members. */
record OpenApi(JsonNode document) {
    static OpenApi parse(String yaml) {
        return new OpenApi(
                new JsonMapper().valueToTree(new Load(LoadSettings.builder().build()).loadFromString(yaml)));
    }

    /** Returns "method path role" for each operation. */
    List<String> operations() {
        List<String> operations = new ArrayList<>();
        document.get("paths")
                .forEachEntry((path, item) -> item.forEachEntry((method, operation) -> {
                    if (!method.equals("parameters")) {
                        operations.add(method + " " + path + " "
                                + operation.get("x-role").asString());
                    }
                }));
        return operations;
    }

    void checkResult(String method, String url, JsonNode result) {
        JsonNode item = document.get("paths")
                .propertyStream()
                .filter(path -> url.matches(path.getKey().replaceAll("\\{\\w+}", "[^/]+")))
                .findFirst()
                .orElseThrow()
                .getValue();
        JsonNode operation = item.get(method.toLowerCase(Locale.ROOT));
        check(url, operation.at("/responses/200/content/application~1json/schema/properties/result"), result);
    }

    private void check(String where, JsonNode declared, JsonNode value) {
        JsonNode schema = declared.has("$ref")
                ? document.at(declared.get("$ref").asString().substring(1))
                : declared;
        String type = value.isIntegralNumber() ? "integer" : value.getNodeType().name();
        assertThat(type).as(where).isEqualToIgnoringCase(schema.get("type").asString());
        if (schema.has("enum")) {
            assertThat(schema.get("enum").values()).as(where).contains(value);
        } else if (schema.has("items")) {
            value.forEach(element -> check(where + "[]", schema.get("items"), element));
        } else if (schema.has("properties")) {
            JsonNode members = schema.get("properties");
            assertThat(value.propertyNames()).as(where).containsExactlyInAnyOrderElementsOf(members.propertyNames());
            value.forEachEntry((name, member) -> check(where + "." + name, members.get(name), member));
        }
    }
}
