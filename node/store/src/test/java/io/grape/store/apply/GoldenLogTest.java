package io.grape.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.PayloadPath;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.log.LogDecoder;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.platform.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failure means that replay or a mixed cluster would diverge. Fix the code, never the file. */
class GoldenLogTest {
    @ParameterizedTest
    @ValueSource(strings = {"log-writes.tsv", "log-features.tsv", "log-filters-5.tsv", "log-features-5.tsv"})
    void entriesOfAReleaseKeepTheirOutcomes(String file, @TempDir Path directory) throws IOException {
        try (GoldenLog log = new GoldenLog(directory)) {
            for (String line : GoldenFiles.lines(file)) {
                String[] columns = line.split("\t");
                assertThat(log.apply(columns[1])).as("%s", columns[0]).isEqualTo(columns[2]);
            }
        }
    }

    @Test
    void entriesCoverEveryKindOfOperationConditionAndVector() throws Exception {
        Set<Object> kinds = new HashSet<>();
        for (String file : List.of("log-writes.tsv", "log-features.tsv", "log-filters-5.tsv")) {
            for (byte[] body : GoldenLog.updateBodies(file)) {
                if (body.length < 10_000) {
                    collectKinds(LogDecoder.updates(body), kinds);
                }
            }
        }
        assertThat(kinds)
                .containsAll(Stream.of(
                                Update.class,
                                Update.Mode.class,
                                Selector.class,
                                Filter.class,
                                Filter.TextMode.class,
                                Vector.class,
                                TextAnalysis.Tokenizer.class,
                                PayloadPath.Step.class,
                                ShardKey.class)
                        .flatMap(GoldenLogTest::kindsOf)
                        // DocumentsTest shows that a document cannot enter the log.
                        .filter(kind -> kind != Vector.Document.class)
                        .toList());
    }

    private static Stream<Object> kindsOf(Class<?> type) {
        if (type.isEnum()) {
            return Arrays.<Object>stream(type.getEnumConstants());
        }
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(GoldenLogTest::kindsOf)
                : Stream.of(type);
    }

    private static void collectKinds(Object value, Set<Object> kinds) throws ReflectiveOperationException {
        switch (value) {
            case Enum<?> constant -> kinds.add(constant);
            case Map<?, ?> map -> collectKinds(List.copyOf(map.values()), kinds);
            case List<?> list -> {
                for (Object element : list) {
                    collectKinds(element, kinds);
                }
            }
            case Record record -> {
                kinds.add(record.getClass());
                for (var component : record.getClass().getRecordComponents()) {
                    collectKinds(component.getAccessor().invoke(record), kinds);
                }
            }
            case null, default -> {}
        }
    }
}
