package io.grape.backup;

import static io.grape.codecs.Principal.SCOPED_STAGING_PREFIX;
import static io.grape.model.schema.Names.STAGING_PREFIX;

import io.grape.client.GrapeClient;
import io.grape.client.bulk.EncodedRow;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Names;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Restores collections into a running cluster. They are loaded under staging names. Once all are complete, each takes its
 * name and aliases in one catalog entry. Each step is idempotent, so it is repeated if its outcome is unknown. Not
 * thread-safe.
 */
final class Restorer {

    /** One chunk is read while another is written. More would only queue in the leaders. */
    private static final int CONCURRENT_CHUNKS = 2;

    private final GrapeClient client;
    private final Function<Manifest.Range, List<EncodedRow>> source;
    private final String runner;
    private final boolean isScoped;
    private final boolean mayOverwrite;
    private final BackupListener listener;
    private final Retries retries;

    /** @param mayOverwrite whether to replace existing collections and move existing aliases */
    Restorer(
            GrapeClient client,
            BackupRepository repository,
            boolean mayOverwrite,
            BackupListener listener,
            Retries retries) {
        this(client, repository::read, "", false, mayOverwrite, listener, retries);
    }

    /**
     * @param runner unscoped restores with different runners do not drop each other's staging collections
     * @param isScoped whether to use the only temporary name that a scoped key has
     */
    Restorer(
            GrapeClient client,
            Function<Manifest.Range, List<EncodedRow>> source,
            String runner,
            boolean isScoped,
            boolean mayOverwrite,
            BackupListener listener,
            Retries retries) {
        this.client = client;
        this.source = source;
        this.runner = runner;
        this.isScoped = isScoped;
        this.mayOverwrite = mayOverwrite;
        this.listener = listener;
        this.retries = retries;
    }

    /**
     * Restores collections with the names and aliases in their definitions.
     *
     * @throws GrapeException with {@code COLLECTION_EXISTS} if a name is in use, or if the cluster or the storage fails
     */
    void restore(List<Manifest.Entry> entries) {
        checkNames(entries);
        List<CollectionInfo> staged = new ArrayList<>();
        try {
            for (Manifest.Entry entry : entries) {
                staged.add(retries.get(() -> createStaging(entry)));
                load(entry, staged.getLast());
            }
            for (int i = 0; i < entries.size(); i++) {
                checkCount(entries.get(i), staged.get(i));
                restoreExpiry(entries.get(i), staged.get(i));
            }
            checkNames(entries);
        } catch (RuntimeException failure) {
            discard(staged, failure);
            throw failure;
        }
        try {
            publish(entries, staged);
        } catch (GrapeException failure) {
            throw new GrapeException(
                    failure.code(),
                    failure.getMessage() + ". Some collections may have been restored; repeat the restore"
                            + (mayOverwrite ? "" : " with --overwrite"),
                    failure);
        }
    }

    /** The name is predictable, so that a repeated restore removes what an interrupted one left. */
    private CollectionInfo createStaging(Manifest.Entry entry) {
        String target = entry.definition().name();
        String name = isScoped ? SCOPED_STAGING_PREFIX + target : STAGING_PREFIX + hash(runner + target);
        client.findCollection(name).ifPresent(_ -> client.dropCollectionPermanently(name));
        return client.createNewCollection(name, entry.definition().schema().withoutExpiry())
                .info();
    }

    /** Points must not expire before they have been counted. */
    private void restoreExpiry(Manifest.Entry entry, CollectionInfo staged) {
        PayloadPath field = entry.definition().schema().expiryField();
        if (field != null) {
            warnOfExpiry(entry, staged, field);
            retries.run(() -> client.collection(staged).setExpiry(field.toString()));
        }
    }

    private void warnOfExpiry(Manifest.Entry entry, CollectionInfo staged, PayloadPath field) {
        String amount;
        try {
            Filter isExpired = new Filter.DatetimeRange(field, new Bounds<>(null, null, null, Instant.now()));
            long expired = client.collection(staged).count(isExpired).points();
            if (expired == 0) {
                return;
            }
            amount = Long.toString(expired);
        } catch (GrapeException uncounted) {
            // The restored strict mode may forbid the count, which must not fail the restore.
            amount = "any";
        }
        listener.onWarning("expiry will delete " + amount + " of the " + entry.points() + " restored points of '"
                + entry.definition().name() + "' whose time in '" + field
                + "' has passed; to keep them, restore a backup with --no-expiry");
    }

    private void dropIfPresent(CollectionInfo collection) {
        client.findCollection(collection.name())
                .filter(current -> current.id() == collection.id())
                .ifPresent(current -> client.dropCollectionPermanently(current.name()));
    }

    private static String hash(String name) {
        return "%016x".formatted(Names.hash(name));
    }

    private void checkNames(List<Manifest.Entry> entries) {
        Map<String, String> owners = new HashMap<>();
        retries.get(client::listCollections)
                .forEach(collection ->
                        collection.definition().names().forEach(name -> owners.put(name, collection.name())));
        for (Manifest.Entry entry : entries) {
            for (String name : entry.definition().names()) {
                String owner = owners.get(name);
                boolean isAliasInCluster = !name.equals(owner);
                boolean isAliasInBackup = !name.equals(entry.definition().name());
                boolean isSameKind = isAliasInCluster == isAliasInBackup;
                if (owner != null && !(mayOverwrite && isSameKind)) {
                    throw new GrapeException(
                            ErrorCode.COLLECTION_EXISTS,
                            (isAliasInCluster ? "alias '" : "collection '") + name
                                    + "' already exists, so nothing was restored; "
                                    + (isSameKind ? "replace it with --overwrite" : "delete it")
                                    + ", or choose another name with --collection and --as");
                }
            }
        }
    }

    private void load(Manifest.Entry entry, CollectionInfo target) {
        String name = entry.definition().name();
        long total = entry.points();
        try (RangeTasks tasks = new RangeTasks(CONCURRENT_CHUNKS, points -> listener.onProgress(name, points, total))) {
            for (Manifest.Range range : entry.ranges()) {
                tasks.submit(() -> {
                    List<EncodedRow> rows = Rows.renumberColumns(
                            source.apply(range), entry.definition().schema(), target.schema());
                    retries.run(() -> client.bulk().rows(target).write(rows));
                    return range;
                });
            }
            tasks.finish();
        }
    }

    private void discard(List<CollectionInfo> staged, RuntimeException cause) {
        try {
            staged.forEach(this::dropIfPresent);
        } catch (GrapeException failure) {
            throw new GrapeException(
                    cause instanceof GrapeException rejection ? rejection.code() : failure.code(),
                    cause.getMessage() + ". Collections named " + STAGING_PREFIX
                            + "* remain; repeat the restore or drop them",
                    failure);
        }
    }

    private void checkCount(Manifest.Entry entry, CollectionInfo staged) {
        String name = entry.definition().name();
        long points =
                retries.get(() -> client.collection(staged).count(Filter.all())).points();
        if (points != entry.points()) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT,
                    staged.name() + " has " + points + " points, but the backup of '" + name + "' has " + entry.points()
                            + "; stop other writes to it and repeat the restore");
        }
    }

    private void publish(List<Manifest.Entry> entries, List<CollectionInfo> staged) {
        for (int i = 0; i < entries.size(); i++) {
            CollectionInfo loaded = staged.get(i);
            CollectionDefinition target = entries.get(i).definition();
            retries.run(() -> client.bulk().publish(loaded, target.name(), target.aliases(), mayOverwrite));
        }
    }
}
