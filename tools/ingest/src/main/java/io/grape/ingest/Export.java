package io.grape.ingest;

import com.github.luben.zstd.ZstdOutputStream;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.format.ExportFile;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.zip.GZIPOutputStream;

/**
 * Exports a collection's schema and points to a file, from which an {@link Import} reproduces them exactly.
 *
 * <pre>{@code
 * long points = Export.to(Path.of("films.parquet")).run(client, "films");
 * }</pre>
 *
 * <p>An export is not a snapshot: it may or may not include concurrent writes. Not thread-safe.
 */
public final class Export {
    private final Path file;
    private final String name;
    private Filter filter = Filter.all();
    private ProgressListener listener = ProgressListener.NONE;

    private Export(Path file, String name) {
        this.file = file;
        this.name = name;
    }

    /**
     * Prepares an export to a file with the extension .parquet, .jsonl, .jsonl.gz or .jsonl.zst.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the extension is not supported
     */
    public static Export to(Path file) {
        String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
        if (!name.matches(".*\\.(parquet|(jsonl|ndjson)(\\.gz|\\.zst)?)")) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "cannot export to '" + file + "'; use the extension .parquet, .jsonl, .jsonl.gz or .jsonl.zst");
        }
        return new Export(file, name);
    }

    /** Selects the points to export. Default: all. */
    public Export where(Filter value) {
        filter = value;
        return this;
    }

    /** Sets the receiver of progress reports. */
    public Export listener(ProgressListener value) {
        listener = value;
        return this;
    }

    /**
     * Creates or replaces the file, and returns the number of points. A failed export leaves the file as it was.
     *
     * @param collection name or alias
     * @throws IOException if the file cannot be written
     * @throws GrapeException if a request fails
     */
    public long run(GrapeClient client, String collection) throws IOException {
        CollectionInfo info = client.collection(collection);
        int groups = client.shards().table().groups().size();
        long total = client.on(info).count(filter).points();
        Iterable<Hit> points = () -> new ExportCursor(client.on(info), filter, groups, total, listener);
        String owner =
                ProcessHandle.current().pid() + "-" + Thread.currentThread().threadId();
        Path partial = file.resolveSibling("." + file.getFileName() + "." + owner);
        partial.toFile().deleteOnExit();
        try {
            long count = name.endsWith(".parquet")
                    ? ExportFile.writeParquet(partial, info.schema(), points)
                    : ExportFile.writeJsonLines(writer(partial), info.schema(), points);
            try (FileChannel written = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                written.force(true);
            }
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            return count;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private Writer writer(Path path) throws IOException {
        OutputStream out = new BufferedOutputStream(Files.newOutputStream(path), 1 << 16);
        if (name.endsWith(".gz")) {
            out = new GZIPOutputStream(out);
        } else if (name.endsWith(".zst")) {
            out = new ZstdOutputStream(out);
        }
        return new OutputStreamWriter(out, StandardCharsets.UTF_8);
    }
}
