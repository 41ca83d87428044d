package io.grape.shards.migration;

/**
 * The next command that a migration needs. Commands are idempotent, so they can be repeated, delayed or issued by two
 * coordinators.
 */
public enum MigrationStep {
    /** Step 1: the destination starts staging the shard. */
    IMPORT_BEGIN,
    /** Step 2: the source starts exporting the shard. */
    EXPORT_BEGIN,
    /** Steps 3, 4 and 6: changes after the destination's staged index are copied from the source. */
    COPY,
    /** Step 5: the source stops accepting writes to the shard. */
    SEAL,
    /** Step 6: the destination compares its copy with the sealed source. */
    VERIFY,
    /** Step 7: the metadata group records that the copy is complete. */
    READY,
    /** Step 8: the metadata group assigns the shard to the destination. */
    COMMIT,
    /** Alternative step 8: the metadata group aborts the migration, and the source keeps the shard. */
    ABORT,
    /** Step 9: after a commit, the destination starts serving reads alongside the source. */
    OWN,
    /** Step 10: the source releases the shard. */
    DROP,
    /** Step 11: the destination starts accepting writes. */
    OPEN,
    /** After an abort, the destination discards its copy. */
    CLEAN_DESTINATION,
    /** After an abort, the source resumes normal service. */
    CLEAN_SOURCE,
    /** Step 12: the source deletes the shard's rows once no reader needs them. */
    PURGE,
    /** The metadata group records that both groups have completed their steps. */
    FINISH,
    /** The destination's rows differ from the copy it verified. An operator must investigate; no data is deleted. */
    ALARM,
    /** The migration needs no further steps. */
    NONE
}
