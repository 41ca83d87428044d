package io.grape.engine.index;

import io.grape.model.PayloadPath;
import io.grape.model.filter.Filter;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A least-recently-used cache of filter results, with one size limit for all stores of a node. Thread-safe. */
final class BitmapCache {
    private static final int ENTRY_BYTES = 512;
    private static final int OBJECT_BYTES = 64;

    /** Keeps one large entry from evicting all others. */
    private static final int MIN_ENTRIES = 8;

    private final long capacityBytes;
    private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long usedBytes;

    private record Key(Object scope, Filter filter) {}

    private record Entry(Object value, long bytes) {}

    BitmapCache(long capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    /** Returns the result of a filter, or null. The scope identifies everything else that the result depends on. */
    @Nullable
    Object get(Object scope, Filter filter) {
        // A filter that is too large to be cached would take long to hash under the lock.
        if (sizeBytes(filter) > capacityBytes / MIN_ENTRIES) {
            return null;
        }
        synchronized (this) {
            Entry entry = entries.get(new Key(scope, filter));
            return entry == null ? null : entry.value();
        }
    }

    void put(Object scope, Filter filter, Object value, long valueBytes) {
        long bytes = ENTRY_BYTES + sizeBytes(filter) + valueBytes;
        if (bytes > capacityBytes / MIN_ENTRIES) {
            return;
        }
        synchronized (this) {
            Entry replaced = entries.put(new Key(scope, filter), new Entry(value, bytes));
            usedBytes += bytes - (replaced == null ? 0 : replaced.bytes());
            while (usedBytes > capacityBytes) {
                usedBytes -= entries.pollFirstEntry().getValue().bytes();
            }
        }
    }

    /** Estimates the heap that a filter or one of its parts occupies. */
    private static long sizeBytes(Object part) {
        long bytes = OBJECT_BYTES
                + (part instanceof Filter.OnField field ? sizeBytes(field.path().steps()) : 0);
        if (part instanceof List<?> list) {
            for (Object element : list) {
                bytes += sizeBytes(element);
            }
        }
        return bytes
                + switch (part) {
                    case String text -> (long) Character.BYTES * text.length();
                    case PayloadPath.Key key -> sizeBytes(key.name());
                    case Filter.And and -> sizeBytes(and.filters());
                    case Filter.Or or -> sizeBytes(or.filters());
                    case Filter.AtLeast some -> sizeBytes(some.filters());
                    case Filter.Not not -> sizeBytes(not.filter());
                    case Filter.Nested nested -> sizeBytes(nested.filter());
                    case Filter.HasId hasId -> (long) OBJECT_BYTES * hasId.ids().size();
                    case Filter.HasVector hasVector -> sizeBytes(hasVector.name());
                    case Filter.Match match -> sizeBytes(match.value());
                    case Filter.MatchAny any -> sizeBytes(any.values());
                    case Filter.MatchExcept except -> sizeBytes(except.values());
                    case Filter.MatchPrefix prefix -> sizeBytes(prefix.prefix());
                    case Filter.MatchSubstring match -> sizeBytes(match.substring());
                    case Filter.MatchText text -> sizeBytes(text.text());
                    case Filter.GeoPolygon polygon -> sizeBytes(polygon.exterior()) + sizeBytes(polygon.interiors());
                    default -> 0;
                };
    }
}
