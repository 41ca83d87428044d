package io.grape.ingest;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.Retries;
import io.grape.client.RetryAdvice;
import io.grape.client.TextEmbedder;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Position;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.Import.Resume;
import io.grape.ingest.format.Inputs;
import io.grape.ingest.format.RowReader;
import io.grape.mapping.Ids;
import io.grape.mapping.Suggestions;
import io.grape.mapping.VectorField;
import io.grape.model.Vector;
import io.grape.model.json.PointCodec;
import io.grape.model.json.RecordedBm25;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import io.grape.platform.file.LockFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Imports a file into a collection, resuming from a checkpoint if there is one and retrying when shards migrate. Not
 * thread-safe.
 *
 * @param config settings of each connection, without a fixed client id
 * @param inputs input files
 * @param request the destination and how to fill it
 * @param settings throughput and checkpoint settings
 */
record IngestRun(ClientConfig config, Inputs inputs, Import request, IngestSettings settings) {
    /** Requests must not time out before the run does, or a later batch would take the abandoned batch's slot. */
    private static final Duration NO_TIMEOUT = Duration.ofDays(3650);

    /** The metadata member that holds the {@link DeferredSettings}, so that a resumed import finds them too. */
    private static final String MARKER = "grape_ingest";

    private static final int PROBE_REQUEST_SLOTS = 2;
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /** Validates the batch size and the models. */
    IngestRun {
        if (request.modelByVector.isEmpty() != (inputs.options().columns().textColumn() == null)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "--text-column and --model need each other; give both");
        }
        if (inputs.vectors().stream().anyMatch(field -> request.modelByVector.containsKey(field.name()))) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "a column and a model fill the same vector; name one with --model VECTOR=MODEL");
        }
        if (request.deleteMissing
                && !inputs.hasIds()
                && !inputs.options().columns().generateIds()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "the rows have no ids, so --delete-missing would delete every earlier point;"
                            + " name their ids with --id-column, or add --generate-ids to replace all points");
        }
        if (request.batch < 1) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "--batch must be at least 1, got " + request.batch);
        }
    }

    /**
     * Runs the import to completion.
     *
     * @throws IOException if file I/O fails
     * @throws GrapeException if the file or settings are invalid, or a request fails
     */
    IngestResult run(ProgressListener progress) throws IOException {
        long startNs = System.nanoTime();
        try (CheckpointLock _ = CheckpointLock.acquire(settings.checkpoint())) {
            IngestCheckpoint saved = loadCheckpoint();
            Destination destination = prepare(saved, progress);
            IngestResult result;
            try {
                result = retry(
                        settings,
                        saved,
                        progress,
                        startNs,
                        (isFirst, from, listener) -> resume(
                                destination, isFirst ? destination.lanes() : currentLanes(config), from, listener));
            } catch (GrapeException failure) {
                RetryAdvice advice = RetryAdvice.of(failure.code());
                if (advice == RetryAdvice.CHANGE_REQUEST || advice == RetryAdvice.OPERATOR) {
                    withdrawUnusedRecords(destination.collection(), failure::addSuppressed);
                }
                throw failure;
            }
            if (result.points() == 0) {
                withdrawUnusedRecords(
                        destination.collection(),
                        failure -> progress.onNote("A vector keeps its recorded model: " + failure.getMessage()));
            }
            if (request.deleteMissing) {
                try (GrapeClient client = GrapeClient.connect(config);
                        RowReader rows = inputs.open(destination.firstIds())) {
                    result = result.withDeleted(
                            MissingPoints.delete(client.collection(destination.collection()), rows, progress));
                }
            }
            enableDeferredSettings(destination.collection(), progress);
            return result;
        }
    }

    /** An import records its models before it writes. If all its rows are rejected, the next one may use others. */
    private void withdrawUnusedRecords(CollectionInfo before, Consumer<GrapeException> onFailure) {
        try (GrapeClient client = GrapeClient.connect(config)) {
            client.collection(before).embedder().withdrawUnusedRecords(before.schema(), onFailure);
        } catch (GrapeException failure) {
            onFailure.accept(failure);
        }
    }

    private CollectionSchema initialSchema(GrapeClient client) {
        CollectionSchema schema = inputs.schema(request.metric);
        Metric metric = Objects.requireNonNullElse(request.metric, Metric.COSINE);
        for (Map.Entry<String, String> entry : request.modelByVector.entrySet()) {
            String model = entry.getValue();
            schema = schema.withVector(
                    entry.getKey(),
                    PointCodec.isBm25(model)
                            ? VectorSpec.bm25()
                            : VectorSpec.dense(client.embeddingDimension(model), metric));
        }
        DeferredSettings deferred = DeferredSettings.of(schema);
        return deferred.isEmpty() ? schema : DeferredSettings.omit(schema, MARKER, deferred.json());
    }

    private void enableDeferredSettings(CollectionInfo collection, ProgressListener progress) {
        if (!(collection.schema().metadata().get(MARKER) instanceof ObjectNode deferred)) {
            return;
        }
        try (GrapeClient client = GrapeClient.connect(config)) {
            new DeferredSettings(deferred).enable(client.collection(collection), MARKER);
        } catch (GrapeException failure) {
            progress.onNote("The rows are imported, but enabling these settings failed: " + deferred
                    + ". Repeat the import with the admin role and without --resume");
            throw failure;
        }
    }

    /** Runs a {@link FileIngest} from a checkpoint, or from the start if that is null. */
    interface Attempt {
        IngestResult run(boolean isFirst, @Nullable IngestCheckpoint from, ProgressListener progress)
                throws IOException;
    }

    /** Repeats an attempt that failed because shards have migrated, as long as it makes progress. */
    static IngestResult retry(
            IngestSettings settings,
            @Nullable IngestCheckpoint initial,
            ProgressListener progress,
            long startNs,
            Attempt attempt)
            throws IOException {
        IngestCheckpoint.Boundary start = initial == null ? IngestCheckpoint.Boundary.NONE : initial.position();
        var backoff = new Retries.Backoff<IOException>() {
            @Nullable
            IngestCheckpoint saved = initial;

            long rows = -1;
            long lastProgressNs = startNs;

            @Override
            public @Nullable Duration delayAfter(GrapeException failure, int attempts) throws IOException {
                if (failure.code() != ErrorCode.NOT_OWNER) {
                    return null;
                }
                saved = IngestCheckpoint.load(settings.checkpoint());
                if (saved.rows() > rows) {
                    rows = saved.rows();
                    lastProgressNs = System.nanoTime();
                    return RETRY_DELAY;
                }
                boolean isStalled = System.nanoTime() - lastProgressNs
                        > settings.stallTimeout().toNanos();
                return isStalled ? null : RETRY_DELAY;
            }
        };
        Retries.Step<IngestResult, IOException> step = () -> {
            IngestCheckpoint from = backoff.saved;
            long earlierPoints = from == null ? 0 : from.points() - start.points();
            ProgressListener attemptProgress = new ProgressListener() {
                @Override
                public void onProgress(double fraction, long points, long rejected) {
                    progress.onProgress(fraction, earlierPoints + points, rejected);
                }

                @Override
                public void onNote(String message) {
                    progress.onNote(message);
                }
            };
            return attempt.run(backoff.rows < 0, from, attemptProgress);
        };
        return Retries.DEFAULT.repeat(step, backoff).since(start, System.nanoTime() - startNs);
    }

    /** Connects the client of a {@link FileIngest}. */
    static GrapeClient connect(ClientConfig config, long clientId, IngestSettings settings, IngestLanes lanes) {
        return GrapeClient.connect(config.toBuilder()
                .clientId(clientId)
                .requestTimeout(NO_TIMEOUT)
                .maxInFlight(FileIngest.maxInFlight(settings, lanes) + PROBE_REQUEST_SLOTS)
                .build());
    }

    /** Repeats the uncertain rows under their client id if the cluster can deduplicate them, and otherwise checks them first. */
    private IngestResult resume(
            Destination destination, IngestLanes lanes, @Nullable IngestCheckpoint saved, ProgressListener progress)
            throws IOException {
        if (saved == null || !saved.hasUncertainRows()) {
            return attempt(destination, lanes, saved, progress);
        }
        IngestCheckpoint latest = saved;
        // The old sequence numbers are not valid for a different shard assignment, or if a model refuses other texts.
        if (saved.isCompatibleWith(lanes) && request.modelByVector.isEmpty()) {
            try {
                return attempt(destination, lanes, saved, progress);
            } catch (GrapeException failure) {
                if (failure.code() != ErrorCode.SESSION_EXPIRED) {
                    throw failure;
                }
                latest = IngestCheckpoint.load(settings.checkpoint());
            }
        }
        try (GrapeClient client = GrapeClient.connect(config)) {
            IngestPlan plan = plan(destination, client, rows -> rows);
            requireSamePlan(latest, plan.fingerprint(destination.collection().id(), request.modelByVector));
            new UncertainRows(client.collection(destination.collection()), plan, lanes, latest).requireUnchanged();
        }
        return attempt(
                destination, lanes, latest.withNewClientId(UUID.randomUUID().getMostSignificantBits()), progress);
    }

    private IngestPlan plan(Destination destination, GrapeClient client, UnaryOperator<RowReader> embedding) {
        return new IngestPlan(
                inputs, destination.firstIds(), Math.min(request.batch, client.maxBatchPoints()), embedding);
    }

    private IngestResult attempt(
            Destination destination, IngestLanes lanes, @Nullable IngestCheckpoint resumable, ProgressListener progress)
            throws IOException {
        Map<String, String> models = request.modelByVector;
        long clientId = resumable == null ? UUID.randomUUID().getMostSignificantBits() : resumable.clientId();
        // Recording a model is a write, for which the client of the batches has no sequence number.
        ClientConfig forTexts =
                config.toBuilder().requestTimeout(settings.stallTimeout()).build();
        try (GrapeClient client = connect(config, clientId, settings, lanes);
                GrapeClient texts = models.isEmpty() ? null : GrapeClient.connect(forTexts);
                EmbeddingRecord record = openRecord(destination.collection(), progress)) {
            CollectionInfo collection = destination.collection();
            CollectionClient target = (texts == null ? client : texts).collection(collection);
            UnchangedTexts unchanged = new UnchangedTexts(target, record);
            IngestPlan plan = plan(
                    destination,
                    client,
                    rows -> texts == null
                            ? rows
                            : new EmbeddingReader(rows, target.embedder(), models, unchanged, settings.stallTimeout()));
            String fingerprint = plan.fingerprint(collection.id(), models);
            IngestCheckpoint checkpoint =
                    resumable == null ? IngestCheckpoint.initial(fingerprint, clientId) : resumable;
            requireSamePlan(checkpoint, fingerprint);
            if (checkpoint.hasUncertainRows()) {
                client.bulk().sequenced().replaySince(checkpoint.identity().since());
            } else {
                checkpoint = checkpoint.withLanes(lanes, destination.positions());
            }
            checkpoint.save(settings.checkpoint());
            IngestResult result = new FileIngest(client, collection, plan, settings, progress, checkpoint, lanes).run();
            if (unchanged.reused() > 0) {
                progress.onNote("Kept " + unchanged.reused() + " vectors whose text and model are unchanged");
            }
            return result;
        }
    }

    /** The record is not beside the input, so that it also serves a file of another name. */
    private EmbeddingRecord openRecord(CollectionInfo collection, ProgressListener progress) {
        if (request.modelByVector.values().stream().allMatch(PointCodec::isBm25)) {
            return EmbeddingRecord.NONE;
        }
        try {
            return EmbeddingRecord.open(
                    ImportFiles.stateDirectory().resolve(Ids.hash(collection.name()) + ".embedded"));
        } catch (IOException failure) {
            progress.onNote(
                    "Every import embeds all texts until XDG_STATE_HOME names a writable directory: " + failure);
            return EmbeddingRecord.NONE;
        }
    }

    private void requireSamePlan(IngestCheckpoint saved, String fingerprint) {
        if (!saved.fingerprint().equals(fingerprint)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    settings.checkpoint()
                            + ": cannot resume because the file, options, collection or cluster limits have changed;"
                            + " use --restart to start over");
        }
    }

    private @Nullable IngestCheckpoint loadCheckpoint() throws IOException {
        boolean exists = Files.exists(settings.checkpoint());
        if (request.resume == Resume.REQUIRED && !exists) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    settings.checkpoint() + " not found: there is no import to resume; omit --resume to start one");
        }
        IngestCheckpoint saved =
                exists && request.resume != Resume.NEVER ? IngestCheckpoint.load(settings.checkpoint()) : null;
        // If nothing was written, the file or the options may have been corrected since.
        return saved == null || saved.isEmpty() ? null : saved;
    }

    /**
     * Creates the collection if requested. Uses a separate client, because the import client's sequence numbers are
     * reserved for batches.
     */
    private Destination prepare(@Nullable IngestCheckpoint saved, ProgressListener progress) throws IOException {
        if (settings.maxSearchP99() != null
                && inputs.schema(null).denseDefault() == null
                && !request.modelByVector.containsKey(Vector.DEFAULT_NAME)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "--max-search-p99 has no effect without a dense default vector; use --max-rate");
        }
        try (GrapeClient client = GrapeClient.connect(config)) {
            boolean exists = client.listCollections().stream()
                    .anyMatch(info -> info.name().equals(request.collection)
                            || info.aliases().contains(request.collection));
            CollectionInfo collection = request.create && !exists
                    ? client.createCollection(request.collection, initialSchema(client))
                            .info()
                    : client.fixedCollection(request.collection).info();
            inputs.vectors().forEach(field -> requireVector(field, collection));
            request.modelByVector.forEach((vector, model) -> requireEmbedded(vector, model, collection));
            Optional.ofNullable(collection.impliedShardKey()).ifPresent(inputs::defaultShardKey);
            requireSharding(collection);
            Map<UUID, Long> firstIds = new RowNumbering(client.collection(collection), inputs).firstIds(saved);
            client.collection(collection).createShardKeys(inputs.emptyKeys());
            adoptRecords(client.collection(collection).embedder());
            if (!firstIds.isEmpty()) {
                progress.onNote("Rows are numbered from " + Collections.min(firstIds.values()));
            }
            if (!inputs.hasIds() && firstIds.size() < inputs.fileIdentities().size()) {
                progress.onNote(
                        firstIds.isEmpty()
                                ? "Rows get UUIDs, because numbers could replace other points; use --first-id to number them"
                                : "Rows of files that were added since the first import get UUIDs");
            }
            return new Destination(
                    collection,
                    firstIds,
                    IngestLanes.of(client.shards().table()),
                    positions(client.collection(collection)));
        }
    }

    private static List<Position> positions(CollectionClient collection) {
        try {
            return collection.count().positions();
        } catch (GrapeException failure) {
            if (failure.code() != ErrorCode.STRICT_MODE_VIOLATION && failure.code() != ErrorCode.RATE_LIMITED) {
                throw failure;
            }
            return List.of(); // A resumed run then assumes the start of each log.
        }
    }

    static IngestLanes currentLanes(ClientConfig config) {
        try (GrapeClient client = GrapeClient.connect(config)) {
            return IngestLanes.of(client.shards().table());
        }
    }

    /** Otherwise later queries and writes would use another model or analysis than the imported vectors. */
    private void adoptRecords(TextEmbedder target) {
        for (VectorField field : inputs.vectors()) {
            VectorColumn declared = inputs.schema(null).findColumn(field.name());
            if (declared != null) {
                target.adoptRecord(field.name(), declared.spec());
            }
        }
    }

    private void requireSharding(CollectionInfo collection) {
        boolean needsKeys = collection.schema().sharding() == Sharding.BY_KEY;
        if (needsKeys != inputs.hasShardKeys()) {
            String problem = needsKeys
                    ? "has custom sharding, but the rows have no shard keys; give --shard-key or --shard-key-column"
                    : "is sharded by point id, but the rows have shard keys; use --create with a new collection";
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "collection '" + collection.name() + "' " + problem);
        }
    }

    private void requireVector(VectorField field, CollectionInfo collection) {
        VectorColumn column = collection.schema().findColumn(field.name());
        boolean isSparse = field.kind() == VectorField.Kind.SPARSE;
        if (column == null || isSparse != (column.spec().kind() == VectorSpec.Kind.SPARSE)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "collection '" + collection.name() + "' has no " + field.describe() + remedy(field, collection));
        }
        requireMetric(column, collection);
        VectorColumn declared = inputs.schema(null).findColumn(field.name());
        if (declared != null) {
            RecordedModel.checkComparable(column.spec(), declared.spec());
            var _ = RecordedBm25.resolve(column, RecordedBm25.of(declared.spec()));
        }
        if (!isSparse && field.dimension() != column.spec().dimension()) {
            throw new GrapeException(
                    ErrorCode.DIMENSION_MISMATCH,
                    "column '" + field.source() + "' has " + field.dimension() + " dimensions, but collection '"
                            + collection.name() + "' expects " + column.spec().dimension()
                            + "; check that the same embedding model is used for the whole collection");
        }
    }

    private void requireEmbedded(String vector, String model, CollectionInfo collection) {
        VectorColumn column = collection.schema().column(vector);
        if (PointCodec.isBm25(model)) {
            column.check("--model " + model, Vector.text(""));
        }
        requireMetric(column, collection);
    }

    private void requireMetric(VectorColumn column, CollectionInfo collection) {
        Metric metric = request.metric;
        if (column.spec().kind() != VectorSpec.Kind.SPARSE
                && metric != null
                && metric != column.spec().metric()) {
            throw new GrapeException(
                    ErrorCode.COLLECTION_EXISTS,
                    "collection '" + collection.name() + "' already exists with metric "
                            + column.spec().metric().name().toLowerCase(Locale.ROOT) + ", but --metric is "
                            + metric.name().toLowerCase(Locale.ROOT) + "; remove --metric or use another collection");
        }
    }

    /** Suggests only the vectors of the collection that can hold the column. */
    private static String remedy(VectorField field, CollectionInfo collection) {
        List<String> options = collection.schema().columns().stream()
                .filter(column ->
                        column.spec().kind().name().equals(field.kind().name())
                                && column.spec().dimension() == field.dimension())
                .map(column -> Suggestions.option("--vector-column", column.name() + "=" + field.source()))
                .toList();
        return "; add it, or " + (options.isEmpty() ? "import into a new collection" : "choose from " + options);
    }

    /** The state of the cluster at the start of a run. */
    private record Destination(
            CollectionInfo collection, Map<UUID, Long> firstIds, IngestLanes lanes, List<Position> positions) {}

    /** File lock that prevents concurrent imports from sharing a checkpoint. */
    record CheckpointLock(Path path, LockFile lock) implements Closeable {
        static CheckpointLock acquire(Path checkpoint) throws IOException {
            Path path = Path.of(checkpoint + ".lock").toAbsolutePath();
            LockFile lock =
                    LockFile.tryAcquire(Objects.requireNonNull(path.getParent()), String.valueOf(path.getFileName()));
            if (lock == null) {
                throw new GrapeException(
                        ErrorCode.DATA_LOCKED,
                        checkpoint + ": another import of this file is in progress; wait for it to finish");
            }
            return new CheckpointLock(path, lock);
        }

        @Override
        public void close() throws IOException {
            try (lock) {
                Files.deleteIfExists(path);
                Files.deleteIfExists(Path.of(path + LockFile.GUARD_SUFFIX));
            }
        }
    }
}
