package io.grape.model;

import java.util.function.Supplier;

/**
 * Exempts committed updates from the checks in the model's constructors, which a record cannot otherwise bypass.
 *
 * <p>The leader validated each entry by the rules of its release, so a stricter release must not reject it on replay. The
 * constructor of any value that an update can contain therefore rejects arguments only if {@link #isEnabled}. It copies and
 * normalizes them in either case. Not for applications. Thread-safe.
 */
public final class Validation {
    private static final ThreadLocal<Boolean> IS_ENABLED = ThreadLocal.withInitial(() -> true);

    private Validation() {}

    /** Returns whether constructors check their arguments on this thread. */
    public static boolean isEnabled() {
        return IS_ENABLED.get();
    }

    /** Runs work that decodes or applies a committed update, and returns its result. */
    public static <T> T skippedIn(Supplier<T> work) {
        boolean wasEnabled = isEnabled();
        IS_ENABLED.set(false);
        try {
            return work.get();
        } finally {
            IS_ENABLED.set(wasEnabled);
        }
    }
}
