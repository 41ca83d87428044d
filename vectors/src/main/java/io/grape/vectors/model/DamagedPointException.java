package io.grape.vectors.model;

/**
 * Thrown instead of a plain {@link Reason#CORRUPT_FILE} if a vector or payload fails its checksum in a store that
 * tolerates damage. The store has recorded the point and remains usable. The message names the file.
 */
public final class DamagedPointException extends VectorsException {
    private static final long serialVersionUID = 1L;

    private final long idHigh;
    private final long idLow;

    /** Attributes a checksum mismatch to the point with the given id. */
    public DamagedPointException(long idHigh, long idLow, VectorsException mismatch) {
        super(Reason.CORRUPT_FILE, String.valueOf(mismatch.getMessage()), mismatch);
        this.idHigh = idHigh;
        this.idLow = idLow;
    }

    /** Returns the most significant half of the point's id. */
    public long idHigh() {
        return idHigh;
    }

    /** Returns the least significant half of the point's id. */
    public long idLow() {
        return idLow;
    }
}
