package io.grape.cli.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Locates repository files regardless of the tests' working directory. */
public final class Repository {
    private Repository() {}

    /** Returns the repository root, identified by {@code mvnw}. */
    public static Path root() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.exists(directory.resolve("mvnw"))) {
            directory = directory.getParent();
        }
        return directory;
    }

    public static Path wordFile() {
        return root().resolve("data/glove-20k.gvec");
    }

    public static WordVectors words(int limit) throws IOException {
        return WordVectors.load(wordFile(), limit);
    }
}
