package io.grape.server;

import io.grape.codecs.FrameCheck;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ImportChunkDecoder;
import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.NodeAddressesDecoder;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.PeerSender;
import io.grape.transport.MessageHandler;
import io.grape.transport.NodeTransport;
import io.grape.transport.Peer;
import io.grape.transport.SendOutcome;
import java.nio.ByteOrder;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Sends messages to peers and polls the bulk stream. Snapshot and shard chunks use the bulk stream so that they
 * cannot delay heartbeats.
 *
 * <p>Confined to the pipeline thread.
 */
public final class PeerLink implements PeerSender, Agent {
    /** Fragments polled per duty cycle (two 256 KiB chunks), which bounds the delay to log entries. */
    private static final int BULK_LIMIT = 256;

    private final NodeTransport transport;
    private final int maxLength;
    private final AddressBook addresses;
    private final NanoClock clock;
    private List<Peer> known = List.of();
    private Chunks chunks = (message, offset, length) -> true;
    private final MessageHandler onBulk = this::onBulk;

    /** @param maxLength maximum length of an inbound chunk in bytes */
    public PeerLink(NodeTransport transport, int maxLength, AddressBook addresses, NanoClock clock) {
        this.transport = transport;
        this.maxLength = maxLength;
        this.addresses = addresses;
        this.clock = clock;
    }

    @Override
    @HotPath
    public boolean send(int nodeId, DirectBuffer message, int offset, int length) {
        int template =
                message.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
                        & 0xFFFF;
        SendOutcome outcome = isBulk(template)
                ? transport.sendBulkToPeer(nodeId, message, offset, length)
                : transport.sendToPeer(nodeId, message, offset, length);
        return outcome == SendOutcome.SENT;
    }

    @Override
    @HotPath
    public void flush() {
        transport.doSendWork();
    }

    @Override
    @HotPath
    public long refusals(int nodeId) {
        return transport.refusals(nodeId);
    }

    @Override
    @HotPath
    public long backlogBytes(int nodeId) {
        return transport.backlogBytes(nodeId);
    }

    @Override
    @HotPath
    public int doWork() {
        List<Peer> wanted = addresses.peers();
        if (!wanted.equals(known)) {
            follow(wanted);
        }
        return addresses.ask(this, clock.nanoTime()) + transport.pollBulk(onBulk, BULK_LIMIT);
    }

    /** Peers are only ever added, so that a removed node can still be notified of its removal. */
    private void follow(List<Peer> wanted) {
        for (Peer peer : wanted) {
            if (!known.contains(peer)) {
                transport.addPeer(peer);
            }
        }
        known = wanted;
    }

    @HotPath
    private boolean onBulk(DirectBuffer message, int offset, int length, int aeronSessionId) {
        if (FrameCheck.check(message, offset, length) != ErrorCode.OK || length > maxLength) {
            return true;
        }
        int template =
                message.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
                        & 0xFFFF;
        if (template == NodeAddressesDecoder.TEMPLATE_ID) {
            addresses.heard(this, message, offset);
            return true;
        }
        return chunks.onChunk(message, offset, length);
    }

    @HotPath
    private static boolean isBulk(int template) {
        return template == InstallSnapshotDecoder.TEMPLATE_ID
                || template == ImportChunkDecoder.TEMPLATE_ID
                || template == NodeAddressesDecoder.TEMPLATE_ID;
    }

    /** Sets the handler for inbound chunks. Chunks that arrive earlier are dropped, and the sender retransmits them. */
    public void chunksGoTo(Chunks target) {
        chunks = target;
    }

    /** Receives shard and snapshot chunks. */
    @FunctionalInterface
    public interface Chunks {
        /** See {@link io.grape.server.ingress.InboundAgent#onChunk}. */
        boolean onChunk(DirectBuffer message, int offset, int length);
    }

    @Override
    public String roleName() {
        return "bulk";
    }
}
