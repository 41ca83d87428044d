package io.grape.platform.file;

import java.io.IOException;
import java.nio.file.Path;

/** Reports free disk space. Tests inject an implementation to simulate a full disk. */
@FunctionalInterface
public interface DiskSpace {
    /** Returns the bytes available to this process on the volume of {@code directory}. */
    long usableBytes(Path directory) throws IOException;

    /** Returns the bytes reserved for essential files, which optional files must leave free. */
    default long reservedBytes() {
        return 0;
    }
}
