package io.grape.server.metrics;

import io.grape.platform.HotPath;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Publishes node state as media driver counters, which {@code AeronStat} displays next to Aeron's own.
 *
 * <pre>
 * type   label                    value
 * 9410   grape N group G leader   leader's node id, or -1 if unknown
 * 9411   grape N group G term     current term
 * 9412   grape N group G last     last log index
 * 9413   grape N group G durable  last index that is durable under the sync policy
 * 9414   grape N group G commit   commit index
 * 9415   grape N group G applied  applied index
 * 9420   grape N batches          journal batches written
 * 9421   grape N in flight        unapplied entries across all local groups
 * 9422   grape N sessions         open client sessions
 * </pre>
 *
 * <p>Updates at most ten times per second, for at most {@value #MAX_GROUPS} groups. Not thread-safe.
 */
public final class AeronCounters implements Agent {
    /** Maximum number of groups with counters, to avoid exhausting the driver's counters file. */
    public static final int MAX_GROUPS = 64;

    static final int LEADER = 9410;
    static final int TERM = 9411;
    static final int LAST = 9412;
    static final int DURABLE = 9413;
    static final int COMMIT = 9414;
    static final int APPLIED = 9415;
    static final int BATCHES = 9420;
    static final int IN_FLIGHT = 9421;
    static final int SESSIONS = 9422;

    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier[] sources;
    private final LongConsumer[] counters;
    private final NanoClock clock;
    private long nextUpdateNs;

    /** Allocates media driver counters. */
    @FunctionalInterface
    public interface CounterFactory {
        /** Allocates a counter and returns its setter. */
        LongConsumer create(int typeId, String label);
    }

    private AeronCounters(List<LongSupplier> sources, List<LongConsumer> counters, NanoClock clock) {
        this.sources = sources.toArray(LongSupplier[]::new);
        this.counters = counters.toArray(LongConsumer[]::new);
        this.clock = clock;
        this.nextUpdateNs = clock.nanoTime();
    }

    /**
     * Allocates the counters.
     *
     * @param nodeId local node id
     * @param groups groups with a local replica
     * @param batches supplies the number of journal batches written
     * @param sessions supplies the number of open sessions
     */
    public static AeronCounters of(
            int nodeId,
            List<GroupView> groups,
            LongSupplier batches,
            LongSupplier sessions,
            CounterFactory factory,
            NanoClock clock) {
        List<LongSupplier> sources = new ArrayList<>();
        List<LongConsumer> counters = new ArrayList<>();
        String node = "grape " + nodeId;
        for (GroupView group : groups.subList(0, Math.min(MAX_GROUPS, groups.size()))) {
            String name = node + " group " + group.groupId();
            counters.add(factory.create(LEADER, name + " leader"));
            sources.add(group::leaderNodeId);
            counters.add(factory.create(TERM, name + " term"));
            sources.add(group::term);
            counters.add(factory.create(LAST, name + " last"));
            sources.add(group::lastIndex);
            counters.add(factory.create(DURABLE, name + " durable"));
            sources.add(() -> group.status().durableIndex());
            counters.add(factory.create(COMMIT, name + " commit"));
            sources.add(group::commitIndex);
            counters.add(factory.create(APPLIED, name + " applied"));
            sources.add(group::applied);
        }
        counters.add(factory.create(BATCHES, node + " batches"));
        sources.add(batches);
        counters.add(factory.create(IN_FLIGHT, node + " in flight"));
        sources.add(() -> inFlight(groups));
        counters.add(factory.create(SESSIONS, node + " sessions"));
        sources.add(sessions);
        return new AeronCounters(sources, counters, clock);
    }

    private static long inFlight(List<GroupView> groups) {
        long entries = 0;
        for (int i = 0; i < groups.size(); i++) {
            GroupView group = groups.get(i);
            entries += Math.max(0, group.lastIndex() - group.applied());
        }
        return entries;
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        if (nowNs - nextUpdateNs < 0) {
            return 0;
        }
        nextUpdateNs = nowNs + INTERVAL_NS;
        for (int i = 0; i < sources.length; i++) {
            counters[i].accept(sources[i].getAsLong());
        }
        // Report no work, so that counter updates do not keep the thread from idling.
        return 0;
    }

    @Override
    public String roleName() {
        return "counters";
    }
}
