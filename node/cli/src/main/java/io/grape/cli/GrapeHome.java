package io.grape.cli;

import java.nio.file.Path;

/** Locates the installation and work directories, which the launcher passes as system properties. */
final class GrapeHome {
    private GrapeHome() {}

    /** Returns the absolute installation directory, or the current directory if {@code grape.home} is not set. */
    static Path directory() {
        return Path.of(System.getProperty("grape.home", ".")).toAbsolutePath().normalize();
    }

    /** Returns the bundled file of word vectors. */
    static Path sampleFile() {
        return directory().resolve("data/glove-20k.gvec");
    }

    /** Returns the directory for the files of the demo and local clusters. The installation itself may be read-only. */
    static Path workDirectory() {
        return Path.of(System.getProperty("grape.work.dir", ".grape"))
                .toAbsolutePath()
                .normalize();
    }
}
