package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.bulk.PointBatch;
import io.grape.client.callback.HitCursor;
import io.grape.client.callback.SearchCallback;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.StrictMode;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StrictModeTest {
    private static final String NAME = "restricted";
    private static final String ONE_POINT = "{points:[{id:3,vector:[3]}]}";

    private final TestCluster cluster = TestCluster.shared();

    @BeforeEach
    void create() {
        send(200, "PUT", "", "{vectors:{size:1,distance:'Dot'}}");
        send(200, "PUT", "/points", "{points:[{id:1,vector:[1],payload:{p:{0:'d7',1:'f7'}}},{id:2,vector:[2]}]}");
    }

    @AfterEach
    void drop() {
        send(200, "DELETE", "", "");
    }

    @Test
    void changedSettingsBindClientsThatCachedTheCollection() {
        try (GrapeClient client = connect()) {
            List<CollectionClient> views = List.of(client.collection(NAME), client.fixedCollection(NAME));
            QueryRequest search = QueryRequest.nearest(1f).limit(2);
            restrict("max_query_limit:1");
            for (CollectionClient view : views) {
                assertThatThrownBy(() -> view.queryAsync(search).join()).hasMessageContaining("max_query_limit");
                assertThat(view.query(search.limit(1).offset(1)).hits()).hasSize(1);
            }
            restrict("max_query_limit:2");
            views.forEach(view -> assertThat(view.query(search).hits()).hasSize(2));

            send(400, "POST", "/points/query", "{limit:3}");
            client.collection(NAME).setStrictMode(StrictMode.enabled(false));
            send(200, "POST", "/points/query", "{limit:3}");
            assertThat(views.getLast().delete(1).changed()).isEqualTo(1);
        }
    }

    @Test
    void nodeChecksTheRequestsThatNoClientChecks() {
        restrict("max_query_limit:1,upsert_max_batchsize:0");
        try (GrapeClient client = connect()) {
            CollectionInfo info = client.fixedCollection(NAME).info();
            assertThatThrownBy(() -> client.bulk().upsert(info, new PointBatch(1).add(3, new float[] {3})))
                    .hasMessageContaining("upsert_max_batchsize");
            CompletableFuture<ErrorCode> outcome = new CompletableFuture<>();
            SearchCallback callback = new SearchCallback() {
                @Override
                public void onHits(HitCursor hits) {
                    outcome.complete(ErrorCode.OK);
                }

                @Override
                public void onError(GrapeException error) {
                    outcome.complete(error.code());
                }
            };
            boolean isSent = client.callbacks(Duration.ofMinutes(1))
                    .search(info, new float[] {1}, 2, Consistency.LINEARIZABLE, callback);
            assertThat(isSent).isTrue();
            assertThat(outcome.join()).isEqualTo(ErrorCode.STRICT_MODE_VIOLATION);
        }
    }

    @Test
    void batchChangesNothingUntilItsIndexExists() {
        restrict("unindexed_filtering_update:false,max_payload_index_count:1");
        String batch = "{operations:[{delete:{points:[2]}},{delete:{filter:{must:{key:'p.0',match:{value:'d7'}}}}}]}";
        assertThat(send(400, "POST", "/points/batch", batch).body()).contains("Index required but not found");
        assertPoints(2);
        send(200, "PUT", "/index", "{field_name:'p.0',field_schema:'keyword'}");
        send(200, "PUT", "/index", "{field_name:'p.0',field_schema:'keyword'}");
        send(400, "PUT", "/index", "{field_name:'p.1',field_schema:'keyword'}");
        send(200, "POST", "/points/batch", batch);
        assertPoints(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "max_points_count:2",
                "max_collection_vector_size_bytes:8",
                "max_collection_payload_size_bytes:20"
            })
    void quotaStopsGrowthUntilPointsAreDeleted(String quota) {
        restrict(quota);
        assertThat(send(400, "PUT", "/points", ONE_POINT).body()).contains("Limit exceeded");
        send(400, "PUT", "/points/vectors", "{points:[{id:1,vector:[3]}]}");
        send(quota.contains("payload") ? 400 : 200, "POST", "/points/payload", "{points:[1],payload:{a:1}}");
        send(200, "POST", "/points/delete", "{points:[1]}");
        send(200, "PUT", "/points", ONE_POINT);
    }

    @Test
    void rateLimitsAdviseARetryOnlyIfItCanPass() {
        restrict("read_rate_limit:1,write_rate_limit:1");
        String filtered = "{filter:{must:{has_id:[1]}}}";
        assertThat(send(429, "POST", "/points/count", filtered).headers().firstValue("Retry-After"))
                .isEmpty();
        send(200, "POST", "/points/query", "{query:[1]}");
        assertThat(send(429, "GET", "/points/1", "").headers().firstValue("Retry-After"))
                .isPresent();
        send(200, "POST", "/points/delete", filtered);
        assertThat(send(429, "PUT", "/points", ONE_POINT).body()).contains("Write rate limit exceeded");
        assertPoints(1);
    }

    @Test
    @Tag("extended")
    void filterOfAHundredThousandEqualitiesPassesUnlessItIsLimited() {
        String files = IntStream.range(0, 50_000)
                .mapToObj(i ->
                        "{must:[{key:'p.0',match:{value:'d" + i % 100 + "'}},{key:'p.1',match:{value:'f" + i + "'}}]}")
                .collect(Collectors.joining(",", "{filter:{should:[", "]}}"));
        restrict("filter_max_conditions:99999");
        send(400, "POST", "/points/delete", files);
        restrict("filter_max_conditions:100000");
        send(200, "POST", "/points/delete", files);
        assertPoints(1);
    }

    private GrapeClient connect() {
        return GrapeClient.connect(cluster.node(0).clientConfig().build());
    }

    private void assertPoints(int points) {
        assertThat(send(200, "GET", "", "").body()).contains("\"points_count\":" + points + ",", "strict_mode_config");
    }

    private void restrict(String settings) {
        send(200, "PATCH", "", "{strict_mode_config:{enabled:true," + settings + "}}");
    }

    private HttpResponse<String> send(int status, String method, String path, String body) {
        String json = body.replaceAll("(\\w+):", "'$1':").replace('\'', '"');
        HttpResponse<String> response = cluster.send(method, "/collections/" + NAME + path, json);
        assertThat(response.statusCode()).as("%s", response.body()).isEqualTo(status);
        return response;
    }
}
