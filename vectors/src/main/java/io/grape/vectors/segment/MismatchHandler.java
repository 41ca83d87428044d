package io.grape.vectors.segment;

import io.grape.vectors.model.VectorsException;

/** Receives the damaged vectors and payloads that a verification finds. Other corruption is always thrown. */
@FunctionalInterface
public interface MismatchHandler {
    /** Ends the verification at the first damaged value. */
    MismatchHandler THROW = (_, mismatch) -> {
        throw mismatch;
    };

    /** Reports a damaged value of a row. The verification continues unless this method throws. */
    void onMismatch(int row, VectorsException mismatch);
}
