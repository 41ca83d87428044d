package io.grape.cli;

import java.nio.file.Path;

/** Where Grape is installed: the launcher passes it as the system property {@code grape.home}. */
final class Home {
    private Home() {}

    /** Returns the directory, absolute; without the launcher it is the working directory. */
    static Path directory() {
        return Path.of(System.getProperty("grape.home", ".")).toAbsolutePath().normalize();
    }

    /** Returns the directory for the files of the demo and local clusters. The installation itself may be read-only. */
    static Path workDirectory() {
        return Path.of(System.getProperty("grape.work.dir", ".grape")).toAbsolutePath().normalize();
    }
}
