package io.grape.simulation.node;

import io.grape.shards.migration.HandoffGuards;

/**
 * What a simulated node can be built to do wrong, to prove that the checks would notice. {@link #NONE} is the product.
 */
public enum Defect {
    /** Nothing. */
    NONE,
    /** What is written counts as durable before it is forced. */
    FORCE_REPORTED_EARLY,
    /** The disk answers that it has forced, and has not. */
    DISK_FORGETS_FORCES,
    /** A repeated write is applied again. */
    NO_DEDUPLICATION,
    /** A leader answers a write as soon as it has it. */
    REPLY_BEFORE_COMMIT,
    /** Any node answers a linearizable read from what it has applied. */
    STALE_READS,
    /** A replica skips one entry in a hundred. */
    SKIPPED_APPLY,
    /** Guard 1: a source serves again when it was sealed for long. */
    UNSEALS_BY_TIMER,
    /** Guard 2: a destination is said to be ready before its copy is complete. */
    READY_TOO_EARLY,
    /** Guard 3: a destination owns what it has copied before the commit. */
    OWNS_BEFORE_COMMIT,
    /** Guard 4: an abort undoes a commit. */
    ABORT_UNDOES_COMMIT,
    /** Guard 4, the other way: a commit undoes an abort. */
    COMMIT_UNDOES_ABORT,
    /** No defect of the nodes: one chunk in three never arrives anywhere, until everything is healed. */
    LOST_CHUNKS,
    /** Guard 5: the same, and chunks are taken wherever they begin. */
    CHUNKS_WITH_GAPS,
    /** Guard 6: closed migrations are forgotten. */
    FORGETS_CLOSED_MIGRATIONS,
    /** Guard 7: a destination takes writes while the source still answers reads. */
    OPENS_TOO_EARLY;

    /** Returns the guards of hand-offs that are left where commands are applied. */
    HandoffGuards guards() {
        return switch (this) {
            case ABORT_UNDOES_COMMIT -> HandoffGuardsWithout.COMMIT_FOR_EVER;
            case COMMIT_UNDOES_ABORT -> HandoffGuardsWithout.ABORT_FOR_EVER;
            case CHUNKS_WITH_GAPS -> HandoffGuardsWithout.CONTIGUOUS_CHUNKS;
            case FORGETS_CLOSED_MIGRATIONS -> HandoffGuardsWithout.MEMORY_OF_THE_CLOSED;
            default -> HandoffGuards.ALL;
        };
    }

    /** Returns whether chunks get lost. */
    boolean losesChunks() {
        return this == LOST_CHUNKS || this == CHUNKS_WITH_GAPS;
    }

    /** Returns whether nodes propose steps of hand-offs that are not due. */
    boolean isHasty() {
        return this == UNSEALS_BY_TIMER
                || this == READY_TOO_EARLY
                || this == OWNS_BEFORE_COMMIT
                || this == OPENS_TOO_EARLY;
    }
}
