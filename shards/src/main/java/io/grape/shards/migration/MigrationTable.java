package io.grape.shards.migration;

import io.grape.shards.ShardTable;
import io.grape.shards.migration.MigrationRecord.State;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The latest migration of each shard, stored in the metadata group's replicated state. Only committed commands modify
 * the table, and a command whose preconditions do not hold is ignored.
 *
 * <pre>
 * Migrations v1, little-endian
 * offset  size  field    meaning
 *      0     4  version  1
 *      4     4  count    number of entries, which follow in ascending shard order
 *      +    32  entry    int shard, int source, int destination, int state (0 to 3), long migrationId, int finished, int 0
 * </pre>
 *
 * <p>Confined to the apply thread.
 */
public final class MigrationTable {
    private static final int VERSION = 1;
    private static final int ENTRY_BYTES = 32;
    private static final List<State> STATES = List.of(State.STARTED, State.READY, State.COMMITTED, State.ABORTED);

    private final TreeMap<Integer, Entry> entries = new TreeMap<>();
    private final MigrationGuards guards;

    /**
     * A shard's latest migration.
     *
     * @param shard the migrating shard
     * @param migration source, destination and phase
     * @param isFinished whether both groups have completed all their steps
     */
    public record Entry(int shard, MigrationRecord migration, boolean isFinished) {}

    /** Creates an empty table. The guards are {@link MigrationGuards#ALL}, except in tests. */
    public MigrationTable(MigrationGuards guards) {
        this.guards = guards;
    }

    /** Returns the latest migration of each shard that has one, in ascending shard order. */
    public List<Entry> all() {
        return List.copyOf(entries.values());
    }

    /** Returns the unfinished migrations in ascending shard order. */
    public List<Entry> active() {
        return entries.values().stream().filter(entry -> !entry.isFinished()).toList();
    }

    /** Returns the id that the next migration of a shard must have. */
    public long nextId(int shard) {
        Entry last = entries.get(shard);
        return last == null ? 1 : last.migration().migrationId() + 1;
    }

    /**
     * Step 0: starts a migration. The shard's previous migration must be finished, not just closed, so that neither
     * group retains state from it.
     *
     * @param migrationId value of {@link #nextId} when the command was proposed
     * @return false if the command was ignored
     */
    public boolean start(ShardTable table, int shard, int source, int destination, long migrationId) {
        Entry last = entries.get(shard);
        boolean applies = shard >= 0
                && shard < table.shardCount()
                && migrationId == nextId(shard)
                && (last == null || last.isFinished())
                && source != destination
                && table.groupOf(shard) == source
                && table.groups().stream().anyMatch(group -> group.groupId() == destination);
        if (applies) {
            entries.put(shard, new Entry(shard, MigrationRecord.start(migrationId, source, destination), false));
        }
        return applies;
    }

    /** Step 7: marks the migration ready. Returns false if the command was ignored. */
    public boolean ready(int shard, long migrationId) {
        Entry entry = find(shard, migrationId);
        return entry != null && replace(entry, entry.migration().ready());
    }

    /**
     * Step 8: assigns the shard to the destination and increments its epoch. This is the linearization point.
     *
     * @return the updated table, or {@code table} if the command was ignored
     */
    public ShardTable commit(ShardTable table, int shard, long migrationId) {
        Entry entry = find(shard, migrationId);
        if (entry == null || !replace(entry, entry.migration().commit(guards))) {
            return table;
        }
        return table.withOwner(shard, entry.migration().destination());
    }

    /** Alternative step 8: aborts the migration. Returns false if the command was ignored. */
    public boolean abort(int shard, long migrationId) {
        Entry entry = find(shard, migrationId);
        return entry != null && replace(entry, entry.migration().abort(guards));
    }

    /** Records that both groups have closed the migration and the non-owner has deleted its copy. */
    public boolean finish(int shard, long migrationId) {
        Entry entry = find(shard, migrationId);
        if (entry == null || !entry.migration().isClosed() || entry.isFinished()) {
            return false;
        }
        entries.put(shard, new Entry(shard, entry.migration(), true));
        return true;
    }

    private @Nullable Entry find(int shard, long migrationId) {
        Entry entry = entries.get(shard);
        return entry != null && entry.migration().migrationId() == migrationId ? entry : null;
    }

    private boolean replace(Entry entry, MigrationRecord next) {
        if (next.equals(entry.migration())) {
            return false;
        }
        entries.put(entry.shard(), new Entry(entry.shard(), next, entry.isFinished()));
        return true;
    }

    /** Returns a hash of the state that {@link #encode} writes. The value is stable across processes. */
    public int hash() {
        long hash = 0;
        for (Entry entry : entries.values()) {
            MigrationRecord migration = entry.migration();
            hash = ((hash * 31 + entry.shard()) * 31 + migration.source()) * 31 + migration.destination();
            hash = (hash * 31 + migration.migrationId()) * 31 + STATES.indexOf(migration.state());
            hash = hash * 31 + (entry.isFinished() ? 1 : 0);
        }
        return Long.hashCode(hash);
    }

    /** Serializes the table deterministically. */
    public byte[] encode() {
        ByteCursor bytes = new ByteCursor().putInt(VERSION).putInt(entries.size());
        for (Entry entry : entries.values()) {
            MigrationRecord migration = entry.migration();
            bytes.putInt(entry.shard())
                    .putInt(migration.source())
                    .putInt(migration.destination())
                    .putInt(STATES.indexOf(migration.state()))
                    .putLong(migration.migrationId())
                    .putInt(entry.isFinished() ? 1 : 0)
                    .putInt(0);
        }
        return bytes.toArray();
    }

    /**
     * Replaces the contents with state written by {@link #encode}.
     *
     * @throws IllegalArgumentException if the input is malformed or has an unsupported version
     */
    public void decode(DirectBuffer state, int offset, int length) {
        ByteCursor bytes = new ByteCursor(state, offset, length);
        bytes.requireVersion(VERSION, "migrations");
        List<Entry> decoded = new ArrayList<>();
        int count = bytes.getCount(ENTRY_BYTES);
        for (int i = 0; i < count; i++) {
            int shard = bytes.getInt();
            int source = bytes.getInt();
            int destination = bytes.getInt();
            State migrationState = STATES.get(bytes.getIntBelow(STATES.size()));
            MigrationRecord migration = new MigrationRecord(bytes.getLong(), source, destination, migrationState);
            decoded.add(new Entry(shard, migration, bytes.getInt() != 0));
            bytes.getInt();
        }
        entries.clear();
        decoded.forEach(entry -> entries.put(entry.shard(), entry));
    }
}
