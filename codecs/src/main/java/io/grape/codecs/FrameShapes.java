package io.grape.codecs;

import io.grape.platform.HotPath;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The layout of every message, indexed by template id.
 *
 * <p>The layouts are derived once from the SBE schema in this module's jar, so a new message needs no entry here. Thread-safe.
 */
final class FrameShapes {
    private static final @Nullable BlockShape[] BY_TEMPLATE = index(SchemaParser.parseBundledSchema());

    private FrameShapes() {}

    /** Returns the layout of a message, or null if the schema does not define the template. */
    @HotPath
    static @Nullable BlockShape of(int templateId) {
        return templateId >= 0 && templateId < BY_TEMPLATE.length ? BY_TEMPLATE[templateId] : null;
    }

    private static @Nullable BlockShape[] index(Map<Integer, BlockShape> layouts) {
        @Nullable BlockShape[] byTemplate = new BlockShape[Collections.max(layouts.keySet()) + 1];
        for (Map.Entry<Integer, BlockShape> layout : layouts.entrySet()) {
            byTemplate[layout.getKey()] = layout.getValue();
        }
        return byTemplate;
    }
}
