package io.grape.vectors.model;

/** The cause of a {@link VectorsException}. The node maps each reason to a wire protocol error code. */
public enum Reason {
    /** The dimension is out of range or the metric is missing. */
    INVALID_SHAPE,
    /** A configuration value is out of range. */
    INVALID_CONFIG,
    /** A vector contains NaN or infinity, has the wrong dimension, or is large enough to overflow a score. */
    INVALID_VECTOR,
    /** {@code k} is not between 1 and {@code Searcher.MAX_K}. */
    INVALID_K,
    /** {@code ef} is not between 0 and {@code Searcher.MAX_K}. */
    INVALID_EF,
    /** The payload exceeds the maximum size. */
    PAYLOAD_TOO_LARGE,
    /** The next file would exceed the store's budget; delete points or raise the budget. */
    BUDGET_EXCEEDED,
    /** The file system has insufficient free space for the next file. */
    DISK_FULL,
    /** A file has the wrong magic, checksum, length or contents. */
    CORRUPT_FILE,
    /** A file has an unsupported format version. */
    UNSUPPORTED_VERSION,
    /** The definition of a column on disk differs from the configuration. */
    SHAPE_MISMATCH,
    /** Another process or store has the directory open. */
    STORE_LOCKED,
    /** The store is closed. */
    STORE_CLOSED,
    /** A file operation failed with an I/O error. */
    IO_FAILED
}
