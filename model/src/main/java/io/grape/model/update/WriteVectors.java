package io.grape.model.update;

import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import java.util.Locale;

/**
 * Rejects a vector that its datatype would destroy: one with a component out of range, or one that rounding would move by more
 * than half of its length. Sparse vectors are always stored as float32, and pass.
 *
 * <p>The client and the leader check new writes. Committed entries are never checked, so these rules may change. Thread-safe.
 */
public final class WriteVectors {
    private static final double MAX_RELATIVE_ERROR = 0.5;

    /** Storage does not normalize shorter vectors. */
    private static final double MIN_NORMALIZED_SQUARED_NORM = 1e-60;

    private WriteVectors() {}

    /**
     * Checks the vectors of an operation. Wrong names and kinds are left to {@link Updates#checkVectors}.
     *
     * @throws ModelException with {@code BAD_REQUEST}
     */
    public static void check(Update update, CollectionSchema schema) {
        for (VectorColumn column : schema.columns()) {
            if (column.spec().datatype() != Datatype.FLOAT32) {
                Updates.points(update).forEach(point -> checkPoint(point, column));
            }
        }
    }

    private static void checkPoint(Point point, VectorColumn column) {
        float[][] rows = switch (point.vectors().get(column.name())) {
            case Vector.Dense dense -> new float[][] {dense.values()};
            case Vector.Multi multi -> multi.rows();
            case null, default -> new float[0][];
        };
        for (float[] row : rows) {
            if (!fits(row, row.length, column.spec())) {
                throw ModelException.badRequest(describeLoss("point " + point.id(), row, column));
            }
        }
    }

    /** Returns whether the first {@code dimension} components, which are finite, may be stored. Does not allocate. */
    public static boolean fits(float[] vector, int dimension, VectorSpec spec) {
        if (spec.datatype() == Datatype.FLOAT32) {
            return true;
        }
        double squaredNorm = 0;
        double squaredError = 0;
        for (int i = 0; i < dimension; i++) {
            double error = vector[i] - round(vector[i], spec.datatype());
            squaredNorm += (double) vector[i] * vector[i];
            squaredError += error * error;
        }
        // Every unit vector fits float16.
        boolean isNormalizedFirst = spec.datatype().stored() == Datatype.FLOAT16
                && spec.metric() == Metric.COSINE
                && squaredNorm >= MIN_NORMALIZED_SQUARED_NORM;
        return isNormalizedFirst || squaredError <= MAX_RELATIVE_ERROR * MAX_RELATIVE_ERROR * squaredNorm;
    }

    /** Returns the error message for a vector that does not fit. The owner is, for example, "point 17". */
    public static String describeLoss(String owner, float[] vector, VectorColumn column) {
        Datatype datatype = column.spec().datatype();
        int worst = 0;
        for (int i = 1; i < vector.length; i++) {
            if (Math.abs(vector[i] - round(vector[i], datatype))
                    > Math.abs(vector[worst] - round(vector[worst], datatype))) {
                worst = i;
            }
        }
        float stored = round(vector[worst], datatype);
        String name = column.name().isEmpty() ? "" : " " + Checks.quote(column.name());
        String loss = Float.isFinite(stored) ? "would become " + stored : "is out of range";
        String range = datatype == Datatype.UINT8 ? "integers from 0 to 255" : "magnitudes from 6e-8 to 65504";
        return owner + " has a vector" + name + " that " + datatype.name().toLowerCase(Locale.ROOT) + " would destroy: "
                + vector[worst] + " at index " + worst + " " + loss + "; scale the components to " + range
                + ", or use the datatype float32";
    }

    /** Returns the stored value, or an infinity if it is out of range. */
    private static float round(float value, Datatype datatype) {
        if (datatype.stored() == Datatype.FLOAT16) {
            return Float.float16ToFloat(Float.floatToFloat16(value));
        }
        return value > -1 && value < 256 ? (float) (int) value : Float.POSITIVE_INFINITY;
    }
}
