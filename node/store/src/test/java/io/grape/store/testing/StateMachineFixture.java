package io.grape.store.testing;

import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.request.Replies;
import io.grape.store.request.Requests;
import io.grape.store.state.StateSample;
import io.grape.store.storage.MappedStore;
import io.grape.store.storage.StoreFactory;
import io.grape.vectors.PointStore;
import io.grape.vectors.PointStoreConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.agrona.DirectBuffer;

/** Runs a state machine on real stores and records each response as a line of text. */
public final class StateMachineFixture implements AutoCloseable {
    public final List<String> replies = new ArrayList<>();
    public final DataStateMachine machine;
    private long index;

    public StateMachineFixture(Path directory, int maxClients) {
        this(directory, maxClients, MappedStore::new);
    }

    /** Creates a fixture whose collections get their indexes from {@code newStore}. */
    public StateMachineFixture(Path directory, int maxClients, Function<PointStore, MappedStore> newStore) {
        Replies recorder = new Replies() {
            @Override
            public void written(long session, long correlation, long entryIndex, int changed, boolean duplicate) {
                replies.add(correlation + ": " + changed + " at " + entryIndex + (duplicate ? " again" : ""));
            }

            @Override
            public void rejected(long session, long correlation, ErrorCode code) {
                replies.add(correlation + ": " + code);
            }

            @Override
            public void versionMismatch(long session, long correlation, int point, long currentVersion) {
                replies.add(correlation + ": point " + point + " has " + currentVersion);
            }
        };
        StoreFactory stores = (id, columns) -> newStore.apply(
                PointStore.create(PointStoreConfig.of(directory.resolve("collection" + id), columns, 1L << 30)));
        machine = TestMachines.data(stores, recorder, maxClients, 4);
    }

    /** Applies a command as the next entry and returns its response, or an empty string if there is none. */
    public String apply(Requests request) {
        return apply(request.buffer(), request.length());
    }

    public String apply(DirectBuffer entry, int length) {
        index++;
        int before = replies.size();
        machine.apply(index, EntryType.COMMAND.value(), entry, 0, length);
        while (machine.isApplying()) {
            machine.resume();
        }
        return replies.size() == before ? "" : replies.getLast();
    }

    public long index() {
        return index;
    }

    public long hash() {
        StateSample sample = machine.sample();
        if (sample == null) {
            throw new IllegalStateException("cannot sample the state although no entry is being applied");
        }
        return sample.hash();
    }

    @Override
    public void close() {
        machine.close();
    }
}
