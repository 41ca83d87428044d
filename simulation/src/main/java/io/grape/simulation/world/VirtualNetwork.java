package io.grape.simulation.world;

import java.util.PriorityQueue;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * A simulated network of unidirectional links, each with its own quality and a stream that can be reset.
 *
 * <p>A link delivers in order, except for packets randomly selected for reordering. A cut link drops both new and
 * in-flight packets. A reset drops in-flight packets and starts a new stream.
 */
public final class VirtualNetwork {
    private static final int PER_MILLE = 1000;

    /** Receives delivered packets. */
    @FunctionalInterface
    public interface Receiver {
        /**
         * Called for each delivered packet. The receiver may retain {@code bytes}.
         *
         * @param channel traffic type chosen by the sender
         */
        void onPacket(int from, int to, int channel, byte[] bytes);
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Packet(long deliveryNs, long ordinal, int from, int to, int channel, int stream, byte[] bytes)
            implements Comparable<Packet> {
        @Override
        public int compareTo(Packet other) {
            return deliveryNs != other.deliveryNs
                    ? Long.compare(deliveryNs, other.deliveryNs)
                    : Long.compare(ordinal, other.ordinal);
        }
    }

    /** Selects which dropped packets produce an ICMP "port unreachable" error at the sender. */
    public enum IcmpMode {
        /** No errors are reported, as when a firewall filters ICMP. */
        NEVER,
        /** Errors are reported for packets that reach a machine with no running process. */
        CLOSED_PORTS,
        /** Errors are also reported for cut links, as when a firewall rejects packets to a live process. */
        CLOSED_PORTS_AND_CUT_LINKS;

        /** Selects a mode: half of the seeds report closed ports, and half of those also report cut links. */
        public static IcmpMode ofSeed(long seed) {
            return switch (Math.floorMod(seed, 4)) {
                case 1 -> CLOSED_PORTS;
                case 3 -> CLOSED_PORTS_AND_CUT_LINKS;
                default -> NEVER;
            };
        }
    }

    private static final class Link {
        private long portUnreachableCount;
        private boolean isCut;
        private int stream;
        private long lastDeliveryNs;
        private @Nullable LinkQuality quality;
    }

    private final NanoClock clock;
    private final SplittableRandom random;
    private final PriorityQueue<Packet> inTransit = new PriorityQueue<>();
    private final Long2ObjectHashMap<Link> links = new Long2ObjectHashMap<>();
    private final CatalogLoss catalogLoss = new CatalogLoss();
    private final ChunkLoss chunkLoss = new ChunkLoss();
    private LinkQuality quality = LinkQuality.HEALTHY;
    private IcmpMode icmpMode = IcmpMode.NEVER;
    private long nextOrdinal;
    private long packetsSent;
    private long packetsDelivered;

    /**
     * Creates a network.
     *
     * @param clock the global simulation clock
     * @param random decides the delay, loss, duplication and reordering of each packet
     */
    public VirtualNetwork(NanoClock clock, SplittableRandom random) {
        this.clock = clock;
        this.random = random;
    }

    private Link link(int from, int to) {
        long key = ((long) from << 32) | to;
        Link link = links.get(key);
        if (link == null) {
            link = new Link();
            links.put(key, link);
        }
        return link;
    }

    /** Sets the default link quality. */
    public void quality(LinkQuality newQuality) {
        quality = newQuality;
    }

    /** Overrides the quality of one link; null restores the default. */
    public void quality(int from, int to, @Nullable LinkQuality newQuality) {
        link(from, to).quality = newQuality;
    }

    /** Sets which dropped packets are reported to their sender. */
    public void icmpMode(IcmpMode mode) {
        icmpMode = mode;
    }

    /** Returns whether senders can receive "port unreachable" errors. */
    public boolean reportsUnreachablePorts() {
        return icmpMode != IcmpMode.NEVER;
    }

    /** Records a packet sent to a stopped process. The sender gets an error only if the reverse link is up. */
    public void onClosedPort(int from, int to) {
        if (reportsUnreachablePorts() && !isCut(to, from)) {
            link(from, to).portUnreachableCount++;
        }
    }

    /** Returns the number of "port unreachable" errors on a link. */
    public long portUnreachableCount(int from, int to) {
        return link(from, to).portUnreachableCount;
    }

    /** Cuts or restores a link. */
    public void cut(int from, int to, boolean isCut) {
        link(from, to).isCut = isCut;
    }

    /** Returns whether a link is cut. */
    public boolean isCut(int from, int to) {
        return link(from, to).isCut;
    }

    /** Drops a link's in-flight packets and starts a new stream. */
    public void reset(int from, int to) {
        link(from, to).stream++;
    }

    /** Returns a link's stream number. A change indicates that packets may have been lost. */
    public int stream(int from, int to) {
        return link(from, to).stream;
    }

    /** Restores all cut links. */
    public void restoreLinks() {
        links.values().forEach(link -> link.isCut = false);
    }

    /** Returns the loss model for migration chunks, which is independent of link quality. */
    public ChunkLoss chunkLoss() {
        return chunkLoss;
    }

    /** Returns the selection of the catalog entries that data groups discard. */
    public CatalogLoss catalogLoss() {
        return catalogLoss;
    }

    /** Restores all links and resets their quality to {@link LinkQuality#HEALTHY}. */
    public void heal() {
        restoreLinks();
        quality = LinkQuality.HEALTHY;
        links.values().forEach(link -> link.quality = null);
    }

    /** Sends a copy of the bytes. */
    public void send(int from, int to, int channel, DirectBuffer buffer, int offset, int length) {
        packetsSent++;
        Link link = link(from, to);
        LinkQuality current = link.quality == null ? quality : link.quality;
        if (link.isCut && icmpMode == IcmpMode.CLOSED_PORTS_AND_CUT_LINKS) {
            link.portUnreachableCount++;
        }
        if (link.isCut || chance(current.lostPerMille())) {
            return;
        }
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        int copies = chance(current.duplicatedPerMille()) ? 2 : 1;
        for (int i = 0; i < copies; i++) {
            long deliveryNs = clock.nanoTime() + delayNs(current);
            if (!chance(current.reorderedPerMille())) {
                deliveryNs = Math.max(deliveryNs, link.lastDeliveryNs);
                link.lastDeliveryNs = deliveryNs;
            }
            inTransit.add(new Packet(deliveryNs, nextOrdinal++, from, to, channel, link.stream, bytes));
        }
    }

    private long delayNs(LinkQuality current) {
        return current.minDelayNs() + random.nextLong(current.maxDelayNs() - current.minDelayNs() + 1);
    }

    private boolean chance(int perMille) {
        return perMille > 0 && random.nextInt(PER_MILLE) < perMille;
    }

    /**
     * Delivers all packets that are due.
     *
     * @return the number of packets delivered
     */
    public int deliver(Receiver receiver) {
        int count = 0;
        for (Packet next = inTransit.peek();
                next != null && next.deliveryNs <= clock.nanoTime();
                next = inTransit.peek()) {
            inTransit.poll();
            Link link = link(next.from, next.to);
            if (!link.isCut && link.stream == next.stream) {
                receiver.onPacket(next.from, next.to, next.channel, next.bytes);
                packetsDelivered++;
                count++;
            }
        }
        return count;
    }

    /** Returns the number of packets sent. */
    public long packetsSent() {
        return packetsSent;
    }

    /** Returns the number of packets delivered. */
    public long packetsDelivered() {
        return packetsDelivered;
    }
}
