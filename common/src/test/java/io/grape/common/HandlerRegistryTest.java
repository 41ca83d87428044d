package io.grape.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.Operation;
import org.junit.jupiter.api.Test;

class HandlerRegistryTest {
    private final HandlerRegistry.Builder<String> builder = HandlerRegistry.builder(Operation.Kind.READ);

    @Test
    void buildFailsUntilEveryOperationHasAHandler() {
        for (Operation operation : Operation.values()) {
            if (operation.kind() == Operation.Kind.READ) {
                assertThatThrownBy(builder::build).hasMessageEndingWith(operation.name());
                builder.add(operation, operation.name());
            }
        }

        assertThat(builder.build().get(Operation.QUERY)).isEqualTo("QUERY");
    }

    @Test
    void rejectsDuplicatesAndOperationsOfAnotherKind() {
        builder.add(Operation.QUERY, "first");

        assertThatThrownBy(() -> builder.add(Operation.QUERY, "second")).hasMessage("QUERY already has a handler");
        assertThatThrownBy(() -> builder.add(Operation.UPSERT, "write")).hasMessage("UPSERT has kind WRITE, not READ");
    }
}
