package io.grape.platform.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Reads the files in {@code src/test/resources/golden}. */
public final class GoldenFiles {
    private GoldenFiles() {}

    public static List<String> lines(String name) throws IOException {
        try (InputStream file = GoldenFiles.class.getResourceAsStream("/golden/" + name)) {
            return new String(file.readAllBytes(), UTF_8).lines().toList();
        }
    }
}
