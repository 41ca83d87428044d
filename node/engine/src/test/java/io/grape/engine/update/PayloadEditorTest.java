package io.grape.engine.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.json.Input;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class PayloadEditorTest {
    private static String edit(String before, String operation, String path, String argument) {
        ObjectNode payload = Payloads.parse(before);
        PayloadEditor editor = new PayloadEditor("point 7", payload);
        JsonNode value = Payloads.parse("{\"v\":" + argument + "}").get("v");
        switch (operation) {
            case "set" -> editor.set((ObjectNode) value, path == null ? null : PayloadPath.parse(path));
            case "delete" -> editor.delete(PayloadPath.parse(path));
            case "append" -> editor.append(PayloadPath.parse(path), List.of(value));
            default -> editor.increment(PayloadPath.parse(path), Input.of(value).number());
        }
        return payload.toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"a":{"x":1},"b":2}    | set    |       | {"a":{"y":null},"b":null} | {"a":{"y":null}}
            {"a":null}             | set    |       | {"a.b":1} | {"a":null,"a.b":1}
            {"a":5}                | set    | a.b   | {"x":1}   | {"a":{"b":{"x":1}}}
            {"a":[{"y":2},3]}      | set    | a[]   | {"x":1}   | {"a":[{"y":2,"x":1},{"x":1}]}
            {"a":[1,2]}            | set    | a[1]  | {"x":1}   | {"a":[1,{"x":1}]}
            {"a":[1]}              | set    | a[1]  | {"x":1}   | {"a":[1]}
            {"a":5}                | set    | a[]   | {"x":1}   | {"a":[]}
            {"a":1,"b":2}          | delete | a     |           | {"b":2}
            {"a":1}                | delete | a.b.c |           | {"a":1}
            {"a":[{"b":1},2]}      | delete | a[].b |           | {"a":[{},2]}
            {"a":[1,2]}            | delete | a[]   |           | {"a":[]}
            {"a":[1,2]}            | delete | a[0]  |           | {"a":[1,2]}
            {}                     | add    | a.b   | 2         | {"a":{"b":2}}
            {"a":[1,1.5,null]}     | add    | a[]   | 1         | {"a":[2,2.5,1]}
            {"a":1}                | add    | a     | 1.0       | {"a":2.0}
            {"a":9007199254740992} | add    | a     | 1         | {"a":9007199254740993}
            {}                     | append | a     | 1         | {"a":[1]}
            {"a":[1]}              | append | a     | [2]       | {"a":[1,[2]]}
            """)
    void editsPayload(String before, String operation, String path, String argument, String after) {
        assertThat(edit(before, operation, path, argument)).isEqualTo(after);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"a":"1"}                 | add    | a    | 1     | expected a number, but found a JSON string
            {"a":5}                   | add    | a.b  | 1     | expected an object
            {"a":5}                   | add    | a[]  | 1     | expected an array
            {"a":[5]}                 | add    | a[1] | 1     | index 1 is outside an array of length 1
            {"a":9223372036854775807} | add    | a    | 1     | overflows a signed 64-bit integer
            {"a":1e308}               | add    | a    | 1e308 | overflows a 64-bit float
            {"a":5}                   | append | a    | 1     | expected an array
            """)
    void reportsConflict(String before, String operation, String path, String argument, String message) {
        assertThatThrownBy(() -> edit(before, operation, path, argument))
                .hasMessageContainingAll("point 7", path, message);
    }

    @Test
    void multipliedChangeIsRejectedBeforeItIsSerialized() {
        String array = "{\"a\":[" + "0,".repeat(100_000) + "0]}";

        assertThatThrownBy(() -> edit(array, "set", "a[]", "{\"x\":\"" + "x".repeat(100_000) + "\"}"))
                .hasMessageContaining("the maximum is 4194304");
    }
}
