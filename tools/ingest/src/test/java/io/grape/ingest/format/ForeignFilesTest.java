package io.grape.ingest.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.hardwood.InputFile;
import io.grape.model.Payloads;
import io.grape.model.schema.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads files written by pandas, Arrow, NumPy and h5py; see writers/generate.py. */
class ForeignFilesTest {
    private static List<Rows.Row> read(String name) throws IOException {
        return Rows.read(Path.of("src/test/resources/writers", name), ReadOptions.DEFAULTS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "numpy-repr.csv.gz",
                "records.json",
                "columns.json",
                "brotli.parquet",
                "lz4.parquet",
                "range-index.parquet",
                "spark-ml.parquet",
                "fortran.npz",
                "chunked.h5"
            })
    void everyFormatGivesTheSamePoints(String name) throws IOException {
        assertThat(read(name))
                .extracting(
                        Rows.Row::id,
                        Rows.Row::vector,
                        row -> Payloads.parse(row.payload()).path("text").asString())
                .containsExactly(
                        tuple(7L, Rows.floats(0.5f, 1.5f, -2), "a,\n\"b\""),
                        tuple(8L, Rows.floats(3.25f, 4, 5.5f), "é"));
    }

    @Test
    void parquetPayloadKeepsTypesAndNesting() throws IOException {
        assertThat(Payloads.parse(read("types.parquet").getFirst().payload()).toString())
                .isEqualTo("""
                {"big":18446744073709551615,"day":"2020-01-02","time":"2020-01-02T03:04:00Z","price":1.25,\
                "bytes":"/w==","none":null,"map":{"k":1},"nested":{"tags":[{"a":true},null]}}""");
    }

    @Test
    void parquetPayloadKeepsLogicalTypesAndNullsAtEveryDepth() throws IOException {
        List<Rows.Row> rows = read("nulls.parquet");
        assertThat(rows.getFirst().payload()).isEqualTo("""
                {"local":"1969-01-02T03:04:05.000006","utc":"1970-01-01T00:00:00.001Z","clock":"03:04:00",\
                "price":-1.25,"key":"00010203-0405-0607-0809-0a0b0c0d0e0f","doc":{"a":1},"s":null}""");
        assertThat(rows.get(1).payload()).endsWith("{\"l\":[null,[],[\"a\",null]],\"t\":null}}");
        assertThat(rows.get(2).payload()).endsWith("{\"l\":null,\"t\":{\"n\":1}}}");
    }

    @ParameterizedTest
    @CsvSource({
        "l2.faiss, EUCLIDEAN, 0, 1",
        "inner-product.index, DOT, 0, 1",
        "id-map.faiss, EUCLIDEAN, 7, 1099511627776",
        "id-map2-l1.faiss, MANHATTAN, 7, 1099511627776"
    })
    void flatFaissIndexKeepsItsIdsAndMetric(String name, Metric metric, long first, long second) throws IOException {
        assertThat(read(name))
                .extracting(Rows.Row::id, Rows.Row::vector)
                .containsExactly(tuple(first, Rows.floats(0.5f, 1.5f, -2)), tuple(second, Rows.floats(3.25f, 4, 5.5f)));
        Inputs inputs = Inputs.inspect(List.of(Path.of("src/test/resources/writers", name)), ReadOptions.DEFAULTS);
        assertThat(inputs.schema(null).column("").spec().metric()).isEqualTo(metric);
    }

    @ParameterizedTest
    @CsvSource({"hnsw.index, IHNf", "id-map-sq.faiss, IxSQ"})
    void otherFaissIndexesAreRejectedByType(String name, String type) {
        assertThatThrownBy(() -> read(name)).hasMessageContainingAll(type, "only IndexFlat");
    }

    @Test
    void hdf5DeclaresTheDefaultMetric() throws IOException {
        Inputs inputs = Inputs.inspect(List.of(Path.of("src/test/resources/writers/chunked.h5")), ReadOptions.DEFAULTS);
        assertThat(inputs.schema(null).column("").spec().metric()).isEqualTo(Metric.EUCLIDEAN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pages.parquet", "nulls.parquet", "types.parquet", "range-index.parquet"})
    void addedOffsetIndexDoesNotChangeTheRows(String name, @TempDir Path directory) throws IOException {
        Path original = Path.of("src/test/resources/writers", name);
        try (InputFile indexed = IndexedInputFile.of(InputFile.of(original), 0)) {
            assertThat(indexed.length()).isGreaterThan(Files.size(original));
            Path copy = Files.write(
                    directory.resolve(name),
                    indexed.readRange(0, (int) indexed.length()).array());
            assertThat(Rows.read(copy, ReadOptions.DEFAULTS)).isEqualTo(read(name));
        }
    }
}
