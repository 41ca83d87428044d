package io.grape.common;

import java.util.ArrayList;
import java.util.List;

/**
 * Collects the items of one write, up to a number of items and a size. An empty batch accepts an item of any size, so that
 * an oversized item is sent, and fails, alone. Not thread-safe.
 *
 * <p>The Spark connector compiles this file too, so it may use only Java 17 and no other class of Grape.
 */
public final class BoundedBatch<T> {
    private final long maxBytes;
    private final List<T> items = new ArrayList<>();
    private int maxItems;
    private int count;
    private long bytes;

    public BoundedBatch(int maxItems, long maxBytes) {
        this.maxItems = maxItems;
        this.maxBytes = maxBytes;
    }

    /** Lowers the maximum number of items, unless it is lower already. */
    public void limitTo(int limit) {
        maxItems = Math.min(maxItems, limit);
    }

    /** Returns whether an item of the given size may be added. */
    public boolean fits(long itemBytes) {
        return count == 0 || (!isFull() && bytes + itemBytes <= maxBytes);
    }

    /** Returns whether the batch has the maximum number of items. */
    public boolean isFull() {
        return count >= maxItems;
    }

    public void add(T item, long itemBytes) {
        items.add(item);
        skip(itemBytes);
    }

    /** Counts an item towards the limits without keeping it. */
    public void skip(long itemBytes) {
        count++;
        bytes += itemBytes;
    }

    /** Returns the items in the order in which they were added. The list is not a copy. */
    public List<T> items() {
        return items;
    }

    public void clear() {
        items.clear();
        count = 0;
        bytes = 0;
    }
}
