package io.grape.chaos;

import io.grape.testbed.FaultyCluster;
import io.grape.testbed.network.FilterRule;
import io.grape.testbed.network.Network;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Injects packet-level faults into a cluster's {@link Network} and returns their descriptions. Not thread-safe. */
final class NetworkFaults {
    private static final int THROTTLED_MBPS = 4;

    private final FaultyCluster cluster;

    NetworkFaults(FaultyCluster cluster) {
        this.cluster = cluster;
    }

    /** Drops all datagrams to a node, from it, or both. */
    String partition(int node, FaultEvent event) throws IOException {
        List<Integer> others = otherHosts(node, event);
        int direction = event.variant(3);
        if (direction != 0) {
            cluster.network().filter(others, List.of(node), FilterRule.DROP_ALL);
        }
        if (direction != 1) {
            cluster.network().filter(List.of(node), others, FilterRule.DROP_ALL);
        }
        return "datagrams " + List.of("from", "to", "from and to").get(direction) + " node " + node + " dropped"
                + clientSuffix(event);
    }

    /** Rejects datagrams to a node with an ICMP error. The node keeps running and can still send. */
    String firewall(int node, FaultEvent event) throws IOException {
        boolean portClosed = event.variant(2) == 0;
        cluster.network()
                .filter(
                        otherHosts(node, event),
                        List.of(node),
                        portClosed ? FilterRule.REJECT_PORT_UNREACHABLE : FilterRule.REJECT_HOST_PROHIBITED);
        return "datagrams to node " + node + " rejected with " + (portClosed ? "port-unreachable" : "host-prohibited")
                + clientSuffix(event);
    }

    /** Makes send calls fail, either by removing the route to a node or by disabling its interface. */
    String noRoute(int node, FaultEvent event) throws IOException {
        if (event.variant(2) == 0) {
            cluster.network().withdrawRoute(otherHosts(node, event), node);
            return "no route to node " + node + clientSuffix(event);
        }
        cluster.network().disableInterface(node);
        if (!event.killsProcess()) {
            return "interface of node " + node + " down";
        }
        cluster.processes().kill(node);
        cluster.start(node);
        return "interface of node " + node + " down, node restarted";
    }

    /** Degrades a node's link. Enough datagrams pass that no stream times out. */
    String badLink(int node, FaultEvent event) throws IOException {
        return switch (event.variant(3)) {
            case 0 -> {
                cluster.network().throttle(node, THROTTLED_MBPS);
                yield "link of node " + node + " limited to " + THROTTLED_MBPS + " Mbit/s";
            }
            case 1 -> "large datagrams" + dropBothWays(node, event, FilterRule.DROP_LARGE);
            default -> "a quarter of the datagrams" + dropBothWays(node, event, FilterRule.DROP_25_PERCENT);
        };
    }

    private String dropBothWays(int node, FaultEvent event, FilterRule rule) throws IOException {
        cluster.network().filter(otherHosts(node, event), List.of(node), rule);
        cluster.network().filter(List.of(node), otherHosts(node, event), rule);
        return " from and to node " + node + " dropped" + clientSuffix(event);
    }

    /** Drops 5% of the datagrams between all hosts. */
    void injectNoise() throws IOException {
        cluster.network().filter(hosts(), hosts(), FilterRule.DROP_5_PERCENT);
    }

    private List<Integer> hosts() {
        List<Integer> hosts = new ArrayList<>(cluster.processes().nodeIds());
        hosts.add(Network.CLIENT_HOST);
        return hosts;
    }

    private List<Integer> otherHosts(int node, FaultEvent event) {
        return hosts().stream()
                .filter(host -> host != node && (host != Network.CLIENT_HOST || event.affectsClients()))
                .toList();
    }

    private static String clientSuffix(FaultEvent event) {
        return event.affectsClients() ? "" : " (clients unaffected)";
    }
}
