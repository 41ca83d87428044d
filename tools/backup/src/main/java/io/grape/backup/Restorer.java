package io.grape.backup;

import static io.grape.common.security.Principal.SCOPED_STAGING_PREFIX;
import static io.grape.model.schema.Names.STAGING_PREFIX;

import io.grape.client.GrapeClient;
import io.grape.client.Retries;
import io.grape.client.RowTransfer;
import io.grape.client.bulk.EncodedRow;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PayloadPath;
import io.grape.model.filter.Bounds;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Names;
import io.grape.model.schema.StrictMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * Restores collections into a running cluster. They are loaded under staging names. Once all are complete, each takes its
 * name and aliases in one catalog entry. Each step is idempotent, so it is repeated if its outcome is unknown. Not
 * thread-safe.
 *
 * @param runner unscoped restores with different runners do not drop each other's staging collections
 * @param isScoped whether to use the only temporary name that a scoped key has
 * @param mayOverwrite whether to replace existing collections and move existing aliases
 */
record Restorer(
        GrapeClient client,
        Function<Manifest.Range, List<EncodedRow>> source,
        String runner,
        boolean isScoped,
        boolean mayOverwrite,
        BackupListener listener,
        Retries retries) {

    /** One chunk is read while another is written. More would only queue in the leaders. */
    private static final int CONCURRENT_CHUNKS = 2;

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
                staged.add(retries.get(() -> createStaging(entry.definition())));
                load(entry, staged.getLast());
            }
            for (int i = 0; i < entries.size(); i++) {
                checkCount(entries.get(i), staged.get(i));
                warnOfExpiry(entries.get(i), staged.get(i));
                restoreSettings(entries.get(i).definition().schema(), staged.get(i));
            }
            checkNames(entries);
        } catch (RuntimeException failure) {
            discard(staged, failure);
            throw explain(failure);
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

    /** Creates one collection from rows whose number is not known in advance, and returns its number of points. */
    long restore(CollectionDefinition definition, Stream<RowTransfer.Page> pages, LongConsumer progress) {
        CollectionInfo staged = retries.get(() -> createStaging(definition));
        try (RangeTasks tasks = new RangeTasks(CONCURRENT_CHUNKS, progress)) {
            pages.forEach(page -> tasks.submit(() -> {
                write(page.rows(), definition.schema(), staged);
                return Manifest.Range.of(page, List.of());
            }));
            Manifest.Entry loaded = new Manifest.Entry(definition, tasks.finish());
            checkCount(loaded, staged);
            restoreSettings(definition.schema(), staged);
            publish(List.of(loaded), List.of(staged));
            return loaded.points();
        } catch (RuntimeException failure) {
            discard(List.of(staged), failure);
            throw explain(failure);
        }
    }

    /** The name is predictable, so that a repeated restore removes what an interrupted one left. */
    private CollectionInfo createStaging(CollectionDefinition definition) {
        String target = definition.name();
        String name = isScoped ? SCOPED_STAGING_PREFIX + target : STAGING_PREFIX + hash(runner + target);
        client.findCollection(name).ifPresent(_ -> client.dropCollectionPermanently(name));
        return client.createNewCollection(name, forLoading(definition.schema())).info();
    }

    /** Points must not expire before they have been counted, and strict mode could forbid counting them. */
    private static CollectionSchema forLoading(CollectionSchema schema) {
        ObjectNode options = schema.options().deepCopy();
        if (StrictMode.of(schema) != null) {
            options.withObjectProperty(StrictMode.OPTION).put("enabled", false);
        }
        return schema.withoutExpiry().options(options);
    }

    /** Reverses {@link #forLoading}. */
    private void restoreSettings(CollectionSchema schema, CollectionInfo staged) {
        PayloadPath field = schema.expiryField();
        if (field != null) {
            retries.run(() -> client.collection(staged).setExpiry(field.toString()));
        }
        StrictMode strictMode = StrictMode.of(schema);
        if (strictMode != null) {
            retries.run(() -> client.collection(staged).setStrictMode(strictMode));
        }
    }

    private void warnOfExpiry(Manifest.Entry entry, CollectionInfo staged) {
        PayloadPath field = entry.definition().schema().expiryField();
        if (field == null) {
            return;
        }
        Filter isExpired = new Filter.DatetimeRange(field, new Bounds<>(null, null, null, Instant.now()));
        long expired =
                retries.get(() -> client.collection(staged).count(isExpired)).points();
        if (expired > 0) {
            listener.onWarning("expiry will delete " + expired + " of the " + entry.points() + " restored points of '"
                    + entry.definition().name() + "' whose time in '" + field
                    + "' has passed; to keep them, restore a backup with --no-expiry");
        }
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
                    write(source.apply(range), entry.definition().schema(), target);
                    return range;
                });
            }
            tasks.finish();
        }
    }

    private void write(List<EncodedRow> rows, CollectionSchema schema, CollectionInfo target) {
        List<EncodedRow> renumbered = Rows.renumberColumns(rows, schema, target.schema());
        retries.run(() -> client.bulk().rows(target).write(renumbered));
    }

    private void discard(List<CollectionInfo> staged, RuntimeException cause) {
        try {
            staged.forEach(this::dropIfPresent);
        } catch (GrapeException failure) {
            throw new GrapeException(
                    cause instanceof GrapeException rejection ? rejection.code() : failure.code(),
                    cause.getMessage() + ". Collections named " + STAGING_PREFIX
                            + "* remain; repeat the command or drop them",
                    failure);
        }
    }

    /** A second run with the same target takes the first one's staging collection for a leftover, and drops it. */
    private static RuntimeException explain(RuntimeException failure) {
        return failure instanceof GrapeException rejection && rejection.code() == ErrorCode.UNKNOWN_COLLECTION
                ? rejection.withMessage(rejection.getMessage()
                        + ". Another copy or restore to the same name may have replaced this one; run one at a time")
                : failure;
    }

    private void checkCount(Manifest.Entry entry, CollectionInfo staged) {
        String name = entry.definition().name();
        long points =
                retries.get(() -> client.collection(staged).count(Filter.all())).points();
        if (points != entry.points()) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT,
                    staged.name() + " has " + points + " points, but '" + name + "' must have " + entry.points()
                            + "; stop other writes to it and repeat the command");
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
