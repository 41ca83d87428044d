package io.grape.simulation.node;

import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.NodeEndpointDecoder;
import io.grape.raft.pipeline.PeerSender;
import io.grape.server.EndpointAnnouncer;
import io.grape.simulation.world.VirtualNetwork;
import io.grape.transport.ClientEgress;
import io.grape.transport.MessageHandler;
import io.grape.transport.NodeStreams;
import io.grape.transport.SendOutcome;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A process's transport on the virtual network: inbound queues for Raft and client messages, and outbound streams to
 * peers and clients.
 */
public final class SimStreams implements NodeStreams, PeerSender {
    /** Channel for Raft messages between nodes. */
    public static final int RAFT = 1;

    /** Channel for client requests. */
    public static final int INGRESS = 2;

    /** Channel for responses to clients. */
    public static final int EGRESS = 3;

    private record Packet(int from, UnsafeBuffer bytes) {}

    private final VirtualNetwork network;
    private final int nodeId;
    private final ArrayDeque<Packet> raft = new ArrayDeque<>();
    private final ArrayDeque<Packet> ingress = new ArrayDeque<>();
    private final ArrayDeque<Packet> endpoints = new ArrayDeque<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private int sender;

    SimStreams(VirtualNetwork network, int nodeId) {
        this.network = network;
        this.nodeId = nodeId;
    }

    void onPacket(int from, int channel, byte[] bytes) {
        Packet packet = new Packet(from, new UnsafeBuffer(bytes));
        if (channel != RAFT) {
            ingress.add(packet);
        } else if (header.wrap(packet.bytes(), 0).templateId() == NodeEndpointDecoder.TEMPLATE_ID) {
            endpoints.add(packet);
        } else {
            raft.add(packet);
        }
    }

    @Override
    public long portUnreachableCount(int peer) {
        return network.reportsUnreachablePorts() ? network.portUnreachableCount(nodeId, peer) : UNKNOWN;
    }

    @Override
    public boolean send(int peer, DirectBuffer buffer, int offset, int length) {
        network.send(nodeId, peer, RAFT, buffer, offset, length);
        return true;
    }

    @Override
    public int pollRaft(MessageHandler handler, int limit) {
        return poll(raft, handler, limit);
    }

    /** Sends a message to the node at an endpoint. */
    void sendTo(String endpoint, DirectBuffer message, int length) {
        send(NodeSettings.nodeAt(endpoint), message, 0, length);
    }

    /** Delivers the messages about endpoints, which a real node receives on its bulk stream. */
    void pollEndpoints(EndpointAnnouncer announcer) {
        while (!endpoints.isEmpty()) {
            announcer.onMessage(endpoints.removeFirst().bytes(), 0);
        }
    }

    @Override
    public int pollIngress(MessageHandler handler, int limit) {
        return poll(ingress, handler, limit);
    }

    private int poll(ArrayDeque<Packet> queue, MessageHandler handler, int limit) {
        int count = 0;
        while (count < limit && !queue.isEmpty()) {
            Packet packet = queue.getFirst();
            sender = packet.from();
            if (!handler.onMessage(packet.bytes(), 0, packet.bytes().capacity(), 0)) {
                break;
            }
            queue.removeFirst();
            count++;
        }
        return count;
    }

    @Override
    public int doSendWork() {
        return 0;
    }

    @Override
    public ClientEgress openEgress(boolean isAuthenticated) {
        return new Egress(sender);
    }

    /** The response stream to one client. It is disconnected permanently when the link is reset. */
    private final class Egress implements ClientEgress {
        private final int client;
        private final int stream;
        private boolean closed;

        private Egress(int client) {
            this.client = client;
            this.stream = network.stream(nodeId, client);
        }

        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            if (closed) {
                return SendOutcome.CLOSED;
            }
            if (!isConnected()) {
                return SendOutcome.NOT_CONNECTED;
            }
            network.send(nodeId, client, EGRESS, buffer, offset, length);
            return SendOutcome.SENT;
        }

        @Override
        public boolean isRequestSource() {
            return sender == client;
        }

        @Override
        public boolean isConnected() {
            return !network.isCut(nodeId, client) && network.stream(nodeId, client) == stream;
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
