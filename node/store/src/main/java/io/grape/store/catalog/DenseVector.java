package io.grape.store.catalog;

import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.DirectBuffer;
import io.grape.platform.HotPath;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Names;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorColumn;
import io.grape.query.StorageColumns;
import io.grape.store.storage.CollectionStore;
import io.grape.vectors.model.Column;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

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
