package io.grape.benchmarks.chaos;

import io.grape.benchmarks.chaos.network.Fate;
import io.grape.benchmarks.chaos.network.Network;
import io.grape.benchmarks.chaos.nodes.ChaosCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The faults of a cluster that has a {@link Network}. Each returns what was done, for people. One thread. */
final class Outages {
    private static final int NARROW_MEGABITS = 4;

    private final ChaosCluster cluster;

    Outages(ChaosCluster cluster) {
        this.cluster = cluster;
    }

    /** Nothing gets to a node, or from it, or both. */
    String partition(int node, Episode episode) throws IOException {
        List<Integer> others = others(node, episode);
        int direction = episode.oneOf(3);
        if (direction != 0) {
            cluster.network().filter(others, List.of(node), Fate.LOST);
        }
        if (direction != 1) {
            cluster.network().filter(List.of(node), others, Fate.LOST);
        }
        return "datagrams " + List.of("from", "to", "from and to").get(direction) + " node " + node + " lost"
                + whose(episode);
    }

    /** A node lives and sends, but whoever sends to it is told otherwise. */
    String firewall(int node, Episode episode) throws IOException {
        boolean seemsGone = episode.oneOf(2) == 0;
        cluster.network().filter(others(node, episode), List.of(node), seemsGone ? Fate.PORT_CLOSED : Fate.PROHIBITED);
        return "datagrams to node " + node + (seemsGone ? " refused as by a closed port" : " prohibited")
                + whose(episode);
    }

    /** Calls to send fail: those of a node, or those for it. */
    String noRoute(int node, Episode episode) throws IOException {
        if (episode.oneOf(2) == 0) {
            cluster.network().withdrawRoute(others(node, episode), node);
            return "datagrams to node " + node + " without a route" + whose(episode);
        }
        cluster.network().takeDown(node);
        if (!episode.dies()) {
            return "interface of node " + node + " down";
        }
        cluster.processes().kill(node);
        cluster.start(node);
        return "interface of node " + node + " down, and the node started again without it";
    }

    /** Some datagrams pass, so that no stream times out. */
    String badLink(int node, Episode episode) throws IOException {
        return switch (episode.oneOf(3)) {
            case 0 -> {
                cluster.network().narrow(node, NARROW_MEGABITS);
                yield "link of node " + node + " at " + NARROW_MEGABITS + " Mbit/s";
            }
            case 1 -> "long datagrams" + lose(node, episode, Fate.LONG_ONES_LOST);
            default -> "a quarter of the datagrams" + lose(node, episode, Fate.MANY_LOST);
        };
    }

    private String lose(int node, Episode episode, Fate fate) throws IOException {
        cluster.network().filter(others(node, episode), List.of(node), fate);
        cluster.network().filter(List.of(node), others(node, episode), fate);
        return " from and to node " + node + " lost" + whose(episode);
    }

    /** A few datagrams are lost between any two hosts. */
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
        return episode.hitsClients() ? "" : ", but for the clients'";
    }
}
