package io.grape.ingest;

import com.github.luben.zstd.ZstdOutputStream;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.PrivateFiles;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.format.ExportFile;
import io.grape.model.Checks;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.Sharding;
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
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.agrona.IoUtil;
import org.slf4j.LoggerFactory;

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
    private List<ShardKey> shardKeys = List.of();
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

    /**
     * Selects the shard keys to export. Default: all.
     *
     * @throws io.grape.model.ModelException if the list is empty
     */
    public Export shardKeys(List<ShardKey> value) {
        Checks.range("number of shard keys", value.size(), 1, Integer.MAX_VALUE);
        shardKeys = List.copyOf(value);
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
        CollectionInfo info = client.fixedCollection(collection).info();
        int groups = client.shards().table().groups().size();
        CollectionClient source = shardKeys.isEmpty()
                ? client.collection(info)
                : client.collection(info).withShardKeys(new ShardKeySelector.Keys(shardKeys));
        long total = source.count(filter).points();
        boolean hasKeys = info.schema().sharding() == Sharding.BY_KEY;
        List<ShardKey> emptyKeys = hasKeys && filter.isAll() ? emptyKeys(source) : List.of();
        Iterable<Hit> points = () -> hasKeys
                ? new KeyedExportCursor(source, filter, total, listener)
                : new ExportCursor(source, filter, groups, total, listener);
        // The Parquet library creates its file under the umask.
        Path directory = Files.createTempDirectory(file.toAbsolutePath().resolveSibling(""), ".grape-export");
        directory.toFile().deleteOnExit();
        Path partial = directory.resolve("partial");
        partial.toFile().deleteOnExit();
        try {
            long count = name.endsWith(".parquet")
                    ? ExportFile.writeParquet(partial, info.schema(), emptyKeys, points)
                    : ExportFile.writeJsonLines(writer(partial), info.schema(), emptyKeys, points);
            try (FileChannel written = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                written.force(true);
            }
            PrivateFiles.restrict(partial, LoggerFactory.getLogger(Export.class)::warn);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            return count;
        } finally {
            IoUtil.delete(directory.toFile(), true);
        }
    }

    /** Returns the selected keys that have no points, which an import could not infer from the rows. */
    private List<ShardKey> emptyKeys(CollectionClient source) {
        Set<ShardKey> unseen = new LinkedHashSet<>(shardKeys.isEmpty() ? source.shardKeys() : shardKeys);
        ScrollRequest ids =
                ScrollRequest.all().withPayload(PayloadSelector.NONE).limit(ExportCursor.MAX_PAGE_POINTS);
        Iterator<Hit> points = source.scrollAll(ids).iterator();
        while (!unseen.isEmpty() && points.hasNext()) {
            unseen.remove(points.next().shardKey());
        }
        return List.copyOf(unseen);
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
