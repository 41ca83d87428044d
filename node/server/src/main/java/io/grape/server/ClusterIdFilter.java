package io.grape.server;

import io.grape.codecs.FrameValidator;
import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.NodeAddressesDecoder;
import io.grape.codecs.sbe.NodeEndpointDecoder;
import io.grape.codecs.sbe.VoteRequestDecoder;
import io.grape.platform.HotPath;
import io.grape.store.group.HostedGroups;
import io.grape.transport.ClusterFilter;
import java.nio.ByteOrder;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops peer messages from other clusters. After a restore, the old and the new cluster have different entries at the
 * same index and term, which Raft cannot detect.
 *
 * <p>A node without any Raft state adopts the id of the first metadata leader that replicates to it. Other messages do
 * not qualify: an empty node must not take part in the bootstrap of a restored cluster, where it could be elected
 * without the restored data.
 *
 * <p>Confined to the ingress thread, except for {@link #clusterId}.
 */
public final class ClusterIdFilter implements ClusterFilter {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterIdFilter.class);
    private static final int DROPS_PER_LOG_ENTRY = 1000;

    private final BooleanSupplier isEmpty;
    private final LongConsumer persist;
    private final IntConsumer onForeignMember;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final AppendEntriesDecoder append = new AppendEntriesDecoder();
    private final InstallSnapshotDecoder snapshot = new InstallSnapshotDecoder();
    private volatile long clusterId;
    private boolean mayAdopt;
    private long dropped;

    /**
     * @param clusterId the id recorded in the data directory, or 0
     * @param isEmpty tests whether no local replica has a term or a log entry
     * @param persist durably records an adopted id
     * @param onForeignMember receives the node id of a sender that takes part in another cluster
     */
    public ClusterIdFilter(long clusterId, BooleanSupplier isEmpty, LongConsumer persist, IntConsumer onForeignMember) {
        this.clusterId = clusterId;
        this.isEmpty = isEmpty;
        this.persist = persist;
        this.onForeignMember = onForeignMember;
        this.mayAdopt = clusterId == 0;
    }

    @Override
    @HotPath
    public long clusterId() {
        return clusterId;
    }

    @Override
    @HotPath
    public boolean accept(long senderClusterId, DirectBuffer message, int offset, int length) {
        return (senderClusterId == clusterId && !mayAdopt) || acceptSlowPath(senderClusterId, message, offset, length);
    }

    private boolean acceptSlowPath(long senderClusterId, DirectBuffer message, int offset, int length) {
        if (FrameValidator.validate(message, offset, length) != ErrorCode.OK) {
            return senderClusterId == clusterId;
        }
        int templateId = header.wrap(message, offset).templateId();
        int replicatedGroupId = switch (templateId) {
            case AppendEntriesDecoder.TEMPLATE_ID ->
                append.wrapAndApplyHeader(message, offset, header).groupId();
            case InstallSnapshotDecoder.TEMPLATE_ID ->
                snapshot.wrapAndApplyHeader(message, offset, header).groupId();
            default -> -1;
        };
        mayAdopt = mayAdopt && isEmpty.getAsBoolean();
        if (senderClusterId == clusterId) {
            // Delivered entries are queued, so isEmpty does not reflect them yet.
            mayAdopt = mayAdopt && replicatedGroupId < 0;
            return true;
        }
        if (mayAdopt && replicatedGroupId == HostedGroups.METADATA) {
            persist.accept(senderClusterId);
            clusterId = senderClusterId;
            mayAdopt = false;
            LOG.info("Joining a restored cluster: clusterId={}", "%016x".formatted(clusterId));
            return true;
        }
        // A joining node needs the leader's address before it can answer the leader.
        if (templateId == NodeAddressesDecoder.TEMPLATE_ID && (mayAdopt || isAddressQuery(message, offset))) {
            return true;
        }
        if (!mayAdopt) {
            reportIfMember(templateId, message, offset);
        }
        if (dropped++ % DROPS_PER_LOG_ENTRY == 0) {
            LOG.warn(
                    "Dropping messages from another cluster: clusterId={} senderClusterId={} dropped={}. Unless a node is"
                            + " joining, stop the nodes of the old cluster",
                    "%016x".formatted(clusterId),
                    "%016x".formatted(senderClusterId),
                    dropped);
        }
        return false;
    }

    /** A joining node also has another id at first, but sends none of these messages. */
    private void reportIfMember(int templateId, DirectBuffer message, int offset) {
        int senderOffset = switch (templateId) {
            case VoteRequestDecoder.TEMPLATE_ID -> VoteRequestDecoder.sourceNodeIdEncodingOffset();
            case AppendEntriesDecoder.TEMPLATE_ID -> AppendEntriesDecoder.sourceNodeIdEncodingOffset();
            case NodeEndpointDecoder.TEMPLATE_ID -> NodeEndpointDecoder.nodeIdEncodingOffset();
            default -> -1;
        };
        if (senderOffset >= 0) {
            onForeignMember.accept(message.getInt(
                    offset + MessageHeaderDecoder.ENCODED_LENGTH + senderOffset, ByteOrder.LITTLE_ENDIAN));
        }
    }

    private boolean isAddressQuery(DirectBuffer message, int offset) {
        return new NodeAddressesDecoder()
                        .wrapAndApplyHeader(message, offset, header)
                        .nodes()
                        .count()
                == 0;
    }
}
