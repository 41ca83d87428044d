package io.grape.engine.filter;

import io.grape.model.PayloadPath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The position in the payload to which the paths of a nested filter are relative.
 *
 * @param steps steps from the root of the payload
 */
public record PathScope(List<PayloadPath.Step> steps) {
    /** The scope outside any nested condition. */
    public static final PathScope ROOT = new PathScope(List.of());

    /** Returns whether this scope is outside any nested condition. */
    public boolean isRoot() {
        return steps.isEmpty();
    }

    /** Returns the scope of the elements of the array at {@code path}, which may end in {@code []}. */
    public PathScope enter(PayloadPath path) {
        List<PayloadPath.Step> inner = concat(path);
        if (!(inner.getLast() instanceof PayloadPath.Each)) {
            inner.add(new PayloadPath.Each());
        }
        return new PathScope(inner);
    }

    /** Returns the path from the root, or null if it is too long to have an index. */
    public @Nullable PayloadPath resolve(PayloadPath path) {
        return steps.size() + path.steps().size() > PayloadPath.MAX_STEPS ? null : new PayloadPath(concat(path));
    }

    private List<PayloadPath.Step> concat(PayloadPath path) {
        List<PayloadPath.Step> all = new ArrayList<>(steps);
        all.addAll(path.steps());
        return all;
    }
}
