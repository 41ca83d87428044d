package io.grape.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.schema.Metric;
import io.grape.store.request.Requests;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.StateMachineFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateLimitsTest {
    @TempDir
    private Path directory;

    private final Requests requests = new Requests();

    private String create(StateMachineFixture state, long client) {
        return state.apply(requests.withKnownIndex(state.index()).create(client, 1, "c" + client, 1, Metric.DOT));
    }

    @Test
    void limitsApplyFromTheirEntryAndKeepExistingState() {
        try (StateMachineFixture state = new StateMachineFixture(directory, 10)) {
            create(state, 1);
            create(state, 2);
            state.apply(requests.limits(1, 1));

            assertThat(create(state, 3)).isEqualTo("1: COLLECTION_LIMIT");
            assertThat(state.machine.catalog().size()).isEqualTo(2);
            assertThat(state.machine.clientCount()).isEqualTo(2);

            state.apply(requests.limits(3, 3));

            assertThat(create(state, 4)).isEqualTo("1: 3 at 6");
            assertThat(state.machine.clientCount()).isEqualTo(3);
        }
    }

    @Test
    void limitsAreHashedAndSaved() {
        try (StateMachineFixture first = new StateMachineFixture(directory, 10);
                StateMachineFixture second = new StateMachineFixture(directory, 10)) {
            first.apply(requests.limits(1, 7));
            assertThat(second.hash()).isNotEqualTo(first.hash());

            second.machine.load(0, first.machine.save(), _ -> new EmptyStore());

            assertThat(second.hash()).isEqualTo(first.hash());
            create(second, 1);
            create(second, 2);
            assertThat(second.machine.clientCount()).isOne();
        }
    }
}
