package io.grape.cli;

import io.grape.ingest.format.Inputs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** The local files of an import: copies of inputs that can be read only once, and the place for its state. */
final class IngestFiles implements AutoCloseable {
    private final List<Path> paths = new ArrayList<>();
    private final ArrayDeque<Path> temporary = new ArrayDeque<>();

    /** Adds an input. Standard input and pipes are copied, because inference and retries read the data again. */
    void add(Path path) throws IOException {
        boolean isStdin = path.toString().equals("-");
        if (!isStdin && (Files.isRegularFile(path) || Files.isDirectory(path) || !Files.exists(path))) {
            paths.add(path);
            return;
        }
        Path directory = Files.createTempDirectory("grape-ingest");
        Path copy = directory.resolve(isStdin ? "stdin" : String.valueOf(path.getFileName()));
        for (Path created : List.of(directory, copy)) {
            temporary.push(created);
            created.toFile().deleteOnExit();
        }
        try (InputStream in = isStdin ? System.in : Files.newInputStream(path)) {
            Files.copy(in, copy);
        }
        paths.add(copy);
    }

    List<Path> paths() {
        return paths;
    }

    /** Returns a path beside the first input or, if that is not possible, in the user's state directory. */
    Path stateFile(Inputs inputs, String suffix) throws IOException {
        Path first = paths.getFirst().toAbsolutePath().normalize();
        Path parent = first.getParent();
        if (temporary.isEmpty()
                && parent != null
                && Files.isWritable(parent)
                && Files.getPosixFilePermissions(parent).contains(PosixFilePermission.OWNER_WRITE)) {
            return parent.resolve(first.getFileName() + suffix);
        }
        String base = System.getenv().getOrDefault("XDG_STATE_HOME", System.getProperty("user.home") + "/.local/state");
        return Files.createDirectories(Path.of(base, "grape")).resolve(inputs.identity() + suffix);
    }

    @Override
    public void close() throws IOException {
        for (Path path : temporary) {
            Files.deleteIfExists(path);
        }
    }
}
