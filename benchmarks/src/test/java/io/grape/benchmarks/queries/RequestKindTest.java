package io.grape.benchmarks.queries;

import static io.grape.benchmarks.queries.Endpoint.BATCH;
import static io.grape.benchmarks.queries.Endpoint.COUNT;
import static io.grape.benchmarks.queries.Endpoint.FACET;
import static io.grape.benchmarks.queries.Endpoint.GROUPS;
import static io.grape.benchmarks.queries.Endpoint.QUERY;
import static io.grape.benchmarks.queries.Endpoint.RETRIEVE;
import static io.grape.benchmarks.queries.Endpoint.SCROLL;
import static io.grape.benchmarks.queries.Endpoint.SET_PAYLOAD;
import static io.grape.benchmarks.queries.Endpoint.UPSERT;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.VectorSets;
import io.grape.gateway.grpc.RequestTrees;
import io.grape.gateway.grpc.UnknownFields;
import io.grape.model.json.QueryCodec;
import io.grape.model.json.ReadCodec;
import io.grape.model.json.Trees;
import io.grape.model.json.UpdateRequests;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

@Tag("extended")
class RequestKindTest {
    private static final String PARAMS = "{hnsw_ef: 33, quantization: {rescore: true, oversampling: 2}}";

    private static Workload glosses;
    private static Workload documents;

    @BeforeAll
    static void prepare(@TempDir Path directory) throws IOException {
        Corpus corpus = Corpus.open(VectorSets.prepare("latent-8", directory, directory, GlossWorkload.MIN_POINTS));
        glosses = new GlossWorkload(corpus, Collections.nCopies(corpus.rowCount(), "a gloss; \"it's $5\" \\ example"));
        documents = new DocumentWorkload(corpus);
    }

    /** The benchmark itself compares the sizes of the results of the other kinds. */
    static Stream<RequestKind> kinds() {
        Set<Endpoint> decoded = EnumSet.of(QUERY, BATCH, GROUPS, FACET, COUNT, RETRIEVE, SCROLL, SET_PAYLOAD, UPSERT);
        return Stream.of(QueriesBenchmark.Suite.values())
                .flatMap(suite -> suite.kinds.stream())
                .filter(kind -> decoded.contains(kind.steps().getFirst().endpoint()));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void requestMeansTheSameInBothProtocols(RequestKind kind) {
        Workload workload = GlossKinds.ALL.contains(kind) ? glosses : documents;
        Call restCall = workload.encode(kind, Protocol.REST, 7, "c", PARAMS).getFirst();
        Endpoint endpoint = restCall.endpoint();
        JsonNode grpc = RequestTrees.parse(
                workload.encode(kind, Protocol.GRPC, 7, "c", PARAMS).getFirst().body(),
                endpoint.rpc.parseRequest(InputStream.nullInputStream()).getDescriptorForType(),
                kind.isWrite(),
                UnknownFields.REJECTED,
                _ -> {});

        assertThat(decode(endpoint, grpc)).isEqualTo(decode(endpoint, Trees.fromJson(restCall.body())));
    }

    private static Object decode(Endpoint endpoint, JsonNode body) {
        return switch (endpoint) {
            case QUERY -> QueryCodec.decode(body);
            case BATCH ->
                body.get("searches").valueStream().map(QueryCodec::decode).toList();
            case GROUPS -> ReadCodec.decodeGroups(body, QueryCodec::decode);
            case FACET -> ReadCodec.decodeFacet(body);
            case COUNT -> ReadCodec.decodeCount(body);
            case RETRIEVE -> ReadCodec.decodeRetrieve(body);
            case SCROLL -> ReadCodec.decodeScroll(body);
            // The integers of a payload differ in their node type.
            case SET_PAYLOAD ->
                List.of(body.get("payload").toString(), body.path("points").toString());
            case UPSERT ->
                UpdateRequests.decode("upsert", Trees.object("points", body.get("points")))
                        .toString();
            default -> throw new IllegalArgumentException(endpoint.name());
        };
    }
}
