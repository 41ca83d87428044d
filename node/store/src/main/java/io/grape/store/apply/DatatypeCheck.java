package io.grape.store.apply;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.VectorColumn;
import io.grape.model.update.WriteVectors;
import io.grape.platform.HotPath;
import io.grape.store.request.Rejections;
import io.grape.store.request.UpsertView;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Applies {@link WriteVectors} to plain upserts before the log. Not thread-safe. */
final class DatatypeCheck {
    private float[] vector = {};

    /** Returns {@code OK}, or rejects the request. Its vectors must be finite. */
    @HotPath
    ErrorCode check(RequestView request, UpsertView upsert, VectorColumn column) {
        int dimension = upsert.dimension();
        if (column.spec().datatype() == Datatype.FLOAT32) {
            return ErrorCode.OK;
        }
        if (vector.length < dimension) {
            grow(dimension);
        }
        for (int point = 0; point < upsert.count(); point++) {
            int offset = upsert.vectorOffset(point);
            for (int i = 0; i < dimension; i++) {
                vector[i] = upsert.buffer().getFloat(offset + i * Float.BYTES, ByteOrder.LITTLE_ENDIAN);
            }
            if (!WriteVectors.fits(vector, dimension, column.spec())) {
                return reject(request, point, column);
            }
        }
        return ErrorCode.OK;
    }

    private void grow(int dimension) {
        vector = new float[dimension];
    }

    private ErrorCode reject(RequestView request, int point, VectorColumn column) {
        float[] components = Arrays.copyOf(vector, column.spec().dimension());
        return request.reject(
                ErrorCode.BAD_REQUEST,
                WriteVectors.describeLoss(Rejections.describePoint(request, point), components, column));
    }
}
