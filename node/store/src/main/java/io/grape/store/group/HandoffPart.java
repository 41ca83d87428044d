package io.grape.store.group;

import io.grape.codecs.sbe.HandoffAction;
import io.grape.codecs.sbe.HandoffCommandDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.shards.migration.ContentDigest;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * What an entry of a data group's log says of one shard's hand-off. An entry may hold several commands, one behind the other, all of
 * one action.
 *
 * @param migrationId of group 0
 * @param otherGroup  source for a destination, destination for a source
 * @param shardEpoch  of the shard after the commit
 * @param sealedIndex to compare with, of VERIFY
 * @param sealed      likewise
 */
record HandoffPart(long migrationId, int otherGroup, long shardEpoch, long sealedIndex, ContentDigest sealed) {
    /** Returns the action of an entry. */
    static HandoffAction action(DirectBuffer payload, int offset) {
        return new HandoffCommandDecoder()
                .wrapAndApplyHeader(payload, offset, new MessageHeaderDecoder())
                .action();
    }

    /** Returns the parts of an entry by their shard; the last one counts where a shard is named twice. */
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
