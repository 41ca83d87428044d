package io.grape.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.filter.Filter;
import io.grape.model.json.FilterCodec;
import io.grape.model.json.Trees;
import io.grape.model.query.QueryRequest;
import io.grape.model.rules.FilterRules;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

class ValuesTest {
    @Test
    void idsKeepTheirValueAndOrderAroundTheReservedHalf() {
        List<PointId> ids = new ArrayList<>(PointId.list(0, 1, Long.MAX_VALUE, Long.MIN_VALUE, -1));
        for (long high : new long[] {0, 1, 0x9E370B96L, 0x9E370B98L, Long.MIN_VALUE, -1}) {
            for (long low : new long[] {1, -1}) {
                ids.add(PointId.of(new UUID(high, low)));
                assertThat(ids.getLast().uuid()).isEqualTo(new UUID(high, low));
            }
        }
        assertThat(ids)
                .isSorted()
                .doesNotHaveDuplicates()
                .allMatch(id -> PointId.parse(id.toString()).equals(id));
        assertThat(ids.get(4).number()).isEqualTo(-1);
        assertThatThrownBy(() -> ids.getLast().number()).hasMessageContaining("is a UUID");
        assertThatThrownBy(() -> ids.getFirst().uuid()).hasMessageContaining("is an integer");
        assertThatThrownBy(() -> PointId.of(new UUID(0x9E370B97L, 0))).hasMessageContaining("reserved");
        assertThatThrownBy(() -> PointId.parse("1-1-1-1-1")).hasMessageContaining("not a valid point id");
        assertThat(PointId.parse("urn:uuid:550E8400E29B41D4A716446655440000"))
                .hasToString("550e8400-e29b-41d4-a716-446655440000");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    a.b     | []
    a[].b   | [1, null]
    a[0].b  | [1]
    a[9]    | []
    é."x.y" | [[2]]
    é[]     | []
    """)
    void pathYieldsValues(String path, String values) {
        assertThat(PayloadPath.parse(path)).hasToString(path);
        assertThat(PayloadPath.parse(path)
                        .values(Payloads.parse("{\"a\":[{\"b\":1},{\"b\":null},3],\"é\":{\"x.y\":[2]}}")))
                .hasToString(values);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a.", ".a", "[0]", "a[", "a[-1]", "a b", "a[]b", "\"a", "a[99999999999]"})
    void rejectsMalformedPath(String path) {
        assertThatThrownBy(() -> PayloadPath.parse(path)).hasMessageContaining("is invalid at character");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2024-03-01",
                "2024-03-01 00:00",
                "2024-03-01t00:00:00.0000000001z",
                "2024-03-01T02:00:00+02",
                "2024-02-29T22:30:00-0130",
                "2024-03-01 01:00:00+01:00"
            })
    void parsesEveryDatetimeForm(String text) {
        assertThat(Datetimes.parse(text)).isEqualTo("2024-03-01T00:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2024-03-01T00:00Z",
                "2024-03-01T01:00+01:00[Europe/Paris]",
                "2024-03-01T00:00Z[UTC][u-ca=iso8601]",
                "2024-03-01T01+01:00",
                "2024-03-01 00:53:28+00:53:28",
                "2024-03-01 00:00:00,000",
                "2024-03-01 00:00:00 UTC",
                "2024-03-01 05:30:00 +0530",
                "+002024-03-01T00:00:00.000Z",
                "Fri, 01 Mar 2024 00:00:00 GMT",
                "Fri Mar 01 2024 01:00:00 GMT+0100 (Central European Standard Time)",
                "Fri Mar 01 2024",
                "Fri Mar 01 09:00:00 KST 2024",
                "Fri Mar 01 13:00:00 NZDT 2024",
                "Thu Feb 29 21:00:00 BRT 2024",
                "20240301T000000Z",
                "20240301T013000.000+0130",
                "2024-03-01Z",
                "Fri Mar 01 01:00:00 CET 2024",
                "Fri Mar 01 10:30:00 ACDT 2024",
                "Thu Feb 29 20:30:00 NST 2024",
                "Fri Mar 01 03:00:00 GMT+03:00 2024",
                "Fri Mar  1 00:00:00 2024",
                "Thu Feb 29 16:00:00.00 2024 PST"
            })
    void parsesPrintedDatetimes(String text) {
        assertThat(Datetimes.parse(text)).isEqualTo("2024-03-01T00:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2024-03-01T00:00[Europe/Paris]",
                "Fri Mar 01 00:00:00 IST 2024",
                "2024-03-01 01:00 PM",
                "Fri Foo 01 2024",
                "2023-02-29T00:00Z",
                "2024-03-01T00:00+18:01",
                "2024-03-01T00:00+01:0000",
                "+999999-01-01",
                "2024-03-01-01",
                "202403010000",
                "03/01/2024"
            })
    void ambiguousOrImpossibleTextIsNotADatetime(String text) {
        assertThat(Datetimes.tryParse(text)).isNull();
    }

    @Test
    void dateWithAnOffsetIsItsLocalMidnight() {
        assertThat(Datetimes.parse("2026-03-01+01:00")).isEqualTo("2026-02-28T23:00:00Z");
    }

    @Test
    void parsesErasAndLeapSeconds() {
        assertThat(Datetimes.parse("0044-03-15 12:00:00 BC")).isEqualTo("-0043-03-15T12:00:00Z");
        assertThat(Datetimes.parse("2016-12-31T23:59:60Z")).isEqualTo("2016-12-31T23:59:59Z");
    }

    @Test
    void convertsJavaValuesToTheStoredForm() {
        ObjectNode payload = Payloads.of(Map.of("n", 1L, "f", 0.1f, "t", Instant.EPOCH, "g", new GeoPoint(0, 1)));
        assertThat(payload)
                .isEqualTo(Payloads.parse(
                        "{\"n\":1,\"f\":0.1,\"t\":\"1970-01-01T00:00:00Z\",\"g\":{\"lat\":0.0,\"lon\":1.0}}"));
        assertThat(GeoPoint.from(payload.get("g"))).isEqualTo(new GeoPoint(0, 1));
        assertThat(GeoPoint.from(payload)).isNull();
        assertThat(new GeoPoint(0, 179.5).distanceMeters(new GeoPoint(0, -179.5)))
                .isBetween(111_195.0, 111_195.1);
        assertThat(Payloads.value(null).isNull()).isTrue();
        assertThatThrownBy(() -> Payloads.value(Double.NaN)).hasMessageContaining("finite");
        assertThatThrownBy(() -> Payloads.value(new byte[1])).hasMessageContaining("BINARY");
        assertThatThrownBy(() -> Payloads.parse("[]")).hasMessageContaining("not a JSON object");
        assertThatThrownBy(() -> Payloads.parse("{} 1")).hasMessageContaining("not valid JSON");
    }

    @Test
    void sortsSparseIndicesAsUnsigned() {
        assertThat(Vector.sparse(new int[] {-1, 7, 0}, new float[] {1, -2, 3}))
                .hasToString("[0, 7, -1]=[3.0, -2.0, 1.0]");
    }

    @Test
    void limitsSizeAndDepthOfFiltersAndQueries() {
        Filter leaf = Filter.hasId(new long[1001]);
        Filter deep = Stream.iterate(leaf, Filter::not)
                .limit(Filter.MAX_DEPTH)
                .toList()
                .getLast();
        assertThat(FilterCodec.decode(Trees.fromCbor(Trees.toCbor(FilterCodec.encode(deep)))))
                .isEqualTo(deep);
        assertThatThrownBy(() -> FilterRules.check(Filter.not(deep))).hasMessageContaining("depth is 65");
        assertThatThrownBy(() -> FilterRules.check(Filter.anyOf(Collections.nCopies(10_001, leaf))))
                .hasMessageContaining("other than equalities in a filter is 10001");
        assertThatThrownBy(() -> FilterRules.check(Filter.anyOf(
                        Collections.nCopies(250_000, Filter.field("a").eq(1)))))
                .hasMessageContaining("conditions in a filter is 250001");
        assertThatThrownBy(() -> FilterRules.check(Filter.anyOf(Collections.nCopies(1000, leaf))))
                .hasMessageContaining("values in a filter is 1001000");
        assertThatThrownBy(() -> Stream.iterate(QueryRequest.sample(), QueryRequest::rrf)
                        .limit(66)
                        .toList())
                .hasMessageContaining("depth is 65");
        assertThatThrownBy(() -> Stream.iterate(QueryRequest.sample(), stage -> QueryRequest.rrf(stage, stage))
                        .limit(20)
                        .toList())
                .hasMessageContaining("stages is 2047");
    }
}
