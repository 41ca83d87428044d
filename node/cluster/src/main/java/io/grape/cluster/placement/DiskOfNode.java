package io.grape.cluster.placement;

import io.grape.raft.core.RaftGroup;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Whether this disk is the one that group 0 means by this node.
 *
 * <p>A node that lost its disk and was added again reads group 0's log from the beginning, and in it what was asked of its earlier disk: to
 * found a group, for instance, that others hold by now. Only once the members that name this disk are applied here does the log speak of it.
 *
 * <p>Thread: the pipeline's.
 *
 * @param metadata this node's replica of group 0
 * @param applied  last entry of group 0 that is applied here
 */
public record DiskOfNode(RaftGroup metadata, LongSupplier applied) implements BooleanSupplier {
    @Override
    public boolean getAsBoolean() {
        long member = metadata.membership().diskId(metadata.config().nodeId());
        return member == metadata.config().diskId() && applied.getAsLong() >= metadata.configurationIndex();
    }
}
