package io.grape.store.storage;

import java.util.List;

/**
 * The state of a purge on a node, or on a part of one.
 *
 * @param remaining describes what may still hold deleted data
 * @param isWorking whether files are being written, which takes time in proportion to their size
 */
public record PurgeProgress(List<String> remaining, boolean isWorking) {
    /** Nothing remains. */
    public static final PurgeProgress DONE = new PurgeProgress(List.of(), false);

    /** Returns the state of a part that depends on something that may never happen. */
    public static PurgeProgress waiting(String reason) {
        return new PurgeProgress(List.of(reason), false);
    }

    /** Combines the states of several parts. */
    public static PurgeProgress of(List<PurgeProgress> parts) {
        return new PurgeProgress(
                parts.stream().flatMap(part -> part.remaining.stream()).toList(),
                parts.stream().anyMatch(PurgeProgress::isWorking));
    }

    /** Returns whether nothing remains. */
    public boolean isDone() {
        return remaining.isEmpty();
    }
}
