package io.grape.store.storage;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.platform.HotPath;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Records whether the local replica of a group is known to be corrupt.
 *
 * <p>Once the local replica is quarantined, it does not apply entries, serve requests, write checkpoints, exchange
 * snapshots or seek leadership. It is deleted once its leader has removed it from the group. Otherwise the next start
 * discards its stores, unless only its log is corrupt. Thread-safe.
 */
public final class Quarantine {
    private final AtomicReference<@Nullable FaultException> cause = new AtomicReference<>();
    private final DamagedDrops damagedDrops;
    private volatile Listener listener = (_, _) -> {};

    /** Receives the first corruption. */
    @FunctionalInterface
    public interface Listener {
        /** Reports a corruption, which affects either the stores or only the log. */
        void onQuarantined(FaultException corruption, boolean affectsStores);
    }

    /** Creates the status of an intact replica. */
    public Quarantine(DamagedDrops damagedDrops) {
        this.damagedDrops = damagedDrops;
    }

    /** Sets the callback for the first corruption. It runs on the detecting thread and must not block. */
    public void setListener(Listener newListener) {
        listener = newListener;
    }

    /**
     * Returns whether a failure or one of its causes reports corruption. If so, quarantines the local replica, unless
     * the corruption is a damaged point that its store tolerates.
     */
    public boolean enterIfCorrupt(Throwable failure) {
        Throwable corruption = findCorruption(failure);
        if (corruption != null && !(corruption instanceof DamagedPointException)) {
            enter(String.valueOf(corruption.getMessage()));
        }
        return corruption != null;
    }

    /** Like {@link #enterIfCorrupt(Throwable)}, for a failure of one store, which may be among the {@link DamagedDrops}. */
    public boolean enterIfCorrupt(int storeId, Throwable failure) {
        return damagedDrops.tolerate(storeId, failure) || enterIfCorrupt(failure);
    }

    /** Rethrows the failure of a background read, unless the store is closed, or corrupt and now quarantined. */
    public void absorb(VectorsException failure) {
        if (failure.reason() != Reason.STORE_CLOSED && !enterIfCorrupt(failure)) {
            throw failure;
        }
    }

    /** Like {@link #absorb(VectorsException)}, for a store that may be among the {@link DamagedDrops}. */
    public void absorb(int storeId, VectorsException failure) {
        if (failure.reason() != Reason.STORE_CLOSED && !enterIfCorrupt(storeId, failure)) {
            throw failure;
        }
    }

    /** Returns the first link in a chain of causes that reports corruption, or null. */
    static @Nullable Throwable findCorruption(Throwable failure) {
        for (Throwable link = failure; link != null; link = link.getCause()) {
            if ((link instanceof VectorsException stored && stored.reason() == Reason.CORRUPT_FILE)
                    || (link instanceof FaultException fault && fault.code() == ErrorCode.DATA_CORRUPT)) {
                return link;
            }
        }
        return null;
    }

    /** Quarantines the local replica. Only the first reason is kept. */
    public void enter(String reason) {
        activate(reason, true);
    }

    /** Quarantines a replica that cannot read or apply its next log entry. Its checkpoints remain valid. */
    public void enterForCorruptEntry(String reason) {
        activate(reason, false);
    }

    private void activate(String reason, boolean affectsStores) {
        var corruption = new FaultException(FaultException.Severity.FAIL_GROUP, ErrorCode.DATA_CORRUPT, reason, null);
        if (cause.compareAndSet(null, corruption)) {
            listener.onQuarantined(corruption, affectsStores);
        }
    }

    /** Returns whether the local replica is quarantined. */
    @HotPath
    public boolean isActive() {
        return cause.get() != null;
    }

    /** Returns why the local replica is quarantined, or an empty string if it is not. */
    public String reason() {
        FaultException corruption = cause.get();
        return corruption == null ? "" : String.valueOf(corruption.getMessage());
    }
}
