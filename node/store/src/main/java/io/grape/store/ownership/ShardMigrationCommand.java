package io.grape.store.ownership;

import io.grape.codecs.sbe.GroupMigrationAction;
import io.grape.codecs.sbe.GroupMigrationCommandDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.shards.migration.ContentDigest;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * The migration command for one shard in a data group's log. An entry may hold several consecutive commands with the
 * same action.
 *
 * @param migrationId id assigned by the metadata group
 * @param otherGroup the source group in the destination's log, and vice versa
 * @param shardEpoch the shard's epoch after the migration commits
 * @param sealedIndex for {@code VERIFY}, the index at which the source sealed the shard; for {@code SEAL}, the index
 *     up to which it has been copied
 * @param sealedDigest for {@code VERIFY}, the source's digest at that index; for {@code SEAL}, its row count is the
 *     maximum number of later changes
 */
record ShardMigrationCommand(
        long migrationId, int otherGroup, long shardEpoch, long sealedIndex, ContentDigest sealedDigest) {
    /** Returns the action of an entry. */
    static GroupMigrationAction action(DirectBuffer payload, int offset) {
        return new GroupMigrationCommandDecoder()
                .wrapAndApplyHeader(payload, offset, new MessageHeaderDecoder())
                .action();
    }

    /** Decodes an entry's commands, keyed by shard. If a shard appears twice, the last command wins. */
    static Map<Integer, ShardMigrationCommand> read(DirectBuffer payload, int offset, int length) {
        GroupMigrationCommandDecoder command = new GroupMigrationCommandDecoder();
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        Map<Integer, ShardMigrationCommand> commands = new LinkedHashMap<>();
        int position = offset;
        while (position < offset + length) {
            command.wrapAndApplyHeader(payload, position, header);
            commands.put(
                    command.shard(),
                    new ShardMigrationCommand(
                            command.migrationId(),
                            command.otherGroup(),
                            command.shardEpoch(),
                            command.sealedIndex(),
                            new ContentDigest(command.rows(), command.digestHigh(), command.digestLow())));
            position += MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
        }
        return commands;
    }
}
