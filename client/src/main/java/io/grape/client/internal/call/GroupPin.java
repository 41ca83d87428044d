package io.grape.client.internal.call;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PinReplyDecoder;
import java.util.BitSet;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/**
 * A group's reply to {@code ChangePin}.
 *
 * @param index log index of the pinned state
 * @param catalogRevision revision of the group's catalog at that index
 * @param shards its readable shards at that index
 * @param isConfirmed whether the group was unchanged from that index until the end of the hold, or until this renewal
 */
public record GroupPin(long index, long catalogRevision, BitSet shards, boolean isConfirmed) {
    /** Decodes a {@code PinReply}. */
    public static GroupPin decode(DirectBuffer buffer, int offset) {
        var reply = new PinReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        byte[] shards = new byte[reply.shardsLength()];
        reply.getShards(shards, 0, shards.length);
        return new GroupPin(
                reply.pinIndex(),
                reply.catalogRevision(),
                BitSet.valueOf(shards),
                reply.isConfirmed() == BooleanType.TRUE);
    }

    /**
     * Checks that the pins show one instant, and chooses one group for each shard. Two groups can read a shard only while
     * it is sealed in both, so their rows are equal.
     *
     * @param held the replies to the holds by group id, including the metadata group
     * @param ended the replies to {@code END_HOLD} or {@code RENEW}, all of which were sent after every hold was committed
     * @return the groups to read, each with the shards that it must omit
     * @throws GrapeException with {@code COMPACTED} if they do not
     */
    public static Map<Integer, BitSet> verify(
            Map<Integer, GroupPin> held, Map<Integer, GroupPin> ended, int shardCount) {
        if (held.values().stream().map(GroupPin::catalogRevision).distinct().count() > 1) {
            throw inconsistent("the groups have different catalogs");
        }
        Map<Integer, BitSet> omitted = new TreeMap<>();
        BitSet covered = new BitSet();
        held.forEach((groupId, pin) -> {
            GroupPin last = Objects.requireNonNull(ended.get(groupId));
            // The pin of the only data group is an instant by itself, within the hold of the metadata group.
            boolean isOnlyDataGroup = held.size() == 2 && !pin.shards().isEmpty();
            if (last.index() != pin.index() || !(last.isConfirmed() || isOnlyDataGroup)) {
                throw inconsistent("the hold of group " + groupId + " expired or lost its leader");
            }
            if (!pin.shards().isEmpty()) {
                BitSet duplicates = (BitSet) pin.shards().clone();
                duplicates.and(covered);
                omitted.put(groupId, duplicates);
                covered.or(pin.shards());
            }
        });
        if (covered.nextClearBit(0) < shardCount) {
            throw inconsistent("shard " + covered.nextClearBit(0) + " was migrating");
        }
        return omitted;
    }

    /**
     * Returns whether every hold was among the entries that were known to be committed.
     *
     * @param held the replies to the holds by group id
     * @param commitIndexes the commit indexes that were observed, by group id
     */
    public static boolean wereCommitted(Map<Integer, GroupPin> held, Map<Integer, Long> commitIndexes) {
        return held.entrySet().stream()
                .allMatch(pin -> pin.getValue().index() <= commitIndexes.getOrDefault(pin.getKey(), 0L));
    }

    private static GrapeException inconsistent(String reason) {
        return new GrapeException(ErrorCode.COMPACTED, "the groups were not pinned at one instant, because " + reason);
    }
}
