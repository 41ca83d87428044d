package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.filter.Filter;
import io.grape.model.schema.IndexType;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.NumericDocValues;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeptDocumentsTest {
    private static final int POINTS = 320;

    private IndexFixture fixture;

    @BeforeEach
    void load(@TempDir Path directory) {
        fixture = new IndexFixture(directory, IndexFixture.BASE_SCHEMA.withIndex("tag", IndexType.KEYWORD));
        write(POINTS, "{\"tag\":\"a\"}", 1);
        assertThat(fixture.task.rowsRead()).isEqualTo(POINTS);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void writeOfAnotherKeyBuildsNoDocument() {
        write(10, "{\"seen\":true, \"tag\": \"a\"}", 1);

        assertThat(fixture.task.rowsRead()).isEqualTo(POINTS);
        assertThat(fixture.index.pendingRows()).isZero();
        assertThat(count(Filter.field("tag").eq("a"))).isEqualTo(POINTS);
        assertThat(count(Filter.field("seen").eq(true))).isEqualTo(10);
    }

    @Test
    void keptDocumentIsReplacedByALaterChange() {
        write(10, "{\"seen\":true,\"tag\":\"a\"}", 1);
        write(4, "{\"seen\":true,\"tag\":\"b\"}", 1);

        assertThat(count(Filter.field("tag").eq("a"))).isEqualTo(POINTS - 4);
        assertThat(count(Filter.field("tag").eq("b"))).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"tag":"1"}             | {"tag":1}
            {"tag":1}               | {"tag":1.0}
            {"tag":true}            | {"tag":false}
            {"tag":null}            | {}
            {"tag":null}            | {"tag":""}
            {"tag":[]}              | {"tag":{}}
            {"tag":["a","b"]}       | {"tag":["ab"]}
            {"tag":[["a"],"b"]}     | {"tag":[["a","b"]]}
            {"tag":{"x":"a"}}       | {"tag":{"y":"a"}}
            {"tag":"a\\ud800"}      | {"tag":"a?"}
            {"tag":"Infinity"}      | {"tag":1e999}
            """)
    void similarValueGetsANewDocument(String before, String after) {
        write(1, before, 1);
        long built = fixture.task.rowsRead();

        write(1, after, 1);

        assertThat(fixture.task.rowsRead()).isEqualTo(built + 1);
    }

    @Test
    void newSparseWeightGetsANewDocument() {
        write(1, "{\"tag\":\"a\"}", 2);

        assertThat(fixture.task.rowsRead()).isEqualTo(POINTS + 1);
    }

    @Test
    void restartKeepsDocumentsWithOldFingerprints() throws IOException {
        write(10, "{\"seen\":true,\"tag\":\"a\"}", 1);
        assertThat(oldFingerprints()).isEqualTo(10);

        fixture.checkpoint();
        fixture.close();
        fixture.open();
        fixture.task.run();

        assertThat(fixture.task.rowsRead()).isZero();
        assertThat(fixture.index.pendingRows()).isZero();
        assertThat(count(Filter.field("tag").eq("a"))).isEqualTo(POINTS);
    }

    @Test
    void manyOldFingerprintsAreRenewedSoThatARestartReadsFewRows() throws IOException {
        write(POINTS / 2, "{\"seen\":true,\"tag\":\"a\"}", 1);

        assertThat(fixture.task.rowsRead()).isEqualTo(POINTS);
        assertThat(oldFingerprints()).isZero();
    }

    private void write(int points, String payload, float weight) {
        for (int id = 0; id < points; id++) {
            fixture.store.put(
                    IndexFixture.row(id, payload).putSparse(IndexFixture.SPARSE, new int[] {id}, new float[] {weight}));
        }
        fixture.store.publish();
        fixture.nowNs += TimeUnit.SECONDS.toNanos(1);
        fixture.task.run();
    }

    private int count(Filter filter) {
        return fixture.search(searcher -> searcher.select(filter).rows().getCardinality());
    }

    private int oldFingerprints() throws IOException {
        DocumentBuilder documents = new DocumentBuilder(IndexLayout.of(fixture.schema));
        int old = 0;
        try (StoreView view = fixture.store.newView().begin();
                PayloadSearcher searcher = fixture.index.searcher(view, fixture.schema, WorkMeter.UNLIMITED)) {
            for (IndexSegment segment : searcher.view().segments()) {
                NumericDocValues stored = DocValues.getNumeric(segment.reader(), DocumentBuilder.FINGERPRINT);
                while (stored.nextDoc() != NumericDocValues.NO_MORE_DOCS) {
                    int row = segment.rowLookup().row(stored.docID());
                    old += stored.longValue() == documents.fingerprint(view, row) ? 0 : 1;
                }
            }
        }
        return old;
    }
}
