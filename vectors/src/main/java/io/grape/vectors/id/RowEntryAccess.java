package io.grape.vectors.id;

import net.openhft.chronicle.hash.Data;
import net.openhft.chronicle.hash.serialization.DataAccess;
import org.jspecify.annotations.Nullable;

/** Serializes a {@link RowEntry} as a 32-bit segment, a 32-bit ordinal and a 64-bit version. */
final class RowEntryAccess extends LongPairAccess<RowEntry> {
    @Override
    public Data<RowEntry> getData(RowEntry entry) {
        return set(entry, (long) entry.ordinal() << Integer.SIZE | entry.segment(), entry.version());
    }

    @Override
    public RowEntry getUsing(@Nullable RowEntry using) {
        RowEntry source = get();
        return (using == null ? new RowEntry() : using).set(source.segment(), source.ordinal(), source.version());
    }

    @Override
    public DataAccess<RowEntry> copy() {
        return new RowEntryAccess();
    }
}
