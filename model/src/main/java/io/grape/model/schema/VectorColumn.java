package io.grape.model.schema;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Vector;
import java.util.Locale;

/**
 * A named vector of a schema.
 *
 * @param id storage column; never reused, so a vector that is dropped and added again starts empty
 * @param name the vector's name; empty for the default vector
 * @param spec the vector's definition
 */
public record VectorColumn(int id, String name, VectorSpec spec) {

    /**
     * Checks that {@code vector} fits this column. A dense vector fits a multi-vector column as a single row.
     *
     * @param owner what holds the vector, for the error message, such as "point 17" or "the query"
     * @return the vector, converted to a multi-vector if the column requires one
     * @throws ModelException with {@code BAD_REQUEST} for the wrong kind, or with {@code DIMENSION_MISMATCH}
     */
    public Vector check(String owner, Vector vector) {
        if (vector instanceof Vector.Dense dense && spec.kind() != VectorSpec.Kind.SPARSE) {
            checkDimension(owner, dense.values().length);
            return spec.kind() == VectorSpec.Kind.MULTI ? Vector.multi(dense.values()) : vector;
        }
        if (vector instanceof Vector.Multi multi && spec.kind() == VectorSpec.Kind.MULTI) {
            checkDimension(owner, multi.dimension());
            return vector;
        }
        if ((vector instanceof Vector.Sparse || vector instanceof Vector.Text)
                && spec.kind() == VectorSpec.Kind.SPARSE) {
            return vector;
        }
        if (vector instanceof Vector.Document document) {
            throw document.rejection();
        }
        throw ModelException.badRequest(
                owner + " has a " + vector.getClass().getSimpleName().toLowerCase(Locale.ROOT) + " vector, but "
                        + label() + " is " + spec.kind().name().toLowerCase(Locale.ROOT) + ". Check the vector name.");
    }

    private void checkDimension(String owner, int dimension) {
        if (dimension != spec.dimension()) {
            throw new ModelException(
                    ErrorCode.DIMENSION_MISMATCH,
                    ErrorDetails.about(name).withValues(spec.dimension(), dimension),
                    owner + " has " + dimension + " dimensions, but " + label() + " expects " + spec.dimension()
                            + ". Check that the same embedding model is used for the whole collection.");
        }
    }

    private String label() {
        return name.isEmpty() ? "the default vector" : "vector " + Checks.quote(name);
    }
}
