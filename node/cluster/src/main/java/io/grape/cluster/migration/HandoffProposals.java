package io.grape.cluster.migration;

import io.grape.cluster.Proposals;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.HandoffAction;
import io.grape.codecs.sbe.HandoffCommandEncoder;
import io.grape.codecs.sbe.ImportChunkEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.MigrationAction;
import io.grape.codecs.sbe.MigrationCommandEncoder;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.migration.SourceView;
import io.grape.shards.migration.group.ChunkHeader;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.OwnedShards;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Encodes and proposes migration commands. Commands with the same group and action are batched into one log entry
 * until {@link #flush}, so that they share one fsync and one scan of the rows. Chunks are proposed immediately and
 * therefore precede any batched commands.
 *
 * <p>Confined to the inbound agent's thread.
 */
final class HandoffProposals {
    private static final int ACTION_BITS = 8;

    private final Proposals proposals;
    private final PeerSender network;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1 << 16);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MigrationCommandEncoder migration = new MigrationCommandEncoder();
    private final HandoffCommandEncoder handoff = new HandoffCommandEncoder();
    private final ImportChunkEncoder chunk = new ImportChunkEncoder();
    /** Sorted by group and then by action, so that a shard's metadata commands are proposed in protocol order. */
    private final TreeMap<Integer, Together> waiting = new TreeMap<>();

    /** Concatenated commands with the same group and action. */
    private static final class Together {
        private final ExpandableArrayBuffer commands = new ExpandableArrayBuffer(1 << 10);
        private int count;
        private int length;

        void add(DirectBuffer command, int commandLength) {
            commands.putBytes(length, command, 0, commandLength);
            length += commandLength;
            count++;
        }

        void clear() {
            length = 0;
            count = 0;
        }
    }

    HandoffProposals(Proposals proposals, PeerSender network) {
        this.proposals = proposals;
        this.network = network;
    }

    /**
     * Proposes the pending batches and returns the number of entries proposed. Back-pressured batches remain pending.
     */
    int flush() {
        int offered = 0;
        for (Map.Entry<Integer, Together> each : waiting.entrySet()) {
            offered += offer(each.getKey() >> ACTION_BITS, each.getValue()) ? 1 : 0;
        }
        return offered;
    }

    private boolean offer(int groupId, Together together) {
        boolean isOffered = together.count > 0 && proposals.offer(groupId, together.commands, together.length);
        if (isOffered) {
            together.clear();
        }
        return isOffered;
    }

    private boolean add(int groupId, int action, int length) {
        Together together = waiting.computeIfAbsent(groupId << ACTION_BITS | action, key -> new Together());
        if (together.count == OwnedShards.MOST_TOGETHER && !offer(groupId, together)) {
            return false;
        }
        together.add(buffer, length);
        return true;
    }

    boolean start(int shard, long migrationId, int source, int destination) {
        return migration(MigrationAction.START, shard, migrationId, source, destination);
    }

    boolean migration(MigrationAction action, MigrationTable.Entry entry) {
        return migration(
                action,
                entry.shard(),
                entry.migration().migrationId(),
                entry.migration().source(),
                entry.migration().destination());
    }

    private boolean migration(MigrationAction action, int shard, long migrationId, int source, int destination) {
        migration
                .wrapAndApplyHeader(buffer, 0, header)
                .action(action)
                .shard(shard)
                .migrationId(migrationId)
                .source(source)
                .destination(destination);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + migration.encodedLength();
        return add(HostedGroups.METADATA, action.value(), length);
    }

    boolean handoff(int groupId, HandoffAction action, MigrationTable.Entry entry, long shardEpoch) {
        encode(groupId, action, entry).shardEpoch(shardEpoch);
        return addHandoff(groupId, action);
    }

    boolean verify(int groupId, MigrationTable.Entry entry, SourceView source) {
        encode(groupId, HandoffAction.VERIFY, entry)
                .sealedIndex(source.holding().sealedIndex())
                .rows(source.sealed().rows())
                .digestHigh(source.sealed().high())
                .digestLow(source.sealed().low());
        return addHandoff(groupId, HandoffAction.VERIFY);
    }

    private HandoffCommandEncoder encode(int groupId, HandoffAction action, MigrationTable.Entry entry) {
        int source = entry.migration().source();
        int destination = entry.migration().destination();
        return handoff.wrapAndApplyHeader(buffer, 0, header)
                .action(action)
                .shard(entry.shard())
                .migrationId(entry.migration().migrationId())
                .otherGroup(groupId == source ? destination : source)
                .shardEpoch(0)
                .sealedIndex(0)
                .rows(0)
                .digestHigh(0)
                .digestLow(0);
    }

    private boolean addHandoff(int groupId, HandoffAction action) {
        return add(groupId, action.value(), MessageHeaderEncoder.ENCODED_LENGTH + handoff.encodedLength());
    }

    boolean chunk(int groupId, ChunkHeader of, DirectBuffer rows, int length) {
        return proposals.offer(groupId, buffer, encode(of, rows, length));
    }

    /** Sends a chunk to the destination's leader. If the chunk is lost, the round stalls and is restarted. */
    boolean chunkTo(int nodeId, ChunkHeader of, DirectBuffer rows, int length) {
        return network.send(nodeId, buffer, 0, encode(of, rows, length));
    }

    /** Proposes a command received from another node. */
    boolean forward(int groupId, DirectBuffer message, int offset, int length) {
        buffer.putBytes(0, message, offset, length);
        return proposals.offer(groupId, buffer, length);
    }

    private int encode(ChunkHeader of, DirectBuffer rows, int length) {
        chunk.wrapAndApplyHeader(buffer, 0, header)
                .shard(of.shard())
                .migrationId(of.migrationId())
                .from(of.from())
                .to(of.to())
                .attempt(of.attempt())
                .number(of.number())
                .rowCount(of.rows())
                .crc(of.crc() & 0xFFFF_FFFFL)
                .isEnd(of.isEnd() ? BooleanType.TRUE : BooleanType.FALSE)
                .putRowBytes(rows, 0, length);
        return MessageHeaderEncoder.ENCODED_LENGTH + chunk.encodedLength();
    }
}
