package io.grape.reads.control;

import io.grape.shards.health.Capacity;
import io.grape.shards.health.Problem;
import io.grape.store.group.HostedGroups;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The state shared by the handlers of control requests.
 *
 * @param identity details of this node
 * @param groups local replicas and the shard table
 * @param cluster the state of the metadata group
 * @param problems supplies the health problems that the node observes
 * @param capacity measures the stores of a data group, or of the node if given the metadata group
 * @param purger erases deleted data from the files of the node
 */
public record ControlContext(
        NodeIdentity identity,
        HostedGroups groups,
        ClusterSummary cluster,
        Supplier<List<Problem>> problems,
        IntFunction<Capacity> capacity,
        Purger purger) {}
