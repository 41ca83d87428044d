package io.grape.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GroupPinTest {
    private static final GroupPin METADATA = pin(1, 9, 0, true);
    private static final GroupPin FIRST = pin(1, 9, 0b011, true);

    @Test
    void shardThatTwoGroupsCanReadIsExportedOnce() {
        var pins = new TreeMap<>(with(pin(1, 9, 0b110, true)));
        assertThat(GroupPin.verify(pins, pins, 3)).hasToString("{1={}, 2={1}}");
    }

    @Test
    void pinsThatMayNotShowOneInstantAreRejected() {
        Map.of(
                        "expired", pin(1, 9, 0b100, false),
                        "catalogs", pin(1, 8, 0b100, true),
                        "shard 2", pin(1, 9, 0b010, true))
                .forEach((reason, pin) -> assertThatThrownBy(() -> GroupPin.verify(with(pin), with(pin), 3))
                        .hasMessageContaining(reason));
        assertThatThrownBy(() -> GroupPin.verify(with(pin(1, 9, 0b100, false)), with(pin(2, 9, 0b100, true)), 3))
                .hasMessageContaining("group 2");
    }

    @Test
    void onlyDataGroupNeedsNoHoldButTheMetadataGroupDoes() {
        var written = Map.of(0, METADATA, 1, pin(1, 9, 0b11, false));
        assertThat(GroupPin.verify(written, written, 2)).containsOnlyKeys(1);
        var altered = Map.of(0, pin(1, 9, 0, false), 1, FIRST);
        assertThatThrownBy(() -> GroupPin.verify(altered, altered, 2)).hasMessageContaining("group 0");
    }

    @Test
    void renewalsCountOnlyIfEveryHoldWasCommittedBeforeThem() {
        Map<Integer, GroupPin> held = with(pin(7, 9, 0b100, false));
        assertThat(GroupPin.wereCommitted(held, Map.of(0, 1L, 1, 2L, 2, 7L))).isTrue();
        assertThat(GroupPin.wereCommitted(held, Map.of(0, 1L, 1, 2L, 2, 6L))).isFalse();
        assertThat(GroupPin.wereCommitted(held, Map.of(0, 1L, 2, 7L))).isFalse();
    }

    private static Map<Integer, GroupPin> with(GroupPin second) {
        return Map.of(0, METADATA, 1, FIRST, 2, second);
    }

    private static GroupPin pin(long index, long revision, long shards, boolean isConfirmed) {
        return new GroupPin(index, revision, BitSet.valueOf(new long[] {shards}), isConfirmed);
    }
}
