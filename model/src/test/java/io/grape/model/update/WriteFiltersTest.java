package io.grape.model.update;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.ModelException;
import io.grape.model.Point;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.where.WhereParser;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteFiltersTest {
    private static final PayloadIndex TEXT = PayloadIndex.text(TextAnalysis.DEFAULT.minTokenLength(2));
    private static final CollectionSchema SCHEMA =
            CollectionSchema.of(1, Metric.DOT).withIndex("t", TEXT).withIndex("a[].t", TEXT);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s contains ''",
                "s contains substring ''",
                "n > 1 and s starts with ''",
                "count(a) = 1 or t contains 'order 7'",
                "at_least(1, nested(a, t contains phrase 'order 7'))"
            })
    void conditionThatMatchesTooMuchIsRejectedInEveryPosition(String expression) {
        Filter filter = WhereParser.parse(expression);
        Point point = Point.of(1, new float[] {1});
        for (Update update : List.of(
                Update.delete(Selector.where(filter)),
                Update.upsert(point).condition(filter).ifVersion(1),
                Update.updateVectors(point).condition(filter))) {
            assertThatThrownBy(() -> check(update)).hasMessageContaining("more points than intended");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "t contains '7'",
                "s contains '?!'",
                "t contains any 'order 7'",
                "has_vector('absent')",
                "nested(a, has_id(1))",
                "g within circle((0, 0), 0)",
                "g within polygon((0, 0), (1, 1), (2, 2))",
                "g within box((1, 0), (0, 0))"
            })
    void conditionThatMatchesTooLittleIsRejectedOnlyWhenNegated(String expression) {
        Filter filter = WhereParser.parse(expression);
        check(Update.delete(Selector.where(filter)));
        check(Update.delete(Selector.where(Filter.not(Filter.not(filter)))));

        assertThatThrownBy(() -> check(Update.delete(Selector.where(Filter.not(filter)))))
                .isInstanceOf(ModelException.class);
    }

    private static void check(Update update) {
        WriteFilters.check(
                update,
                SCHEMA,
                (options, text) -> Stream.of(text.split(" "))
                        .filter(word -> word.length() >= options.minTokenLength())
                        .toList());
    }
}
