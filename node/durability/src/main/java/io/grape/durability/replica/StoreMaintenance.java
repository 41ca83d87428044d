package io.grape.durability.replica;

import io.grape.durability.checkpoint.CheckpointScheduler;
import io.grape.durability.checkpoint.DamageTracker;
import io.grape.durability.compaction.CompactionScheduler;
import io.grape.durability.compaction.RetiredStores;
import io.grape.store.state.ReplicaStores;
import org.agrona.concurrent.NanoClock;

/** Coordinates a replica's compactions, checkpoints and pins. Call on the apply thread, between entries. */
record StoreMaintenance(
        CheckpointScheduler checkpoints,
        CompactionScheduler compactions,
        RetiredStores retiredStores,
        DamageTracker damage,
        ReplicaStores stores,
        NanoClock clock) {
    /** Does a bounded amount of work. */
    int doWork(long appliedIndex) {
        if (!stores.pins().isEmpty()) {
            stores.pins().expire(clock.nanoTime());
        }
        boolean haveFilesChanged = retiredStores.poll() > 0;
        haveFilesChanged |= compactions.takeCheckpointRequest();
        haveFilesChanged |= damage.takeCheckpointRequest();
        haveFilesChanged |= stores.takeCheckpointRequest();
        if (haveFilesChanged) {
            checkpoints.onFilesChanged();
        }
        int work = compactions.doWork();
        // A checkpoint cannot delete the files of a store that is still closing, and there may be no later one.
        return retiredStores.isEmpty() ? work + checkpoints.captureIfDue(appliedIndex) : work;
    }

    void onSnapshotLoaded(long index) {
        compactions.abort();
        checkpoints.onLoaded(index);
    }

    void beginShutdown() {
        stores.pins().clear();
        checkpoints.beginShutdown();
        compactions.abort();
    }

    void takeFinalCheckpoint(long appliedIndex) {
        retiredStores.awaitAll();
        checkpoints.captureIfChanged(appliedIndex);
    }
}
