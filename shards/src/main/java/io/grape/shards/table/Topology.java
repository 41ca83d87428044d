package io.grape.shards.table;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.shards.ring.ConsistentHashRing;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes eligible for placement, with their zones and hash ring. Nodes are indexed from 0 in ascending id order.
 *
 * <p>A node without a zone forms its own zone. A unit's replicas are spread across zones as evenly as possible, and
 * share a zone only if there are fewer zones than replicas.
 *
 * <p>Immutable and thread-safe.
 */
public final class Topology {
    private final List<NodeSpec> nodes;
    private final int[] nodeIds;
    private final int[] zoneOf;
    private final int[] zoneSizes;

    /** Built lazily: construction takes milliseconds, and leader selection on the pipeline thread does not need it. */
    private volatile @Nullable ConsistentHashRing ring;

    private Topology(List<NodeSpec> nodes, int[] zoneOf, int[] zoneSizes) {
        this.nodes = nodes;
        this.nodeIds = nodes.stream().mapToInt(NodeSpec::nodeId).toArray();
        this.zoneOf = zoneOf;
        this.zoneSizes = zoneSizes;
    }

    /** Creates a topology from a non-empty list of nodes with distinct ids. */
    public static Topology of(List<NodeSpec> specs) {
        List<NodeSpec> nodes = new ArrayList<>(specs);
        nodes.sort(Comparator.comparingInt(NodeSpec::nodeId));
        Set<Integer> seenIds = new HashSet<>();
        Map<String, Integer> zones = new HashMap<>();
        int[] zoneOf = new int[nodes.size()];
        int[] sizes = new int[nodes.size()];
        for (int i = 0; i < zoneOf.length; i++) {
            NodeSpec node = nodes.get(i);
            if (!seenIds.add(node.nodeId())) {
                throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "node " + node.nodeId() + " is listed twice");
            }
            // The newline prefix prevents a collision with a zone that has a numeric name.
            String zone = node.zone().isEmpty() ? "\n" + node.nodeId() : node.zone();
            zoneOf[i] = zones.computeIfAbsent(zone, name -> zones.size());
            sizes[zoneOf[i]]++;
        }
        if (nodes.isEmpty()) {
            throw new GrapeException(ErrorCode.INVALID_CONFIGURATION, "placement requires at least one node");
        }
        // Validate the weights now, because the ring is built lazily.
        nodes.forEach(node -> ConsistentHashRing.virtualNodeCount(node.nodeId(), node.weight()));
        return new Topology(List.copyOf(nodes), zoneOf, Arrays.copyOf(sizes, zones.size()));
    }

    /** Returns the number of nodes. */
    public int size() {
        return nodeIds.length;
    }

    /** Returns the nodes in ascending id order. */
    public List<NodeSpec> nodes() {
        return nodes;
    }

    /** Returns the hash ring, building it on first use. */
    public ConsistentHashRing ring() {
        ConsistentHashRing result = ring;
        if (result == null) {
            result =
                    ConsistentHashRing.of(nodes.stream().collect(Collectors.toMap(NodeSpec::nodeId, NodeSpec::weight)));
            ring = result;
        }
        return result;
    }

    /** Returns the id of the node at an index. */
    public int nodeId(int index) {
        return nodeIds[index];
    }

    /** Returns a node's index, or a negative value if the node is not in this topology. */
    public int indexOf(int nodeId) {
        return Arrays.binarySearch(nodeIds, nodeId);
    }

    /** Returns the zone index for a node index. */
    public int zoneOf(int index) {
        return zoneOf[index];
    }

    /** Returns the number of zones. */
    public int zoneCount() {
        return zoneSizes.length;
    }

    /** Returns the replication factor, capped at the number of nodes. */
    public int effectiveReplicas(int replicationFactor) {
        return Math.min(replicationFactor, size());
    }

    /** Returns the maximum replicas of one unit per zone: the smallest limit that allows all replicas to be placed. */
    public int zoneLimit(int replicationFactor) {
        int required = effectiveReplicas(replicationFactor);
        int limit = 0;
        int capacity = 0;
        while (capacity < required) {
            limit++;
            capacity = 0;
            for (int size : zoneSizes) {
                capacity += Math.min(limit, size);
            }
        }
        return limit;
    }

    /** Returns each node's unrounded, weighted share of the replicas. Deviation is measured against these shares. */
    public double[] shares(int units, int replicationFactor) {
        int limit = zoneLimit(replicationFactor);
        double[] zoneShares =
                Quotas.shares(units * effectiveReplicas(replicationFactor), zoneWeights(), zoneCaps(units, limit));
        double[] shares = new double[size()];
        for (int zone = 0; zone < zoneCount(); zone++) {
            int[] members = members(zone);
            double[] memberShares = Quotas.shares(zoneShares[zone], weights(members), filled(members.length, units));
            for (int i = 0; i < members.length; i++) {
                shares[members[i]] = memberShares[i];
            }
        }
        return shares;
    }

    /**
     * Returns each node's replica quota, apportioned first among zones and then within each zone.
     *
     * @param replicaCounts current replica count of each node, used to break rounding ties
     */
    public int[] quotas(int units, int replicationFactor, int[] replicaCounts) {
        int limit = zoneLimit(replicationFactor);
        int[] zoneCounts = new int[zoneCount()];
        for (int node = 0; node < size(); node++) {
            zoneCounts[zoneOf[node]] += replicaCounts[node];
        }
        int total = units * effectiveReplicas(replicationFactor);
        int[] zoneQuotas = Quotas.apportion(total, zoneWeights(), zoneCaps(units, limit), zoneCounts);
        int[] quotas = new int[size()];
        for (int zone = 0; zone < zoneCount(); zone++) {
            int[] members = members(zone);
            int[] memberCounts =
                    Arrays.stream(members).map(node -> replicaCounts[node]).toArray();
            int[] memberQuotas =
                    Quotas.apportion(zoneQuotas[zone], weights(members), filled(members.length, units), memberCounts);
            for (int i = 0; i < members.length; i++) {
                quotas[members[i]] = memberQuotas[i];
            }
        }
        return quotas;
    }

    /**
     * Returns each node's leader quota.
     *
     * @param replicas replica count of each node, which caps its quota
     * @param leaderCounts current leader count of each node
     */
    public int[] leaderQuotas(int units, int[] replicas, int[] leaderCounts) {
        return Quotas.apportion(units, weights(IntStream.range(0, size()).toArray()), replicas, leaderCounts);
    }

    private double[] zoneWeights() {
        double[] weights = new double[zoneCount()];
        for (int node = 0; node < size(); node++) {
            weights[zoneOf[node]] += nodes.get(node).weight();
        }
        return weights;
    }

    private int[] zoneCaps(int units, int limit) {
        return Arrays.stream(zoneSizes)
                .map(size -> units * Math.min(limit, size))
                .toArray();
    }

    private int[] members(int zone) {
        return IntStream.range(0, size()).filter(node -> zoneOf[node] == zone).toArray();
    }

    private double[] weights(int[] members) {
        return Arrays.stream(members)
                .mapToDouble(node -> nodes.get(node).weight())
                .toArray();
    }

    private static int[] filled(int length, int value) {
        int[] values = new int[length];
        Arrays.fill(values, value);
        return values;
    }
}
