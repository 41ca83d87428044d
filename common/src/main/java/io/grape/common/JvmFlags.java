package io.grape.common;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import org.agrona.DirectBuffer;

/** Checks the JVM flag without which Agrona's buffers fail with an {@link IllegalAccessError}. Thread-safe. */
public final class JvmFlags {
    private static final String PACKAGE = "jdk.internal.misc";

    private JvmFlags() {}

    /**
     * Checks that buffers can be used. Call before creating the first.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION}, naming the missing flag
     */
    public static void requireBufferAccess() {
        Module agrona = DirectBuffer.class.getModule();
        if (!Object.class.getModule().isExported(PACKAGE, agrona)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "Grape needs the JVM flag --add-exports=java.base/" + PACKAGE + "="
                            + (agrona.isNamed() ? agrona.getName() : "ALL-UNNAMED")
                            + "; add it to the java command or to JAVA_TOOL_OPTIONS");
        }
    }
}
