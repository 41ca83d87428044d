package io.grape.shards.ring;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ShardHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * A consistent hash ring with {@value #VIRTUAL_NODES} virtual nodes per unit of weight. A shard's preference list
 * consists of the distinct nodes found clockwise from the shard's token.
 *
 * <p>See Karger et al., "Consistent Hashing and Random Trees" (1997). Adding a node inserts it into each preference
 * list without reordering the others, so data moves only to the new node. Tokens are XXH64 hashes compared as
 * unsigned values, with ties ordered by node id.
 *
 * <p>Immutable. Construction takes O(V log V) for V virtual nodes; a lookup is a binary search and a short scan.
 */
public final class ConsistentHashRing {
    /** Number of virtual nodes for a node of weight 1. */
    public static final int VIRTUAL_NODES = 256;

    /** Maximum node weight, which bounds the ring's memory use. */
    public static final double MAX_WEIGHT = 100;

    /** ASCII "GRAPERNG", read as a little-endian number. It makes tokens independent of the point-to-shard hash. */
    static final long SEED = 0x474E524550415247L;

    /** Hash prefix that separates shard tokens from node tokens. */
    private static final long SHARD_DOMAIN = -1;

    private final long[] tokens;
    private final int[] owners;
    private final int nodeCount;

    private ConsistentHashRing(long[] tokens, int[] owners, int nodeCount) {
        this.tokens = tokens;
        this.owners = owners;
        this.nodeCount = nodeCount;
    }

    /**
     * Builds the ring.
     *
     * @param weights weight of each node by node id; above 0 and at most {@link #MAX_WEIGHT}
     */
    public static ConsistentHashRing of(Map<Integer, Double> weights) {
        List<VirtualNode> sorted = new ArrayList<>();
        for (Map.Entry<Integer, Double> node : weights.entrySet()) {
            int count = virtualNodeCount(node.getKey(), node.getValue());
            for (int i = 0; i < count; i++) {
                sorted.add(new VirtualNode(token(node.getKey(), i), node.getKey()));
            }
        }
        sorted.sort(Comparator.comparingLong(VirtualNode::token).thenComparingInt(VirtualNode::nodeId));
        long[] tokens = sorted.stream().mapToLong(VirtualNode::token).toArray();
        int[] owners = sorted.stream().mapToInt(VirtualNode::nodeId).toArray();
        return new ConsistentHashRing(tokens, owners, weights.size());
    }

    /**
     * Returns a shard's preference list, most preferred node first.
     *
     * @param shard shard number, or group id when placing groups
     * @param limit maximum number of nodes to return
     */
    public int[] preferenceList(int shard, int limit) {
        int count = Math.min(limit, nodeCount);
        int[] preferred = new int[count];
        BitSet seen = new BitSet();
        int found = 0;
        int index = firstTokenIndex(shard);
        while (found < count) {
            int candidate = owners[index];
            if (!seen.get(candidate)) {
                seen.set(candidate);
                preferred[found++] = candidate;
            }
            index = index + 1 == owners.length ? 0 : index + 1;
        }
        return preferred;
    }

    private int firstTokenIndex(int shard) {
        int found = Arrays.binarySearch(tokens, token(SHARD_DOMAIN, shard));
        int index = found >= 0 ? found : -found - 1;
        return index == tokens.length ? 0 : index;
    }

    /** Must never change, because nodes running different builds must compute the same ring. */
    private static long token(long owner, long index) {
        // Flip the sign bit so that signed comparison gives unsigned order.
        return ShardHash.hashWords(SEED, owner, index) ^ Long.MIN_VALUE;
    }

    /**
     * Returns the number of virtual nodes for a weight.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the weight is out of range
     */
    public static int virtualNodeCount(int nodeId, double weight) {
        if (!(weight > 0 && weight <= MAX_WEIGHT)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "node " + nodeId + " has weight " + weight + "; it must be above 0 and at most " + MAX_WEIGHT);
        }
        return Math.max(1, (int) Math.round(VIRTUAL_NODES * weight));
    }

    /** A position on the ring. The token is the unsigned hash with its sign bit flipped. */
    private record VirtualNode(long token, int nodeId) {}
}
