package io.grape.store.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.GeoPoint;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Point;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Filter;
import io.grape.model.json.CatalogCodec;
import io.grape.model.log.EncodedFilters;
import io.grape.model.log.LogDecoder;
import io.grape.model.log.SearchFilters;
import io.grape.model.schema.Metric;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.SchemaChange;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.store.request.Requests;
import io.grape.store.testing.StateMachineFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A value that the rules reject stands for one that an earlier, more lenient release has committed. */
class RulesBeforeTheLogTest {
    private static final PayloadPath LONG_PATH = PayloadPath.parseStored("a" + ".a".repeat(PayloadPath.MAX_STEPS));

    private final TestAdmission admission = new TestAdmission(1 << 20);
    private final StateMachineFixture replica;

    RulesBeforeTheLogTest(@TempDir Path directory) {
        replica = new StateMachineFixture(directory, 10);
        replica.apply(new Requests().create(1, 1, "c", 1, Metric.DOT));
        replica.apply(new Requests().update(1, 2, 1, Update.upsert(Point.of(7).payload(Map.of("a", "x")))));
    }

    @AfterEach
    void close() {
        replica.close();
    }

    static Stream<Filter> invalidFiltersThatMatch() {
        return Stream.of(
                Filter.field("a").in(List.of("x", 1)),
                Filter.not(Filter.slice(1, 1)),
                Filter.not(new Filter.MatchPrefix(LONG_PATH, "x")),
                Filter.not(Filter.field("a").withinRadius(new GeoPoint(91, 0), 1)),
                Stream.iterate(Filter.hasId(7), Filter::not)
                        .skip(Filter.MAX_DEPTH)
                        .findFirst()
                        .orElseThrow());
    }

    @ParameterizedTest
    @MethodSource("invalidFiltersThatMatch")
    void deleteThatTheRulesRejectIsAppliedFromTheLog(Filter filter) {
        Requests delete = new Requests().update(1, 3, 1, Update.delete(Selector.where(filter)));

        assertThatThrownBy(() -> admission.checkOperations(delete.view(), replica.machine))
                .isInstanceOf(ModelException.class);
        replica.apply(delete);

        assertThat(replica.machine.catalog().live(1).store().size()).isZero();
    }

    @Test
    void indexThatTheRulesRejectIsAppliedAndReadFromItsStoredDefinition() {
        var create = new SchemaChange.CreateIndex(LONG_PATH, PayloadIndex.text(TextAnalysis.DEFAULT.maxTokenLength(0)));
        Requests alter = new Requests().alter(1, 3, 1, CatalogCodec.encodeChanges(List.of(create)));

        assertThat(admission.validate(alter.view(), replica.machine)).isEqualTo(ErrorCode.VALIDATION_FAILED);
        replica.apply(alter);

        byte[] stored = replica.machine.catalog().live(1).encodedDefinition();
        assertThat(LogDecoder.definition(stored).schema().indexes()).containsEntry(LONG_PATH, create.index());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'change':'create_index','field_name':'t','field_schema':{'type':'text','later':1}}",
                "{'change':'create_index','field_name':'t','field_schema':{'type':'text','stemmer':{'type':'none','later':1}}}",
                "{'change':'add_vector','name':'v','sparse':{'later':1}}",
                "{'change':'set_options','options':{'strict_mode_config':{'later':1}}}",
                "{'change':'drop_index','field_name':'t','later':1}"
            })
    void unknownOptionIsRejectedInsteadOfDropped(String change) {
        String changes = "[" + change.replace('\'', '"') + "]";
        RequestView unknown = new Requests().alter(1, 3, 1, changes).view();
        RequestView absent =
                new Requests().alter(1, 3, 1, changes.replace(":1", ":null")).view();

        assertThat(admission.validate(unknown, replica.machine)).isEqualTo(ErrorCode.MALFORMED_REQUEST);
        assertThat(unknown.rejectionMessage(ErrorCode.MALFORMED_REQUEST, "")).contains("\"later\"");
        assertThat(admission.validate(absent, replica.machine)).isEqualTo(ErrorCode.OK);
    }

    @Test
    void filterOfASearchIsCheckedByTheNode() {
        byte[] encoded = EncodedFilters.of(Filter.slice(0, 0));

        assertThatThrownBy(() -> SearchFilters.decode(new UnsafeBuffer(encoded)))
                .hasMessageContaining("slice total");
    }
}
