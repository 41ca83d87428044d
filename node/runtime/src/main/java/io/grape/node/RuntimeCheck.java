package io.grape.node;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.JvmFlags;
import java.util.List;

/** Refuses an operating system or Java runtime on which a node would fail later, such as at its first collection. */
public final class RuntimeCheck {
    /** {@code bin/bundle-runtime} links these. Chronicle Map uses the compiler. */
    private static final List<String> MODULES = List.of(
            "java.logging",
            "java.management",
            "java.naming",
            "java.net.http",
            "java.sql",
            "java.xml",
            "jdk.compiler",
            "jdk.jfr",
            "jdk.management",
            "jdk.unsupported");

    private RuntimeCheck() {}

    /**
     * Checks this JVM. Uses only {@code java.base}, and therefore does not log.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION}, naming what is missing
     */
    public static void run() {
        if (System.getProperty("os.name", "").startsWith("Windows")) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "Grape does not run on Windows; use WSL 2 or the container image");
        }
        List<String> missing = MODULES.stream()
                .filter(module -> ModuleLayer.boot().findModule(module).isEmpty())
                .toList();
        if (!missing.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "the Java runtime in " + System.getProperty("java.home") + " lacks the modules " + missing
                            + "; use a full JDK or the archive that includes a runtime, or add them with --add-modules");
        }
        JvmFlags.requireBufferAccess();
    }
}
