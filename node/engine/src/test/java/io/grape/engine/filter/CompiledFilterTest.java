package io.grape.engine.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.VectorSpec;
import io.grape.model.where.WhereParser;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompiledFilterTest {
    private static final CollectionSchema SCHEMA = CollectionSchema.empty()
            .withVector("v", VectorSpec.sparse())
            .withIndex("a.t", IndexType.TEXT)
            .withIndex("a.c", PayloadIndex.text(TextAnalysis.DEFAULT.tokenizer(TextAnalysis.Tokenizer.CODE)))
            .withIndex("a[].t", IndexType.TEXT)
            .withIndex("a[].n", PayloadIndex.of(IndexType.TEXT).nested("a"))
            .withIndex("a[].k", PayloadIndex.of(IndexType.INTEGER).nested("a[]"));

    /** Each case lists values of the field "a" that match and values that do not. A dash omits the field. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a = 1 | 1; 1.0; [2,1] | -; 1.5; "1"; true; [[1]]; 18446744073709551617
            a = 9007199254740993 | 9007199254740993 | 9007199254740992
            a != true | -; null; 1; false | true; [false,true]
            a in ('x', 'y') or a in () | "x"; ["z","y"] | "X"; []
            a except ('a') | ""; {}; ["a","b"]; 1; [["a"]] | -; null; []; [null]; "a"
            a[].k except (1) | [{"k":2}]; [{"k":["x",2.0]}] | [{"k":"x"}]; [{"k":1.5}]; [{"k":[1,true]}]
            a[].k except ('x') | [{"k":2}]; [{"k":"y"}] | [{"k":"x"}]
            a is empty | -; null; [] | [null]; ""; {}; 0
            a is null | null; [null]; [1,null] | -; []; [[null]]
            count(a) = 0 | -; null; [] | [null]; ""; {}
            count(a[].b) = 2 | [{"b":[1,2]},{"b":1}] | [{"b":1},{"b":1}]
            a between 0 and 2 | -0.0; 2; [9,1.5] | [-1,3]; "1"; 2.0000001
            a > -0.0 | 5e-324; 100000000000000000000 | 0; -0.0
            a > '2024-05-17' | "2024-05-17 00:01"; "2024-05-16T23:00:00-02" | "2024-05-17T00:00:00.0000009Z"; "x"; 2e15
            a.b = 1 or a[1] = 2 | {"b":1}; [0,2] | [{"b":1}]; [2]; {"1":2}
            a starts with 'ab' | "ab"; ["abc"] | "Ab"; "cab"
            a contains 'RED fox' | "fox, red"; ["x","red_FOX"] | "red foxes"; ["red","fox"]
            a contains any ' ox  straße ΟΔΟΣ' or a contains '?' | "Ox"; "οδος" | "fox"; "STRASSE"; ""; "?"
            a contains phrase 'red, FOX' | "a red red fox" | "fox red"; ["red","fox"]
            a contains substring 'd fo' | "red fox"; [1,"d fo"] | "RED FOX"; "fo d"
            a contains substring '' | ""; ["x"] | -; 1; null; []
            a.c contains 'HTTPServer' | {"c":"server_http"}; {"c":"httpServer"} | {"c":"httpserver"}
            a.c contains phrase 'httpserver' | {"c":"HTTPServer"}; {"c":"http_server"} | {"c":"http server"}
            a.c contains phrase 'server go' | {"c":"HTTPServer go"}; {"c":"serverGo"} | {"c":"goServer"}
            a.c contains phrase 'httpserver go' | {"c":"httpserver go"} | {"c":"HTTPServer go"}
            a.t contains 'Red fox' | {"t":"FOX, red"}; {"t":["red","fox"]} | {"t":"Red foxes"}
            a.t contains any 'red fox' or a.t contains '?' | {"t":"Fox"} | {"t":"foxes?"}
            a.t contains phrase 'red fox' | {"t":"red red, Fox"} | {"t":"fox red"}; {"t":["red","fox"]}
            a[].t contains 'red pear' | [{"t":"red apple"},{"t":"pear"}] | [{"t":"red"}]
            a[].n contains 'red pear' | [{},{"n":["red","pear"]}] | [{"n":"red apple"},{"n":"pear"}]; -
            a[].n contains 'red' and a[].n contains 'pear' | [{"n":"red"},{"n":"pear"}] | [{"n":"red"}]
            a[].k is empty | [{}]; [{"k":1},{"k":null}]; [{"k":1},{"k":[]}] | -; null; []; [1]; {}; [{"k":"x"},1]
            nested(a, t contains 'FOX') | [{"t":"fox"}] | [{"t":"FOXES"}]
            nested(a, b = 1 and c != 2) | [{"c":2},{"b":1}] | [{"b":1,"c":2},{}]; {"b":1}; [[{"b":1}]]
            nested(a[], nested(b, c is empty)) | [{"b":[{}]}] | [{"b":[]}]; [{"b":[1]}]; -
            nested(a, has_id(0, 7) or has_vector('v') or slice(1, 0) or b = 1) | [{"b":1}] | [{}]
            at_least(3, has_id(7), has_vector('v'), has_vector('w'), has_id(8), a = 1) | 1 | 2
            a within circle((0, 180), 111195.1) | {"lat":0,"lon":-179} | {"lat":1.000001,"lon":180}; {"lat":0}
            a within box((1, 170), (-1, -170)) | {"lat":0,"lon":-175} | {"lat":0,"lon":0}; {"lat":1,"lon":175}
            a within polygon((0, 0), (0, 4), (4, 0)) | [{"lat":1,"lon":1}] | {"lat":2,"lon":2}; {"lat":3,"lon":3}
            """)
    void conditionsHaveTheDocumentedMeaning(String expression, String accepted, String rejected) {
        Filter filter = WhereParser.parse(expression);
        assertThat(accepted.split("; ")).allMatch(value -> matches(filter, value));
        assertThat(rejected.split("; ")).noneMatch(value -> matches(filter, value));
    }

    @Test
    void polygonExcludesHolesAndTheirBoundaries() {
        Filter filter = new Filter.GeoPolygon(PayloadPath.parse("a"), square(4), List.of(square(2), square(1)));
        assertThat(IntStream.range(0, 6).filter(lat -> matches(filter, "{\"lon\":0,\"lat\":" + lat + "}")))
                .containsExactly(3);
    }

    @Test
    void sipHashMatchesThePublishedTestVectors() {
        long first = 0x0706050403020100L;
        long second = 0x0f0e0d0c0b0a0908L;
        assertThat(SipHash.hash(first, second, first)).isEqualTo(0x93f5f5799a932462L);
        assertThat(SipHash.hash(first, second, first, second)).isEqualTo(0x3f2acc7f57c29bdbL);
        PointId id = PointId.parse("00010203-0405-0607-0809-0a0b0c0d0e0f");
        Filter slice = Filter.slice(9973, (int) Long.remainderUnsigned(SipHash.hash(0, 0, first, second), 9973));
        assertThat(CompiledFilter.compile(slice, SCHEMA)
                        .test(() -> id, Payloads::empty, _ -> false, new SortedArrays(), _ -> {}))
                .isTrue();
    }

    private static List<GeoPoint> square(int r) {
        return List.of(
                new GeoPoint(r, r), new GeoPoint(r, -r), new GeoPoint(-r, -r), new GeoPoint(-r, r), new GeoPoint(r, r));
    }

    private static boolean matches(Filter filter, String value) {
        String json = value.equals("-") ? "{}" : "{\"a\":" + value + "}";
        return CompiledFilter.compile(filter, SCHEMA)
                .test(
                        () -> PointId.of(7),
                        () -> Payloads.parse(json),
                        column -> column == 0,
                        new SortedArrays(),
                        _ -> {});
    }

    @Test
    void meterCanStopATestBetweenTheConditionsOnOnePoint() {
        Filter filter =
                new Filter.Or(Collections.nCopies(100, Filter.field("a.t").text("absent")));
        var payload = Payloads.of(Map.of("a", Map.of("t", "word ".repeat(1_000))));
        LongSummaryStatistics charges = new LongSummaryStatistics();

        assertThat(CompiledFilter.compile(filter, SCHEMA)
                        .test(() -> PointId.of(7), () -> payload, _ -> false, new SortedArrays(), charges::accept))
                .isFalse();

        assertThat(charges.getSum()).isGreaterThan(100 * charges.getMax());
    }

    @Test
    void alternativeEqualitiesCostOneLookupForEachType() {
        Filter filter = Filter.anyOf(IntStream.range(0, 5_000)
                .<Filter>mapToObj(i ->
                        i % 2 == 0 ? Filter.field("a").eq(i) : Filter.field("a").eq("" + i))
                .toList());
        LongSummaryStatistics charges = new LongSummaryStatistics();

        CompiledFilter.compile(filter, SCHEMA)
                .test(() -> PointId.of(7), Payloads::empty, _ -> false, new SortedArrays(), charges::accept);

        assertThat(charges.getCount()).isLessThan(10);
        assertThat(Stream.of("2", "3", "\"2\"", "\"3\"").filter(value -> matches(filter, value)))
                .containsExactly("2", "\"3\"");
    }
}
