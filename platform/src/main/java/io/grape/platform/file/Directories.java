package io.grape.platform.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lists directories without leaving a stream to close. Thread-safe. */
public final class Directories {
    private Directories() {}

    /** Returns the entries of a directory, sorted by name. */
    public static List<Path> list(Path directory) throws IOException {
        return list(directory, _ -> true);
    }

    /** Like {@link #list(Path)}, but only the entries whose names pass a test. */
    public static List<Path> list(Path directory, Predicate<String> isWanted) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> isWanted.test(String.valueOf(entry.getFileName())))
                    .sorted()
                    .toList();
        }
    }

    /** Deletes a file, or a directory with its contents, if it exists. Does not follow links. */
    public static void deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path child : list(path)) {
                deleteTree(child);
            }
        }
        Files.deleteIfExists(path);
    }
}
