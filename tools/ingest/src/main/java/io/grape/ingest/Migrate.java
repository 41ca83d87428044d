package io.grape.ingest;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.PrivateFiles;
import io.grape.ingest.format.RowReader;
import io.grape.ingest.remote.RemoteCollection;
import io.grape.ingest.remote.RemoteRows;
import io.grape.mapping.Ids;
import io.grape.model.json.Trees;
import io.grape.model.schema.AliasAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Copies a collection of another database into a new collection, and compares the two. Running it again resumes an
 * unfinished copy. Any other existing collection is only compared, so even a source that is its own destination is never
 * written to. Not thread-safe.
 *
 * <pre>{@code
 * try (RemoteSource source = new QdrantSource(URI.create("http://old:6333"), "", 0)) {
 *     MigrateResult result = Migrate.from(source.open("films")).run(config, "films");
 * }
 * }</pre>
 *
 * <p>A collection is created with a marker in its metadata, which identifies the source and the checkpoint file, and is
 * removed last. Unlike a file, a source can change between attempts, so an attempt does not replay its predecessor's
 * writes: it continues at the checkpoint's cursor under a new client id, and relies on upserts being idempotent.
 */
public final class Migrate {
    private static final String MARKER = "grape_migrate";

    private final RemoteCollection source;
    private double maxRate = Double.POSITIVE_INFINITY;
    private @Nullable Path stateDirectory;
    private ProgressListener listener = ProgressListener.NONE;

    private record Plan(RemoteCollection source, int maxBatchPoints) implements RowPlan {
        @Override
        public RowReader open() {
            return new RemoteRows(source);
        }
    }

    private Migrate(RemoteCollection source) {
        this.source = source;
    }

    /** Prepares a copy of this collection. */
    public static Migrate from(RemoteCollection source) {
        return new Migrate(source);
    }

    /** Sets the maximum number of points per second. Default: no limit. */
    public Migrate maxRate(double value) {
        maxRate = value;
        return this;
    }

    /** Sets the directory for progress and rejected points. Default: {@code $XDG_STATE_HOME/grape}. */
    public Migrate stateDirectory(@Nullable Path value) {
        stateDirectory = value;
        return this;
    }

    /** Sets the receiver of progress reports. */
    public Migrate listener(ProgressListener value) {
        listener = value;
        return this;
    }

    /**
     * Runs the copy to completion. Differences do not fail it, so check {@link MigrateResult#differences()}.
     * Strict mode and expiry are enabled only by a run that finds none.
     *
     * @param config how to reach the cluster, with the admin role. The copy chooses its own client ids
     * @param name name of the new collection
     * @throws IOException if the progress cannot be saved
     * @throws GrapeException if a request fails, or the collection is an unfinished copy of something else
     */
    public MigrateResult run(ClientConfig config, String name) throws IOException {
        ClientConfig anonymous = config.toBuilder().clientId(0).firstSequence(1).build();
        String identity = Ids.hash(source.description().identity()).toString();
        try (GrapeClient client = GrapeClient.connect(anonymous)) {
            CollectionInfo info = client.findCollection(name).orElseGet(() -> create(client, name, identity));
            CollectionClient collection = client.collection(info);
            if (!(info.schema().metadata().get(MARKER) instanceof ObjectNode marker)) {
                listener.onNote("Collection '" + name + "' already exists, so it is only compared");
                return new CopyCheck(source, collection).run(null, listener);
            }
            if (!identity.equals(marker.path("source").asString(""))) {
                throw new GrapeException(
                        ErrorCode.COLLECTION_EXISTS,
                        "collection '" + name + "' is an unfinished copy from another source or with other options;"
                                + " repeat the original command, or drop the collection");
            }
            IngestResult copied = null;
            if (!marker.has("copied")) {
                source.awaitVisible(listener::onNote);
                collection.createShardKeys(source.description().shardKeys());
                IngestSettings settings = settings(Ids.hash(marker.path("run").asString("")));
                copied = copyPoints(
                        anonymous, info, IngestLanes.of(client.shards().table()), settings);
                collection.setMetadata(Map.of(MARKER, marker.deepCopy().put("copied", true)));
            }
            createAliases(client, info.name());
            MigrateResult result = new CopyCheck(source, collection).run(copied, listener);
            finish(collection, result);
            return result;
        }
    }

    private CollectionInfo create(GrapeClient client, String name, String identity) {
        ObjectNode marker = Trees.object()
                .put("source", identity)
                .put("run", UUID.randomUUID().toString());
        return client.createNewCollection(
                        name, DeferredSettings.omit(source.description().schema(), MARKER, marker))
                .info();
    }

    /** A copy that differs must stay as it is, and unrestricted, so that it can be examined and repaired. */
    private void finish(CollectionClient collection, MigrateResult result) {
        DeferredSettings deferred = DeferredSettings.of(source.description().schema());
        if (deferred.isEmpty() || result.differences().isEmpty()) {
            deferred.enable(collection, MARKER);
        } else {
            listener.onNote("Collection '" + result.collection() + "' differs, so these settings are not enabled: "
                    + deferred.json() + ". Repair it and repeat the command, or enable them yourself");
        }
    }

    private IngestSettings settings(UUID run) throws IOException {
        Path directory =
                stateDirectory == null ? ImportFiles.stateDirectory() : PrivateFiles.createDirectories(stateDirectory);
        return new IngestSettings(
                Import.DEFAULT_IN_FLIGHT,
                maxRate,
                null,
                Import.DEFAULT_STALL_TIMEOUT,
                Import.CHECKPOINT_INTERVAL,
                directory.resolve(run + ".migrate"),
                directory.resolve(run + ".rejects.jsonl"));
    }

    private IngestResult copyPoints(
            ClientConfig config, CollectionInfo info, IngestLanes firstLanes, IngestSettings settings)
            throws IOException {
        try (IngestRun.CheckpointLock _ = IngestRun.CheckpointLock.acquire(settings.checkpoint())) {
            return IngestRun.retry(
                    settings, load(settings.checkpoint()), listener, System.nanoTime(), (isFirst, from, progress) -> {
                        IngestLanes lanes = isFirst ? firstLanes : IngestRun.currentLanes(config);
                        long clientId = UUID.randomUUID().getMostSignificantBits();
                        IngestCheckpoint start = from == null
                                ? IngestCheckpoint.initial("", clientId)
                                : from.withoutDeduplication(clientId);
                        try (GrapeClient writer = IngestRun.connect(config, clientId, settings, lanes)) {
                            Plan plan = new Plan(source, Math.min(Import.DEFAULT_BATCH, writer.maxBatchPoints()));
                            return new FileIngest(writer, info, plan, settings, progress, start.withLanes(lanes), lanes)
                                    .run();
                        }
                    });
        }
    }

    private @Nullable IngestCheckpoint load(Path file) throws IOException {
        try {
            return Files.exists(file) ? IngestCheckpoint.load(file) : null;
        } catch (GrapeException corrupt) {
            listener.onNote(file + " is corrupt, so all points are copied again");
            return null;
        }
    }

    /** Never takes a name from another collection, which applications may be using. */
    private void createAliases(GrapeClient client, String name) {
        for (String alias : source.description().aliases()) {
            Optional<CollectionInfo> owner = client.findCollection(alias);
            if (owner.isEmpty()) {
                client.updateAliases(AliasAction.create(alias, name));
            } else if (!owner.get().name().equals(name)) {
                listener.onNote("Alias '" + alias + "' is not copied, because it names collection '"
                        + owner.get().name() + "'");
            }
        }
    }
}
