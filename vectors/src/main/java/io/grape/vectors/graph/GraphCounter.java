package io.grape.vectors.graph;

/** The work done on a graph since it was opened. */
public enum GraphCounter {
    /** Searches for a node's neighbors: one per insertion, including those made as a repair. */
    INSERTIONS,
    /** Insertions that only had to refine the hints of a batch. */
    HINTED_INSERTIONS,
    /** Further searches, which gave an outlier new neighbors because the graph had grown. */
    REFRESHES,
    /** Times that verification, consolidation or remapping has processed a node. */
    MAINTAINED_NODES,
    /** The steps of batches, as an equivalent number of maintained nodes. */
    BATCH_WORK,
    /** Nodes taken over from the graph of a compacted store. */
    REMAPPED_NODES
}
