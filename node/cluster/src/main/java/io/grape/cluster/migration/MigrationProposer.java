package io.grape.cluster.migration;

import io.grape.cluster.Proposer;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.GroupMigrationCommandEncoder;
import io.grape.codecs.sbe.ImportChunkEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.MigrationAction;
import io.grape.codecs.sbe.MigrationCommandEncoder;
import io.grape.raft.pipeline.PeerSender;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.migration.SourceView;
import io.grape.shards.migration.group.ChunkHeader;
import io.grape.store.group.HostedGroups;
import io.grape.store.migration.PurgeScan;
import io.grape.store.ownership.OwnedShards;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Encodes and proposes migration commands. Commands with the same group and action are batched into one log entry
 * until {@link #flush}, so that they share one fsync. Chunks are proposed immediately and
 * therefore precede any batched commands.
 *
 * <p>Confined to the inbound agent's thread.
 */
final class MigrationProposer {
    private static final int ACTION_BITS = 8;

    private final Proposer proposer;
    private final PeerSender network;
    private final IntPredicate isHeld;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1 << 16);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MigrationCommandEncoder metadataEncoder = new MigrationCommandEncoder();
    private final GroupMigrationCommandEncoder groupEncoder = new GroupMigrationCommandEncoder();
    private final ImportChunkEncoder chunkEncoder = new ImportChunkEncoder();
    /** Sorted by group and then by action, so that a shard's metadata commands are proposed in protocol order. */
    private final TreeMap<Integer, CommandBatch> batches = new TreeMap<>();

    /** Concatenated commands with the same group and action. */
    private static final class CommandBatch {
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

    /**
     * @param isHeld tells whether a backup holds a group. Its commands then wait, because a change of ownership would
     *     restart the backup. Chunks and purges change only hidden rows, so they continue.
     */
    MigrationProposer(Proposer proposer, PeerSender network, IntPredicate isHeld) {
        this.isHeld = isHeld;
        this.proposer = proposer;
        this.network = network;
    }

    /**
     * Proposes the pending batches and returns the number of entries proposed. Back-pressured batches remain pending.
     */
    int flush() {
        int offered = 0;
        for (Map.Entry<Integer, CommandBatch> entry : batches.entrySet()) {
            offered += offer(entry.getKey() >> ACTION_BITS, entry.getValue()) ? 1 : 0;
        }
        return offered;
    }

    private boolean offer(int groupId, CommandBatch batch) {
        boolean isOffered =
                batch.count > 0 && !isHeld.test(groupId) && proposer.offer(groupId, batch.commands, batch.length);
        if (isOffered) {
            batch.clear();
        }
        return isOffered;
    }

    private boolean add(int groupId, int action, int length) {
        CommandBatch batch = batches.computeIfAbsent(groupId << ACTION_BITS | action, key -> new CommandBatch());
        if (batch.count == OwnedShards.MAX_COMMANDS_PER_ENTRY && !offer(groupId, batch)) {
            return false;
        }
        batch.add(buffer, length);
        return true;
    }

    boolean proposeStart(int shard, long migrationId, int source, int destination) {
        return proposeToMetadata(MigrationAction.START, shard, migrationId, source, destination);
    }

    boolean proposeToMetadata(MigrationAction action, MigrationTable.Entry entry) {
        return proposeToMetadata(
                action,
                entry.shard(),
                entry.migration().migrationId(),
                entry.migration().source(),
                entry.migration().destination());
    }

    private boolean proposeToMetadata(
            MigrationAction action, int shard, long migrationId, int source, int destination) {
        metadataEncoder
                .wrapAndApplyHeader(buffer, 0, header)
                .action(action)
                .shard(shard)
                .migrationId(migrationId)
                .source(source)
                .destination(destination);
        return add(HostedGroups.METADATA, action.value(), metadataEncoder.limit());
    }

    boolean proposeToGroup(int groupId, GroupMigrationAction action, MigrationTable.Entry entry, long shardEpoch) {
        encode(groupId, action, entry).shardEpoch(shardEpoch);
        return add(groupId, action.value(), groupEncoder.limit());
    }

    /** In place, the seal is ignored if more than {@code maxChanges} changes follow {@code copiedIndex}. */
    boolean proposeSeal(MigrationTable.Entry entry, long copiedIndex, long maxChanges) {
        int groupId = entry.migration().source();
        encode(groupId, GroupMigrationAction.SEAL, entry)
                .sealedIndex(copiedIndex)
                .rows(maxChanges);
        return add(groupId, GroupMigrationAction.SEAL.value(), groupEncoder.limit());
    }

    boolean proposePurgeRows(int groupId, long migrationId, PurgeScan scan) {
        return proposer.offer(groupId, buffer, scan.encodeBatch(migrationId, buffer));
    }

    boolean proposeVerify(int groupId, MigrationTable.Entry entry, SourceView source) {
        encode(groupId, GroupMigrationAction.VERIFY, entry)
                .sealedIndex(source.ownership().sealedIndex())
                .rows(source.sealedDigest().rows())
                .digestHigh(source.sealedDigest().high())
                .digestLow(source.sealedDigest().low());
        return add(groupId, GroupMigrationAction.VERIFY.value(), groupEncoder.limit());
    }

    private GroupMigrationCommandEncoder encode(int groupId, GroupMigrationAction action, MigrationTable.Entry entry) {
        int source = entry.migration().source();
        int destination = entry.migration().destination();
        return groupEncoder
                .wrapAndApplyHeader(buffer, 0, header)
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

    boolean proposeChunk(int groupId, ChunkHeader chunkHeader, DirectBuffer rows, int length) {
        return proposer.offer(groupId, buffer, encode(chunkHeader, rows, length));
    }

    /** Sends a chunk to the destination's leader. If the chunk is lost, the round stalls and is restarted. */
    boolean sendChunk(int nodeId, ChunkHeader chunkHeader, DirectBuffer rows, int length) {
        return network.send(nodeId, buffer, 0, encode(chunkHeader, rows, length));
    }

    /** Proposes a command received from another node. */
    boolean forward(int groupId, DirectBuffer message, int offset, int length) {
        buffer.putBytes(0, message, offset, length);
        return proposer.offer(groupId, buffer, length);
    }

    private int encode(ChunkHeader chunkHeader, DirectBuffer rows, int length) {
        chunkEncoder
                .wrapAndApplyHeader(buffer, 0, header)
                .shard(chunkHeader.shard())
                .migrationId(chunkHeader.migrationId())
                .from(chunkHeader.fromIndex())
                .to(chunkHeader.toIndex())
                .attempt(chunkHeader.attempt())
                .number(chunkHeader.sequence())
                .rowCount(chunkHeader.rows())
                .crc(chunkHeader.crc() & 0xFFFF_FFFFL)
                .isEnd(chunkHeader.isLast() ? BooleanType.TRUE : BooleanType.FALSE)
                .putRowBytes(rows, 0, length);
        return MessageHeaderEncoder.ENCODED_LENGTH + chunkEncoder.encodedLength();
    }
}
