package io.grape.simulation.workload;

import io.grape.shards.ShardHash;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The documents that all clients of a run edit. A document is replaced after a number of edits, so that payloads stay
 * small however long the run is. Not thread-safe.
 */
public final class Documents {
    /** The second collection, because every client creates that of the plain workload first. */
    static final int COLLECTION_ID = 2;

    /** Maximum number of documents that may exist. One read returns them all. */
    static final int MAX_EXISTING = 32;

    private static final int ACTIVE = 4;
    private static final int MAX_EDITS = 24;

    private final List<DocumentHistory> histories = new ArrayList<>();
    private final List<Integer> shards;
    private final int shardBits;
    private int lastEditNumber;

    /** Creates the documents on demand, in the shards that the fault scripts migrate. */
    public Documents(int shardCount) {
        shards = SimClient.workloadShards(shardCount);
        shardBits = Integer.numberOfTrailingZeros(shardCount);
    }

    /** Returns the number of edits that reads have found and checked. */
    public long verifiedEdits() {
        return histories.stream()
                .mapToLong(history -> history.latest().log().size())
                .sum();
    }

    List<DocumentHistory> all() {
        return histories;
    }

    int nextEditNumber() {
        return ++lastEditNumber;
    }

    int shardOf(long id) {
        return ShardHash.shardOf(ShardHash.hash(COLLECTION_ID, 0, id), shardBits);
    }

    /** Returns the documents that accept more edits, after adding one if they are too few. */
    List<DocumentHistory> active() {
        Predicate<DocumentHistory> isActive = history -> history.editCount() < MAX_EDITS;
        if (matching(isActive).size() < ACTIVE
                && matching(history -> !history.isDeleted()).size() < MAX_EXISTING) {
            long id = histories.isEmpty() ? 1 : histories.getLast().id() + 1;
            while (!shards.contains(shardOf(id))) {
                id++;
            }
            histories.add(new DocumentHistory(id));
        }
        return matching(isActive);
    }

    List<DocumentHistory> deletable() {
        return matching(history -> history.editCount() >= MAX_EDITS
                && !history.isDeleted()
                && (history.isDeleting() || history.mayDelete()));
    }

    private List<DocumentHistory> matching(Predicate<DocumentHistory> condition) {
        return histories.stream().filter(condition).toList();
    }
}
