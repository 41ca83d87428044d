package io.grape.model.where;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.filter.Filter.not;
import static io.grape.platform.testing.TestScale.scaled;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.GeoPoint;
import io.grape.model.ModelException;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WhereParserTest {
    private static final Filter A = field("a").eq(1);
    private static final Filter B = field("b").eq(true);
    private static final Filter C = field("c").eq(false);
    private static final Instant DAY = Instant.parse("2024-05-17T00:00:00Z");
    private static final GeoPoint P = new GeoPoint(2, -1.5);
    private static final GeoPoint Q = new GeoPoint(0, 3);
    private static final Map<String, Filter> EXAMPLES = new TreeMap<>(Map.ofEntries(
            entry(
                    "year >= 2020 and lang in ('en','fr')",
                    field("year").gte(2020).and(field("lang").in("en", "fr"))),
            entry("a=1 OR b==TRUE And\nnot c=false", A.or(B.and(not(C)))),
            entry("not(a = 1 or b = true) and c = false", not(A.or(B)).and(C)),
            entry("a != 1 and a<>1", not(A).and(not(A))),
            entry(
                    "a<-1 or a<=.5 or a>1e3",
                    Filter.anyOf(
                            field("a").lt(-1), field("a").lte(0.5), field("a").gt(1000))),
            entry("a = 1.0", A),
            entry("a > 9007199254740993", field("a").gt(9007199254740993L)),
            entry("a <= 9223372036854775809", field("a").lte(new BigInteger("9223372036854775809"))),
            entry("a = 9007199254740993", field("a").eq(9007199254740993L)),
            entry(
                    "a in (1, 2.5, 'x')",
                    A.or(field("a").between(2.5, 2.5)).or(field("a").eq("x"))),
            entry(
                    "a not in (1, 2) or a in ()",
                    not(field("a").in(1, 2)).or(field("a").in(List.of()))),
            entry("a except ('it''s', \"\", '''')", field("a").except("it's", "", "'")),
            entry("a between 1 and 2 and b = true", field("a").between(1, 2).and(B)),
            entry("t > '2024-05-17 02:00:00+02'", field("t").gt(DAY)),
            entry("t = datetime '2024-05-17'", field("t").between(DAY, DAY)),
            entry("t not between '2024-05-17' and '2024-05-17'", not(field("t").between(DAY, DAY))),
            entry(
                    "notes is null or not.x is not empty",
                    field("notes").isNull().or(not(field("not.x").isEmpty()))),
            entry(
                    "größe[].\"x y\"[2] starts with 'é'",
                    field("größe[].\"x y\"[2]").startsWith("é")),
            entry(
                    "t contains 'x' or t contains any 'y z'",
                    field("t").text("x").or(field("t").textAny("y z"))),
            entry("t contains phrase 'y z'", field("t").phrase("y z")),
            entry(
                    "count = 1 and count(a) != 2",
                    field("count").eq(1).and(not(field("a").countBetween(2, 2)))),
            entry("count(a) between 1 and 3", field("a").countBetween(1, 3)),
            entry(
                    "has_id(18446744073709551615, '" + new UUID(1, 2) + "')",
                    Filter.hasId(List.of(PointId.of(-1), PointId.of(new UUID(1, 2))))),
            entry("has_vector('') and slice(4, 1)", Filter.hasVector("").and(Filter.slice(4, 1))),
            entry("at_least(2, a = 1, b = true, c = false)", Filter.atLeast(2, A, B, C)),
            entry("nested(n, a = 1 and b = true)", field("n").nested(A.and(B))),
            entry("g within circle((2, -1.5), 500)", field("g").withinRadius(P, 500)),
            entry("g within box((2, -1.5), (0, 3))", field("g").withinBox(P, Q)),
            entry(
                    "g within polygon((2, -1.5), (0, 3), (5, 5))",
                    field("g").withinPolygon(P, Q, new GeoPoint(5, 5), P))));

    @Test
    void parsesEveryKindOfCondition() {
        EXAMPLES.forEach(
                (text, filter) -> assertThat(WhereParser.parse(text)).as(text).isEqualTo(filter));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ^                               | a field name, but the expression ends
            year >= ^and a = 1              | a number
            lang = ^en                      | a string in quotes
            lang = ^'en                     | no closing '
            a = 1 ^b = 2                    | 'and', 'or'
            (a = 1^                         | ')'
            a ^like 'x%'                    | starts with
            a = ^null                       | is null
            t > ^2024-05-17                 | datetimes need quotes
            t > ^'yesterday'                | RFC 3339
            a ^except (1.5)                 | 64-bit
            a < ^1e999                      | exceeds
            has_id(1, ^-1)                  | point id
            ^slice(2, 2)                    | slice index
            g within circle(^(91, 0), 1)    | -90 to 90
            g within ^box((0, 0), (1, 1))   | top left
            """)
    void errorsPointAtThePosition(String marked, String hint) {
        String text = marked.replace("^", "");
        assertThatThrownBy(() -> WhereParser.parse(text))
                .isInstanceOf(ModelException.class)
                .hasMessageContaining("character " + (marked.indexOf('^') + 1) + ":")
                .hasMessageContaining(hint)
                .hasMessageEndingWith("\n  " + text + "\n  " + " ".repeat(marked.indexOf('^')) + "^");
    }

    @ParameterizedTest
    @ValueSource(strings = {"(", "not ", "nested(a, ", "a.", "a = 1 or "})
    @Tag("extended")
    void oversizedExpressionsGetAShortError(String part) {
        assertThatThrownBy(() -> WhereParser.parse(
                        part.repeat(part.contains("or") ? Filter.MAX_TOTAL_CONDITIONS : 20_000) + "a = 1"))
                .isInstanceOf(ModelException.class)
                .message()
                .hasSizeLessThan(500);
    }

    @Test
    @Tag("fuzz")
    void mutatedExpressionsParseOrFailWithAPosition() {
        Random random = new Random(Long.getLong("grape.test.seed", 1));
        List<String> corpus = new ArrayList<>(EXAMPLES.keySet());
        corpus.add("\0\ud83d\ude00'\"[]()-.e");
        for (int i = 0; i < scaled(10_000); i++) {
            StringBuilder text = new StringBuilder(corpus.get(random.nextInt(corpus.size())));
            String donor = corpus.get(random.nextInt(corpus.size()));
            int from = random.nextInt(donor.length());
            int at = random.nextInt(text.length());
            text.replace(
                    at,
                    at + random.nextInt(4),
                    donor.substring(from, Math.min(donor.length(), from + random.nextInt(8))));
            try {
                WhereParser.parse(text.toString());
            } catch (RuntimeException failure) {
                assertThat(failure)
                        .as("%s", text)
                        .isInstanceOf(ModelException.class)
                        .hasMessageEndingWith("^");
            }
        }
    }
}
