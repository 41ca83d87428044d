package io.grape.vectors.id;

import net.openhft.chronicle.hash.Data;
import net.openhft.chronicle.hash.serialization.DataAccess;
import org.jspecify.annotations.Nullable;

/** Serializes a {@link RowEntry} as two longs. */
final class RowEntryAccess extends LongPairAccess<RowEntry> {
    @Override
    public Data<RowEntry> getData(RowEntry entry) {
        return set(entry, entry.row(), entry.previousRow());
    }

    @Override
    public RowEntry getUsing(@Nullable RowEntry using) {
        RowEntry source = get();
        return (using == null ? new RowEntry() : using).set(source.row(), source.previousRow());
    }

    @Override
    public DataAccess<RowEntry> copy() {
        return new RowEntryAccess();
    }
}
