package io.grape.store.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.sbe.ChangePinEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PinAction;
import io.grape.model.Point;
import io.grape.model.schema.Metric;
import io.grape.model.update.Update;
import io.grape.store.request.Requests;
import io.grape.store.testing.StateMachineFixture;
import io.grape.vectors.search.StoreView;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fixture shows a reply as "0: isConfirmed at pinIndex". */
class BackupPinsTest {
    private final Requests requests = new Requests();
    private StateMachineFixture group;
    private BackupPins pins;

    @BeforeEach
    void open(@TempDir Path directory) {
        group = new StateMachineFixture(directory, 4);
        pins = group.machine.stores().pins();
        group.apply(requests.create(1, 1, "points", 1, Metric.DOT));
        // The encoder leaves the name hash unset, so it needs an unused buffer.
        Requests upsert = new Requests().update(1, 2, 1, Update.upsert(List.of(Point.of(7, new float[] {1}))));
        assertThat(group.apply(upsert)).isEqualTo("2: 1 at 2");
    }

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void holdIsConfirmedOnlyIfTheLogHasNoWriteBeforeItsRelease() {
        assertThat(apply(1, PinAction.HOLD)).isEqualTo("0: 0 at 3");
        apply(2, PinAction.HOLD);
        group.apply(requests.timeAdvance(1, 1000));
        assertThat(apply(1, PinAction.END_HOLD)).isEqualTo("0: 1 at 3");

        // As proposed by a new leader, or after the hold has expired.
        assertThat(group.apply(requests.delete(1, 3, 1, 7))).isEqualTo("3: 1 at 7");

        assertThat(apply(2, PinAction.HOLD)).isEqualTo("0: 0 at 4");
        assertThat(apply(2, PinAction.END_HOLD)).isEqualTo("0: 0 at 4");
        assertThat(apply(1, PinAction.END_HOLD)).isEqualTo("0: 1 at 3");
        assertThat(pins.find(2, 8)).isNull();
    }

    @Test
    void renewalConfirmsTheHoldOnlyUpToItself() {
        apply(1, PinAction.HOLD);
        assertThat(apply(1, PinAction.RENEW)).isEqualTo("0: 1 at 3");
        group.apply(requests.delete(1, 3, 1, 7));
        assertThat(apply(1, PinAction.RENEW)).isEqualTo("0: 0 at 3");
        assertThat(apply(1, PinAction.END_HOLD)).isEqualTo("0: 0 at 3");
    }

    @Test
    void pinsAreBoundedAndAreNotReplicatedState() {
        byte[] saved = group.machine.save();
        long hash = group.hash();
        IntStream.range(0, BackupPins.MAX_PINS).forEach(id -> apply(id, PinAction.HOLD));
        assertThat(apply(-1, PinAction.HOLD)).isEqualTo("0: SESSION_LIMIT");
        assertThat(group.machine.save()).isEqualTo(saved);
        assertThat(group.hash()).isEqualTo(hash);
    }

    @Test
    void droppedStoreStaysOpenUntilItsLastPinExpires() {
        apply(1, PinAction.HOLD);
        apply(2, PinAction.HOLD);
        PinnedState.Store pinned = pins.find(1, 3).stores().get(1);
        group.apply(requests.delete(1, 3, 1, 7));
        group.apply(requests.drop(1, 4, 1));
        apply(2, PinAction.UNPIN);
        pins.expire(0);
        apply(1, PinAction.RENEW);
        pins.expire(1);
        pins.expire(BackupPins.LEASE_NS);
        assertThat(size(pinned)).isOne();

        pins.expire(BackupPins.LEASE_NS + 1);

        assertThat(apply(1, PinAction.RENEW)).isEqualTo("0: COMPACTED");
        assertThatThrownBy(() -> size(pinned)).hasMessageContaining("is closed");
    }

    private static long size(PinnedState.Store pinned) {
        try (StoreView view = pinned.store().newView()) {
            pinned.begin().accept(view);
            return view.size();
        }
    }

    private String apply(long pinId, PinAction action) {
        var buffer = new ExpandableArrayBuffer();
        var change = new ChangePinEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        return group.apply(buffer, change.pinId(pinId).action(action).limit());
    }
}
