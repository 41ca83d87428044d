package io.grape.cluster;

import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RemoveDroppedEncoder;
import io.grape.engine.trace.PlanText;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.capacity.NodeResources;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.DamagedPoints;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.PointStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the metadata group to remove the dropped collections that are past their retention, that are damaged, or whose
 * space this node needs. A request can be lost, so it is repeated while its reason lasts.
 *
 * <p>Every node runs this agent on its monitor thread.
 */
public final class DroppedCollectionReaper implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger(DroppedCollectionReaper.class);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int MAX_MEMORY_PERCENT = 90;

    /** Allows for short vectors, whose rows are several times as large as their part of a request. */
    private static final long MAX_STORED_WRITE_BYTES = 4L * MessageLimits.MAX_ENTRY_BYTES;

    /** An open store with a payload index takes about 50 KB of heap. Dropped ones may take an eighth of it. */
    private static final long HEAP_BYTES_PER_STORE = 8 * (64L << 10);

    /** At four mappings each, this many stores take a quarter of what Linux allows a process by default. */
    private static final int MAX_STORES = 4_096;

    private final HostedGroups groups;
    private final long maxStores;
    private final NodeBudget budget;
    private final NodeLimits limits;
    private final Proposer metadata;
    private final NodeResources resources;

    /** The directories of dropped collections. They outlast the removal until the next checkpoint. */
    private final Map<Path, StoreFiles> directories = new HashMap<>();

    private Set<Integer> requestedIds = Set.of();
    private long lastPollNs;

    private record StoreFiles(int collectionId, long bytes) {}

    /**
     * @param metadata proposes to the metadata group from this agent's thread
     * @param heapBytes the maximum heap of the node
     * @param resources its wall clock must be a time that a majority of the nodes have reached
     */
    public DroppedCollectionReaper(
            HostedGroups groups, NodeLimits limits, Proposer metadata, long heapBytes, NodeResources resources) {
        this.maxStores = Math.min(MAX_STORES, heapBytes / HEAP_BYTES_PER_STORE);
        this.groups = groups;
        this.budget = resources.budget();
        this.limits = limits;
        this.metadata = metadata;
        this.resources = resources;
        this.lastPollNs = resources.clock().nanoTime();
    }

    @Override
    public int doWork() {
        Catalog<?> catalog = groups.metadata().state().catalog();
        if (!catalog.dropped().isEmpty() && resources.clock().nanoTime() - lastPollNs >= POLL_INTERVAL_NS) {
            lastPollNs = resources.clock().nanoTime();
            requestRemovals(catalog);
        }
        return 0;
    }

    @Override
    public String roleName() {
        return "dropped-collections";
    }

    private void requestRemovals(Catalog<?> catalog) {
        measureDirectories(catalog);
        budget.disk().refresh();
        long headroomBytes = headroomBytes(catalog);
        long compactionBytes = budget.disk().takeRefusedCompactionBytes();
        boolean wouldEnableCompaction = !budget.disk().isNearReserve(compactionBytes - bytesOf(_ -> true));
        long diskBytes = Math.max(headroomBytes, wouldEnableCompaction ? compactionBytes : 0);
        boolean isMemoryShort = resources.usedMemoryPercent().getAsLong() >= MAX_MEMORY_PERCENT;
        Set<Integer> requested = new HashSet<>();
        Set<Integer> surplus = surplusIds(catalog);
        long freeingBytes = bytesOf(id -> catalog.byIdIncludingDropped(id) == null);
        for (CollectionDescriptor collection : catalog.dropped()) {
            // The memory that a collection uses is unknown, so each removal waits for the effect of the last.
            boolean isShort = budget.disk().isNearReserve(diskBytes - freeingBytes)
                    || budget.checkCapacity(headroomBytes - freeingBytes) != ErrorCode.OK
                    || (isMemoryShort && freeingBytes == 0)
                    || surplus.contains(collection.id());
            String reason =
                    reasonToRemove(collection, isShort && !groups.dataGroups().isEmpty());
            if (reason != null) {
                requested.add(collection.id());
                freeingBytes += bytesOf(id -> id == collection.id());
                requestRemoval(collection, reason);
            }
        }
        requestedIds = requested;
    }

    /** Returns the collections for which the heap has no room. Each takes about as much, so those with the least data go. */
    private Set<Integer> surplusIds(Catalog<?> catalog) {
        long surplus = catalog.dropped().size()
                - maxStores / Math.max(1, groups.dataGroups().size());
        if (surplus <= 0) {
            return Set.of();
        }
        Map<Integer, Long> bytesById = new HashMap<>();
        for (HostedGroup group : groups.dataGroups()) {
            group.data()
                    .catalog()
                    .dropped()
                    .forEach(local -> bytesById.merge(local.id(), local.store().liveBytes(), Long::sum));
        }
        // A collection that no group has dropped yet has an unknown size.
        return catalog.dropped().stream()
                .map(CollectionDescriptor::id)
                .sorted(Comparator.comparing(id -> bytesById.getOrDefault(id, Long.MAX_VALUE)))
                .limit(surplus)
                .collect(Collectors.toSet());
    }

    private @Nullable String reasonToRemove(CollectionDescriptor collection, boolean isShort) {
        Instant keptUntil =
                Objects.requireNonNull(collection.definition().drop()).keptUntil();
        if (groups.metadata().status().isLeader() && resources.wallClock().time() >= keptUntil.toEpochMilli()) {
            return "its retention has ended";
        }
        for (HostedGroup group : groups.dataGroups()) {
            Collection local = group.data().catalog().byIdIncludingDropped(collection.id());
            if (local != null && isDamaged(group, local)) {
                return "it is damaged";
            }
        }
        return isShort ? "this node is near its disk or memory limit" : null;
    }

    private static boolean isDamaged(HostedGroup group, Collection collection) {
        return DamagedPoints.describe(group.data().quarantine(), collection).isPresent()
                || group.data().stores().damagedDrops().contains(collection.id());
    }

    private void measureDirectories(Catalog<?> catalog) {
        for (HostedGroup group : groups.dataGroups()) {
            for (Collection collection : group.data().catalog().dropped()) {
                if (collection.store() instanceof MappedStore mapped) {
                    PointStore store = mapped.points();
                    directories.put(store.directory(), new StoreFiles(collection.id(), store.fileBytes()));
                }
            }
        }
        directories.values().removeIf(files -> catalog.live(files.collectionId()) != null);
        directories
                .entrySet()
                .removeIf(entry -> catalog.byIdIncludingDropped(entry.getValue().collectionId()) == null
                        && Files.notExists(entry.getKey()));
    }

    private long bytesOf(IntPredicate hasId) {
        return directories.values().stream()
                .filter(files -> hasId.test(files.collectionId()))
                .mapToLong(StoreFiles::bytes)
                .sum();
    }

    /**
     * Returns more than write admission asks for, so that space is freed before a write is rejected. Files grow in large
     * steps, so this must look at least as far ahead. A group that has yet to learn of a drop still has the collection as
     * live, but only the metadata group's catalog tells which can grow.
     */
    private long headroomBytes(Catalog<?> catalog) {
        long incomingBytes = groups.dataGroups().stream()
                .mapToLong(group -> group.data().shards().incomingBytes())
                .max()
                .orElse(0);
        long bytes = limits.inFlightBytes() + MAX_STORED_WRITE_BYTES + incomingBytes;
        return limits.inFlightBytes()
                + groups.dataGroups().stream()
                        .flatMap(group -> group.data().catalog().live().stream())
                        .filter(collection -> catalog.live(collection.id()) != null)
                        .mapToLong(
                                collection -> collection.store().growthBytes(bytes / collection.fixedRowBytes(), bytes))
                        .max()
                        .orElse(limits.inFlightBytes());
    }

    private void requestRemoval(CollectionDescriptor collection, String reason) {
        if (!requestedIds.contains(collection.id())) {
            LOG.info("Removing a dropped collection: name={} reason=\"{}\"", PlanText.name(collection.name()), reason);
        }
        proposeRemoval(metadata, collection);
    }

    /** Proposes to remove a dropped collection, unless it is brought back first. Returns false if the queue is full. */
    public static boolean proposeRemoval(Proposer metadata, CollectionDescriptor collection) {
        var command = new RemoveDroppedEncoder()
                .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
                .collectionId(collection.id())
                .droppedRevision(collection.definition().revision());
        return metadata.offer(HostedGroups.METADATA, command.buffer(), command.limit());
    }
}
