package io.grape.store.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.EntryType;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.request.Requests;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.StateMachineFixture;
import java.nio.file.Path;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CatalogEntryTest {
    @TempDir
    private Path directory;

    private static List<CollectionDefinition> definitions(DataStateMachine machine) {
        return machine.catalog().allIncludingDropped().stream()
                .map(Collection::definition)
                .toList();
    }

    @Test
    void overlappingAndStaleDifferencesConvergeAndSurviveACheckpoint() {
        try (var metadata = new StateMachineFixture(directory.resolve("m"), 4);
                var data = new StateMachineFixture(directory.resolve("d"), 4)) {
            metadata.apply(new Requests().create(1, 1, "kept", 2, Metric.DOT));
            CatalogEntry first = metadata.machine.catalog().changesSince(0);
            metadata.apply(new Requests().create(1, 2, "reused", 2, Metric.DOT));
            CatalogEntry second = metadata.machine.catalog().changesSince(1);
            metadata.apply(new Requests().drop(1, 3, 2));
            metadata.apply(new Requests().create(1, 4, "reused", 3, Metric.COSINE));
            CatalogEntry third = metadata.machine.catalog().changesSince(1);
            assertThat(third.changed()).extracting(CollectionDefinition::id).containsExactly(3);

            ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            long index = 0;
            for (CatalogEntry entry : List.of(first, second, third, second)) {
                data.machine.apply(++index, EntryType.COMMAND.value(), buffer, 0, entry.encode(buffer));
            }
            assertThat(definitions(data.machine)).isEqualTo(definitions(metadata.machine));

            data.machine.load(index, data.machine.save(), _ -> new EmptyStore());
            assertThat(data.machine.catalog().changesSince(0))
                    .isEqualTo(metadata.machine.catalog().changesSince(0));
        }
    }
}
