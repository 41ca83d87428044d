package io.grape.cli;

import io.grape.codecs.sbe.ErrorCode;

/** Exit codes of the {@code grape} command. The values are stable; those above 63 follow {@code sysexits.h}. */
public final class ExitCode {
    /** Success. */
    public static final int OK = 0;
    /** A check failed: for example, a point was not found or a checksum did not match. */
    public static final int CHECK_FAILED = 1;
    /** The command-line arguments are invalid. */
    public static final int USAGE = 2;
    /** The cluster rejected the request. The error message includes the error code. */
    public static final int REJECTED = 3;
    /** The request timed out, no leader is available, or JDK 25 was not found. */
    public static final int UNAVAILABLE = 69;
    /** An internal error, which indicates a bug in Grape. */
    public static final int INTERNAL_ERROR = 70;
    /** An I/O error involving a disk, file, port or the media driver. */
    public static final int FAULT = 74;
    /** The configuration is invalid, or the data directory is incompatible with it. */
    public static final int CONFIGURATION = 78;

    private ExitCode() {}

    /** Maps an error code to an exit code. */
    public static int of(ErrorCode code) {
        return switch (code) {
            case OK -> OK;
            case NOT_LEADER,
                    BACK_PRESSURE,
                    NODE_STOPPING,
                    POSITION_NOT_REACHED,
                    LEADERSHIP_LOST,
                    NO_QUORUM,
                    OUTCOME_UNKNOWN,
                    TIMED_OUT -> UNAVAILABLE;
            case PORT_IN_USE, DATA_LOCKED, DISK_SPACE, STORAGE_FULL, DATA_CORRUPT, IO_FAILURE -> FAULT;
            case DATA_OWNED_BY_OTHER_NODE, DATA_FORMAT_UNSUPPORTED, INVALID_CONFIGURATION -> CONFIGURATION;
            case INTERNAL, CLIENT_CLOSED, NULL_VAL -> INTERNAL_ERROR;
            default -> REJECTED;
        };
    }
}
