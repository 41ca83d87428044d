package io.grape.cluster.metadata;

import io.grape.codecs.GrapeException;
import io.grape.store.checkpoint.CheckpointCopier;
import io.grape.store.checkpoint.CheckpointManifest;
import io.grape.store.checkpoint.ClusterIdentity;
import io.grape.store.state.StateCodec;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Creates a new single-node cluster from the checkpoints of a surviving node. See docs/design/member-identity.md. */
public final class ClusterRecovery {
    private ClusterRecovery() {}

    /**
     * Copies a data directory, and makes one node the only member of every group in the copy.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the source lacks a group; see also {@link CheckpointCopier#recover}
     */
    public static List<CheckpointCopier.Summary> recover(Path source, Path dataDirectory, int nodeId) {
        return CheckpointCopier.recover(
                source, dataDirectory, ClusterState::decodeShardTable, manifests -> plan(manifests, nodeId));
    }

    private static CheckpointCopier.RecoveryPlan plan(List<CheckpointManifest> manifests, int nodeId) {
        byte[] saved = StateCodec.commands(manifests.getFirst().state());
        ClusterState cluster = ClusterState.recover(saved);
        cluster.retainOnly(nodeId);
        Map<Integer, Long> checkpointIndexes = new TreeMap<>();
        manifests.forEach(manifest -> checkpointIndexes.put(manifest.groupId(), manifest.index()));
        cluster.restorePlacement(List.of(nodeId), checkpointIndexes);
        ClusterIdentity identity = new ClusterIdentity(
                new SecureRandom().nextLong(1, Long.MAX_VALUE),
                List.of(nodeId),
                List.copyOf(checkpointIndexes.keySet()));
        return new CheckpointCopier.RecoveryPlan(identity, cluster.save());
    }
}
