package io.grape.gateway.core;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.grape.backup.CollectionSnapshot;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.common.security.Token;
import io.grape.model.Checks;
import io.grape.model.json.Trees;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Names;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import io.grape.platform.file.IoErrors;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One caller's access to the snapshots of one collection, which need not exist. The caller's role must have been checked.
 * No node sees the files, so the key's scope and the token's grant are checked here. Blocking and thread-safe.
 */
public final class SnapshotOperations {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotOperations.class);

    private final Backend backend;
    private final Principal caller;
    private final GrapeClient client;
    private final String collection;
    private final boolean existed;

    /** Null unless the caller has a scoped token. */
    private final Token.@Nullable Grant grant;

    /**
     * The options of a recovery.
     *
     * @param checksum the SHA-256 that the file must have, in hexadecimal, or null
     * @param prefersReplicas whether the data of other replicas must survive
     */
    public record Recovery(@Nullable String checksum, boolean prefersReplicas) {}

    /** A file that is being uploaded. */
    @FunctionalInterface
    public interface Upload {
        /** Copies the file to a stream. */
        void transferTo(OutputStream out) throws IOException;
    }

    private interface FileStep<T> {
        T run(SnapshotDirectory directory) throws IOException;
    }

    private SnapshotOperations(
            Backend backend,
            Principal caller,
            GrapeClient client,
            String collection,
            List<String> aliases,
            boolean existed) {
        Token token = caller.token();
        this.grant = token == null ? null : token.grantOn(collection, aliases);
        this.backend = backend;
        this.caller = caller;
        this.client = client;
        this.collection = collection;
        this.existed = existed;
    }

    /** Resolves a name or alias; throws unless the caller may access the collection. */
    static SnapshotOperations of(Backend backend, Principal caller, GrapeClient client, String name) {
        Names.checkCollection(name);
        Optional<CollectionInfo> found = client.findCollection(name);
        String collection = found.map(CollectionInfo::name).orElse(name);
        List<String> aliases = found.map(CollectionInfo::aliases).orElse(List.of());
        var operations = new SnapshotOperations(backend, caller, client, collection, aliases, found.isPresent());
        if (!caller.mayAccess(collection, aliases) || operations.grant == Token.Grant.POINTS) {
            throw operations.deny("snapshot operations that involve " + Checks.quote(collection));
        }
        return operations;
    }

    /** Lists this node's snapshots. They outlive their collection, whose absence is an error only if there are none. */
    public List<SnapshotInfo> list() {
        List<SnapshotInfo> snapshots = run(directory -> directory.list(collection));
        if (snapshots.isEmpty() && !existed) {
            client.fixedCollection(collection);
        }
        return snapshots;
    }

    /** Starts creating a snapshot; see {@link SnapshotJobs#await}. */
    public Future<SnapshotInfo> create() {
        requireWriteGrant();
        CollectionInfo source = client.fixedCollection(collection).info();
        return submit("CREATE_SNAPSHOT", directory -> {
            Path temporary = directory.createTemporary();
            try {
                CollectionSnapshot.write(client, source, () -> directory.openForWriting(temporary, caller));
                SnapshotInfo snapshot = publish(directory, temporary);
                LOG.info("Collection snapshot created: name={}", snapshot.name());
                return snapshot;
            } finally {
                Files.deleteIfExists(temporary);
            }
        });
    }

    /** Opens a snapshot, which the caller must close; throws with 404 if it does not exist. */
    public FileChannel download(String name) {
        FileChannel file =
                run(directory -> open(find(directory, new SnapshotDirectory.Location(collection, name), 404)));
        backend.host().onSnapshotOperation(caller, "DOWNLOAD_SNAPSHOT", collection + "/" + name);
        return file;
    }

    /** Deletes a snapshot; throws with 404 if it does not exist. */
    public void delete(String name) {
        requireWriteGrant();
        run(directory -> {
            directory.delete(find(directory, new SnapshotDirectory.Location(collection, name), 404));
            return true;
        });
        backend.host().onSnapshotOperation(caller, "DELETE_SNAPSHOT", collection + "/" + name);
    }

    /** Starts recovering the collection from a {@code file:} URL in the snapshot directory. */
    public Future<Boolean> recover(String url, Recovery options) {
        SnapshotDirectory.Location location = run(directory -> directory.locate(url));
        String owner = location.collection();
        if (owner != null) {
            requireScope(owner);
        } else if (caller.isScoped()) {
            throw deny("snapshots that belong to no collection");
        }
        return submit("RECOVER_SNAPSHOT", directory -> {
            restore(find(directory, location, 400), options);
            return true;
        });
    }

    /** Receives a file, and starts recovering the collection from it. The file is kept if that succeeds. */
    public Future<Boolean> upload(Upload upload, Recovery options) {
        return run(directory -> {
            Path temporary = directory.createTemporary();
            try {
                try (OutputStream out = directory.openForWriting(temporary, caller)) {
                    upload.transferTo(out);
                }
                return submit("UPLOAD_SNAPSHOT", _ -> {
                    restoreUpload(directory, temporary, options);
                    return true;
                });
            } catch (IOException | RuntimeException ex) {
                Files.deleteIfExists(temporary);
                throw ex;
            }
        });
    }

    private void restoreUpload(SnapshotDirectory directory, Path temporary, Recovery options) throws IOException {
        try {
            restore(temporary, options);
            try {
                publish(directory, temporary);
            } catch (IOException | ApiException ex) {
                throw new ApiException(
                        500,
                        "Service internal error: the collection was recovered, but the uploaded file cannot be kept: "
                                + IoErrors.reason(ex));
            }
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private void restore(Path path, Recovery options) throws IOException {
        try (FileChannel file = open(path)) {
            String expected = options.checksum();
            if (expected != null) {
                String actual = SnapshotDirectory.sha256(file);
                if (!actual.equalsIgnoreCase(expected)) {
                    throw new ApiException(
                            400,
                            "Wrong input: Snapshot checksum mismatch: expected " + expected + ", got " + actual
                                    + "; transfer the file again");
                }
            }
            CollectionSnapshot snapshot = CollectionSnapshot.read(file);
            requireScope(snapshot.source().name());
            client.findCollection(collection)
                    .ifPresent(existing ->
                            checkReplaceable(existing, snapshot.source().schema(), options));
            snapshot.restore(client, collection, "node " + backend.host().nodeId(), caller.isScoped());
        }
    }

    private void checkReplaceable(CollectionInfo existing, CollectionSchema schema, Recovery options) {
        // Otherwise the recovery would fail at its last step, which moves the aliases.
        existing.aliases().forEach(this::requireScope);
        if (options.prefersReplicas() && client.memberIds().size() > 1) {
            throw new ApiException(
                    400,
                    "Bad request: the priority \"replica\" keeps existing data, but a recovery replaces it on all"
                            + " nodes; replicas are repaired automatically, or use the priority \"snapshot\"");
        }
        if (!layout(existing.schema()).equals(layout(schema))) {
            throw new ApiException(
                    400,
                    "Wrong input: Snapshot is not compatible with existing collection: it has " + layout(schema)
                            + ", but " + Checks.quote(collection) + " has " + layout(existing.schema())
                            + "; recover it under another name, or drop the collection first");
        }
    }

    /** Describes the settings that decide which points a collection accepts and how it scores them. A recovery must keep them. */
    private static String layout(CollectionSchema schema) {
        Map<String, String> vectors = new TreeMap<>();
        for (VectorColumn column : schema.columns()) {
            VectorSpec spec = column.spec();
            String shape = switch (spec.kind()) {
                case SPARSE -> spec.idf() ? "sparse with idf" : "sparse";
                case DENSE, MULTI ->
                    spec.kind() + " " + spec.dimension() + " " + spec.datatype().stored() + " " + spec.metric();
            };
            vectors.put('"' + column.name() + '"', shape.toLowerCase(Locale.ROOT));
        }
        return "the vectors " + vectors + " and sharding_method "
                + (schema.sharding() == Sharding.BY_KEY ? "custom" : "auto");
    }

    private SnapshotInfo publish(SnapshotDirectory directory, Path temporary) throws IOException {
        return directory.publish(temporary, collection, backend.host().nodeId(), Instant.now());
    }

    private Path find(SnapshotDirectory directory, SnapshotDirectory.Location location, int statusIfAbsent)
            throws IOException {
        Path file = directory.find(location);
        if (file == null) {
            throw new ApiException(
                    statusIfAbsent,
                    "Not found: Snapshot " + Checks.quote(location.name()) + " doesn't exist on node "
                            + backend.host().nodeId() + "; use the node that created it, and a name that it lists");
        }
        return file;
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.READ, NOFOLLOW_LINKS);
    }

    private void requireWriteGrant() {
        if (grant == Token.Grant.READ) {
            throw deny("changing the snapshots of " + Checks.quote(collection));
        }
    }

    private void requireScope(String name) {
        if (!caller.mayAccess(name)) {
            throw deny("snapshot operations that involve " + Checks.quote(name));
        }
    }

    private ApiException deny(String action) {
        return backend.forbid(caller, action, caller.describeDenial(action));
    }

    /** Logs a failure, because the caller may not wait for it. */
    private <T> Future<T> submit(String action, FileStep<T> job) {
        return backend.snapshotJobs().submit(caller, () -> {
            try {
                T result = run(job);
                backend.host().onSnapshotOperation(caller, action, collection);
                return result;
            } catch (RuntimeException ex) {
                ApiException failure = translate(ex);
                LOG.warn(
                        "Collection snapshot operation failed: action={} collection={} reason={}",
                        action,
                        Trees.scalar(collection),
                        Trees.scalar(String.valueOf(failure.getMessage())));
                throw failure;
            }
        });
    }

    /** A pin that is lost repeatedly is not the fault of the request. */
    private static ApiException translate(RuntimeException failure) {
        return failure instanceof GrapeException error && error.code() == ErrorCode.COMPACTED
                ? ApiException.unavailable(String.valueOf(error.getMessage()))
                : ApiException.of(failure);
    }

    private <T> T run(FileStep<T> step) {
        try {
            return step.run(backend.snapshotDirectory());
        } catch (IOException | UncheckedIOException ex) {
            throw new ApiException(
                    500,
                    "Service internal error: cannot use the snapshot directory: " + IoErrors.reason(ex)
                            + "; check its permissions and free space");
        }
    }
}
