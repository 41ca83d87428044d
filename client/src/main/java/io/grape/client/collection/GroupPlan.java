package io.grape.client.collection;

import io.grape.model.stage.StagePlan;

/**
 * How one group executed one stage of a query.
 *
 * @param stage the stage's place in the request, such as {@code query} or {@code query.prefetch[1]}
 * @param groupId the Raft group
 * @param plan the planner's choice and the work done
 */
public record GroupPlan(String stage, int groupId, StagePlan plan) {
    @Override
    public String toString() {
        return stage + ", group " + groupId + ": " + plan;
    }
}
