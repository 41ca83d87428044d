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
 * What must hold of shards while they move, at each index that any replica applies: one group at most takes writes for a shard, and
 * no other answers reads of it then; what the new owner owns is what was sealed row for row; what was committed is never aborted;
 * and at the end each shard is served by the group that the table names, with nothing left anywhere else.
 *
 * <p>Also knows which owner a group's index is of, so that versions and positions of a point have one order over all groups.
 */
final class MoveChecker {
    private static final long PRIME = 0x100_0000_01B3L;

    private record Move(int shard, long migrationId) {}

    private record Place(int groupId, int shard) {}

    /** Number of rows and an order-free hash of them. */
    private record Content(long rows, long hash) {}

    /** What was sealed, and where it stands among all versions of its points. */
    private record Sealed(Content content, long position) {}

    /** From an index of a group's log on: its epoch of the shard, or the position that nothing is written behind. */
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
     * @param groups number of groups, group 0 among them
     * @param first  table that the cluster is formed with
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

    /** A node applied the commands of an entry. Only the first that comes to an index has anything to tell. */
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
                    throw broken(command, "was " + before + " and is " + now.state());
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
                    "shard " + shard + " takes writes in groups " + now + " and answers reads in groups " + reads
                            + " after entry " + index + " of group " + groupId + ", " + command);
        }
        if (shards.views(shard).destination().check() == DestinationView.Check.DIFFERENT) {
            throw broken(command, "has a copy that was said to be complete, and differs from what was sealed");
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
                throw broken(command, "was sealed with " + there + " and is owned with " + here);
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

    /** Returns the epochs of all shards as a group has them after all that was applied of it anywhere. */
    long[] epochsOf(int groupId) {
        return epochs[groupId];
    }

    /** Returns the version that an entry gives to a point. */
    long versionOf(long[] epochsThen, int collectionId, long key, long index) {
        return OwnedShards.versionOf(epochsThen[shardOf(collectionId, 0, key)], index);
    }

    /** Returns where an index of a group's log stands among all versions of a point; 0 if the group did not own it then. */
    long position(int groupId, int collectionId, long key, long index) {
        int shard = shardOf(collectionId, 0, key);
        TreeMap<Long, Since> since = owned.get(new Place(groupId, shard));
        Map.Entry<Long, Since> last = since == null ? null : since.floorEntry(index);
        if (last != null) {
            return last.getValue().position(index);
        }
        return first.groupOf(shard) == groupId ? index : 0;
    }

    /** At the end, on a replica that has applied everything: what it owns is what the table says, and nothing is left over. */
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
                        "all migrations are over, the table gives shard " + shard + " to group " + table.groupOf(shard)
                                + ", and node " + nodeId + " has in group " + groupId + " " + shards.views(shard));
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
                            "node " + nodeId + " has a row of shard " + shard + " in group " + groupId
                                    + ", whose owner is group " + table.groupOf(shard));
                }
            }
        }
    }
}
