package io.grape.codecs;

import io.grape.platform.HotPath;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The layout of every message, indexed by template id.
 *
 * <p>The layouts are derived once from the SBE schema in this module's jar, so a new message needs no entry here.
 * Thread-safe.
 */
final class MessageLayouts {
    private static final @Nullable BlockLayout[] BY_TEMPLATE = index(SchemaParser.parseBundledSchema());

    private MessageLayouts() {}

    /** Returns the layout of a message, or null if the schema does not define the template. */
    @HotPath
    static @Nullable BlockLayout of(int templateId) {
        return templateId >= 0 && templateId < BY_TEMPLATE.length ? BY_TEMPLATE[templateId] : null;
    }

    private static @Nullable BlockLayout[] index(Map<Integer, BlockLayout> layouts) {
        @Nullable BlockLayout[] byTemplate = new BlockLayout[Collections.max(layouts.keySet()) + 1];
        for (Map.Entry<Integer, BlockLayout> layout : layouts.entrySet()) {
            byTemplate[layout.getKey()] = layout.getValue();
        }
        return byTemplate;
    }
}
