package io.grape.shards.table;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;

/**
 * The attributes of a node that affect placement.
 *
 * @param nodeId non-negative node id
 * @param weight relative capacity, greater than 0
 * @param zone failure domain, such as a rack or data centre; empty if the node fails independently
 */
public record NodeSpec(int nodeId, double weight, String zone) {
    public NodeSpec {
        if (nodeId < 0 || !(weight > 0) || Double.isInfinite(weight)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "invalid node " + nodeId + " with weight " + weight
                            + ": the id must be non-negative and the weight must be positive and finite");
        }
    }

    /** Returns a spec with weight 1 and no zone. */
    public static NodeSpec of(int nodeId) {
        return new NodeSpec(nodeId, 1, "");
    }
}
