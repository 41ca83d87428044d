package io.grape.ingest;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.PrivateFiles;
import io.grape.ingest.format.InputRow;
import io.grape.ingest.format.Inputs;
import io.grape.ingest.format.ReadOptions;
import io.grape.ingest.format.RowSource;
import io.grape.model.ModelException;
import io.grape.model.Point;
import io.grape.model.key.ShardKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The files of an {@link Import}, with the mapping of columns to points that was inferred for them. Needs no cluster.
 * Pipes are copied to temporary files until {@link #close}, because inference and retries read the data again. Not
 * thread-safe.
 */
public final class ImportFiles implements AutoCloseable {
    private final Inputs inputs;
    private final Path firstPath;
    private final List<Path> copies;

    /**
     * A row as it would be imported.
     *
     * @param point the point, or null if the row is invalid
     * @param rejection the reason why it is invalid, or an empty string
     * @param shardKey its shard key, or null
     */
    public record SampleRow(
            @Nullable Point point,
            String rejection,
            @Nullable ShardKey shardKey) {}

    private ImportFiles(Inputs inputs, Path firstPath, List<Path> copies) {
        this.inputs = inputs;
        this.firstPath = firstPath;
        this.copies = copies;
    }

    /**
     * Inspects files, and the files below directories.
     *
     * @throws GrapeException if a file is unreadable or ambiguous, or if the files have different vectors
     */
    public static ImportFiles open(List<Path> paths, ReadOptions options) throws IOException {
        return open(paths, options, null);
    }

    /** Like {@link #open(List, ReadOptions)}, but reads and closes a stream in place of the path {@code -}. */
    public static ImportFiles open(List<Path> paths, ReadOptions options, @Nullable InputStream stream)
            throws IOException {
        if (paths.isEmpty()) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "an import needs at least one file");
        }
        List<Path> files = new ArrayList<>();
        List<Path> copies = new ArrayList<>();
        try {
            for (Path path : paths) {
                if (stream != null && path.toString().equals("-")) {
                    files.add(copy(stream, "stdin", copies));
                } else if (Files.isRegularFile(path) || Files.isDirectory(path) || !Files.exists(path)) {
                    files.add(path);
                } else {
                    files.add(copy(Files.newInputStream(path), String.valueOf(path.getFileName()), copies));
                }
            }
            return new ImportFiles(Inputs.inspect(files, options), files.getFirst(), copies);
        } catch (IOException | RuntimeException failure) {
            delete(copies);
            throw failure;
        }
    }

    private static Path copy(InputStream in, String name, List<Path> copies) throws IOException {
        try (in) {
            Path directory = Files.createTempDirectory("grape-ingest");
            Path copy = directory.resolve(name);
            for (Path created : List.of(directory, copy)) {
                copies.add(created);
                created.toFile().deleteOnExit();
            }
            Files.copy(in, copy);
            return copy;
        }
    }

    /** Describes each distinct mapping, and everything that is not imported, as lines of text. */
    public List<String> describe() {
        return inputs.describe();
    }

    /** Returns whether any file has an id column. */
    public boolean hasIds() {
        return inputs.hasIds();
    }

    /** Returns up to {@code count} leading rows, with the ids that they would have in a new collection. */
    public List<SampleRow> sample(int count) throws IOException {
        List<SampleRow> sample = new ArrayList<>();
        try (RowSource rows =
                inputs.open(Objects.requireNonNullElse(inputs.options().firstId(), 0L))) {
            // A point refers to the vector buffer of its row, so rows cannot be reused.
            for (InputRow row = new InputRow(); sample.size() < count && rows.next(row); row = new InputRow()) {
                try {
                    sample.add(new SampleRow(row.isValid() ? row.point() : null, row.reason(), row.shardKey()));
                } catch (ModelException invalid) {
                    sample.add(new SampleRow(null, String.valueOf(invalid.getMessage()), row.shardKey()));
                }
            }
        }
        return sample;
    }

    Inputs inputs() {
        return inputs;
    }

    /** Returns a path beside the first input or, if that is not possible, in the user's state directory. */
    Path stateFile(String suffix) throws IOException {
        Path first = firstPath.toAbsolutePath().normalize();
        Path parent = first.getParent();
        if (copies.isEmpty()
                && parent != null
                && Files.isWritable(parent)
                && Files.getPosixFilePermissions(parent).contains(PosixFilePermission.OWNER_WRITE)) {
            return parent.resolve(first.getFileName() + suffix);
        }
        return stateDirectory().resolve(inputs.identity() + suffix);
    }

    /** Returns the user's state directory, creating it if necessary. */
    static Path stateDirectory() throws IOException {
        String base = System.getenv().getOrDefault("XDG_STATE_HOME", System.getProperty("user.home") + "/.local/state");
        return PrivateFiles.createDirectories(Path.of(base, "grape"));
    }

    @Override
    public void close() throws IOException {
        delete(copies);
    }

    private static void delete(List<Path> copies) throws IOException {
        for (Path path : copies.reversed()) {
            Files.deleteIfExists(path);
        }
    }
}
