package io.grape.raft.core.liveness;

import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.NodeHeartbeatDecoder;
import io.grape.codecs.sbe.NodeHeartbeatEncoder;
import io.grape.codecs.sbe.NodeHeartbeatReplyDecoder;
import io.grape.codecs.sbe.NodeHeartbeatReplyEncoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes a batch of heartbeats or responses as one frame per peer, or several if the frame size limit requires it.
 *
 * <p>Elements are written at the generated field offsets, because the SBE group encoder needs the element count in
 * advance.
 *
 * <p>Confined to the pipeline thread. Does not allocate after construction.
 */
public final class HeartbeatPublisher {
    /**
     * Maximum groups per frame. Limits a frame to about 16 KiB, or a dozen datagrams, to bound the cost of packet
     * loss.
     */
    public static final int MAX_GROUPS_PER_FRAME = 320;

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int HEARTBEATS_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH
            + NodeHeartbeatEncoder.BLOCK_LENGTH
            + NodeHeartbeatEncoder.GroupsEncoder.sbeHeaderSize();
    private static final int RESPONSES_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH
            + NodeHeartbeatReplyEncoder.BLOCK_LENGTH
            + NodeHeartbeatReplyEncoder.GroupsEncoder.sbeHeaderSize();
    private static final int HEARTBEAT_LENGTH = NodeHeartbeatEncoder.GroupsEncoder.sbeBlockLength();
    private static final int RESPONSE_LENGTH = NodeHeartbeatReplyEncoder.GroupsEncoder.sbeBlockLength();

    private final int nodeId;
    private final long incarnation;
    private final long storageId;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final NodeHeartbeatEncoder heartbeat = new NodeHeartbeatEncoder();
    private final NodeHeartbeatReplyEncoder reply = new NodeHeartbeatReplyEncoder();
    private final UnsafeBuffer buffer =
            new UnsafeBuffer(new byte[HEARTBEATS_OFFSET + HEARTBEAT_LENGTH * MAX_GROUPS_PER_FRAME]);
    private int groupCount;

    /**
     * Creates a publisher.
     *
     * @param nodeId local node id
     * @param incarnation local incarnation
     * @param storageId local storage id, or 0
     */
    public HeartbeatPublisher(int nodeId, long incarnation, long storageId) {
        this.nodeId = nodeId;
        this.incarnation = incarnation;
        this.storageId = storageId;
    }

    /**
     * Sends the heartbeats addressed to one peer.
     *
     * @param sendIfEmpty whether to send an empty frame as a node-level heartbeat if there are none
     * @return number of frames sent
     */
    @HotPath
    public int sendHeartbeats(HeartbeatBatch batch, int toNodeId, boolean sendIfEmpty, FrameSink sink) {
        int frames = 0;
        groupCount = 0;
        for (int i = 0; i < batch.count(); i++) {
            if (batch.nodeId(i) == toNodeId) {
                putHeartbeat(batch, i);
                if (groupCount == MAX_GROUPS_PER_FRAME) {
                    frames += flushHeartbeats(toNodeId, sink);
                }
            }
        }
        boolean needsFlush = groupCount > 0 || (sendIfEmpty && frames == 0);
        return needsFlush ? frames + flushHeartbeats(toNodeId, sink) : frames;
    }

    /** Like {@link #sendHeartbeats}, but sends responses. */
    @HotPath
    public int sendResponses(HeartbeatBatch batch, int toNodeId, boolean sendIfEmpty, FrameSink sink) {
        int frames = 0;
        groupCount = 0;
        for (int i = 0; i < batch.count(); i++) {
            if (batch.nodeId(i) == toNodeId) {
                putResponse(batch, i);
                if (groupCount == MAX_GROUPS_PER_FRAME) {
                    frames += flushResponses(toNodeId, sink);
                }
            }
        }
        boolean needsFlush = groupCount > 0 || (sendIfEmpty && frames == 0);
        return needsFlush ? frames + flushResponses(toNodeId, sink) : frames;
    }

    @HotPath
    private void putHeartbeat(HeartbeatBatch batch, int i) {
        int offset = HEARTBEATS_OFFSET + HEARTBEAT_LENGTH * groupCount++;
        buffer.putInt(offset + NodeHeartbeatDecoder.GroupsDecoder.groupIdEncodingOffset(), batch.groupId(i), ORDER);
        buffer.putLong(offset + NodeHeartbeatDecoder.GroupsDecoder.termEncodingOffset(), batch.term(i), ORDER);
        buffer.putLong(offset + NodeHeartbeatDecoder.GroupsDecoder.indexEncodingOffset(), batch.index(i), ORDER);
        buffer.putLong(
                offset + NodeHeartbeatDecoder.GroupsDecoder.indexTermEncodingOffset(), batch.indexTerm(i), ORDER);
        buffer.putLong(
                offset + NodeHeartbeatDecoder.GroupsDecoder.requestIdEncodingOffset(), batch.requestId(i), ORDER);
        buffer.putLong(offset + NodeHeartbeatDecoder.GroupsDecoder.readIdEncodingOffset(), batch.readId(i), ORDER);
        buffer.putByte(offset + NodeHeartbeatDecoder.GroupsDecoder.stateEncodingOffset(), (byte) batch.state(i));
    }

    @HotPath
    private void putResponse(HeartbeatBatch batch, int i) {
        int offset = RESPONSES_OFFSET + RESPONSE_LENGTH * groupCount++;
        buffer.putInt(
                offset + NodeHeartbeatReplyDecoder.GroupsDecoder.groupIdEncodingOffset(), batch.groupId(i), ORDER);
        buffer.putLong(offset + NodeHeartbeatReplyDecoder.GroupsDecoder.termEncodingOffset(), batch.term(i), ORDER);
        buffer.putLong(
                offset + NodeHeartbeatReplyDecoder.GroupsDecoder.requestIdEncodingOffset(), batch.requestId(i), ORDER);
        buffer.putLong(offset + NodeHeartbeatReplyDecoder.GroupsDecoder.readIdEncodingOffset(), batch.readId(i), ORDER);
        buffer.putByte(offset + NodeHeartbeatReplyDecoder.GroupsDecoder.stateEncodingOffset(), (byte) batch.state(i));
    }

    @HotPath
    private int flushHeartbeats(int toNodeId, FrameSink sink) {
        heartbeat
                .wrapAndApplyHeader(buffer, 0, header)
                .sourceNodeId(nodeId)
                .incarnation(incarnation)
                .storageId(storageId)
                .groupsCount(groupCount);
        sink.send(toNodeId, buffer, 0, HEARTBEATS_OFFSET + HEARTBEAT_LENGTH * groupCount);
        groupCount = 0;
        return 1;
    }

    @HotPath
    private int flushResponses(int toNodeId, FrameSink sink) {
        reply.wrapAndApplyHeader(buffer, 0, header)
                .sourceNodeId(nodeId)
                .incarnation(incarnation)
                .storageId(storageId)
                .groupsCount(groupCount);
        sink.send(toNodeId, buffer, 0, RESPONSES_OFFSET + RESPONSE_LENGTH * groupCount);
        groupCount = 0;
        return 1;
    }
}
