package io.grape.vectors.id;

import net.openhft.chronicle.hash.Data;
import net.openhft.chronicle.hash.serialization.DataAccess;
import org.jspecify.annotations.Nullable;

/** Serializes a {@link PointKey} as two longs, most significant first. */
final class PointKeyAccess extends LongPairAccess<PointKey> {
    @Override
    public Data<PointKey> getData(PointKey key) {
        return set(key, key.idHigh(), key.idLow());
    }

    @Override
    public PointKey getUsing(@Nullable PointKey using) {
        PointKey source = get();
        return (using == null ? new PointKey() : using).set(source.idHigh(), source.idLow());
    }

    @Override
    public DataAccess<PointKey> copy() {
        return new PointKeyAccess();
    }
}
