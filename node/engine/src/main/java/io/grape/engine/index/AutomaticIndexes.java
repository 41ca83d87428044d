package io.grape.engine.index;

import io.grape.engine.trace.PlanText;
import io.grape.model.schema.CollectionSchema;
import io.grape.platform.file.DurableFile;
import io.grape.vectors.PointStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the fields of one store that are indexed although its schema does not say so. They have their own Lucene
 * index, so that adding one rebuilds nothing that the schema defines.
 *
 * <p>Thread-safe. Indexed reads take no lock, and the monitor is not held while index files are written.
 */
final class AutomaticIndexes {
    static final String LIST_FILE = "automatic-fields";

    /** A smaller store is scanned too quickly to justify index files. */
    static final int MIN_STORE_ROWS = 1024;

    /** A field is indexed once scanning it has read this many times the rows that indexing it will. */
    static final int SCANS_PER_INDEX = 3;

    /** Keeps a workload with more fields than the limit from rebuilding indexes continually. */
    static final long MIN_IDLE_NS = TimeUnit.HOURS.toNanos(1);

    /** After this many scans, replacing an index costs little in comparison, so it need only be idle briefly. */
    private static final int SCANS_PER_URGENT_INDEX = 10 * SCANS_PER_INDEX;

    private static final long MIN_URGENT_IDLE_NS = TimeUnit.MINUTES.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(AutomaticIndexes.class);

    /** A filter that reads fewer payloads has little to gain from an index. */
    private static final int MIN_SCAN_ROWS = 256;

    private static final int MAX_CANDIDATES = 128;
    private static final int MAX_PATH_LENGTH = 256;
    private static final long USE_RESOLUTION_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final PointStore store;
    private final IndexTask task;
    private final IndexTask explicit;
    private final int limit;
    private final ObjLongConsumer<Runnable> scheduler;
    private final NanoClock clock;

    /** The payloads read for each field that has no index, least recently scanned first. */
    private final LinkedHashMap<FieldKey, Long> candidates = new LinkedHashMap<>(16, 0.75f, true);

    /** The time at which each chosen field was last used. Copied on write. */
    private volatile Map<FieldKey, AtomicLong> lastUseNs = Map.of();

    /** The indexes that local filters have used or asked for since {@link #drainDemand}. */
    private final Set<FieldKey> demand = ConcurrentHashMap.newKeySet();

    private volatile Set<FieldKey> adopted = Set.of();
    private @Nullable CollectionSchema schema;
    private boolean isMaintenanceScheduled;

    /** Guards the list file, {@link #saved} and {@link #closed}. */
    private final Object fileLock = new Object();

    private Set<FieldKey> saved = Set.of();
    private boolean closed;

    /**
     * @param task builds the automatic indexes
     * @param explicit builds the indexes of the schema
     * @param limit maximum number of indexes
     * @param scheduler runs a task after a delay in nanoseconds
     */
    AutomaticIndexes(
            PointStore store,
            IndexTask task,
            IndexTask explicit,
            int limit,
            ObjLongConsumer<Runnable> scheduler,
            NanoClock clock) {
        this.store = store;
        this.task = task;
        this.explicit = explicit;
        this.limit = limit;
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /** Reads the saved list, if there is one. Call it first. */
    void load() {
        Path file = store.directory().resolve(LIST_FILE);
        try {
            if (Files.exists(file)) {
                var fields = FieldListCodec.decode(Files.readAllBytes(file));
                saved = Set.copyOf(fields);
                adopt(fields);
            }
        } catch (IOException ex) {
            LOG.warn("Automatic indexes will be chosen again: file={} error=\"{}\"", file, ex.toString());
        }
    }

    IndexTask task() {
        return task;
    }

    /** Returns the chosen fields, including those that are still being indexed. */
    Set<FieldKey> fields() {
        return lastUseNs.keySet();
    }

    /** Sets the schema; nothing is built before. */
    synchronized void define(CollectionSchema next) {
        if (!next.equals(schema)) {
            schema = next;
            publish(lastUseNs);
        }
    }

    /** Records that an index was useful, and returns whether it is among the {@link #fields}. */
    boolean recordUse(FieldKey field) {
        boolean isChosen = refresh(field);
        if (isChosen) {
            recordDemand(field);
        }
        return isChosen;
    }

    private void recordDemand(FieldKey field) {
        if (!demand.contains(field) && demand.size() < MAX_CANDIDATES) {
            demand.add(field);
        }
    }

    /**
     * Returns the indexes that local filters have needed since the last call. Adoption does not count, or replicas would
     * keep each other's indexes from ever becoming idle.
     */
    Set<FieldKey> drainDemand() {
        Set<FieldKey> drained = Set.copyOf(demand);
        demand.removeAll(drained);
        return drained;
    }

    /** Keeps or builds the indexes that another replica needs, as far as the limit allows. */
    void addDemand(Collection<FieldKey> fields) {
        // Refresh first, so that a new index cannot replace one that is still needed.
        fields.forEach(this::refresh);
        for (FieldKey field : fields) {
            if (!lastUseNs.containsKey(field)) {
                add(field);
            }
        }
    }

    private boolean refresh(FieldKey field) {
        AtomicLong usedNs = lastUseNs.get(field);
        long nowNs = clock.nanoTime();
        // Rare writes keep the cache line shared between the query workers.
        if (usedNs != null && nowNs - usedNs.get() >= USE_RESOLUTION_NS) {
            usedNs.set(nowNs);
        }
        return usedNs != null;
    }

    /** Records that a filter read the payloads of {@code rows} rows for lack of the given indexes. */
    void recordScan(Collection<FieldKey> missing, long rows) {
        long size = store.size();
        if (limit == 0 || rows < MIN_SCAN_ROWS || size < MIN_STORE_ROWS) {
            return;
        }
        synchronized (this) {
            for (FieldKey field : missing) {
                if (!recordUse(field)
                        && !isSuperseded(field)
                        && field.path().toString().length() <= MAX_PATH_LENGTH
                        && candidates.merge(field, Math.min(rows, size), Long::sum) >= SCANS_PER_INDEX * size) {
                    recordDemand(field);
                    add(field);
                }
                if (candidates.size() > MAX_CANDIDATES) {
                    candidates.pollFirstEntry();
                }
            }
        }
    }

    /**
     * Indexes the fields that were chosen for another copy of the same points, as far as the limit allows. A field that
     * has left the list since the last call counts as idle, so that its replacement need not wait.
     */
    void adopt(Collection<FieldKey> fields) {
        lastUseNs.forEach((field, usedNs) -> {
            if (!fields.contains(field) && adopted.contains(field)) {
                usedNs.set(clock.nanoTime() - MIN_IDLE_NS);
            }
        });
        adopted = Set.copyOf(fields);
        addDemand(fields);
    }

    void close(boolean save) {
        synchronized (fileLock) {
            if (save) {
                saveList();
            }
            closed = true;
        }
        task.close(save);
    }

    private synchronized void add(FieldKey field) {
        if (limit == 0 || lastUseNs.containsKey(field) || isSuperseded(field)) {
            return;
        }
        long nowNs = clock.nanoTime();
        Map<FieldKey, AtomicLong> next = new HashMap<>(lastUseNs);
        if (next.size() == limit) {
            var oldest = Collections.max(
                    next.entrySet(),
                    Comparator.comparingLong(entry -> nowNs - entry.getValue().get()));
            boolean isUrgent = candidates.getOrDefault(field, 0L) > SCANS_PER_URGENT_INDEX * store.size();
            if (nowNs - oldest.getValue().get() < (isUrgent ? MIN_URGENT_IDLE_NS : MIN_IDLE_NS)) {
                return;
            }
            next.remove(oldest.getKey());
        }
        next.put(field, new AtomicLong(nowNs));
        candidates.remove(field);
        publish(next);
    }

    private boolean isSuperseded(FieldKey field) {
        return schema != null && field.isCoveredBy(schema);
    }

    private void publish(Map<FieldKey, AtomicLong> next) {
        lastUseNs = Map.copyOf(next);
        if (schema != null) {
            scheduleMaintenance(0);
            task.define(IndexLayout.of(fields()));
        }
    }

    private void scheduleMaintenance(long delayNs) {
        if (!isMaintenanceScheduled) {
            isMaintenanceScheduled = true;
            scheduler.accept(this::maintain, delayNs);
        }
    }

    /** Runs on the indexing thread. */
    private void maintain() {
        synchronized (fileLock) {
            if (!closed) {
                dropSuperseded();
                saveList();
            }
        }
    }

    /** An automatic index stays in use until the explicit one that replaces it has been built. */
    private synchronized void dropSuperseded() {
        isMaintenanceScheduled = false;
        Map<FieldKey, AtomicLong> next = new HashMap<>(lastUseNs);
        if (next.keySet().removeIf(this::isSuperseded)) {
            if (explicit.isBuilt()) {
                publish(next);
            } else {
                scheduleMaintenance(POLL_INTERVAL_NS);
            }
        }
    }

    private void saveList() {
        Set<FieldKey> fields = fields();
        if (closed || fields.equals(saved)) {
            return;
        }
        var sorted = fields.stream().sorted().toList();
        try {
            DurableFile.replace(store.directory(), LIST_FILE, ByteBuffer.wrap(FieldListCodec.encode(sorted)));
            saved = fields;
            LOG.info(
                    "Automatic indexes changed: directory={} fields={}",
                    store.directory(),
                    sorted.stream()
                            .map(field -> PlanText.name(field.path().toString()) + "=" + field.type())
                            .toList());
        } catch (IOException ex) {
            LOG.warn(
                    "Automatic indexes were not saved, and may be chosen again after a restart: directory={} error=\"{}\"",
                    store.directory(),
                    ex.toString());
        }
    }
}
