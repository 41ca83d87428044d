package io.grape.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

class ColumnMappingTest {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES)
            .enable(DeserializationFeature.USE_LONG_FOR_INTS)
            .build();

    private static List<Map<String, Object>> rows(String text) {
        return JSON.readValue("[" + text + "]", new TypeReference<>() {});
    }

    /** Returns the id, vectors and payload of the last row. */
    private static String map(String text, String vectorColumns) {
        List<Map<String, Object>> rows = rows(text);
        List<String> vectors = vectorColumns == null ? List.of() : List.of(vectorColumns.split(" "));
        ColumnMapping mapping =
                SchemaInference.infer(rows, new MappingOptions(null, false, vectors, null, List.of()), null);
        Map<String, Object> row = rows.getLast();
        Object id = mapping.id(row);
        return (id + " " + JSON.writeValueAsString(mapping.vectors(row)) + " "
                        + JSON.writeValueAsString(mapping.payload(row, id)))
                .replace("\"", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {id:7.0, tokens:[1,2], v:[0.5,1]} | | 7 {:[0.5,1.0]} {tokens:[1,2]}
            {id:'doc-0', v:'[0.5 1]'} | | f90adc06-88c8-5e3b-a337-562389402119 {:[0.5,1.0]} {id:doc-0}
            {id:'f90adc06-88c8-5e3b-a337-562389402119', emb:[1]} | | f90adc06-88c8-5e3b-a337-562389402119 {:[1.0]} {}
            {'':5, x0:0.5, x1:'2'} | | null {:[0.5,2.0]} {index:5}
            {x:1, y:2, payload:{a:1}} | | null {:[1.0,2.0]} {a:1}
            {emb:[[1,2]], a:1, payload:{a:2}} | | null {:[1.0,2.0]} {a:1,payload:{a:2}}
            {d:[{emb:'tensor([1., 2.], dtype=f)', k:1}]} | | null {:[1.0,2.0]} {d:[{k:1}]}
            {d:{emb:[1,2], k:1}} | | null {:[1.0,2.0]} {d:{k:1}}
            {vector:{m:[[1],[2]], s:{indices:[3], values:[1]}}} | | null {m:[[1.0],[2.0]],s:{indices:[3],values:[1.0]}} {}
            {f:{type:0, size:3, indices:[1], values:[0.5]}} | | null {:[0.0,0.5,0.0]} {}
            {aa:1, bb:2, c:{d:[3]}} | n=1..bb m=c.d | null {n:[1.0,2.0],m:[3.0]} {}
            """)
    void mapsRow(String rows, String vectorColumns, String expected) {
        assertThat(map(rows, vectorColumns)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {a:[0.5,1], b:[0.5,2]} | | --vector-column a, --vector-column b
            {'a b':[0.5,1], "c'":[0.5,2]} | | --vector-column 'a b', --vector-column 'c'\\'''
            {year:2001, price:2.5} | | --vector-column year..price
            {column1:7, column2:0.5, column3:1.5} | | --id-column column1
            {price:'1,200'}, {price:'2,100.50'}, {price:'900'} | | no valid vector
            {phone1:5550100, phone2:5550101} | | --vector-column phone1..phone2
            {embedding_b64:'AAAAAA==', box:[1,2,3,4]} | | column 'embedding_b64'
            {data:{embedding:'AAAAAA=='}, place:[48.1,11.5]} | | column 'data.embedding'
            {title:'a'} | | no valid vector
            {embedding:'[1 ... 2]'} | | tolist()
            {a:[1], b:[2]} | n=a n=b | the same name
            {a:[1]} | b | no column 'b'
            {a:1, b:2} | b..a | selects no columns
            {emb:[1]}, {emb:[null]} | | element 0 is null
            {emb:[1]}, {emb:null} | | null or missing
            {f:{size:1, indices:[1], values:[1]}} | f | outside a vector of size 1
            {id:1.5, emb:[1]} | | must be an integer
            """)
    void refuses(String rows, String vectorColumns, String message) {
        assertThatThrownBy(() -> map(rows, vectorColumns))
                .isInstanceOf(MappingException.class)
                .hasMessageContaining(message);
    }

    @Test
    void refusesIdsThatMostlyRepeat() {
        assertThatThrownBy(() -> map(String.join(",", Collections.nCopies(10, "{id:1, emb:[1]}")), null))
                .hasMessageContaining("--generate-ids");
    }

    @Test
    void describesEveryColumn() {
        MappingOptions options = new MappingOptions("key", false, List.of(), null, List.of("b"));
        assertThat(SchemaInference.infer(rows("{key:1, emb:[1,2], a:1, b:2}"), options, null)
                        .describe())
                .containsExactly(
                        "id       key",
                        "vector   emb -> default vector (dense, 2 dimensions)",
                        "payload  a",
                        "dropped  b");
    }

    @Test
    void refusesToInferOneVectorForEachRow() {
        String rows =
                IntStream.range(0, 17).mapToObj("{w%d_emb:[1]}"::formatted).collect(Collectors.joining(","));
        assertThatThrownBy(() -> map(rows, null)).hasMessageContaining("17 columns hold vectors");
    }
}
