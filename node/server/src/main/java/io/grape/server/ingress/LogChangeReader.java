package io.grape.server.ingress;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ChangesReplyEncoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ExpirePointsDecoder;
import io.grape.codecs.sbe.GroupMigrationCommandDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ReadChangesDecoder;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
import io.grape.common.security.Principal;
import io.grape.model.PointId;
import io.grape.model.log.LogDecoder;
import io.grape.model.log.UpdateBatches;
import io.grape.model.update.Update;
import io.grape.raft.journal.GroupLog;
import io.grape.server.session.ReplyPublisher;
import io.grape.store.apply.Candidates;
import io.grape.store.apply.VersionHistory;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.deduplication.AppliedEffects;
import io.grape.store.expiry.ExpiryBatch;
import io.grape.store.group.HostedGroup;
import io.grape.store.ownership.ListedPoints;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Rejections;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Serves a group's change feed from the journal. The feed consists of the applied entries that modified state.
 *
 * <p>Runs on the thread that owns and compacts the log, so an entry cannot be removed while it is being copied. The
 * work per request is bounded by {@link #MAX_PAGE_BYTES} and {@link #MAX_ENTRIES}. The writer's session id, client id
 * and sequence number are zeroed in each frame.
 */
public final class LogChangeReader {
    static final int MAX_PAGE_BYTES = 64 * 1024;
    static final int MAX_ENTRIES = 4096;

    /** Bounds the work of a request on writes that are outside the caller's scope. */
    private static final int MAX_OMITTED_BYTES = 1 << 20;

    private static final int IDENTITY_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH;
    /** Covers sessionId, correlationId, clientId, sequence and acknowledgedThrough. */
    private static final int IDENTITY_LENGTH = UpsertEncoder.acknowledgedThroughEncodingOffset() + Long.BYTES;

    private final GroupLog log;
    private final HostedGroup group;
    private final AppliedEffects effects;
    private final Page page;
    private final ReadChangesDecoder decoder = new ReadChangesDecoder();

    /** Scratch buffers for one response. Shared by all groups of a journal, which are read by the same thread. */
    public static final class Page {
        private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer(4096);
        private final ExpandableArrayBuffer frames = new ExpandableArrayBuffer(4096);
        private final long[] indices = new long[MAX_ENTRIES + OwnedShards.MAX_COMMANDS_PER_ENTRY];
        private final int[] lengths = new int[MAX_ENTRIES + OwnedShards.MAX_COMMANDS_PER_ENTRY];
        private final MessageHeaderDecoder frameHeader = new MessageHeaderDecoder();
        private final GroupMigrationCommandDecoder command = new GroupMigrationCommandDecoder();
        private final MessageHeaderEncoder header = new MessageHeaderEncoder();
        private final ChangesReplyEncoder changes = new ChangesReplyEncoder();
        private final RequestView write = new RequestView();
        private int count;
        private int bytes;

        /** Returns false for migration commands, which do not originate from a client. */
        private boolean isClientRequest(int offset) {
            return frameHeader.wrap(frames, offset).templateId() != GroupMigrationCommandDecoder.TEMPLATE_ID;
        }

        /** Adds one change for a client request, or one per moved shard for a migration entry. */
        private void add(long index, int length, Set<Integer> movedShards) {
            if (isClientRequest(bytes)) {
                addChange(index, bytes, length);
                return;
            }
            Set<Integer> remainingShards = new HashSet<>(movedShards);
            int end = bytes + length;
            for (int offset = bytes; offset < end; ) {
                int shard =
                        command.wrapAndApplyHeader(frames, offset, frameHeader).shard();
                int commandLength = MessageHeaderDecoder.ENCODED_LENGTH + frameHeader.blockLength();
                // Skip duplicate commands for shards that had already moved.
                if (remainingShards.remove(shard)) {
                    addChange(index, offset, commandLength);
                }
                offset += commandLength;
            }
        }

        private void addChange(long index, int offset, int length) {
            if (offset != bytes) {
                frames.putBytes(bytes, frames, offset, length);
            }
            indices[count] = index;
            lengths[count] = length;
            bytes += length;
            count++;
        }
    }

    /**
     * @param log the group's log; {@link #read} must be called on its owning thread
     * @param group tells which entries modified its state and which versions they assigned
     * @param page scratch buffers shared by the journal's groups
     */
    public LogChangeReader(GroupLog log, HostedGroup group, Page page) {
        this.log = log;
        this.group = group;
        this.effects = group.state().effects();
        this.page = page;
    }

    /** Handles a request. Returns {@code OK} if a response was sent; otherwise the error, which the caller sends. */
    public ErrorCode read(RequestView request, ReplyPublisher replies) {
        long fromIndex = request.decode(decoder).fromIndex();
        long applied = group.appliedIndex().getAsLong();
        if (fromIndex < 1) {
            return Rejections.fieldTooSmall(request, "fromIndex", fromIndex, 1);
        }
        if (decoder.maxBytes() < 0) {
            return Rejections.fieldTooSmall(request, "maxBytes", decoder.maxBytes(), 0);
        }
        if (fromIndex > applied + 1) {
            return request.reject(
                    ErrorCode.POSITION_NOT_REACHED,
                    "index " + fromIndex + " was requested, but this replica of group " + log.groupId()
                            + " has applied only " + applied + "; retry or start from an earlier index");
        }
        long firstIndex = Math.max(log.firstIndex(), effects.firstAvailableIndex(applied));
        if (fromIndex <= applied && fromIndex < firstIndex) {
            return request.reject(
                    ErrorCode.COMPACTED,
                    ErrorDetails.NONE.withValues(firstIndex, fromIndex),
                    "index " + fromIndex + " of group " + log.groupId() + " has been compacted, and the feed starts at "
                            + firstIndex + "; read the points again and resume from the position in that response");
        }
        long next = collect(
                replies.principal(request.sessionId()),
                fromIndex,
                applied,
                Math.min(decoder.maxBytes(), MAX_PAGE_BYTES));
        ChangesReplyEncoder.ChangesEncoder changesEncoder = page.changes
                .wrapAndApplyHeader(page.reply, 0, page.header)
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(log.groupId())
                .index(applied)
                .nextIndex(next)
                .changesCount(page.count);
        for (int i = 0; i < page.count; i++) {
            changesEncoder.next().index(page.indices[i]).length(page.lengths[i]);
        }
        page.changes.putFrames(page.frames, 0, page.bytes);
        replies.send(
                request.sessionId(), page.reply, MessageHeaderEncoder.ENCODED_LENGTH + page.changes.encodedLength());
        return ErrorCode.OK;
    }

    /** Fills the page and returns the index at which the next read should start. */
    private long collect(Principal caller, long fromIndex, long applied, int maxBytes) {
        page.count = 0;
        page.bytes = 0;
        long omittedBytes = 0;
        long end = Math.min(applied, fromIndex + MAX_ENTRIES - 1);
        for (long index = fromIndex; index <= end; index++) {
            if (!log.verify(index)) {
                // The entry is about to be compacted, which a later request reports.
                return index;
            }
            if (log.entryTypeAt(index) == EntryType.COMMAND.value() && effects.hadEffect(index)) {
                int length = log.payloadLengthAt(index);
                if (page.count > 0 && (page.bytes + length > maxBytes || page.count >= MAX_ENTRIES)) {
                    return index;
                }
                log.copyPayload(index, page.frames, page.bytes);
                if (page.frameHeader.wrap(page.frames, page.bytes).templateId() == ExpirePointsDecoder.TEMPLATE_ID) {
                    length = presentExpiryAsUpdate(index);
                    if (page.count > 0 && page.bytes + length > maxBytes) {
                        return index;
                    }
                }
                if (page.isClientRequest(page.bytes)) {
                    if (caller.isScoped() && !isInScope(caller, length)) {
                        omittedBytes += length;
                        if (omittedBytes > MAX_OMITTED_BYTES) {
                            return index + 1;
                        }
                        continue;
                    }
                    page.frames.setMemory(page.bytes + IDENTITY_OFFSET, IDENTITY_LENGTH, (byte) 0);
                    putVersions(index, length);
                    length = prependExpiry(index, removeCandidates(length));
                }
                page.add(index, length, effects.migratedShards(index));
            }
        }
        return end + 1;
    }

    /** Returns whether the frame just copied belongs to an existing collection that the caller may access. */
    private boolean isInScope(Principal caller, int length) {
        CollectionDescriptor collection = page.write.tryWrap(page.frames, page.bytes, length)
                ? group.state().catalog().byIdIncludingDropped(page.write.collectionId())
                : null;
        return collection != null && collection.isAccessibleTo(caller);
    }

    /**
     * Replaces the {@code ExpirePoints} entry that was just copied with a delete of exactly the points that it removed.
     * Returns the new length.
     */
    private int presentExpiryAsUpdate(long index) {
        ExpiryBatch batch = ExpiryBatch.decode(page.frames, page.bytes).without(effects.skippedByExpiry(index));
        BitSet shards = new BitSet();
        for (ExpiryBatch.Expired point : batch.points()) {
            PointId id = point.storedId();
            shards.set(group.data().shards().shardOf(batch.collectionId(), id.high(), id.low()));
        }
        byte[] bits = shards.toByteArray();
        byte[] body = UpdateBatches.encode(ExpiryBatch.asDeletes(batch.points()));
        page.frames.setMemory(page.bytes + MessageHeaderEncoder.ENCODED_LENGTH, UpdateEncoder.BLOCK_LENGTH, (byte) 0);
        UpdateEncoder update = new UpdateEncoder()
                .wrapAndApplyHeader(page.frames, page.bytes, page.header)
                .groupId(log.groupId())
                .collectionId(batch.collectionId())
                .putShards(bits, 0, bits.length)
                .putOperations(body, 0, body.length)
                .putCandidates(new byte[0], 0, 0);
        return update.limit() - page.bytes;
    }

    /** If the frame just copied is an update, removes its candidates. Returns the new length. */
    private int removeCandidates(int length) {
        boolean isUpdate =
                page.write.tryWrap(page.frames, page.bytes, length) && page.write.operation() == Operation.UPDATE;
        return isUpdate ? Candidates.remove(page.write) : length;
    }

    /**
     * If the frame just copied is an update that treated expired points as absent, makes it delete them first, so that its
     * conditions hold in a copy as well. Returns the new length.
     */
    private int prependExpiry(long index, int length) {
        List<Update> operations = new ArrayList<>(effects.replacedExpired(index));
        if (operations.isEmpty()) {
            return length;
        }
        var update = new UpdateDecoder().wrapAndApplyHeader(page.frames, page.bytes, page.frameHeader);
        update.skipShards();
        var rewritten = new UpdateEncoder().wrap(page.frames, page.bytes + MessageHeaderEncoder.ENCODED_LENGTH);
        rewritten.limit(update.limit());
        var original = new UnsafeBuffer();
        update.wrapOperations(original);
        operations.addAll(LogDecoder.updates(original));

        byte[] body = UpdateBatches.encode(operations);
        return rewritten
                        .putOperations(body, 0, body.length)
                        .putCandidates(new byte[0], 0, 0)
                        .limit()
                - page.bytes;
    }

    /** If the frame just copied is an upsert, replaces each expected version with the version that was assigned. */
    private void putVersions(long index, int length) {
        if (!page.write.tryWrap(page.frames, page.bytes, length) || page.write.operation() != Operation.UPSERT) {
            return;
        }
        ListedPoints points = new ListedPoints().wrap(page.write);
        VersionHistory versions = group.data().versions();
        UpsertEncoder.PointsEncoder entries = new UpsertEncoder()
                .wrap(page.frames, page.bytes + MessageHeaderEncoder.ENCODED_LENGTH)
                .pointsCount(points.count());
        for (int i = 0; i < points.count(); i++) {
            entries.next()
                    .expectedVersion(
                            versions.versionAt(page.write.collectionId(), points.idHigh(i), points.idLow(i), index));
        }
    }
}
