package io.grape.model.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.where.WhereParser;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpdateCostTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            a contains 'x y' and b in (1, 2) and has_id(1)  | 8
            a contains phrase 'x-y z'                       | 11
            not a starts with 'x' or a except (1)           | 2
            at_least(1, a[].b = 1, a[0].b = 1, a is empty)   | 1
            a[].b = 1 or a[].b = 2 or a[].c = 1             | 2
            a[].b = 1 and a[].b = 2                         | 2
            nested(a, b = 1 and c > 2)                      | 4
            a[].b > '2024-05-17' or a > '2024-05-17'        | 4
            a within polygon((0, 0), (0, 5), (5, 0))        | 1
            """)
    void scansOfAllOperationsOnAPointAddUp(String expression, int scans) {
        Filter filter = WhereParser.parse(expression);
        int fitting = UpdateCost.MAX_SCANS / scans;

        for (Update update : List.of(
                Update.deletePayload(Selector.where(filter), "a"),
                Update.upsert(Point.of(1).vector("s", Vector.text("x"))).condition(filter))) {
            assertThat(UpdateCost.check(Collections.nCopies(fitting, update))).isPositive();
            assertThatThrownBy(() -> UpdateCost.check(Collections.nCopies(fitting + 1, update)))
                    .hasMessageContaining("needs " + (fitting + 1) * scans + " scans");
        }
    }
}
