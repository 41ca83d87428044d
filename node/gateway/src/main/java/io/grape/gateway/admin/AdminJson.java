package io.grape.gateway.admin;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** Converts the results of {@link AdminService} to JSON. Thread-safe. */
public final class AdminJson {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
            .build();

    private AdminJson() {}

    /** Returns a record or a list of records as a tree, with component names in snake case and enums in lower case. */
    public static JsonNode encode(Object result) {
        return MAPPER.valueToTree(result);
    }
}
