package io.grape.vectors.graph;

/** The work done on a graph since it was opened. */
public enum GraphCounter {
    /** Searches for a node's neighbors: one per insertion, including those made as a repair. */
    INSERTIONS,
    /** Further searches, which gave an outlier new neighbors because the graph had grown. */
    REFRESHES,
    /** Times that verification, consolidation or remapping has processed a node. */
    MAINTAINED_NODES,
    /** Nodes taken over from the graph of a compacted store. */
    REMAPPED_NODES
}
