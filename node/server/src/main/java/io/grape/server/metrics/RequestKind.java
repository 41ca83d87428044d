package io.grape.server.metrics;

import io.grape.codecs.Operation;
import io.grape.platform.HotPath;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.Int2IntHashMap;

/**
 * One value of the {@code kind} label in the request latency metric. Several operations may share a label.
 *
 * @param label see {@link Operation#metricLabel}
 * @param slot the index in {@link #ALL}
 */
record RequestKind(String label, int slot) {
    /** The slot of a request whose latency is not recorded. */
    static final int NOT_TIMED = -1;

    private static final Int2IntHashMap SLOT_BY_TEMPLATE = new Int2IntHashMap(NOT_TIMED);

    static final List<RequestKind> ALL;

    static {
        Map<String, RequestKind> byLabel = new LinkedHashMap<>();
        for (Operation operation : Operation.values()) {
            String label = operation.metricLabel();
            if (label != null) {
                RequestKind kind = byLabel.computeIfAbsent(label, key -> new RequestKind(key, byLabel.size()));
                SLOT_BY_TEMPLATE.put(operation.templateId(), kind.slot());
            }
        }
        ALL = List.copyOf(byLabel.values());
    }

    /** Returns the slot for a request's template id, or {@link #NOT_TIMED}. */
    @HotPath
    static int slotOf(int templateId) {
        return SLOT_BY_TEMPLATE.get(templateId);
    }
}
