package io.grape.cluster.rebalance;

import io.grape.cluster.Proposer;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RebalanceAction;
import io.grape.codecs.sbe.RebalanceCommandEncoder;
import io.grape.shards.rebalance.RebalanceMove;
import io.grape.shards.rebalance.RebalanceState;
import io.grape.store.group.HostedGroups;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;

/** Encodes rebalance commands and proposes them to the metadata group. Confined to the inbound agent's thread. */
final class RebalanceProposer {
    private final Proposer proposer;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RebalanceCommandEncoder command = new RebalanceCommandEncoder();

    RebalanceProposer(Proposer proposer) {
        this.proposer = proposer;
    }

    /** Proposes a command. Returns false if back-pressured. */
    boolean offer(RebalanceAction action, long runId, List<RebalanceMove> moves) {
        RebalanceCommandEncoder.MovesEncoder movesEncoder = command.wrapAndApplyHeader(buffer, 0, header)
                .action(action)
                .runId(runId)
                .movesCount(moves.size());
        for (RebalanceMove move : moves) {
            movesEncoder
                    .next()
                    .shard(move.shard())
                    .source(move.from())
                    .destination(move.to())
                    .reason(RebalanceState.codeOf(move.reason()))
                    .bytes(move.bytes())
                    .migrationId(move.migrationId());
        }
        int length = MessageHeaderEncoder.ENCODED_LENGTH + command.encodedLength();
        return proposer.offer(HostedGroups.METADATA, buffer, length);
    }
}
