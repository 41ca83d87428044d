package io.grape.ingest;

import io.grape.client.ClientConfig;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.format.ReadOptions;
import io.grape.ingest.format.RowSource;
import io.grape.mapping.Ids;
import io.grape.mapping.KeyValues;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Names;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Imports files into a collection. If an import is interrupted, running it again resumes it without losing or
 * duplicating rows.
 *
 * <pre>{@code
 * IngestResult result = Import.into("films").create(true).run(config, Path.of("films.parquet"));
 * }</pre>
 *
 * <p>The settings correspond to the options of {@code grape ingest}, by which error messages name them. Not thread-safe.
 */
public final class Import {
    static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(1);
    static final Duration DEFAULT_STALL_TIMEOUT = Duration.ofSeconds(60);
    static final int DEFAULT_BATCH = 1024;
    static final int DEFAULT_IN_FLIGHT = 16;

    final String collection;
    boolean create;
    boolean deleteMissing;

    @Nullable
    Metric metric;

    final Map<String, String> modelByVector = new TreeMap<>();
    int batch = DEFAULT_BATCH;
    private int inFlight = DEFAULT_IN_FLIGHT;
    private double maxRate = Double.POSITIVE_INFINITY;
    private @Nullable Duration maxSearchP99;
    private Duration stallTimeout = DEFAULT_STALL_TIMEOUT;
    Resume resume = Resume.IF_PRESENT;
    private @Nullable Path stateFile;
    private @Nullable Path rejectsFile;
    private ProgressListener listener = ProgressListener.NONE;

    /** Policy for resuming an interrupted import. */
    public enum Resume {
        /** Resume if a checkpoint exists. */
        IF_PRESENT,
        /** Resume, and fail if no checkpoint exists. */
        REQUIRED,
        /** Ignore any checkpoint and start from the first row. */
        NEVER
    }

    private Import(String collection) {
        this.collection = collection;
    }

    /**
     * Prepares an import into the collection with this name or alias.
     *
     * @throws io.grape.model.ModelException if the name is invalid
     */
    public static Import into(String collection) {
        // The name becomes part of file names before the server can validate it.
        Names.checkCollection(collection);
        return new Import(collection);
    }

    /**
     * Returns the id of the point that is imported from a row with this text as its id.
     *
     * @throws io.grape.mapping.MappingException if the text cannot be an id
     */
    public static PointId pointId(String text) {
        return RowSource.pointId(Ids.of(text));
    }

    /**
     * Returns the shard key that an option or a CSV cell with this text stands for; see {@link KeyValues#parse}.
     *
     * @throws io.grape.model.ModelException if the text is too long
     */
    public static ShardKey shardKey(String text) {
        return RowSource.shardKey(KeyValues.parse(text));
    }

    /** Sets whether to create the collection if it does not exist. Default: false. */
    public Import create(boolean value) {
        create = value;
        return this;
    }

    /** Sets whether to delete, at the end, every point whose id is in no row. Only the rows' shard keys are affected. Default: false. */
    public Import deleteMissing(boolean value) {
        deleteMissing = value;
        return this;
    }

    /** Sets the metric that the collection must have. By default, a new one has the file's metric, or cosine. */
    public Import metric(@Nullable Metric value) {
        metric = value;
        return this;
    }

    /** Fills a named vector from the text column, with {@code bm25} or an embedding model of the node. */
    public Import embed(String vector, String model) {
        if (modelByVector.put(vector, model) != null) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "two models fill the same vector; name each with --model VECTOR=MODEL");
        }
        return this;
    }

    /** Sets the maximum number of points per write. Default: 1,024. */
    public Import batch(int value) {
        batch = value;
        return this;
    }

    /** Sets the maximum number of concurrent writes, 1 to 128. Default: 16. */
    public Import inFlight(int value) {
        inFlight = value;
        return this;
    }

    /** Sets the maximum number of points per second. Default: no limit. */
    public Import maxRate(double value) {
        maxRate = value;
        return this;
    }

    /** Throttles the import while the p99 latency of probe searches exceeds this value. Default: no probes. */
    public Import maxSearchP99(@Nullable Duration value) {
        maxSearchP99 = value;
        return this;
    }

    /** Sets the time without progress after which the import fails. Default: 60 seconds. */
    public Import stallTimeout(Duration value) {
        stallTimeout = value;
        return this;
    }

    /** Sets how saved progress is used. Default: {@link Resume#IF_PRESENT}. */
    public Import resume(Resume value) {
        resume = value;
        return this;
    }

    /** Sets the file that records progress. Default: {@code FILE.COLLECTION.ingest}. */
    public Import stateFile(@Nullable Path value) {
        stateFile = value;
        return this;
    }

    /** Sets the file that lists rejected rows. Default: {@code FILE.COLLECTION.rejects.jsonl}. */
    public Import rejectsFile(@Nullable Path value) {
        rejectsFile = value;
        return this;
    }

    /** Sets the receiver of progress reports. */
    public Import listener(ProgressListener value) {
        listener = value;
        return this;
    }

    /** Like {@link #run(ClientConfig, ImportFiles)}, for files or directories whose format and columns are inferred. */
    public IngestResult run(ClientConfig config, Path... paths) throws IOException {
        try (ImportFiles files = ImportFiles.open(List.of(paths), ReadOptions.DEFAULTS)) {
            return run(config, files);
        }
    }

    /**
     * Runs the import to completion. Invalid rows do not fail it, so check {@link IngestResult#rejected()}.
     *
     * @param config how to reach the cluster. The import opens its own connections and chooses their client ids,
     *     because resuming depends on them
     * @throws IOException if file I/O fails
     * @throws io.grape.codecs.GrapeException if a file or setting is invalid, or a request fails
     */
    public IngestResult run(ClientConfig config, ImportFiles files) throws IOException {
        Path state = stateFile != null ? stateFile : files.stateFile("." + collection + ".ingest");
        Path rejects = rejectsFile != null ? rejectsFile : files.stateFile("." + collection + ".rejects.jsonl");
        var settings =
                new IngestSettings(inFlight, maxRate, maxSearchP99, stallTimeout, CHECKPOINT_INTERVAL, state, rejects);
        ClientConfig anonymous = config.toBuilder().clientId(0).firstSequence(1).build();
        return new IngestRun(anonymous, files.inputs(), this, settings).run(listener);
    }
}
