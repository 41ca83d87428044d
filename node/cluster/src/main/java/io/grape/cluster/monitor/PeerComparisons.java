package io.grape.cluster.monitor;

/**
 * What a node learns from the reports that it exchanges with its peers.
 *
 * @param links exchanges the reports, and detects broken links
 * @param slowNodes detects the nodes that should not lead
 * @param clock the time that a majority supports
 */
public record PeerComparisons(LinkMonitor links, SlowNodeDetector slowNodes, ClusterClock clock) {}
