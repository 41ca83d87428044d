package io.grape.client.internal.routing;

import io.grape.client.bulk.PointBatch;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.UpdateException;
import io.grape.client.collection.WriteResult;
import io.grape.client.internal.session.ReplyHandler;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.DeleteEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
import io.grape.codecs.sbe.WriteReplyEncoder;
import io.grape.model.PointId;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/** Turns a plain upsert or delete into a {@link Write}, if it exceeds a message or a migration has spread its points. */
final class PlainWrites {
    private static final int DELETED_POINT_BYTES = DeleteEncoder.PointsEncoder.sbeBlockLength();

    private PlainWrites() {}

    static Write upsert(CollectionInfo collection, PointBatch batch) {
        List<PointId> ids = IntStream.range(0, batch.size())
                .mapToObj(point -> new PointId(batch.idHigh(point), batch.id(point)))
                .toList();
        int fixedBytes = UpsertEncoder.PointsEncoder.sbeBlockLength() + batch.dimension() * Float.BYTES;
        Write divided = of(
                collection.id(),
                ids,
                point -> fixedBytes + batch.payloadLength(point),
                (request, positions) -> request.upsert(collection, batch, positions));
        Function<List<Integer>, Update> operationAt = positions -> Update.upsert(positions.stream()
                .map(point -> WholeBatch.pointAt(batch, point))
                .toList());
        return wholeIfRequired(collection, ids, batch.encodedLength(), batch::expectedVersion, operationAt, divided);
    }

    static Write delete(CollectionInfo collection, long[] ids, long @Nullable [] versions) {
        List<PointId> points = PointId.list(ids);
        Write divided = of(
                collection.id(),
                points,
                point -> DELETED_POINT_BYTES,
                (request, positions) -> request.delete(
                        collection, pick(ids, positions), versions == null ? null : pick(versions, positions)));
        IntToLongFunction versionAt = point -> versions == null ? PointBatch.ANY_VERSION : versions[point];
        Function<List<Integer>, Update> operationAt = positions -> Update.delete(
                new Selector.Ids(positions.stream().map(points::get).toList()));
        return wholeIfRequired(collection, points, deleteLength(ids.length), versionAt, operationAt, divided);
    }

    private static Write wholeIfRequired(
            CollectionInfo collection,
            List<PointId> ids,
            long bytes,
            IntToLongFunction versionAt,
            Function<List<Integer>, Update> operationAt,
            Write divided) {
        return splitter -> {
            // Encoded now in either case, because the caller may reuse its batch.
            List<Write.Part> parts = divided.split(splitter);
            if (!WholeBatch.isRequired(splitter, bytes)) {
                return parts;
            }
            List<Update> updates = WholeBatch.toUpdates(ids, versionAt, operationAt);
            return new WholeBatch(collection, ids, updates, parts).split(splitter);
        };
    }

    /** Returns an upper bound on the size of a delete message. */
    static long deleteLength(int points) {
        return Splitter.ENVELOPE_BYTES + (long) points * DELETED_POINT_BYTES;
    }

    /** Returns the points of a message, which need to be divided only by group. */
    static Write encoded(ClientRequest whole) {
        return splitter -> {
            RequestView view = whole.view();
            List<PointId> ids = IntStream.range(0, view.pointCount())
                    .mapToObj(point -> new PointId(view.idHigh(point), view.idLow(point)))
                    .toList();
            return encode(
                    splitter.router(),
                    splitter.byOwner(view.collectionId(), ids),
                    (request, positions) -> request.partOf(whole, positions));
        };
    }

    private static Write of(
            int collectionId,
            List<PointId> ids,
            IntUnaryOperator bytesAt,
            BiFunction<ClientRequest, int[], ClientRequest> encoder) {
        return splitter -> {
            RequestRouter router = splitter.router();
            return encode(router, splitter.byPoint(collectionId, ids, bytesAt, router.maxPoints()), encoder);
        };
    }

    private static List<Write.Part> encode(
            RequestRouter router,
            List<Splitter.Slice> slices,
            BiFunction<ClientRequest, int[], ClientRequest> encoder) {
        List<Write.Part> parts = new ArrayList<>();
        for (Splitter.Slice slice : slices) {
            ClientRequest request =
                    encoder.apply(router.request(), slice.positions().toIntArray());
            parts.add(new Write.Part(request.toGroup(slice.groupId()), slice.shards(), encoded(request)));
        }
        return parts;
    }

    private static long[] pick(long[] values, int[] positions) {
        return Arrays.stream(positions).mapToLong(position -> values[position]).toArray();
    }

    /** Sends a write, and reports its outcome on the polling thread as if it were one message. */
    @SuppressWarnings("FutureReturnValueIgnored") // The dependent stage only forwards the outcome.
    static void send(RequestRouter router, Write write, ReplyHandler handler) {
        CompletableFuture<WriteResult> outcome;
        try {
            outcome = new WriteCall(router, RequestView.ANY_NAME, handler::isCancelled).start(write);
        } catch (GrapeException invalid) {
            router.core().schedule(0, () -> handler.onError(invalid));
            return;
        }
        outcome.whenComplete((result, failure) -> router.core().schedule(0, () -> report(result, failure, handler)));
    }

    private static void report(WriteResult result, @Nullable Throwable failure, ReplyHandler handler) {
        if (failure instanceof UpdateException error) {
            reportParts(error.applied(), handler, () -> handler.onError(error));
        } else if (failure != null) {
            handler.onCancelled();
        } else {
            var reply = new WriteReplyEncoder()
                    .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder());
            reply.groupId(result.position().groupId()).index(result.position().index());
            reply.changed((int) result.changed())
                    .replaced((int) result.replaced())
                    .duplicate(BooleanType.FALSE);
            reportParts(
                    result, handler, () -> handler.onReply(reply.sbeTemplateId(), reply.buffer(), 0, reply.limit()));
        }
    }

    private static void reportParts(WriteResult applied, ReplyHandler handler, Runnable outcome) {
        try {
            applied.positions().forEach(position -> handler.onPart(position.groupId(), position.index()));
        } finally {
            outcome.run();
        }
    }
}
