package io.grape.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.Point;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.update.Update;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeyedWritesTest {
    @Test
    void listOfKeysCannotMultiplyARequestWithoutBound() {
        List<Update> large = List.of(Update.upsert(Point.of(1, new float[] {1}, Map.of("text", "x".repeat(1 << 20)))));

        assertThat(KeyedWrites.perKey(large, keys(3))).hasSize(3);
        assertThatThrownBy(() -> KeyedWrites.perKey(large, keys(1000))).hasMessageContaining("list fewer keys");
    }

    @Test
    void invalidOperationIsRejectedBeforeItIsSent() {
        List<Update> invalid = List.of(Update.upsert(Point.of(1, new float[] {Float.NaN})));

        assertThatThrownBy(() -> KeyedWrites.perKey(invalid, null)).hasMessageContaining("component 0 is NaN");
    }

    @Test
    void operationUnderNoKeyIsRejectedInsteadOfDropped() {
        List<Update> valid = List.of(Update.upsert(Point.of(1)));

        assertThatThrownBy(() -> KeyedWrites.perKey(valid, keys(0)))
                .hasMessageContaining("list of shard keys is empty");
    }

    private static ShardKeySelector keys(int count) {
        return new ShardKeySelector.Keys(
                LongStream.range(0, count).mapToObj(ShardKey::of).toList());
    }
}
