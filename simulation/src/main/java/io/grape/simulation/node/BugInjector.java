package io.grape.simulation.node;

import io.grape.codecs.sbe.Consistency;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionRegistry;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.transport.ClientEgress;
import io.grape.transport.MessageHandler;
import io.grape.transport.NodeStreams;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Intercepts a node's ingress to inject the {@link Defect#STALE_READS} and {@link Defect#REPLY_BEFORE_COMMIT}
 * defects.
 */
final class BugInjector implements NodeStreams {
    private static final int BODY_OFFSET = MessageHeaderDecoder.ENCODED_LENGTH;

    private final NodeStreams streams;
    private final Defect defect;
    private final SessionRegistry registry;
    private final HostedGroups groups;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    BugInjector(NodeStreams streams, Defect defect, SessionRegistry registry, HostedGroups groups) {
        this.streams = streams;
        this.defect = defect;
        this.registry = registry;
        this.groups = groups;
    }

    @Override
    public int pollRaft(MessageHandler handler, int limit) {
        return streams.pollRaft(handler, limit);
    }

    @Override
    public int pollIngress(MessageHandler handler, int limit) {
        return streams.pollIngress(
                (buffer, offset, length, stream) -> {
                    UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
                    copy.putBytes(0, buffer, offset, length);
                    downgradeConsistency(copy);
                    boolean isConsumed = handler.onMessage(copy, 0, length, stream);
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
            new ReplyPublisher(registry, groupId)
                    .written(sessionId, correlationId, group.status().lastIndex() + 1, 1, false);
        }
    }

    @Override
    public int doSendWork() {
        return streams.doSendWork();
    }

    @Override
    public ClientEgress openEgress(String channel, int streamId) {
        return streams.openEgress(channel, streamId);
    }
}
