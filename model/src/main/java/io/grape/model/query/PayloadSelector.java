package io.grape.model.query;

import io.grape.model.Checks;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import java.util.List;

/**
 * The parts of the payload that a read returns. Nesting is preserved.
 *
 * @param mode how the paths are used
 * @param paths the paths to include or exclude; empty for the other modes
 */
public record PayloadSelector(Mode mode, List<PayloadPath> paths) {
    /** Selects the whole payload. */
    public static final PayloadSelector ALL = new PayloadSelector(Mode.ALL, List.of());
    /** Selects nothing. */
    public static final PayloadSelector NONE = new PayloadSelector(Mode.NONE, List.of());

    /** How the paths are used. */
    public enum Mode {
        ALL,
        NONE,
        INCLUDE,
        EXCLUDE
    }

    public PayloadSelector {
        paths = List.copyOf(paths);
        Checks.range(
                "number of selected payload paths",
                paths.size(),
                0,
                mode == Mode.ALL || mode == Mode.NONE ? 0 : Filter.MAX_CONDITIONS);
    }
    /** Selects only the given paths. */
    public static PayloadSelector include(String... paths) {
        return new PayloadSelector(Mode.INCLUDE, PayloadPath.list(paths));
    }
    /** Selects everything except the given paths. */
    public static PayloadSelector exclude(String... paths) {
        return new PayloadSelector(Mode.EXCLUDE, PayloadPath.list(paths));
    }
}
