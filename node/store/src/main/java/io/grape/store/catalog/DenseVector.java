package io.grape.store.catalog;

import io.grape.engine.StorageColumns;
import io.grape.model.schema.VectorColumn;
import io.grape.platform.HotPath;
import io.grape.vectors.model.Column;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A vector that plain messages can name.
 *
 * @param definition the vector in the schema
 * @param column where it is stored
 * @param name its name in UTF-8, which must not be modified
 */
public record DenseVector(VectorColumn definition, Column column, DirectBuffer name) {
    static DenseVector of(VectorColumn definition) {
        byte[] name = definition.name().getBytes(StandardCharsets.UTF_8);
        return new DenseVector(definition, StorageColumns.column(definition), new UnsafeBuffer(name));
    }

    /** Returns the number of components. */
    @HotPath
    public int dimension() {
        return column.dimension();
    }
}
