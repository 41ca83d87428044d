package io.grape.benchmarks.queries;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.qdrant.client.grpc.PointsGrpc;

/** An operation on the points of a collection, in both protocols. */
@SuppressWarnings("ImmutableEnumChecker") // A method descriptor is immutable.
enum Endpoint {
    QUERY("POST", "/points/query", PointsGrpc.getQueryMethod()),
    BATCH("POST", "/points/query/batch", PointsGrpc.getQueryBatchMethod()),
    GROUPS("POST", "/points/query/groups", PointsGrpc.getQueryGroupsMethod()),
    FACET("POST", "/facet", PointsGrpc.getFacetMethod()),
    COUNT("POST", "/points/count", PointsGrpc.getCountMethod()),
    RETRIEVE("POST", "/points", PointsGrpc.getGetMethod()),
    SCROLL("POST", "/points/scroll", PointsGrpc.getScrollMethod()),
    SET_PAYLOAD("POST", "/points/payload?wait=true", PointsGrpc.getSetPayloadMethod()),
    UPSERT("PUT", "/points?wait=true", PointsGrpc.getUpsertMethod());

    final String method;
    final String route;
    final MethodDescriptor<? extends Message, ? extends Message> rpc;

    Endpoint(String method, String route, MethodDescriptor<? extends Message, ? extends Message> rpc) {
        this.method = method;
        this.route = route;
        this.rpc = rpc;
    }
}
