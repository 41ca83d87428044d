package io.grape.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.callback.IdList;
import io.grape.model.PointId;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdListTest {
    @ParameterizedTest
    @ValueSource(longs = {0, 1, Long.MAX_VALUE, -2})
    void halvesOfAUuidNameThatUuidAndNeverANumber(long high) {
        IdList ids = new IdList().addUuid(high, 7);

        assertThat(new PointId(ids.idHigh(0), ids.id(0))).isEqualTo(PointId.of(new UUID(high, 7)));
    }
}
