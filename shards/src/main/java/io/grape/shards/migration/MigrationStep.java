package io.grape.shards.migration;

/**
 * The next command that a migration needs. Commands are idempotent, so they can be repeated, delayed or issued by two
 * coordinators.
 */
public enum MigrationStep {
    /** The destination starts staging the shard. */
    IMPORT_BEGIN,
    /** The source starts exporting the shard. */
    EXPORT_BEGIN,
    /** Changes after the destination's staged index are copied from the source. */
    COPY,
    /** The source stops accepting writes to the shard. */
    SEAL,
    /** The destination compares its copy with the sealed source. */
    VERIFY,
    /** The metadata group records that the copy is complete. */
    READY,
    /** The metadata group assigns the shard to the destination. */
    COMMIT,
    /** The metadata group aborts the migration, and the source keeps the shard. */
    ABORT,
    /** After a commit, the destination starts serving reads alongside the source. */
    OWN,
    /** The source releases the shard. */
    DROP,
    /** The destination starts accepting writes. */
    OPEN,
    /** After an abort, the destination discards its copy. */
    CLEAN_DESTINATION,
    /** After an abort, the source resumes normal service. */
    CLEAN_SOURCE,
    /** The source deletes the shard's rows once no reader needs them. */
    PURGE,
    /** After an abort, the destination deletes the rows that it imported in place. */
    PURGE_DESTINATION,
    /** The metadata group records that both groups have completed their steps. */
    FINISH,
    /** The destination's rows differ from the copy it verified. An operator must investigate; no data is deleted. */
    ALARM,
    /** The migration needs no further steps. */
    NONE
}
