package io.grape.transport.driver;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Settings for an embedded or external media driver.
 *
 * @param directory Aeron directory; null selects shared memory if it has enough space, otherwise the temporary
 *     directory
 * @param external whether to connect to a driver running in {@code directory} instead of launching one
 * @param threadingMode threading mode of an embedded driver
 * @param idleMode idle strategy of the driver's threads
 * @param requiredSpaceBytes expected total size of the term buffers, used to decide whether they fit in shared memory
 */
public record DriverConfig(
        @Nullable Path directory,
        boolean external,
        DriverThreadingMode threadingMode,
        IdleMode idleMode,
        long requiredSpaceBytes) {

    /** Enough for one node of a three-node cluster with a few clients. */
    public static final long DEFAULT_REQUIRED_SPACE_BYTES = 192L * 1024 * 1024;

    /** Validates the settings. Error messages start with the name of the invalid setting. */
    public DriverConfig {
        if (external && directory == null) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "aeronDirectory: required when using an external driver");
        }
        if (requiredSpaceBytes < 0) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "requiredSpaceBytes: must not be negative, but is " + requiredSpaceBytes);
        }
    }

    /** Returns the default settings for an embedded driver. */
    public static DriverConfig embedded() {
        return new DriverConfig(
                null, false, DriverThreadingMode.SHARED, IdleMode.BACKOFF, DEFAULT_REQUIRED_SPACE_BYTES);
    }

    /** Returns settings for connecting to an external driver running in {@code directory}. */
    public static DriverConfig external(Path directory) {
        return new DriverConfig(directory, true, DriverThreadingMode.SHARED, IdleMode.BACKOFF, 0);
    }

    /** Returns a copy with the given Aeron directory. */
    public DriverConfig withDirectory(@Nullable Path value) {
        return new DriverConfig(value, external, threadingMode, idleMode, requiredSpaceBytes);
    }

    /** Returns a copy with the given idle mode. */
    public DriverConfig withIdleMode(IdleMode value) {
        return new DriverConfig(directory, external, threadingMode, value, requiredSpaceBytes);
    }

    /** Returns a copy with the given threading mode. */
    public DriverConfig withThreadingMode(DriverThreadingMode value) {
        return new DriverConfig(directory, external, value, idleMode, requiredSpaceBytes);
    }

    /** Returns a copy with the given space requirement in bytes. */
    public DriverConfig withRequiredSpace(long value) {
        return new DriverConfig(directory, external, threadingMode, idleMode, value);
    }
}
