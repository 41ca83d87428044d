package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.json.Trees;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests REST batches on a node with one data group. Single quotes stand for double quotes. */
@Tag("extended")
class BatchTest {
    private static final int DIMENSION = 768;
    private static final int POINTS = 4;
    private static final String DELETE_ALL = "{'delete':{'filter':{}}}";

    @BeforeAll
    static void createCollection() {
        send("PUT", "", "{'vectors':{'size':" + DIMENSION + ",'distance':'Dot'}}");
        assertThat(batch(upsert(POINTS)).statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            400 | {'upsert':{'points':[{'id':1,'vector':[1]}]}}
            404 | {'clear_payload':{'points':[999]}}
            412 | {'delete':{'points':[999],'if_version':7}}
            """)
    void failedBatchChangesNothing(int status, String failing) {
        assertThat(batch(DELETE_ALL, failing).statusCode()).isEqualTo(status);
        assertThat(count()).isEqualTo(POINTS);

        // With several groups, this upsert would be divided by size.
        assertThat(batch(DELETE_ALL, upsert(300), failing).statusCode()).isEqualTo(status);
        assertThat(count()).isEqualTo(POINTS);
    }

    @Test
    void atomicBatchThatExceedsALogEntryChangesNothing() {
        String large = "{'set_payload':{'filter':{},'payload':{'text':'" + "x".repeat(3 << 20) + "'}}}";
        String body = "{'operations':[" + String.join(",", DELETE_ALL, large, large, large) + "]}";
        String small = "{'operations':[" + DELETE_ALL + "," + upsert(POINTS) + "]}";

        assertThat(send("POST", "/points/batch?atomic=true", small).statusCode())
                .isEqualTo(200);
        assertThat(send("POST", "/points/batch?atomic=yes", small).body()).contains("must be true or false");
        assertThat(send("POST", "/points/batch?atomic=true", body).body()).contains("Bad request", "cannot be atomic");
        assertThat(count()).isEqualTo(POINTS);
    }

    @Test
    void readersNeverSeeAPartOfABatch() {
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 30; i++) {
                assertThat(batch(DELETE_ALL, upsert(POINTS)).statusCode()).isEqualTo(200);
            }
        });
        try {
            do {
                assertThat(count()).isEqualTo(POINTS);
            } while (!writer.isDone());
        } finally {
            writer.join();
        }
    }

    private static String upsert(int points) {
        return IntStream.range(0, points)
                .mapToObj(id -> "{'id':" + id + ",'vector':" + Collections.nCopies(DIMENSION, 1)
                        + ",'payload':{'text':'" + "x".repeat(1000) + "'}}")
                .collect(Collectors.joining(",", "{'upsert':{'points':[", "]}}"));
    }

    private static int count() {
        return Trees.fromJson(send("POST", "/points/count", "{}").body())
                .at("/result/count")
                .intValue();
    }

    private static HttpResponse<String> batch(String... operations) {
        return send("POST", "/points/batch", "{'operations':[" + String.join(",", operations) + "]}");
    }

    private static HttpResponse<String> send(String method, String path, String body) {
        return TestCluster.shared().send(method, "/collections/batch" + path, body.replace('\'', '"'));
    }
}
