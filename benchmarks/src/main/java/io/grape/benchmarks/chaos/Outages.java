package io.grape.benchmarks.chaos;

import io.grape.benchmarks.chaos.network.Fate;
import io.grape.benchmarks.chaos.network.Network;
import io.grape.benchmarks.chaos.nodes.ChaosCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Injects packet-level faults into a cluster's {@link Network} and returns their descriptions. Not thread-safe. */
final class Outages {
    private static final int NARROW_MEGABITS = 4;

    private final ChaosCluster cluster;

    Outages(ChaosCluster cluster) {
        this.cluster = cluster;
    }

    /** Drops all datagrams to a node, from it, or both. */
    String partition(int node, Episode episode) throws IOException {
        List<Integer> others = others(node, episode);
        int direction = episode.oneOf(3);
        if (direction != 0) {
            cluster.network().filter(others, List.of(node), Fate.LOST);
        }
        if (direction != 1) {
            cluster.network().filter(List.of(node), others, Fate.LOST);
        }
        return "datagrams " + List.of("from", "to", "from and to").get(direction) + " node " + node + " dropped" + whose(episode);
    }

    /** Rejects datagrams to a node with an ICMP error. The node keeps running and can still send. */
    String firewall(int node, Episode episode) throws IOException {
        boolean seemsGone = episode.oneOf(2) == 0;
        cluster.network().filter(others(node, episode), List.of(node), seemsGone ? Fate.PORT_CLOSED : Fate.PROHIBITED);
        return "datagrams to node " + node + " rejected with " + (seemsGone ? "port-unreachable" : "host-prohibited") + whose(episode);
    }

    /** Makes send calls fail, either by removing the route to a node or by disabling its interface. */
    String noRoute(int node, Episode episode) throws IOException {
        if (episode.oneOf(2) == 0) {
            cluster.network().withdrawRoute(others(node, episode), node);
            return "no route to node " + node + whose(episode);
        }
        cluster.network().takeDown(node);
        if (!episode.dies()) {
            return "interface of node " + node + " down";
        }
        cluster.processes().kill(node);
        cluster.start(node);
        return "interface of node " + node + " down, node restarted";
    }

    /** Degrades a node's link. Enough datagrams pass that no stream times out. */
    String badLink(int node, Episode episode) throws IOException {
        return switch (episode.oneOf(3)) {
            case 0 -> {
                cluster.network().narrow(node, NARROW_MEGABITS);
                yield "link of node " + node + " limited to " + NARROW_MEGABITS + " Mbit/s";
            }
            case 1 -> "large datagrams" + lose(node, episode, Fate.LONG_ONES_LOST);
            default -> "a quarter of the datagrams" + lose(node, episode, Fate.MANY_LOST);
        };
    }

    private String lose(int node, Episode episode, Fate fate) throws IOException {
        cluster.network().filter(others(node, episode), List.of(node), fate);
        cluster.network().filter(List.of(node), others(node, episode), fate);
        return " from and to node " + node + " dropped" + whose(episode);
    }

    /** Drops 5% of the datagrams between all hosts. */
    void noise() throws IOException {
        cluster.network().filter(hosts(), hosts(), Fate.FEW_LOST);
    }

    private List<Integer> hosts() {
        List<Integer> hosts = new ArrayList<>(cluster.processes().nodeIds());
        hosts.add(Network.CLIENTS);
        return hosts;
    }

    private List<Integer> others(int node, Episode episode) {
        return hosts().stream()
                .filter(host -> host != node && (host != Network.CLIENTS || episode.hitsClients()))
                .toList();
    }

    private static String whose(Episode episode) {
        return episode.hitsClients() ? "" : " (clients unaffected)";
    }
}
