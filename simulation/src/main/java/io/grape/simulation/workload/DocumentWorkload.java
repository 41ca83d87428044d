package io.grape.simulation.workload;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.internal.call.CatalogClient;
import io.grape.client.internal.call.CollectionBinding;
import io.grape.client.internal.gather.CoverageCheck;
import io.grape.client.internal.gather.QueryGather;
import io.grape.client.internal.gather.ReadScope;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.session.ClientCore;
import io.grape.client.internal.session.ReplyHandler;
import io.grape.client.internal.session.RequestSlot;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PayloadPath;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.VectorSpec;
import io.grape.model.strict.SourceRequest;
import io.grape.shards.ShardTable;
import io.grape.store.group.HostedGroups;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** One client's updates, reads and schema changes of the {@link Documents}, of which one is in flight at a time. */
final class DocumentWorkload {
    /** Reads and filters involve every group, which is too slow to simulate with more groups than this. */
    static final int MAX_GROUPS = 16;

    private static final String NAME = "documents";
    private static final long MAX_THINK_TIME_NS = 50_000_000;
    private static final VectorSpec OPTIONAL_VECTOR = VectorSpec.dense(2, Metric.DOT);
    private static final CollectionSchema SCHEMA = CollectionSchema.of(2, Metric.EUCLIDEAN)
            .withVector(Document.OPTIONAL_VECTOR, OPTIONAL_VECTOR)
            .withIndex(Document.ID, IndexType.INTEGER);
    private static final List<SchemaChange> SCHEMA_CHANGES = List.of(
            new SchemaChange.AddVector(Document.OPTIONAL_VECTOR, OPTIONAL_VECTOR),
            new SchemaChange.DropVector(Document.OPTIONAL_VECTOR),
            new SchemaChange.CreateIndex(PayloadPath.parse(Document.TAG), PayloadIndex.of(IndexType.KEYWORD)),
            new SchemaChange.CreateIndex(PayloadPath.parse(Document.SUM), PayloadIndex.of(IndexType.INTEGER)),
            new SchemaChange.DropIndex(PayloadPath.parse(Document.TAG)));

    private final ClientCore core;
    private final Documents documents;
    private final DocumentEditor editor;
    private final SplittableRandom random;
    private final long timeoutNs;
    private DocumentEditor.@Nullable Pending update;
    private boolean isAwaitingReply;
    private boolean hasCollection;
    private boolean hasFinalRead;
    private long nextRequestNs;

    DocumentWorkload(ClientCore core, long timeoutNs, Documents documents, SplittableRandom random) {
        this.core = core;
        this.documents = documents;
        this.random = random;
        this.timeoutNs = timeoutNs;
        var info = new CollectionInfo(
                new CollectionDefinition(Documents.COLLECTION_ID, NAME, List.of(), SCHEMA, 0), 0, 0, 0);
        var router = new RequestRouter(core, true, timeoutNs);
        var binding = new CollectionBinding(new CatalogClient(router), null, info);
        editor = new DocumentEditor(
                operations -> binding.update(router, List.copyOf(operations), SourceRequest.NONE), documents, random);
    }

    boolean hasCollection() {
        return hasCollection;
    }

    boolean isBusy() {
        return isAwaitingReply || update != null;
    }

    /** Records the outcome of a finished update. A callback of its future would swallow any violation. */
    void poll() {
        if (update != null && update.result().isDone()) {
            update.record().run();
            update = null;
        }
    }

    /** Sends a random request if one is due. */
    void sendIfDue(ShardTable table) {
        if (isBusy() || core.nanoTime() < nextRequestNs || table.groups().size() > MAX_GROUPS) {
            return;
        }
        nextRequestNs = core.nanoTime() + random.nextLong(MAX_THINK_TIME_NS);
        if (!hasCollection) {
            send(
                    true,
                    HostedGroups.METADATA,
                    expect(_ -> hasCollection = true),
                    buffer -> RequestWriter.create(buffer, NAME, SCHEMA));
            return;
        }
        List<DocumentHistory> active = documents.active();
        int roll = random.nextInt(100);
        if (roll < 6) {
            SchemaChange change = SCHEMA_CHANGES.get(random.nextInt(SCHEMA_CHANGES.size()));
            send(
                    true,
                    HostedGroups.METADATA,
                    expect(_ -> {}),
                    buffer -> RequestWriter.alter(buffer, Documents.COLLECTION_ID, change));
        } else if (roll < 33 || active.isEmpty()) {
            read(table, false);
        } else {
            update = editor.start(active);
        }
    }

    /** Reads all documents after the last write, and returns whether that has succeeded. Call repeatedly. */
    boolean tryFinalRead(ShardTable table) {
        boolean isDone = hasFinalRead || documents.all().isEmpty();
        if (!isDone && !isBusy()) {
            read(table, true);
        }
        return isDone;
    }

    private void read(ShardTable table, boolean isFinal) {
        long minSum = documents
                .all()
                .get(random.nextInt(documents.all().size()))
                .latest()
                .sum();
        DocumentRead read = new DocumentRead(documents, editor.randomTag(), minSum, random.nextBoolean());
        int[] groups = IntStream.range(0, table.shardCount())
                .map(table::groupOf)
                .distinct()
                .toArray();
        ReplyHandler handler = expect(frames -> {
            read.check(frames);
            hasFinalRead = isFinal;
        });
        CoverageCheck coverage = new CoverageCheck().reset(table, ReadScope.ALL, new BitSet(), true);
        QueryGather gather = new QueryGather(handler, groups.length, coverage);
        for (int part = 0; part < groups.length; part++) {
            send(false, groups[part], gather.part(part), read::encode);
        }
    }

    private void send(boolean isWrite, int groupId, ReplyHandler handler, ToIntFunction<MutableDirectBuffer> encoder) {
        RequestSlot slot = core.acquire(0);
        int target = isWrite ? RequestSlot.LEADER : RequestSlot.BEST_REPLICA;
        core.submit(slot, encoder.applyAsInt(slot.buffer()), isWrite, target, groupId, handler, timeoutNs);
    }

    private ReplyHandler expect(Consumer<DirectBuffer> onSuccess) {
        isAwaitingReply = true;
        return new ReplyHandler() {
            @Override
            public void onReply(int templateId, DirectBuffer buffer, int offset, int length) {
                isAwaitingReply = false;
                onSuccess.accept(new UnsafeBuffer(buffer, offset, length));
            }

            @Override
            public void onError(GrapeException error) {
                isAwaitingReply = false;
                // Another client has created the collection and changed its schema.
                hasCollection |= error.code() == ErrorCode.COLLECTION_EXISTS;
                if (error.code() == ErrorCode.NOT_OWNER) {
                    core.requestRoutes();
                }
            }

            @Override
            public boolean handlesRerouting() {
                return true;
            }
        };
    }
}
