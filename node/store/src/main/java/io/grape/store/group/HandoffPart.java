package io.grape.store.group;

import io.grape.codecs.sbe.HandoffAction;
import io.grape.codecs.sbe.HandoffCommandDecoder;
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
 * @param sealedIndex for {@code VERIFY}, the index at which the source sealed the shard
 * @param sealed for {@code VERIFY}, the source's digest at that index
 */
record HandoffPart(long migrationId, int otherGroup, long shardEpoch, long sealedIndex, ContentDigest sealed) {
    /** Returns the action of an entry. */
    static HandoffAction action(DirectBuffer payload, int offset) {
        return new HandoffCommandDecoder()
                .wrapAndApplyHeader(payload, offset, new MessageHeaderDecoder())
                .action();
    }

    /** Decodes an entry's commands, keyed by shard. If a shard appears twice, the last command wins. */
    static Map<Integer, HandoffPart> read(DirectBuffer payload, int offset, int length) {
        HandoffCommandDecoder command = new HandoffCommandDecoder();
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        Map<Integer, HandoffPart> parts = new LinkedHashMap<>();
        int at = offset;
        while (at < offset + length) {
            command.wrapAndApplyHeader(payload, at, header);
            parts.put(
                    command.shard(),
                    new HandoffPart(
                            command.migrationId(),
                            command.otherGroup(),
                            command.shardEpoch(),
                            command.sealedIndex(),
                            new ContentDigest(command.rows(), command.digestHigh(), command.digestLow())));
            at += MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
        }
        return parts;
    }
}
