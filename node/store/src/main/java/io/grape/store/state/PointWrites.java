package io.grape.store.state;

import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.platform.HotPath;
import io.grape.store.request.UpsertView;
import org.agrona.DirectBuffer;

/**
 * Applies upserts and deletes: each batch as a whole, if it is new, the group owns its points, and they have the versions that it expects.
 *
 * <p>Thread: the apply agent's.
 */
final class PointWrites {
    private final ClientWrites writes;
    private final GroupCommands commands;
    private final Ownership ownership;
    private final ExpectedVersions expected;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final UpsertView upsert = new UpsertView();
    private final DeleteDecoder delete = new DeleteDecoder();

    PointWrites(ClientWrites writes, GroupCommands commands, ExpectedVersions expected) {
        this.writes = writes;
        this.commands = commands;
        this.ownership = new Ownership(commands);
        this.expected = expected;
    }

    @HotPath
    void upsert(long index, Catalog catalog, DirectBuffer payload, int offset) {
        upsert.wrap(payload, offset);
        UpsertDecoder fields = upsert.fields();
        ClientWindow window = writes.begin(
                index,
                fields.sessionId(),
                fields.correlationId(),
                fields.clientId(),
                fields.sequence(),
                fields.acknowledgedThrough(),
                fields.knownIndex());
        if (window == null) {
            return;
        }
        Collection collection = catalog.byId(fields.collectionId());
        if (collection == null) {
            writes.finishRefused(window, ErrorCode.UNKNOWN_COLLECTION);
            return;
        }
        if (collection.dimension() != upsert.dimension()) {
            writes.finishRefused(window, ErrorCode.DIMENSION_MISMATCH);
            return;
        }
        ErrorCode judged = ownership.judge(collection.id(), upsert);
        if (judged != ErrorCode.OK) {
            writes.finishDisowned(window, judged);
            return;
        }
        if (!expected.hold(collection, upsert)) {
            writes.finishMismatched(window, expected.point(), expected.version());
            return;
        }
        CollectionStore store = collection.store();
        int payloadOffset = upsert.payloadsOffset();
        int count = upsert.count();
        store.announce(count, payload, upsert.vectorOffset(0));
        for (int i = 0; i < count; i++) {
            int payloadLength = upsert.payloadLength(i);
            store.upsert(
                    upsert.idMost(i),
                    upsert.idLeast(i),
                    commands.versionOf(collection.id(), upsert.idMost(i), upsert.idLeast(i), index),
                    payload,
                    upsert.vectorOffset(i),
                    payload,
                    payloadOffset,
                    payloadLength);
            payloadOffset += payloadLength;
        }
        if (commands.watchesChanges()) {
            for (int i = 0; i < count; i++) {
                commands.changed(collection.id(), upsert.idMost(i), upsert.idLeast(i), index);
            }
        }
        writes.finish(window, count);
    }

    @HotPath
    void delete(long index, Catalog catalog, DirectBuffer payload, int offset) {
        delete.wrapAndApplyHeader(payload, offset, header);
        ClientWindow window = writes.begin(
                index,
                delete.sessionId(),
                delete.correlationId(),
                delete.clientId(),
                delete.sequence(),
                delete.acknowledgedThrough(),
                delete.knownIndex());
        if (window == null) {
            return;
        }
        Collection collection = catalog.byId(delete.collectionId());
        if (collection == null) {
            writes.finishRefused(window, ErrorCode.UNKNOWN_COLLECTION);
            return;
        }
        ErrorCode judged = ownership.judge(collection.id(), delete.points());
        if (judged != ErrorCode.OK) {
            writes.finishDisowned(window, judged);
            return;
        }
        delete.wrapAndApplyHeader(payload, offset, header);
        if (!expected.hold(collection, delete.points())) {
            writes.finishMismatched(window, expected.point(), expected.version());
            return;
        }
        delete.wrapAndApplyHeader(payload, offset, header);
        int removed = 0;
        boolean watched = commands.watchesChanges();
        DeleteDecoder.PointsDecoder points = delete.points();
        while (points.hasNext()) {
            PointIdDecoder id = points.next().id();
            if (watched) {
                commands.changed(collection.id(), id.most(), id.least(), index);
            }
            if (collection.store().delete(id.most(), id.least(), index)) {
                removed++;
            }
        }
        writes.finish(window, removed);
    }
}
