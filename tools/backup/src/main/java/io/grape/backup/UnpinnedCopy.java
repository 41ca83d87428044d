package io.grape.backup;

import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Follows the changing catalog of a cluster that cannot pin its state: it is below feature version 3, or has a full
 * journal.
 *
 * @param catalog lists the collections
 * @param copy copies the latest rows of one
 */
record UnpinnedCopy(Supplier<List<CollectionInfo>> catalog, Function<CollectionInfo, List<Manifest.Range>> copy) {
    /** Maximum number of passes that copy the collections created during the previous pass. */
    private static final int MAX_CATALOG_ROUNDS = 4;

    /**
     * Takes the definitions from a listing that follows the copy, so they describe every column in the rows except
     * dropped ones. Collections that are new in that listing are copied too, because they may have replaced others.
     */
    List<Manifest.Entry> run() {
        Map<Integer, List<Manifest.Range>> copied = new HashMap<>();
        List<CollectionInfo> collections = catalog.get();
        Set<String> initialNames = new HashSet<>();
        collections.forEach(
                collection -> initialNames.addAll(collection.definition().names()));
        for (int round = 0;
                round < MAX_CATALOG_ROUNDS
                        && !collections.stream().map(CollectionInfo::id).allMatch(copied::containsKey);
                round++) {
            for (CollectionInfo collection : collections) {
                try {
                    copied.computeIfAbsent(collection.id(), _ -> copy.apply(collection));
                } catch (GrapeException failure) {
                    if (failure.code() != ErrorCode.UNKNOWN_COLLECTION
                            || catalog.get().stream().anyMatch(other -> other.id() == collection.id())) {
                        throw failure;
                    }
                }
            }
            collections = catalog.get();
        }
        List<Manifest.Entry> entries = new ArrayList<>();
        for (CollectionInfo collection : collections) {
            List<Manifest.Range> ranges = copied.get(collection.id());
            if (ranges != null) {
                entries.add(new Manifest.Entry(collection.definition(), ranges));
            } else {
                requireNewNames(collection, initialNames);
            }
        }
        return List.copyOf(entries);
    }

    /** A collection that was created during the backup may be omitted only if no earlier name now refers to it. */
    private static void requireNewNames(CollectionInfo omitted, Set<String> initialNames) {
        for (String name : omitted.definition().names()) {
            if (initialNames.contains(name)) {
                throw new GrapeException(
                        ErrorCode.TIMED_OUT,
                        "'" + name + "' refers to a collection that was not copied in " + MAX_CATALOG_ROUNDS
                                + " passes; pause the jobs that replace collections, and create the backup again");
            }
        }
    }
}
