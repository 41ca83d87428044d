package io.grape.server.ingress;

import io.grape.cluster.PeriodicTask;
import io.grape.cluster.Proposer;
import io.grape.codecs.sbe.ActivateFeatureVersionEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.platform.HotPath;
import io.grape.store.group.HostedGroup;
import io.grape.store.state.StateLimits;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import org.agrona.ExpandableArrayBuffer;

/**
 * Changes a replicated setting of a group that this node leads, by repeating a command until it has taken effect.
 *
 * <p>Confined to the ingress thread. Allocates only when proposing.
 */
final class Reconciler implements PeriodicTask {
    static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final int groupId;
    private final BooleanSupplier isNeeded;
    private final ToIntFunction<ExpandableArrayBuffer> encoder;
    private final Proposer proposals;
    private boolean isProposed;
    private long proposedNs;

    /** @param encoder writes the command, and returns its length */
    private Reconciler(
            int groupId, BooleanSupplier isNeeded, ToIntFunction<ExpandableArrayBuffer> encoder, Proposer proposals) {
        this.groupId = groupId;
        this.isNeeded = isNeeded;
        this.encoder = encoder;
        this.proposals = proposals;
    }

    /** Proposes this node's configured limits if the group's replicated limits differ. */
    static Reconciler ofLimits(HostedGroup group, StateLimits desired, Proposer proposals) {
        BooleanSupplier isNeeded =
                () -> group.status().isLeader() && !desired.equals(group.state().limits());
        return new Reconciler(group.groupId(), isNeeded, desired::encode, proposals);
    }

    /**
     * Raises the feature version. The metadata group follows the reports of the members, and a data group follows the metadata group.
     * Each uses its own log, so that its replicas switch at the same entry.
     */
    static Reconciler ofFeatureVersion(HostedGroup group, IntSupplier target, Proposer proposals) {
        // A new leader may find the activation among the entries that it has yet to apply.
        BooleanSupplier isNeeded = () -> target.getAsInt() > group.state().featureVersion() && group.isReadyLeader();
        ToIntFunction<ExpandableArrayBuffer> encoder = command -> new ActivateFeatureVersionEncoder()
                .wrapAndApplyHeader(command, 0, new MessageHeaderEncoder())
                .featureVersion(target.getAsInt())
                .limit();
        return new Reconciler(group.groupId(), isNeeded, encoder, proposals);
    }

    @Override
    @HotPath
    public int doWork(long nowNs) {
        if (!isNeeded.getAsBoolean()) {
            isProposed = false;
            return 0;
        }
        return isProposed && nowNs - proposedNs < RETRY_INTERVAL_NS ? 0 : propose(nowNs);
    }

    private int propose(long nowNs) {
        ExpandableArrayBuffer command = new ExpandableArrayBuffer();
        isProposed = proposals.offer(groupId, command, encoder.applyAsInt(command));
        proposedNs = nowNs;
        return isProposed ? 1 : 0;
    }
}
