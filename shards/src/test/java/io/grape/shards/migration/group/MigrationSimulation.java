package io.grape.shards.migration.group;

import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.DestinationView;
import io.grape.shards.migration.MigrationCoordinator;
import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.migration.MigrationRecord.State;
import io.grape.shards.migration.MigrationStep;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.migration.SourceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Seeded simulation of two data groups, the metadata group, clients, chunk senders and any number of coordinators.
 * Messages can be delayed, duplicated or lost, and a group can crash and lose its non-durable state at any time.
 */
final class MigrationSimulation {
    private static final int SHARD = 0;
    private static final int POINTS = 4;
    private static final MigrationLimits LIMITS = new MigrationLimits(
            1, 4, 3, MigrationLimits.DEFAULT.chunkBytes(), MigrationLimits.DEFAULT.maxHeapChanges());

    private final SplittableRandom random;
    private final MigrationGuards guards;
    private final InMemoryShardStore[] stores;
    private final GroupShards[] groups = new GroupShards[2];
    private final long[] lastIndex = new long[2];
    private final TreeMap<Long, Long> acknowledged = new TreeMap<>();
    private final List<Runnable> messages = new ArrayList<>();
    private final List<Sender> senders = new ArrayList<>();
    private final List<Observation> observations = new ArrayList<>();
    private ShardTable table;
    private MigrationTable migrations;
    private long writes;
    private int commits;
    private int aborts;

    /** State observed by a coordinator, which may act on it long after it has become stale. */
    private record Observation(
            MigrationTable.Entry entry, SourceView source, DestinationView destination, ChunkCursor cursor) {}

    /**
     * Creates a simulation.
     *
     * @param verifyDigests false disables digest verification so that a guard is tested in isolation
     */
    MigrationSimulation(long seed, MigrationGuards guards, boolean verifyDigests) {
        this.random = new SplittableRandom(seed);
        this.guards = guards;
        this.stores =
                new InMemoryShardStore[] {new InMemoryShardStore(verifyDigests), new InMemoryShardStore(verifyDigests)};
        for (int i = 0; i < 2; i++) {
            groups[i] = new GroupShards(1, 1, stores[i], guards);
        }
        groups[0].assignInitialShard(SHARD);
        migrations = new MigrationTable(guards);
        table = new ShardTable(1, new short[] {0}, new long[] {1}, List.of(group(0), group(1)));
    }

    private static ShardGroup group(int id) {
        return new ShardGroup(id, ShardGroup.NO_LEADER, List.of());
    }

    int commits() {
        return commits;
    }

    int aborts() {
        return aborts;
    }

    /** Executes one random event. */
    void step() {
        switch (random.nextInt(16)) {
            case 0, 1 -> write(random.nextInt(2));
            case 2 -> crash(random.nextInt(2));
            case 3 -> runCoordinator(random.nextInt(4) == 0);
            case 4, 5, 6, 7, 8 -> {
                pollState();
                runCoordinator(random.nextInt(24) == 0);
                maybeDeliverLatest();
            }
            case 9 -> injectPrematureCommand();
            case 10 -> deliverRandom();
            default -> {
                runSender();
                maybeDeliverLatest();
            }
        }
    }

    /** Delivers the latest message with probability 5/6. */
    private void maybeDeliverLatest() {
        if (!messages.isEmpty() && random.nextInt(6) != 0) {
            messages.get(messages.size() - 1).run();
        }
    }

    private void write(int to) {
        if (groups[to].access(SHARD) != ShardAccess.OWNED || random.nextInt(3) != 0) {
            return;
        }
        long point = random.nextInt(POINTS);
        long index = ++lastIndex[to];
        if (random.nextInt(3) == 0) {
            if (stores[to].data.remove(point) != null) {
                groups[to].recordChange(SHARD, 1, 0, point, index);
            }
            acknowledged.remove(point);
        } else {
            writes++;
            stores[to].data.put(point, new InMemoryShardStore.Row(writes, index));
            groups[to].recordChange(SHARD, 1, 0, point, index);
            acknowledged.put(point, writes);
        }
    }

    /** Restarts a group and the metadata group from their serialized state. Live and staged rows survive. */
    private void crash(int groupId) {
        byte[] state = groups[groupId].encode();
        groups[groupId] = new GroupShards(1, 1, stores[groupId], guards);
        groups[groupId].decode(new UnsafeBuffer(state), 0, state.length);
        byte[] records = migrations.encode();
        migrations = new MigrationTable(guards);
        migrations.decode(new UnsafeBuffer(records), 0, records.length);
    }

    private void pollState() {
        MigrationTable.Entry entry = latestMigration();
        if (entry != null) {
            observations.add(observe(entry));
        } else if (random.nextBoolean()) {
            start();
        }
        if (entry != null && entry.isFinished() && random.nextInt(4) == 0) {
            start();
        }
    }

    private void start() {
        int owner = table.groupOf(SHARD);
        long id = migrations.nextId(SHARD);
        messages.add(() -> migrations.start(table, SHARD, owner, 1 - owner, id));
    }

    private Observation observe(MigrationTable.Entry entry) {
        GroupShards from = groups[entry.migration().source()];
        GroupShards to = groups[entry.migration().destination()];
        return new Observation(entry, from.source(SHARD), to.destination(SHARD), to.cursor(SHARD));
    }

    private void runCoordinator(boolean abortRequested) {
        if (!observations.isEmpty()) {
            // Usually act on the latest observation, but sometimes on a stale one.
            int index = random.nextInt(8) == 0 ? random.nextInt(observations.size()) : observations.size() - 1;
            sendNextCommand(observations.get(index), abortRequested);
        }
    }

    private MigrationStep sendNextCommand(Observation view, boolean abortRequested) {
        MigrationStep step =
                MigrationCoordinator.next(view.entry(), view.source(), view.destination(), LIMITS, abortRequested);
        long id = view.entry().migration().migrationId();
        int from = view.entry().migration().source();
        int to = view.entry().migration().destination();
        boolean committed = view.entry().migration().state() == State.COMMITTED;
        Runnable command = switch (step) {
            case IMPORT_BEGIN -> () -> groups[to].beginImport(SHARD, id);
            case EXPORT_BEGIN -> () -> groups[from].beginExport(SHARD, id);
            case COPY -> () -> beginRound(from, to, id, view.cursor());
            case SEAL -> () -> groups[from].seal(SHARD, id, ++lastIndex[from], stores[from].liveDigest());
            case VERIFY ->
                () -> groups[to].verify(
                        SHARD,
                        id,
                        view.source().ownership().sealedIndex(),
                        view.source().sealedDigest());
            case READY -> () -> migrations.ready(SHARD, id);
            case COMMIT -> () -> commit(id);
            case ABORT -> () -> aborts += migrations.abort(SHARD, id) ? 1 : 0;
            case OWN -> () -> takeOwnership(to, id, committed);
            case DROP -> () -> groups[from].drop(SHARD, id, to);
            case OPEN -> () -> groups[to].open(SHARD, id, true);
            case PURGE -> () -> purge(from, id);
            case PURGE_DESTINATION -> () -> purge(to, id);
            case CLEAN_SOURCE -> () -> groups[from].abort(SHARD, id);
            case CLEAN_DESTINATION -> () -> groups[to].abort(SHARD, id);
            case FINISH -> () -> migrations.finish(SHARD, id);
            case ALARM, NONE -> () -> {};
        };
        messages.add(command);
        return step;
    }

    private void commit(long id) {
        ShardTable next = migrations.commit(table, SHARD, id);
        commits += next.epoch() > table.epoch() ? 1 : 0;
        table = next;
    }

    private MigrationTable.@Nullable Entry latestMigration() {
        return migrations.all().stream().findFirst().orElse(null);
    }

    private void takeOwnership(int to, long id, boolean committed) {
        stores[to].index = ++lastIndex[to];
        groups[to].takeOwnership(Map.of(SHARD, id), committed);
    }

    private void purge(int from, long id) {
        if (groups[from].purge(SHARD, id)) {
            stores[from].data.clear();
        }
    }

    /**
     * Issues a command that the guards must reject if premature: unseal on timeout, verify, take ownership or open
     * for writes.
     */
    private void injectPrematureCommand() {
        MigrationTable.Entry entry = latestMigration();
        if (entry != null) {
            long id = entry.migration().migrationId();
            int from = entry.migration().source();
            int to = entry.migration().destination();
            SourceView source = groups[from].source(SHARD);
            switch (random.nextInt(4)) {
                case 0 -> {
                    if (source.ownership().sealedFor() == id) {
                        groups[from].onTimeout(SHARD, id);
                    }
                }
                case 1 -> groups[to].verify(SHARD, id, source.ownership().sealedIndex(), source.sealedDigest());
                case 2 -> groups[to].open(SHARD, id, source.ownership().closedThrough() >= id);
                default -> {
                    if (entry.migration().state() == State.READY) {
                        takeOwnership(to, id, false);
                    }
                }
            }
        }
    }

    /** Copies the source's rows one at a time, concurrently with writes. */
    private final class Sender {
        private final int from;
        private final int to;
        private final long migrationId;
        private final long fromIndex;
        private final long toIndex;
        private final long attempt;
        private long nextPoint;
        private int sequence;

        Sender(int from, int to, long migrationId, long fromIndex, long toIndex, long attempt) {
            this.from = from;
            this.to = to;
            this.migrationId = migrationId;
            this.fromIndex = fromIndex;
            this.toIndex = toIndex;
            this.attempt = attempt;
        }

        private void copy(long point, InMemoryShardStore.Chunk chunk) {
            InMemoryShardStore.Row row = stores[from].data.get(point);
            if (row != null) {
                chunk.put(point, row.content());
            } else {
                chunk.delete(point);
            }
        }

        boolean sendNextChunk() {
            boolean isLast = nextPoint >= POINTS || fromIndex > 0;
            InMemoryShardStore.Chunk chunk = new InMemoryShardStore.Chunk();
            if (isLast) {
                ShardChanges changes = groups[from].changesAfter(SHARD, fromIndex);
                Stream.concat(
                                changes.recent().stream(),
                                stores[from].spilled.stream()
                                        .filter(change -> changes.spillId() != ShardChanges.NO_SPILL
                                                && change.index() > fromIndex))
                        .map(ShardChanges.Change::idLow)
                        .distinct()
                        .forEach(point -> copy(point, chunk));
            } else {
                copy(nextPoint++, chunk);
            }
            byte[] rows = chunk.bytes();
            int crc = DestinationShard.crc(new UnsafeBuffer(rows), 0, rows.length);
            ChunkHeader header = new ChunkHeader(
                    migrationId, SHARD, fromIndex, toIndex, attempt, sequence++, chunk.count(), isLast, crc);
            messages.add(() -> groups[to].importChunk(header, new UnsafeBuffer(rows), 0, rows.length));
            return !isLast;
        }
    }

    private void beginRound(int from, int to, long id, ChunkCursor cursor) {
        SourceView source = groups[from].source(SHARD);
        if (source.ownership().exporting() != id) {
            return;
        }
        long toIndex = source.ownership().sealedFor() == id ? source.ownership().sealedIndex() : ++lastIndex[from];
        senders.add(new Sender(from, to, id, cursor.stagedIndex(), toIndex, cursor.attempt() + 1));
    }

    private void runSender() {
        if (!senders.isEmpty()) {
            Sender sender = senders.get(senders.size() - 1 - random.nextInt(Math.min(2, senders.size())));
            // Stop the sender if the source is no longer exporting.
            boolean isExporting = groups[sender.from].source(SHARD).ownership().exporting() == sender.migrationId;
            if (!isExporting || !sender.sendNextChunk()) {
                senders.remove(sender);
            }
        }
    }

    private void deliverRandom() {
        if (!messages.isEmpty()) {
            int index = random.nextInt(4) == 0
                    ? random.nextInt(messages.size())
                    : messages.size() - 1 - random.nextInt(Math.min(4, messages.size()));
            messages.get(index).run();
        }
    }

    /** Drives the migration to completion with a new coordinator and no faults. */
    void complete() {
        for (int i = 0; i < 200; i++) {
            MigrationTable.Entry entry = latestMigration();
            if (entry == null || entry.isFinished()) {
                return;
            }
            senders.clear();
            MigrationStep step = sendNextCommand(observe(entry), false);
            if (step == MigrationStep.ALARM) {
                throw new IllegalStateException("the destination's published rows differ from the verified copy");
            }
            messages.get(messages.size() - 1).run();
            while (!senders.isEmpty()) {
                if (!senders.get(0).sendNextChunk()) {
                    senders.remove(0);
                }
                messages.get(messages.size() - 1).run();
            }
        }
        throw new IllegalStateException("not finished after 200 steps: " + observe(latestMigration()));
    }

    /** Returns a description of a violated safety invariant, or an empty string. */
    String findViolation() {
        int owners = 0;
        boolean writesRetained = false;
        String staleRead = "";
        for (int i = 0; i < 2; i++) {
            Map<Long, Long> data = stores[i].contents(stores[i].data);
            writesRetained |= data.equals(acknowledged) || stores[i].hasStagedCopyOf(acknowledged);
            if (groups[i].access(SHARD) == ShardAccess.OWNED) {
                owners++;
                if (!data.equals(acknowledged)) {
                    return "owner's data differs from the acknowledged writes";
                }
            } else if (groups[i].access(SHARD) == ShardAccess.SEALED && !data.equals(acknowledged)) {
                staleRead = "a group serves stale reads";
            }
        }
        if (owners > 1) {
            return "two groups own the shard";
        }
        return writesRetained ? staleRead : "acknowledged writes were lost";
    }

    /** Returns a description of incomplete cleanup after the migration has finished, or an empty string. */
    String findLeftovers() {
        int owner = table.groupOf(SHARD);
        if (groups[owner].access(SHARD) != ShardAccess.OWNED) {
            return "the owner does not accept writes";
        }
        if (!stores[1 - owner].data.isEmpty()) {
            return "rows remain on the non-owner";
        }
        if (!stores[0].spilled.isEmpty() || !stores[1].spilled.isEmpty()) {
            return "spilled changes were not discarded";
        }
        return stores[0].staged.isEmpty() && stores[1].staged.isEmpty() ? "" : "staged rows were not discarded";
    }
}
