package io.grape.server.security;

import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.platform.HotPath;
import io.grape.store.admission.FeatureGate;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;

/**
 * Decides whether a caller may send a request to a group. Sessions and the local link both ask here, so a new rule cannot
 * miss one of them. Thread-safe.
 */
public record AccessRules(FeatureGate features) {
    /** Creates the rules of a node. */
    public static AccessRules of(HostedGroups groups, ClusterState cluster) {
        return new AccessRules(
                new FeatureGate(groups, node -> cluster.registry().featureVersion(node)));
    }

    /** Returns {@code OK} if the caller's role and scope and the group's feature version permit the request, and otherwise rejects it. */
    @HotPath
    public ErrorCode authorize(Principal caller, RequestView request, HostedGroup group) {
        if (!caller.allows(request.operation().templateId())) {
            return ErrorCode.FORBIDDEN;
        }
        ErrorCode code = CollectionAuthorizer.authorize(caller, request, group);
        return code == ErrorCode.OK ? features.check(request.operation().minFeatureVersion(), request, group) : code;
    }
}
