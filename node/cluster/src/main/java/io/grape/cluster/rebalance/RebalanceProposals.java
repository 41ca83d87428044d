package io.grape.cluster.rebalance;

import io.grape.cluster.Proposals;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RebalanceAction;
import io.grape.codecs.sbe.RebalanceCommandEncoder;
import io.grape.shards.rebalance.RebalanceState;
import io.grape.shards.rebalance.RunMove;
import io.grape.store.group.HostedGroups;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;

/** Encodes rebalance commands and proposes them to the metadata group. Confined to the inbound agent's thread. */
final class RebalanceProposals {
    private final Proposals proposals;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RebalanceCommandEncoder command = new RebalanceCommandEncoder();

    RebalanceProposals(Proposals proposals) {
        this.proposals = proposals;
    }

    /** Proposes a command. Returns false if back-pressured. */
    boolean offer(RebalanceAction action, long runId, List<RunMove> moves) {
        RebalanceCommandEncoder.MovesEncoder each = command.wrapAndApplyHeader(buffer, 0, header)
                .action(action)
                .runId(runId)
                .movesCount(moves.size());
        for (RunMove move : moves) {
            each.next()
                    .shard(move.shard())
                    .source(move.from())
                    .destination(move.to())
                    .reason(RebalanceState.numberOf(move.reason()))
                    .bytes(move.bytes())
                    .migrationId(move.migrationId());
        }
        int length = MessageHeaderEncoder.ENCODED_LENGTH + command.encodedLength();
        return proposals.offer(HostedGroups.METADATA, buffer, length);
    }
}
