package io.grape.simulation.workload;

import static io.grape.model.filter.Filter.field;

import io.grape.client.collection.UpdateException;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.key.StoredIds;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.simulation.check.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Generates atomic writes for one shard key, or for a collection in one group, and checks reads against them.
 *
 * <p>A <em>replacement</em> deletes the chunks of a document by filter and inserts those of a new revision. A
 * <em>transfer</em> moves one unit from one point to another. Its credit often has an outdated version condition, which
 * must also undo the debit. Thread-safe, because the chaos test uses it too.
 */
public final class AtomicHistory {
    /** The schema, apart from its sharding. */
    public static final CollectionSchema SCHEMA = CollectionSchema.of(1, Metric.EUCLIDEAN);

    static final long SOURCE = 1;
    static final long TARGET = 2;
    static final String BALANCE = "balance";
    static final String REVISION = "revision";

    private static final long FIRST_CHUNK = 10;
    private static final int READ_LIMIT = 32;
    private static final int PADDING_INTERVAL = 32;

    /** A write that is about to be sent. If neither callback runs, it may be applied at any later time. */
    public record Write(List<Update> operations, Runnable onApplied, Runnable onRejected) {
        /** Records a failure; throws {@link Violation} if the write was divided, or was rejected although a read saw it. */
        public void onFailure(UpdateException failure) {
            require(failure.parts().size() == 1, "a write was divided: " + failure.getMessage());
            if (failure.hadNoEffect()) {
                onRejected.run();
            }
        }
    }

    private final @Nullable ShardKey key;
    private final String padding;

    /** For each revision that is known to be applied, the last one begun by then. Revision 0 has no chunks. */
    private final Map<Long, Long> lastConcurrent = new HashMap<>(Map.of(0L, 0L));

    private final Set<Long> rejectedRevisions = new HashSet<>();
    private long lastRevision;
    private long highestAppliedRevision;
    private long possibleTransfers;
    private long acknowledgedTransfers;
    private long observedTransfers;
    private long targetVersion;
    private long verifiedReads;
    private volatile boolean isInitialized;

    /**
     * Creates an empty history.
     *
     * @param key the shard key, or null in a collection without keys
     * @param paddingBytes added to each chunk of an occasional revision
     */
    public AtomicHistory(@Nullable ShardKey key, int paddingBytes) {
        this.key = key;
        this.padding = "x".repeat(paddingBytes);
    }

    /** Returns the histories of two keys whose records satisfy a condition, such as being in a shard that will migrate. */
    public static List<AtomicHistory> ofKeys(Predicate<PointId> isSuitable, int paddingBytes) {
        return LongStream.iterate(0, number -> number + 1)
                .mapToObj(ShardKey::of)
                .filter(key -> isSuitable.test(new StoredIds(key).keyRecord()))
                .limit(2)
                .map(key -> new AtomicHistory(key, paddingBytes))
                .toList();
    }

    @Nullable
    ShardKey key() {
        return key;
    }

    /** Returns whether the key and its accounts exist, so that reads can begin. */
    public boolean isInitialized() {
        return isInitialized;
    }

    /** Returns the number of reads that found a document and a transfer, and passed the checks. */
    public synchronized long verifiedReads() {
        return verifiedReads;
    }

    /** Returns a random write, or the idempotent first one until that has been acknowledged. */
    public Write beginWrite(RandomGenerator random) {
        if (!isInitialized) {
            return initialize();
        }
        return random.nextBoolean() ? beginReplacement() : beginTransfer(random.nextBoolean());
    }

    private Write initialize() {
        Update accounts = Update.upsert(Point.of(SOURCE, new float[1]), Point.of(TARGET, new float[1]))
                .mode(Update.Mode.INSERT_ONLY);
        List<Update> operations =
                key == null ? List.of(accounts) : List.of(Update.KeyChange.CREATE_IF_ABSENT, accounts);
        return write(operations, () -> isInitialized = true, () -> {});
    }

    synchronized Write beginReplacement() {
        long revision = ++lastRevision;
        // Sorted, because the order of Map.of differs between JVM runs.
        Map<String, Object> payload =
                new TreeMap<>(Map.of(REVISION, revision, "text", revision % PADDING_INTERVAL == 0 ? padding : ""));
        List<Point> chunks = chunksOf(revision).keySet().stream()
                .map(id -> Point.of(id, new float[1], payload))
                .toList();
        return write(
                List.of(Update.delete(Selector.where(field(REVISION).gte(0))), Update.upsert(chunks)),
                () -> onApplied(revision),
                () -> onRejected(revision));
    }

    /** Returns the revision by chunk id. Successive revisions share only some ids, and differ in their number. */
    static Map<Long, Long> chunksOf(long revision) {
        Map<Long, Long> chunks = new TreeMap<>();
        long count = revision == 0 ? 0 : 2 + revision % 3;
        LongStream.range(0, count).forEach(chunk -> chunks.put(FIRST_CHUNK + revision % 4 + chunk, revision));
        return chunks;
    }

    private synchronized void onApplied(long revision) {
        require(!rejectedRevisions.contains(revision), "revision " + revision + " was rejected, but read");
        lastConcurrent.putIfAbsent(revision, lastRevision);
        highestAppliedRevision = Math.max(highestAppliedRevision, revision);
    }

    private synchronized void onRejected(long revision) {
        require(!lastConcurrent.containsKey(revision), "revision " + revision + " was read, but rejected");
        rejectedRevisions.add(revision);
    }

    synchronized Write beginTransfer(boolean isConditional) {
        possibleTransfers++;
        Update debit = Update.increment(Selector.ids(SOURCE), BALANCE, -1);
        Update credit = Update.increment(Selector.ids(TARGET), BALANCE, 1);
        return write(
                List.of(debit, isConditional ? credit.ifVersion(targetVersion) : credit),
                this::onTransferApplied,
                this::onTransferRejected);
    }

    private synchronized void onTransferApplied() {
        acknowledgedTransfers++;
    }

    private synchronized void onTransferRejected() {
        possibleTransfers--;
    }

    private Write write(List<Update> operations, Runnable onApplied, Runnable onRejected) {
        List<Update> keyed = operations.stream()
                .map(operation -> key == null ? operation : operation.shardKey(key))
                .toList();
        return new Write(keyed, onApplied, onRejected);
    }

    /** Returns a single-stage search or listing of all points. */
    public QueryRequest randomQuery(RandomGenerator random) {
        QueryRequest query =
                random.nextBoolean() ? QueryRequest.nearest(new float[1]) : QueryRequest.of(new Query.IdOrder());
        query = query.limit(READ_LIMIT).withPayload(PayloadSelector.include(BALANCE, REVISION));
        return key == null ? query : query.shardKey(ShardKeySelector.of(key));
    }

    /**
     * Returns the check of a read that is about to be sent, which throws {@link Violation}.
     *
     * @param isLinearizable false if the read may be outdated; it must still show only whole writes
     */
    public synchronized Consumer<List<Hit>> beginRead(boolean isLinearizable) {
        long minRevision = isLinearizable ? highestAppliedRevision : 0;
        long minTransfers = isLinearizable ? Math.max(acknowledgedTransfers, observedTransfers) : 0;
        return hits -> check(hits, minRevision, minTransfers);
    }

    private synchronized void check(List<Hit> hits, long minRevision, long minTransfers) {
        Map<Long, Long> chunks = new TreeMap<>();
        Map<Long, Long> balances = new TreeMap<>();
        for (Hit hit : hits) {
            long id = hit.id().low();
            if (id >= FIRST_CHUNK) {
                chunks.put(id, hit.payload().path(REVISION).asLong(0));
            } else {
                balances.put(id, hit.payload().path(BALANCE).asLong(0));
            }
            targetVersion = id == TARGET ? hit.version() : targetVersion;
        }
        require(chunks.size() + balances.size() == hits.size(), "a read returned a point twice: " + hits);
        checkDocument(chunks, minRevision);
        checkBalances(balances, minTransfers);
        verifiedReads += !chunks.isEmpty() && balances.getOrDefault(TARGET, 0L) > 0 ? 1 : 0;
    }

    private void checkDocument(Map<Long, Long> chunks, long minRevision) {
        long revision = chunks.values().stream().findFirst().orElse(0L);
        require(
                revision <= lastRevision && chunks.equals(chunksOf(revision)),
                "the document is not one whole revision; the revisions by chunk are " + chunks);
        require(
                lastConcurrent.getOrDefault(revision, Long.MAX_VALUE) >= minRevision,
                "the document has revision " + revision + ", which revision " + minRevision + " had replaced");
        onApplied(revision);
    }

    private void checkBalances(Map<Long, Long> balances, long minTransfers) {
        long transfers = balances.getOrDefault(TARGET, 0L);
        require(
                balances.isEmpty() || balances.equals(Map.of(SOURCE, -transfers, TARGET, transfers)),
                "a transfer is half applied; the balances are " + balances);
        require(
                transfers >= minTransfers && transfers <= possibleTransfers,
                "a read shows " + transfers + " transfers, but expected " + minTransfers + " to " + possibleTransfers);
        observedTransfers = Math.max(observedTransfers, transfers);
    }

    private static void require(boolean condition, String evidence) {
        if (!condition) {
            throw new Violation(Violation.Invariant.ATOMICITY, evidence);
        }
    }
}
