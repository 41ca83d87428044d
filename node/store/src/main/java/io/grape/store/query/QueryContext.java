package io.grape.store.query;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;

/**
 * What reads are answered from.
 *
 * @param identity       who answers
 * @param groups         collections and points, and the shard table
 * @param limits         what is accepted
 * @param maxReplyLength bytes of one reply
 */
public record QueryContext(NodeIdentity identity, HostedGroups groups, NodeLimits limits, int maxReplyLength) {
    /**
     * Returns what a request for a collection is told that its group does not know: to ask again soon if group 0 has it already, for
     * then it is on its way to the group.
     */
    @HotPath
    ErrorCode absent(HostedGroup group, int collectionId) {
        return groups.isOnItsWay(group, collectionId) ? ErrorCode.BACK_PRESSURE : ErrorCode.UNKNOWN_COLLECTION;
    }
}
