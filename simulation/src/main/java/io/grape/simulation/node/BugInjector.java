package io.grape.simulation.node;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.Consistency;
import io.grape.codecs.sbe.DropCollectionEncoder;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.LinkReportEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.ReadIndexResponseEncoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.model.log.LogDecoder;
import io.grape.model.log.UpdateBatches;
import io.grape.model.update.Update;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionRegistry;
import io.grape.shards.ShardTable;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.transport.ClientEgress;
import io.grape.transport.MessageHandler;
import io.grape.transport.NodeStreams;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Intercepts a node's ingress to inject the defects that affect requests before they reach the log.
 */
final class BugInjector implements NodeStreams {
    private static final int BODY_OFFSET = MessageHeaderDecoder.ENCODED_LENGTH;

    private final NodeStreams streams;
    private final Defect defect;
    private final SessionRegistry registry;
    private final HostedGroups groups;
    private final EpochClock wallClock;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    BugInjector(
            NodeStreams streams, Defect defect, SessionRegistry registry, HostedGroups groups, EpochClock wallClock) {
        this.streams = streams;
        this.defect = defect;
        this.registry = registry;
        this.groups = groups;
        this.wallClock = wallClock;
    }

    @Override
    public int pollRaft(MessageHandler handler, int limit) {
        return streams.pollRaft(
                (buffer, offset, length, stream) -> {
                    if (defect == Defect.FOLLOWER_IGNORES_READ_INDEX
                            && header.wrap(buffer, offset).templateId() == ReadIndexResponseEncoder.TEMPLATE_ID) {
                        var message = new UnsafeBuffer(buffer, offset, length);
                        int field = BODY_OFFSET + ReadIndexResponseEncoder.readIndexEncodingOffset();
                        long readIndex = message.getLong(field, ByteOrder.LITTLE_ENDIAN);
                        message.putLong(field, Math.min(readIndex, 0), ByteOrder.LITTLE_ENDIAN);
                    }
                    if (header.wrap(buffer, offset).templateId() == LinkReportEncoder.TEMPLATE_ID) {
                        alterReport(new LinkReportEncoder().wrap(new UnsafeBuffer(buffer), offset + BODY_OFFSET));
                    }
                    return handler.onMessage(buffer, offset, length, stream);
                },
                limit);
    }

    /** Makes each peer seem to have this node's clock, or to be slower than this node. */
    private void alterReport(LinkReportEncoder report) {
        if (defect == Defect.OWN_CLOCK_DECIDES) {
            report.wallClockMs(wallClock.time());
        } else if (defect == Defect.SLOW_LEADER_STAYS) {
            report.waitNs(Long.MAX_VALUE);
        }
    }

    @Override
    public int pollIngress(MessageHandler handler, int limit) {
        return streams.pollIngress(
                (buffer, offset, length, stream) -> {
                    UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
                    copy.putBytes(0, buffer, offset, length);
                    downgradeConsistency(copy);
                    if (header.templateId() == UpdateDecoder.TEMPLATE_ID) {
                        alterUpdate(copy);
                    }
                    if (defect == Defect.DROP_IGNORES_RETENTION
                            && header.templateId() == DropCollectionEncoder.TEMPLATE_ID) {
                        new DropCollectionEncoder().wrap(copy, BODY_OFFSET).isPermanent(BooleanType.TRUE);
                    }
                    boolean isConsumed = handler.onMessage(copy, 0, copy.capacity(), stream);
                    replyBeforeCommit(copy);
                    return isConsumed;
                },
                limit);
    }

    private void downgradeConsistency(UnsafeBuffer message) {
        int template = header.wrap(message, 0).templateId();
        if (defect != Defect.STALE_READS) {
            return;
        }
        byte local = (byte) Consistency.LOCAL.value();
        if (template == GetDecoder.TEMPLATE_ID) {
            message.putByte(BODY_OFFSET + GetDecoder.consistencyEncodingOffset(), local);
        } else if (template == SearchDecoder.TEMPLATE_ID) {
            message.putByte(BODY_OFFSET + SearchDecoder.consistencyEncodingOffset(), local);
        }
    }

    /** All replicas apply the altered update once, so only the clients can notice these defects. */
    private void alterUpdate(UnsafeBuffer message) {
        UpdateDecoder update = new UpdateDecoder().wrapAndApplyHeader(message, 0, header);
        byte[] shards = new byte[update.shardsLength()];
        update.getShards(shards, 0, shards.length);
        byte[] operations = new byte[update.operationsLength()];
        update.getOperations(operations, 0, operations.length);
        ExpandableArrayBuffer out = new ExpandableArrayBuffer();
        out.putBytes(0, message, 0, message.capacity());
        UpdateEncoder altered = new UpdateEncoder().wrap(out, BODY_OFFSET);
        if (defect == Defect.UPDATE_REPEATED_BY_NEW_LEADER) {
            altered.clientId(update.clientId() << Integer.SIZE | groups.nodeId());
        } else if (defect == Defect.UPDATE_IGNORES_SHARDS) {
            ShardTable table = groups.router().table();
            BitSet widened = BitSet.valueOf(shards);
            IntStream.range(0, table.shardCount())
                    .filter(shard -> table.groupOf(shard) == update.groupId())
                    .forEach(widened::set);
            shards = widened.toByteArray();
        } else if (defect == Defect.UPDATE_CUT_SHORT && update.sequence() % 4 == 0) {
            List<Update> all = LogDecoder.updates(operations);
            if (all.size() == 2) {
                operations = UpdateBatches.encode(List.of(all.getFirst()));
            }
        } else if (defect == Defect.RESEND_LOSES_INCREMENT && update.tableEpoch() == 0) {
            operations = UpdateBatches.encode(LogDecoder.updates(operations).stream()
                    .filter(operation -> !(operation instanceof Update.Increment))
                    .toList());
        }
        altered.putShards(shards, 0, shards.length)
                .putOperations(operations, 0, operations.length)
                .putCandidates(new byte[0], 0, 0);
        message.wrap(out, 0, altered.limit());
    }

    private void replyBeforeCommit(DirectBuffer message) {
        boolean isWrite = header.wrap(message, 0).templateId() == UpsertDecoder.TEMPLATE_ID;
        if (defect != Defect.REPLY_BEFORE_COMMIT || !isWrite) {
            return;
        }
        int groupId = message.getInt(BODY_OFFSET + UpsertDecoder.groupIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
        HostedGroup group = groups.get(groupId);
        if (group != null && group.status().isLeader()) {
            long sessionId = message.getLong(BODY_OFFSET, ByteOrder.LITTLE_ENDIAN);
            long correlationId = message.getLong(BODY_OFFSET + Long.BYTES, ByteOrder.LITTLE_ENDIAN);
            new ReplyPublisher(registry, groupId, () -> 0)
                    .written(sessionId, correlationId, group.status().lastIndex() + 1, 1, false);
        }
    }

    @Override
    public int doSendWork() {
        return streams.doSendWork();
    }

    @Override
    public ClientEgress openEgress(boolean isAuthenticated) {
        return streams.openEgress(isAuthenticated);
    }
}
