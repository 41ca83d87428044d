package io.grape.benchmarks.queries;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A part of a request, as the members of a JSON object with unquoted names, and in protobuf's text format. A {@link Workload}
 * replaces each {@code $name}.
 */
record Body(String rest, String grpc) {
    static final Body EMPTY = of("");
    static final Body WITH_PAYLOAD = new Body("with_payload: true", "with_payload: {enable: true}");
    static final Body DENSE = nearest("dense", "$vector", "dense: {data: $vector}");

    /** Returns members that both protocols spell alike. */
    static Body of(String members) {
        return new Body(members, members);
    }

    Body and(Body more) {
        return equals(EMPTY) ? more : new Body(rest + ", " + more.rest, grpc + ", " + more.grpc);
    }

    Body and(String more) {
        return and(of(more));
    }

    /** Returns one member whose value is an object with these members. */
    Body as(String name) {
        return new Body(name + ": {" + rest + "}", name + ": {" + grpc + "}");
    }

    static Body list(String name, Body... elements) {
        return list(name, name, Arrays.asList(elements));
    }

    static Body list(String restName, String grpcName, List<Body> elements) {
        return new Body(
                elements.stream().map(Body::rest).collect(Collectors.joining("}, {", restName + ": [{", "}]")),
                elements.stream().map(Body::grpc).collect(Collectors.joining("}, {", grpcName + ": [{", "}]")));
    }

    /** Returns copies of a request, each with a vector of its own. */
    static Body batch(String grpcName, int size, Body request) {
        Body element = new Body(
                request.rest.replace("$vector", "$anyVector"),
                "collection_name: $collection, " + request.grpc.replace("$vector", "$anyVector"));
        return list("searches", grpcName, Collections.nCopies(size, element));
    }

    static Body nearest(String vectorName, String restInput, String grpcInput) {
        return new Body("query: " + restInput, "query: {nearest: {" + grpcInput + "}}")
                .and("using: '" + vectorName + "'");
    }

    static Body top(int limit) {
        return WITH_PAYLOAD.and("limit: " + limit);
    }

    /** Returns a search of the dense vector with the tuned parameters. */
    static Body near(int limit) {
        return DENSE.and(top(limit)).and("params: $params");
    }

    /** Returns a filter that needs all of the conditions. */
    static Body filter(Body... conditions) {
        return list("must", conditions).as("filter");
    }

    /** Returns a condition on a field. */
    static Body field(String key, Body test) {
        Body condition = of("key: '" + key + "'").and(test);
        return new Body(condition.rest, condition.as("field").grpc);
    }

    static Body match(String key, String restKind, String grpcKind, String value) {
        return field(key, new Body(restKind + ": " + value, grpcKind + ": " + value).as("match"));
    }

    static Body keyword(String key, String value) {
        return match(key, "value", "keyword", value);
    }
}
