package io.grape.simulation.workload;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.client.collection.UpdateException;
import io.grape.client.internal.call.CatalogClient;
import io.grape.client.internal.call.CollectionBinding;
import io.grape.client.internal.gather.ReadScope;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.session.ClientCore;
import io.grape.client.internal.session.RequestSlot;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import io.grape.model.query.Hit;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Sharding;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageCodec;
import io.grape.model.strict.SourceRequest;
import io.grape.shards.ShardHash;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One client's requests for the {@linkplain AtomicHistory atomic histories}, of which one is in flight at a time. */
public final class AtomicWorkload {
    /** Every client creates the collection of the {@link Documents} first. */
    private static final int COLLECTION_ID = Documents.COLLECTION_ID + 1;

    private static final int KEYED_COLLECTION_ID = COLLECTION_ID | ShardHash.BY_KEY_FLAG;
    private static final long MAX_THINK_TIME_NS = 60_000_000;

    private final RequestRouter router;
    private final CollectionInfo collection;
    private final CollectionBinding binding;
    private final List<AtomicHistory> histories;
    private final SplittableRandom random;
    private @Nullable PendingCall<?> pending;
    private boolean hasCollection;
    private int finalReads;
    private long nextRequestNs;

    AtomicWorkload(ClientCore core, long timeoutNs, List<AtomicHistory> histories, SplittableRandom random) {
        this.histories = histories;
        this.random = random;
        boolean hasKeys = histories.getFirst().key() != null;
        var definition = new CollectionDefinition(
                hasKeys ? KEYED_COLLECTION_ID : COLLECTION_ID,
                "atomic",
                List.of(),
                AtomicHistory.SCHEMA.sharding(hasKeys ? Sharding.BY_KEY : Sharding.BY_ID),
                0);
        collection = new CollectionInfo(definition, 0, 0, 0);
        router = new RequestRouter(core, true, timeoutNs);
        binding = new CollectionBinding(new CatalogClient(router), null, collection);
    }

    /** Returns the histories that a run's clients share. Several groups need keys, whose shards the fault scripts migrate. */
    public static List<AtomicHistory> histories(int groups, int shardCount) {
        List<Integer> shards = SimClient.workloadShards(shardCount);
        return groups == 1
                ? List.of(new AtomicHistory(null, 0))
                : AtomicHistory.ofKeys(stored -> shards.contains(shardOf(stored, shardCount)), 0);
    }

    private static int shardOf(PointId stored, int shardCount) {
        long hash = ShardHash.hash(KEYED_COLLECTION_ID, stored.high(), stored.low());
        return ShardHash.shardOf(hash, Integer.numberOfTrailingZeros(shardCount));
    }

    /** Returns whether the collection exists, after which others can be created without taking its id. */
    boolean hasCollection() {
        return hasCollection || histories.stream().anyMatch(AtomicHistory::isInitialized);
    }

    boolean isBusy() {
        return pending != null;
    }

    /** Records the outcome of a finished request. */
    void poll() {
        if (pending != null && pending.tryFinish()) {
            pending = null;
        }
    }

    /** Sends a random request if one is due. */
    void sendIfDue() {
        long nowNs = router.core().nanoTime();
        if (isBusy() || nowNs < nextRequestNs) {
            return;
        }
        nextRequestNs = nowNs + random.nextLong(MAX_THINK_TIME_NS);
        AtomicHistory history = histories.get(random.nextInt(histories.size()));
        if (!hasCollection && !history.isInitialized()) {
            ClientRequest create = router.request().createCollection(collection.name(), collection.schema(), false);
            pending = new PendingCall<>(router.call(create, ReplyDecoder::write), _ -> hasCollection = true, _ -> {});
        } else if (history.isInitialized() && random.nextInt(5) < 2) {
            read(history, random.nextInt(4) > 0, () -> {});
        } else {
            AtomicHistory.Write write = history.beginWrite(random);
            pending = new PendingCall<>(
                    binding.update(router, write.operations(), SourceRequest.NONE),
                    _ -> write.onApplied().run(),
                    failure -> write.onFailure((UpdateException) failure));
        }
    }

    /** Reads every history after the last write, and returns whether that has succeeded. Call repeatedly. */
    boolean tryFinalRead() {
        List<AtomicHistory> written =
                histories.stream().filter(AtomicHistory::isInitialized).toList();
        if (finalReads < written.size() && !isBusy()) {
            read(written.get(finalReads), true, () -> finalReads++);
        }
        return finalReads == written.size();
    }

    private void read(AtomicHistory history, boolean isLinearizable, Runnable onVerified) {
        ClientRequest request = router.request()
                .query(collection, StageCodec.encode(List.of(Stage.Points.of(history.randomQuery(random)))))
                .readAt(isLinearizable ? Consistency.LINEARIZABLE : Consistency.LOCAL, RequestSlot.ANY_NODE);
        ShardKey key = history.key();
        if (key != null) {
            BitSet shards = new BitSet();
            shards.set(shardOf(new StoredIds(key).keyRecord(), router.table().shardCount()));
            request.within(ReadScope.ofKeys(shards));
        }
        Consumer<List<Hit>> check = history.beginRead(isLinearizable);
        pending = PendingCall.query(router, request, check.andThen(_ -> onVerified.run()), _ -> {});
    }
}
