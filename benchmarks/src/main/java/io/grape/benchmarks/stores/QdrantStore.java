package io.grape.benchmarks.stores;

import io.grape.benchmarks.qdrant.ApiServer;
import io.grape.benchmarks.qdrant.QdrantPeer;
import io.grape.benchmarks.vectors.data.VectorSet;
import io.qdrant.client.grpc.Points.SearchParams;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Qdrant with default settings, or with int8 quantization and rescoring. */
final class QdrantStore implements VectorStore {
    private final ApiServer server;
    private final String name;
    private final String collection;
    private final String description;
    private final GrpcApi grpc;
    private final RestApi rest;
    private final boolean isInt8;
    private volatile int ef = Peers.DEFAULT_EF;

    /** Creates the collection. The caller remains responsible for stopping the server. */
    QdrantStore(ApiServer server, String description, boolean isInt8, VectorSet set) {
        this.server = server;
        this.description = description;
        this.isInt8 = isInt8;
        this.name = isInt8 ? "Qdrant int8" : "Qdrant";
        // A server that was given by URL may have other collections.
        this.collection = "bench-stores-" + ProcessHandle.current().pid() + (isInt8 ? "-int8" : "");
        this.rest = new RestApi(server.rest().toString(), collection, this::restParams);
        this.grpc = new GrpcApi(server.grpc(), collection, this::grpcParams);
        var vectors = Map.of("size", set.dimension(), "distance", set.isAngular() ? "Cosine" : "Euclid");
        server.call(
                "PUT",
                path(),
                isInt8
                        ? Map.of("vectors", vectors, "quantization_config", QdrantPeer.INT8)
                        : Map.of("vectors", vectors));
        // Qdrant adds links for filtered searches only for the indexes that exist when it builds its graph.
        server.call("PUT", path() + "/index?wait=true", Map.of("field_name", "year", "field_schema", "integer"));
    }

    private String path() {
        return "/collections/" + collection;
    }

    private Map<String, ?> restParams() {
        return isInt8
                ? Map.of(
                        "hnsw_ef", ef, "quantization", Map.of("rescore", true, "oversampling", QdrantPeer.OVERSAMPLING))
                : Map.of("hnsw_ef", ef);
    }

    private SearchParams grpcParams() {
        SearchParams.Builder params = SearchParams.newBuilder().setHnswEf(ef);
        if (isInt8) {
            params.getQuantizationBuilder().setRescore(true).setOversampling(QdrantPeer.OVERSAMPLING);
        }
        return params.build();
    }

    @Override
    public String settings() {
        return description + "; wait=true; default index"
                + (isInt8 ? " with int8, rescoring and oversampling " + QdrantPeer.OVERSAMPLING : "")
                + "; the year is indexed during the load";
    }

    @Override
    public Map<String, Api> apis() {
        return byProtocol(grpc, rest);
    }

    @Override
    public Map<String, Search> prepareFilteredSearches() {
        return byProtocol(grpc::searchFiltered, rest::searchFiltered);
    }

    private <T> Map<String, T> byProtocol(T overGrpc, T overRest) {
        Map<String, T> rows = new LinkedHashMap<>();
        rows.put(name + ", gRPC", overGrpc);
        rows.put(name + ", REST", overRest);
        return rows;
    }

    @Override
    public double finishIndexing() {
        return server.awaitIndexed(collection);
    }

    @Override
    public void setEf(int ef) {
        this.ef = ef;
    }

    @Override
    public List<Long> pids() {
        return server.pids();
    }

    @Override
    public void close() {
        grpc.close();
        server.call("DELETE", path());
    }
}
