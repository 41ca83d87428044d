package io.grape.vectors.search;

/** The ways to find the nearest rows that match a filter. */
public enum SearchStrategy {
    /** Scores every matching row at full precision, unless its code proves that it is no result. Only this strategy guarantees exact results. */
    EXACT_SCAN,
    /** Estimates the distance of every matching row from its quantized codes, and rescores the competitive ones. */
    QUANTIZED_SCAN,
    /** Traverses the matching nodes of the graph, stepping over the others (Patel et al., SIGMOD 2024). */
    ACORN,
    /** Searches the whole graph with a larger candidate list, and then applies the filter. */
    POST_FILTER,
    /** Searches the graph without a filter. */
    GRAPH
}
