package io.grape.model.json;

import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.schema.StrictMode;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** The syntax of {@code strict_mode_config}. Thread-safe. */
public final class StrictModeCodec {
    private StrictModeCodec() {}

    /** Decodes the settings without their null and unknown members; throws {@link ModelException} if one is invalid. */
    public static StrictMode decode(Input in) {
        ObjectNode config = Trees.object();
        for (String flag : List.of("enabled", StrictMode.REQUIRE_TENANT_FILTER)) {
            if (in.get(flag).isPresent()) {
                config.put(flag, in.get(flag).bool());
            }
        }
        Input oversampling = in.get("search_max_oversampling");
        if (oversampling.isPresent()) {
            Checks.finite(oversampling.toString(), oversampling.float32());
            config.put("search_max_oversampling", oversampling.float32());
        }
        Input memory = in.get(StrictMode.Limit.MAX_RESIDENT_MEMORY_PERCENT.member());
        if (memory.isPresent()) {
            Checks.range(memory.toString(), unsigned(memory), 1, 100);
        }
        copyVectorLimits(in, "multivector_config", "max_vectors", config);
        copyVectorLimits(in, "sparse_config", "max_length", config);
        StrictMode mode = new StrictMode(config);
        for (StrictMode.Limit limit : StrictMode.Limit.values()) {
            if (in.has(limit.member())) {
                mode = mode.limit(limit, unsigned(in.get(limit.member())));
            }
        }
        for (StrictMode.Permission permission : StrictMode.Permission.values()) {
            if (in.has(permission.member())) {
                mode = mode.allow(permission, in.get(permission.member()).bool());
            }
        }
        return mode;
    }

    private static void copyVectorLimits(Input in, String map, String member, ObjectNode config) {
        if (!in.has(map)) {
            return;
        }
        ObjectNode byVector = config.putObject(map);
        in.get(map).members(vector -> vector.get(member)).forEach((name, limit) -> {
            ObjectNode entry = byVector.putObject(name);
            if (limit.isPresent()) {
                Checks.range(limit.toString(), unsigned(limit), 1, StrictMode.UNLIMITED);
                entry.put(member, limit.integer());
            }
        });
    }

    private static long unsigned(Input in) {
        in.require(in.integer() >= 0, "a non-negative integer");
        return in.integer();
    }
}
