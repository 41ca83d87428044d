package io.grape.cluster;

import io.grape.codecs.sbe.AutomaticIndexReportDecoder;
import io.grape.codecs.sbe.AutomaticIndexReportEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.engine.index.StoreIndex;
import io.grape.raft.pipeline.PeerSender;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Gives the replicas of a group the same automatic payload indexes, whichever of them serves the reads. Followers report
 * the indexes that they need to the leader, and the leader reports all of its own to the followers.
 * Reports are repeated instead of acknowledged, which also covers new and restarted replicas.
 *
 * <p>One background thread runs the agent. {@link #onReport} is thread-safe.
 */
public final class AutomaticIndexAgent implements Agent {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private final HostedGroups groups;
    private final PeerSender peers;
    private final NanoClock clock;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final Map<Integer, Integer> lastLeaders = new HashMap<>();
    private long lastReportNs;

    /** Creates an agent that sends its reports through {@code peers}. */
    public AutomaticIndexAgent(HostedGroups groups, PeerSender peers, NanoClock clock) {
        this.groups = groups;
        this.peers = peers;
        this.clock = clock;
        this.lastReportNs = clock.nanoTime();
    }

    @Override
    public int doWork() {
        if (clock.nanoTime() - lastReportNs < INTERVAL_NS) {
            return 0;
        }
        lastReportNs = clock.nanoTime();
        for (HostedGroup group : groups.dataGroups()) {
            int leader = group.status().leaderNodeId();
            if (leader >= 0) {
                boolean isNewLeader = !Objects.equals(lastLeaders.put(group.groupId(), leader), leader);
                group.data()
                        .catalog()
                        .live()
                        .forEach(collection -> report(group.groupId(), leader, isNewLeader, collection));
            }
        }
        return 0;
    }

    private void report(int groupId, int leader, boolean isNewLeader, Collection collection) {
        boolean isLeader = leader == groups.nodeId();
        StoreIndex index = collection.store().payloadIndex();
        byte[] demand = index.drainAutomaticDemand();
        // The previous leader may not have passed on the demand that it received.
        byte[] fields = isLeader || isNewLeader ? index.encodeAutomatic() : demand;
        if (fields.length == 0) {
            return;
        }
        int length = new AutomaticIndexReportEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sourceNodeId(groups.nodeId())
                .groupId(groupId)
                .collectionId(collection.id())
                .putFields(fields, 0, fields.length)
                .limit();
        for (int nodeId : groups.members(groupId)) {
            if (isLeader ? nodeId != leader : nodeId == leader) {
                peers.send(nodeId, buffer, 0, length);
            }
        }
    }

    /** Adopts the indexes in a validated {@code AutomaticIndexReport} frame, if it is from or to the group's leader. */
    public void onReport(DirectBuffer frame, int offset) {
        var report = new AutomaticIndexReportDecoder().wrapAndApplyHeader(frame, offset, new MessageHeaderDecoder());
        HostedGroup group = groups.get(report.groupId());
        if (group == null) {
            return;
        }
        Collection collection = group.state().stores().collections().live(report.collectionId());
        if (collection != null) {
            byte[] fields = new byte[report.fieldsLength()];
            report.getFields(fields, 0, fields.length);
            if (group.status().isLeader()) {
                collection.store().payloadIndex().addAutomaticDemand(fields);
            } else if (group.status().leaderNodeId() == report.sourceNodeId()) {
                collection.store().payloadIndex().adoptAutomatic(fields);
            }
        }
    }

    @Override
    public String roleName() {
        return "automatic-indexes";
    }
}
