package io.grape.shards.migration;

import io.grape.shards.migration.MigrationRecord.State;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Abstract model of shard migration with two data groups, the metadata group and an unreliable network. Once a
 * message can be sent, it may be delivered at any later time, any number of times or never. Clients write to any
 * group that accepts writes.
 */
final class HandoffModel {
    static final int MIGRATIONS = 2;
    static final int MAX_WRITES = 3;

    private final HandoffGuards guards;

    HandoffModel(HandoffGuards guards) {
        this.guards = guards;
    }

    /** A data group. {@code data} and {@code staged} are bit sets in which bit n represents write n + 1. */
    record Group(ShardHolding holding, int data, int staged) {
        /** Returns the index of the last write. Writes are numbered in apply order. */
        int lastIndex() {
            return Integer.SIZE - Integer.numberOfLeadingZeros(data);
        }

        Group with(ShardHolding next) {
            return new Group(next, data, staged);
        }
    }

    /** Messages sent for one migration. They remain deliverable indefinitely. */
    record Sent(int operations, long sealedIndex, boolean ready, boolean commit, boolean abort) {
        static final Sent NOTHING = new Sent(0, ShardHolding.NOT_SEALED, false, false, false);
    }

    /** Global state of the model. */
    record World(List<Group> groups, int ownerByArbiter, List<MigrationRecord> migrations, List<Sent> sent, int acked) {
        static World first() {
            Group source = new Group(ShardHolding.owned(), 0, 0);
            Group destination = new Group(ShardHolding.none(), 0, 0);
            return new World(List.of(source, destination), 0, List.of(), List.of(), 0);
        }

        World with(int group, Group next) {
            List<Group> changed = new ArrayList<>(groups);
            changed.set(group, next);
            return new World(List.copyOf(changed), ownerByArbiter, migrations, sent, acked);
        }

        World with(int at, MigrationRecord next, int owner) {
            List<MigrationRecord> changed = new ArrayList<>(migrations);
            changed.set(at, next);
            return new World(groups, owner, List.copyOf(changed), sent, acked);
        }

        World with(int at, Sent next) {
            List<Sent> changed = new ArrayList<>(sent);
            changed.set(at, next);
            return new World(groups, ownerByArbiter, migrations, List.copyOf(changed), acked);
        }
    }

    /** Returns a description of the write-safety invariant that the state violates, or null. */
    static String violation(World world) {
        int accepting = 0;
        boolean kept = false;
        for (Group group : world.groups()) {
            kept |= (group.data() & world.acked()) == world.acked()
                    || (group.staged() & world.acked()) == world.acked();
            if (group.holding().acceptsWrites()) {
                accepting++;
                if (group.data() != world.acked()) {
                    return "owner's data differs from the acknowledged writes";
                }
            }
        }
        if (accepting > 1) {
            return "two groups accept writes";
        }
        return kept ? null : "acknowledged writes were lost";
    }

    /** Returns a description of a possible stale read, or null. An owner serves reads even when sealed. */
    static String oldRead(World world) {
        boolean isOld =
                world.groups().stream().anyMatch(group -> group.holding().owner() && group.data() != world.acked());
        return isOld ? "a group serves stale reads" : null;
    }

    /** Emits every state reachable in one step. */
    void successors(World world, Consumer<World> out) {
        for (int group = 0; group < 2; group++) {
            write(world, group, out);
        }
        if (world.migrations().size() < MIGRATIONS
                && world.migrations().stream().allMatch(MigrationRecord::isClosed)) {
            start(world, out);
        }
        for (int at = 0; at < world.migrations().size(); at++) {
            arbiter(world, at, out);
            source(world, at, out);
            destination(world, at, out);
        }
    }

    private static void write(World world, int number, Consumer<World> out) {
        Group group = world.groups().get(number);
        if (group.holding().acceptsWrites() && group.lastIndex() < MAX_WRITES) {
            int write = 1 << group.lastIndex();
            World next = world.with(number, new Group(group.holding(), group.data() | write, group.staged()));
            out.accept(new World(
                    next.groups(), next.ownerByArbiter(), next.migrations(), next.sent(), world.acked() | write));
        }
    }

    private static void start(World world, Consumer<World> out) {
        List<MigrationRecord> migrations = new ArrayList<>(world.migrations());
        List<Sent> sent = new ArrayList<>(world.sent());
        int owner = world.ownerByArbiter();
        migrations.add(MigrationRecord.start(migrations.size() + 1, owner, 1 - owner));
        sent.add(Sent.NOTHING);
        out.accept(new World(world.groups(), owner, List.copyOf(migrations), List.copyOf(sent), world.acked()));
    }

    private void arbiter(World world, int at, Consumer<World> out) {
        MigrationRecord migration = world.migrations().get(at);
        Sent sent = world.sent().get(at);
        if (sent.ready()) {
            out.accept(world.with(at, migration.ready(), world.ownerByArbiter()));
        }
        MigrationRecord committed = migration.commit(guards);
        if (committed.state() == State.COMMITTED) {
            out.accept(world.with(at, committed, committed.destination())
                    .with(at, new Sent(sent.operations(), sent.sealedIndex(), sent.ready(), true, sent.abort())));
        }
        MigrationRecord aborted = migration.abort(guards);
        if (aborted.state() == State.ABORTED) {
            out.accept(world.with(at, aborted, aborted.source())
                    .with(at, new Sent(sent.operations(), sent.sealedIndex(), sent.ready(), sent.commit(), true)));
        }
    }

    private void source(World world, int at, Consumer<World> out) {
        MigrationRecord migration = world.migrations().get(at);
        long id = migration.migrationId();
        Sent sent = world.sent().get(at);
        Group group = world.groups().get(migration.source());
        ShardHolding holding = group.holding();
        out.accept(world.with(migration.source(), group.with(holding.exportBegin(id, guards))));
        if (holding.exporting() == id) {
            int operations = sent.operations() | group.data();
            out.accept(world.with(
                    at, new Sent(operations, sent.sealedIndex(), sent.ready(), sent.commit(), sent.abort())));
        }
        ShardHolding sealed = holding.seal(id, group.lastIndex());
        if (sealed.sealedFor() == id) {
            out.accept(world.with(migration.source(), group.with(sealed))
                    .with(
                            at,
                            new Sent(
                                    sent.operations(),
                                    sealed.sealedIndex(),
                                    sent.ready(),
                                    sent.commit(),
                                    sent.abort())));
        }
        if (sent.commit()) {
            ShardHolding dropped = holding.drop(id, guards);
            boolean gone = holding.owner() && !dropped.owner();
            out.accept(
                    world.with(migration.source(), gone ? new Group(dropped, 0, group.staged()) : group.with(dropped)));
        }
        // A timeout can fire at any point; the guard decides whether it unseals the shard.
        out.accept(world.with(migration.source(), group.with(holding.unseal(id, sent.abort(), guards))));
        if (sent.abort()) {
            out.accept(world.with(migration.source(), group.with(holding.abort(id, guards))));
        }
    }

    private void destination(World world, int at, Consumer<World> out) {
        MigrationRecord migration = world.migrations().get(at);
        long id = migration.migrationId();
        int number = migration.destination();
        Sent sent = world.sent().get(at);
        Group group = world.groups().get(number);
        ShardHolding holding = group.holding();
        ShardHolding begun = holding.importBegin(id, guards);
        if (begun != holding) {
            out.accept(world.with(number, new Group(begun, group.data(), 0)));
        }
        for (int index = 1; index <= MAX_WRITES; index++) {
            int write = 1 << index - 1;
            ShardHolding staged = holding.stage(id, index - 1L, index, guards);
            if ((sent.operations() & write) != 0 && staged != holding) {
                out.accept(world.with(number, new Group(staged, group.data(), group.staged() | write)));
            }
        }
        if (holding.isReady(id, sent.sealedIndex(), guards)) {
            out.accept(
                    world.with(at, new Sent(sent.operations(), sent.sealedIndex(), true, sent.commit(), sent.abort())));
        }
        if (sent.ready() || sent.commit()) {
            ShardHolding owning = holding.own(id, sent.commit(), guards);
            if (owning != holding) {
                out.accept(world.with(number, new Group(owning, group.staged(), 0)));
            }
        }
        if (sent.commit()) {
            // Reading the source's state directly is valid because a closed migration stays closed.
            boolean hasLetGo = world.groups().get(migration.source()).holding().closedThrough() >= id;
            out.accept(world.with(number, group.with(holding.open(id, hasLetGo, guards))));
        }
        if (sent.abort()) {
            ShardHolding cleaned = holding.abort(id, guards);
            int staged = cleaned.staging() == 0 ? 0 : group.staged();
            out.accept(world.with(number, new Group(cleaned, group.data(), staged)));
        }
    }
}
