package io.grape.server.ingress;

import io.grape.cluster.Proposer;
import io.grape.cluster.monitor.ClusterClock;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.GroupMigrationCommandDecoder;
import io.grape.codecs.sbe.MarkTimeEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SetCatalogDecoder;
import io.grape.platform.HotPath;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.nio.ByteOrder;
import java.util.function.BiPredicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Gives a time to every entry that changes what a data group can read, for history and expiry. A write of points carries it in place of its
 * table epoch, which costs nothing. A command has no such field, so a {@code MarkTime} precedes it.
 *
 * <p>Confined to the ingress thread, which orders all proposals.
 */
final class EntryClock {
    private static final int MARK_BYTES = MessageHeaderEncoder.ENCODED_LENGTH + MarkTimeEncoder.BLOCK_LENGTH;

    private final HostedGroups groups;
    private final EpochClock majorityClock;
    private final EpochClock localClock;
    private final UnsafeBuffer frame = new UnsafeBuffer();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    /** @param majorityClock returns 0 shortly after a start, when the local clock stands in */
    EntryClock(HostedGroups groups, EpochClock majorityClock, EpochClock localClock) {
        this.groups = groups;
        this.majorityClock = majorityClock;
        this.localClock = localClock;
    }

    @HotPath
    private long nowMs() {
        long nowMs = majorityClock.time();
        return nowMs == ClusterClock.UNKNOWN ? localClock.time() : nowMs;
    }

    /** Either version shows that every member knows these entries. A new group has its first collections before its own version. */
    @HotPath
    private boolean isActive(HostedGroup group) {
        return Math.max(
                        group.state().featureVersion(),
                        groups.metadata().state().featureVersion())
                >= FeatureVersion.V6;
    }

    /** Sets the time of a write that is about to be proposed. Only this thread has the frame, so it need not be copied. */
    @HotPath
    void stamp(RequestView write, HostedGroup group) {
        if (write.has(RequestField.TABLE_EPOCH) && isActive(group)) {
            frame.wrap(write.buffer());
            frame.putLong(
                    write.offset() + write.operation().offsetOf(RequestField.TABLE_EPOCH),
                    nowMs(),
                    ByteOrder.LITTLE_ENDIAN);
        }
    }

    /** Returns a proposer that marks the time before each change of a data group's catalog or shards. */
    Proposer marking(Proposer proposer) {
        return (groupId, command, length) -> {
            int templateId = header.wrap(command, 0).templateId();
            HostedGroup group = groups.get(groupId);
            boolean needsMark = (templateId == SetCatalogDecoder.TEMPLATE_ID
                            || templateId == GroupMigrationCommandDecoder.TEMPLATE_ID)
                    && group != null
                    && isActive(group);
            return (!needsMark || proposer.offer(groupId, newMark(groupId), MARK_BYTES))
                    && proposer.offer(groupId, command, length);
        };
    }

    private DirectBuffer newMark(int groupId) {
        UnsafeBuffer mark = new UnsafeBuffer(new byte[MARK_BYTES]);
        new MarkTimeEncoder()
                .wrapAndApplyHeader(mark, 0, new MessageHeaderEncoder())
                .sessionId(Ingress.NO_SESSION)
                .timeMs(nowMs())
                .groupId(groupId);
        return mark;
    }

    /** Returns the handler that proposes a client's {@code MarkTime}, to which the state machine replies. */
    InlineHandler newHandler(BiPredicate<RequestView, HostedGroup> proposals) {
        return (request, group) -> {
            if (request.length() != MARK_BYTES) {
                return ErrorCode.MALFORMED_MESSAGE;
            }
            if (!group.status().isLeader()) {
                return ErrorCode.NOT_LEADER;
            }
            new MarkTimeEncoder()
                    .wrap(request.detach(), MessageHeaderEncoder.ENCODED_LENGTH)
                    .timeMs(nowMs());
            return proposals.test(request, group) ? ErrorCode.OK : ErrorCode.BACK_PRESSURE;
        };
    }
}
