package io.grape.client.internal.session;

import java.util.function.IntConsumer;
import org.agrona.LangUtil;
import org.jspecify.annotations.Nullable;

/** Invokes a series of callbacks, continuing even if some of them throw. */
final class CallbackInvoker {
    private CallbackInvoker() {}

    /**
     * Invokes the callback for each index from 0 to {@code count - 1}. Then rethrows the first exception, if any,
     * with later ones attached as suppressed.
     */
    static void invokeAll(int count, IntConsumer callback) {
        Throwable first = null;
        for (int i = 0; i < count; i++) {
            try {
                callback.accept(i);
            } catch (RuntimeException | Error failure) {
                first = accumulate(first, failure);
            }
        }
        if (first != null) {
            LangUtil.rethrowUnchecked(first);
        }
    }

    private static Throwable accumulate(@Nullable Throwable first, Throwable next) {
        if (first == null) {
            return next;
        }
        if (!first.equals(next)) {
            first.addSuppressed(next);
        }
        return first;
    }
}
