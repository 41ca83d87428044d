package io.grape.ingest;

import com.github.luben.zstd.ZstdOutputStream;
import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.PastCollection;
import io.grape.client.Retries;
import io.grape.client.RowTransfer;
import io.grape.client.bulk.EncodedRow;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.PrivateFiles;
import io.grape.engine.filter.CompiledFilter;
import io.grape.engine.filter.Expiry;
import io.grape.engine.filter.SortedArrays;
import io.grape.ingest.format.ExportFile;
import io.grape.model.Checks;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Sharding;
import io.grape.platform.file.DurableFile;
import io.grape.vectors.search.WorkMeter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.agrona.IoUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Exports a collection's schema and points to a file, from which an {@link Import} reproduces them exactly.
 *
 * <pre>{@code
 * long points = Export.to(Path.of("films.parquet")).run(client, "films");
 * }</pre>
 *
 * <p>An export shows one instant, and includes every write acknowledged before it started. Not thread-safe.
 */
public final class Export {
    private static final int PAGE_BYTES = 4 << 20;

    private final Path file;
    private final String name;
    private Filter filter = Filter.all();
    private List<ShardKey> shardKeys = List.of();
    private @Nullable Instant time;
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

    /** Selects an earlier time of the collection's {@linkplain CollectionClient#history history}. Default: now. */
    public Export at(Instant value) {
        time = value;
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
        CollectionClient source = client.fixedCollection(collection);
        // The Parquet library creates its file under the umask.
        Path directory = Files.createTempDirectory(file.toAbsolutePath().resolveSibling(""), ".grape-export");
        directory.toFile().deleteOnExit();
        Path partial = directory.resolve("partial");
        partial.toFile().deleteOnExit();
        try {
            long count = write(partial, client, source);
            DurableFile.sync(partial);
            PrivateFiles.restrict(partial, LoggerFactory.getLogger(Export.class)::warn);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            return count;
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        } finally {
            IoUtil.delete(directory.toFile(), true);
        }
    }

    private long write(Path partial, GrapeClient client, CollectionClient source) {
        if (time == null) {
            Filter unexpired = unexpired(source);
            return client.bulk().atOneInstant(source.info(), (pinned, rows) -> write(partial, pinned, unexpired, rows));
        }
        PastCollection past = client.bulk().atTime(source.info(), time);
        PayloadPath field = past.info().schema().expiryField();
        Filter unexpired = field == null
                ? Filter.all()
                : Filter.not(Expiry.condition(field, past.time().toEpochMilli()));
        return write(partial, past.info(), unexpired, past.rows());
    }

    /** Stored rows include expired points. This machine's clock leaves them out only if the cluster confirms its time. */
    private static Filter unexpired(CollectionClient source) {
        PayloadPath field = source.info().schema().expiryField();
        if (field == null) {
            return Filter.all();
        }
        Filter expired = Expiry.condition(field, System.currentTimeMillis());
        try {
            return source.count(expired).points() == 0 ? Filter.not(expired) : Filter.all();
        } catch (GrapeException rejection) {
            if (rejection.code() != ErrorCode.STRICT_MODE_VIOLATION) {
                throw rejection;
            }
            return Filter.all();
        }
    }

    private long write(Path partial, CollectionInfo collection, Filter unexpired, RowTransfer rows) {
        CollectionSchema schema = collection.schema();
        CompiledFilter condition = CompiledFilter.compileForCopy(filter.and(unexpired), schema);
        boolean hasKeys = schema.sharding() == Sharding.BY_KEY;
        List<ShardKey> emptyKeys = hasKeys && filter.isAll() ? emptyKeys(rows) : List.of();
        Iterable<Hit> points = () -> new Points(pages(rows), collection, condition);
        try {
            Files.deleteIfExists(partial);
            return name.endsWith(".parquet")
                    ? ExportFile.writeParquet(partial, schema, emptyKeys, points)
                    : ExportFile.writeJsonLines(writer(partial), schema, emptyKeys, points);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Iterator<RowTransfer.Page> pages(RowTransfer rows) {
        if (shardKeys.isEmpty()) {
            return rows.pages(RowTransfer.UNBOUNDED, RowTransfer.UNBOUNDED, PAGE_BYTES, Retries.DEFAULT)
                    .iterator();
        }
        return Iterators.concat(shardKeys.stream()
                .distinct()
                .map(key -> rows.pages(key, PAGE_BYTES, Retries.DEFAULT).iterator())
                .iterator());
    }

    /** Returns the selected keys that have no points, which an import could not infer from the rows. */
    private List<ShardKey> emptyKeys(RowTransfer rows) {
        Set<ShardKey> empty = new LinkedHashSet<>();
        pages(rows).forEachRemaining(page -> {
            for (EncodedRow row : page.rows()) {
                KeyedId point = row.keyedId();
                if (point == null) {
                    empty.add(row.recordedKey());
                } else {
                    empty.remove(point.key());
                }
            }
        });
        return List.copyOf(empty);
    }

    /** The selected points. Progress is the share of all points that has been read. */
    private final class Points extends AbstractIterator<Hit> {
        private final Iterator<RowTransfer.Page> pages;
        private final CollectionInfo collection;
        private final CompiledFilter condition;
        private Iterator<EncodedRow> page = Collections.emptyIterator();
        private long read;
        private long selected;

        Points(Iterator<RowTransfer.Page> pages, CollectionInfo collection, CompiledFilter condition) {
            this.pages = pages;
            this.collection = collection;
            this.condition = condition;
        }

        @Override
        protected @Nullable Hit computeNext() {
            while (page.hasNext() || nextPage()) {
                EncodedRow row = page.next();
                read++;
                if (row.recordedKey() == null
                        && condition.test(
                                row::pointId, row::payload, row::has, new SortedArrays(), WorkMeter.UNLIMITED)) {
                    selected++;
                    return row.toHit(collection.schema());
                }
            }
            listener.onProgress(1, selected, 0);
            return endOfData();
        }

        private boolean nextPage() {
            while (!page.hasNext() && pages.hasNext()) {
                listener.onProgress(read / (double) Math.max(read + 1, collection.points()), selected, 0);
                page = pages.next().rows().iterator();
            }
            return page.hasNext();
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
