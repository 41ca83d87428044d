package io.grape.simulation.check;

import io.grape.cluster.metadata.ClusterState;
import io.grape.shards.ShardHash;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.DestinationView;
import io.grape.shards.migration.MigrationRecord;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.migration.ShardHolding;
import io.grape.simulation.move.MoveCommand;
import io.grape.simulation.move.MoveStep;
import io.grape.store.group.HostedGroups;
import io.grape.store.group.OwnedShards;
import io.grape.store.state.Collection;
import io.grape.store.state.StateMachine;
import io.grape.store.state.StoreReader;
import io.grape.vectors.PointReader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the invariants of shard migration at every applied index:
 *
 * <ul>
 *   <li>At most one group accepts writes for a shard, and no other group serves reads of it meanwhile.
 *   <li>The new owner has exactly the rows that the source sealed.
 *   <li>A committed migration is never aborted, or vice versa.
 *   <li>At the end of a run, each shard is served by the group in the shard table and has no state elsewhere.
 * </ul>
 *
 * <p>Also maps log indexes to shard epochs, so that a point's versions and read positions are totally ordered across
 * groups.
 */
final class MoveChecker {
    private static final long PRIME = 0x100_0000_01B3L;

    private record Move(int shard, long migrationId) {}

    private record Place(int groupId, int shard) {}

    /** The row count of a shard and an order-independent hash of its rows. */
    private record Content(long rows, long hash) {}

    /** The content of a shard when it was sealed, and the position of the seal in version order. */
    private record Sealed(Content content, long position) {}

    /** A group's epoch for a shard from some log index onward, and the fixed read position if writes are frozen. */
    private record Since(long epoch, long frozenAt) {
        private static final long WRITTEN = -1;

        long position(long index) {
            return frozenAt == WRITTEN ? OwnedShards.versionOf(epoch, index) : frozenAt;
        }
    }

    private final ShardTable first;
    private final int shardBits;
    private final long[] newest;
    private final long[][] epochs;
    private final Map<Integer, Set<Integer>> serving = new HashMap<>();
    private final Map<Integer, Set<Integer>> answering = new HashMap<>();
    private final Map<Place, TreeMap<Long, Since>> owned = new HashMap<>();
    private final Map<Move, Sealed> sealed = new HashMap<>();
    private final Map<Move, MigrationRecord.State> closed = new HashMap<>();
    private long commits;
    private long aborts;

    /**
     * Creates a checker.
     *
     * @param groups number of groups, including the metadata group
     * @param first shard table at bootstrap
     */
    MoveChecker(int groups, ShardTable first) {
        this.first = first;
        this.shardBits = Integer.numberOfTrailingZeros(first.shardCount());
        this.newest = new long[groups];
        this.epochs = new long[groups][];
        long[] beginning = new long[first.shardCount()];
        Arrays.fill(beginning, ShardTable.FIRST_EPOCH);
        Arrays.fill(epochs, beginning);
    }

    long commits() {
        return commits;
    }

    long aborts() {
        return aborts;
    }

    /** Checks the commands of an applied entry. Only the first replica to reach each index is checked. */
    void applied(int groupId, long index, List<MoveCommand> commands, StateMachine state) {
        if (index <= newest[groupId]) {
            return;
        }
        newest[groupId] = index;
        for (MoveCommand command : commands) {
            if (groupId == HostedGroups.METADATA) {
                onRecord(command, (ClusterState) state.commands());
            } else {
                onShard(groupId, index, command, state);
            }
        }
    }

    private void onRecord(MoveCommand command, ClusterState cluster) {
        for (MigrationTable.Entry entry : cluster.migrations()) {
            MigrationRecord now = entry.migration();
            if (entry.shard() == command.shard() && now.isClosed()) {
                Move move = new Move(entry.shard(), now.migrationId());
                MigrationRecord.State before = closed.putIfAbsent(move, now.state());
                if (before == null) {
                    commits += now.state() == MigrationRecord.State.COMMITTED ? 1 : 0;
                    aborts += now.state() == MigrationRecord.State.ABORTED ? 1 : 0;
                } else if (before != now.state()) {
                    throw broken(command, "changed from " + before + " to " + now.state());
                }
            }
        }
    }

    private void onShard(int groupId, long index, MoveCommand command, StateMachine state) {
        OwnedShards shards = (OwnedShards) state.commands();
        int shard = command.shard();
        Move move = new Move(shard, command.migrationId());
        ShardHolding holding = shards.views(shard).source().holding();
        Set<Integer> now = serving.computeIfAbsent(shard, s -> new TreeSet<>(Set.of(first.groupOf(s))));
        Set<Integer> reads = answering.computeIfAbsent(shard, s -> new TreeSet<>(Set.of(first.groupOf(s))));
        note(now, groupId, holding.acceptsWrites());
        note(reads, groupId, holding.owner());
        if (now.size() > 1 || (!now.isEmpty() && !now.equals(reads))) {
            throw new Violation(
                    Violation.Rule.ONE_OWNER,
                    "shard " + shard + " is writable in groups " + now + " and readable in groups " + reads + " after entry " + index + " of group " + groupId + ", " + command);
        }
        if (shards.views(shard).destination().check() == DestinationView.Check.DIFFERENT) {
            throw broken(command, "has a copy that was reported complete but differs from the sealed source");
        }
        if (epochs[groupId][shard] != shards.shardEpoch(shard)) {
            epochs[groupId] = epochs[groupId].clone();
            epochs[groupId][shard] = shards.shardEpoch(shard);
        }
        long epoch = epochs[groupId][shard];
        TreeMap<Long, Since> ofGroup = owned.computeIfAbsent(new Place(groupId, shard), _ -> new TreeMap<>());
        if (holding.acceptsWrites()) {
            ofGroup.put(index, new Since(epoch, Since.WRITTEN));
        }
        if (holding.sealedFor() == command.migrationId() && holding.sealedIndex() == index) {
            long position = OwnedShards.versionOf(epoch, index);
            sealed.put(move, new Sealed(content(shard, state), position));
            ofGroup.put(index, new Since(epoch, position));
        }
        boolean isOwned =
                holding.sealedFor() == command.migrationId() && holding.closedThrough() == command.migrationId();
        if (isOwned && command.step() == MoveStep.OWN) {
            Sealed there = sealed.get(move);
            Content here = content(shard, state);
            if (there == null || !here.equals(there.content())) {
                throw broken(command, "sealed " + there + ", but the new owner has " + here);
            }
            ofGroup.put(index, new Since(epoch, there.position()));
        }
    }

    private static void note(Set<Integer> groups, int groupId, boolean isOne) {
        if (isOne) {
            groups.add(groupId);
        } else {
            groups.remove(groupId);
        }
    }

    private static Violation broken(MoveCommand command, String what) {
        return new Violation(
                Violation.Rule.HANDOFF,
                "migration " + command.migrationId() + " of shard " + command.shard() + " " + what);
    }

    private Content content(int shard, StateMachine state) {
        long rows = 0;
        long hash = 0;
        for (Collection collection : state.catalog().all()) {
            try (StoreReader reader = collection.store().newReader()) {
                for (PointReader.Visit visit = reader.next(1); visit != PointReader.Visit.END; visit = reader.next(1)) {
                    if (visit == PointReader.Visit.POINT
                            && shardOf(collection.id(), reader.idMost(), reader.idLeast()) == shard) {
                        rows++;
                        hash += hash(collection, reader);
                    }
                }
            }
        }
        return new Content(rows, hash);
    }

    private int shardOf(int collectionId, long most, long least) {
        return ShardHash.shardOf(ShardHash.hash(collectionId, most, least), shardBits);
    }

    private static long hash(Collection collection, StoreReader reader) {
        long hash = (collection.id() * PRIME + reader.idMost()) * PRIME + reader.idLeast();
        hash = hash * PRIME + reader.version();
        for (int i = 0; i < collection.dimension() * Float.BYTES; i++) {
            hash = (hash ^ reader.vector().getByte(i)) * PRIME;
        }
        for (int i = 0; i < reader.payloadLength(); i++) {
            hash = (hash ^ reader.payload().getByte(i)) * PRIME;
        }
        return hash ^ hash >>> 29;
    }

    /** Returns the group's shard epochs at the highest index that any replica has applied. */
    long[] epochsOf(int groupId) {
        return epochs[groupId];
    }

    /** Returns the version that the entry at {@code index} assigns to a point. */
    long versionOf(long[] epochsThen, int collectionId, long key, long index) {
        return OwnedShards.versionOf(epochsThen[shardOf(collectionId, 0, key)], index);
    }

    /**
     * Maps a group's log index to a position in the point's version order; 0 if the group had not yet owned the
     * shard.
     */
    long position(int groupId, int collectionId, long key, long index) {
        int shard = shardOf(collectionId, 0, key);
        TreeMap<Long, Since> since = owned.get(new Place(groupId, shard));
        Map.Entry<Long, Since> last = since == null ? null : since.floorEntry(index);
        if (last != null) {
            return last.getValue().position(index);
        }
        return first.groupOf(shard) == groupId ? index : 0;
    }

    /**
     * Checks that a fully caught-up replica owns exactly the shards in the table and has no leftover migration state.
     */
    void checkEnd(int nodeId, int groupId, ShardTable table, StateMachine state) {
        OwnedShards shards = (OwnedShards) state.commands();
        for (int shard = 0; shard < table.shardCount(); shard++) {
            ShardHolding holding = shards.views(shard).source().holding();
            boolean isOwner = table.groupOf(shard) == groupId;
            boolean isAtRest = holding.exporting() == 0
                    && holding.sealedFor() == 0
                    && shards.views(shard).destination().holding().staging() == 0
                    && !shards.views(shard).source().awaitsPurge();
            if (holding.acceptsWrites() != isOwner || !isAtRest) {
                throw new Violation(
                        Violation.Rule.HANDOFF,
                        "all migrations have finished and shard " + shard + " is assigned to group " + table.groupOf(shard) + ", but node " + nodeId + " has unexpected state in group " + groupId + ": " + shards.views(shard));
            }
        }
        for (Collection collection : state.catalog().all()) {
            checkRows(nodeId, groupId, table, collection);
        }
    }

    private void checkRows(int nodeId, int groupId, ShardTable table, Collection collection) {
        try (StoreReader reader = collection.store().newReader()) {
            for (PointReader.Visit visit = reader.next(1); visit != PointReader.Visit.END; visit = reader.next(1)) {
                int shard = shardOf(collection.id(), reader.idMost(), reader.idLeast());
                if (visit == PointReader.Visit.POINT && table.groupOf(shard) != groupId) {
                    throw new Violation(
                            Violation.Rule.HANDOFF,
                            "node " + nodeId + " has a row of shard " + shard + " in group " + groupId + ", but the shard is owned by group " + table.groupOf(shard));
                }
            }
        }
    }
}
