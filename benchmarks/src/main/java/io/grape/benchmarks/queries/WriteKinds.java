package io.grape.benchmarks.queries;

import static io.grape.benchmarks.queries.Body.EMPTY;
import static io.grape.benchmarks.queries.Body.filter;
import static io.grape.benchmarks.queries.Body.keyword;

import io.grape.benchmarks.queries.RequestKind.Step;
import java.util.List;

/** Each kind of write, on the {@link DocumentWorkload}. A write that removes something is timed with one that adds it. */
final class WriteKinds {
    private static final Body SEEN =
            new Body("payload: {seen: $number}", "payload: {key: 'seen', value: {integer_value: $number}}");
    private static final Body BY_ID = new Body("points: [$id]", "points_selector: {points: {ids: {num: $id}}}");
    private static final Body BY_OWNER = new Body(
            filter(FilterKinds.OWNER).rest(),
            filter(FilterKinds.OWNER).as("points_selector").grpc());
    private static final Body NEW_OWNER = filter(keyword("owner", "$newOwner"));

    private static final Step OVERWRITE =
            step(Endpoint.OVERWRITE_PAYLOAD, Body.of("payload: $payload").and(BY_ID));
    private static final Step UPDATE_VECTOR = step(
            Endpoint.UPDATE_VECTORS,
            new Body(
                    "points: [{id: $id, vector: {dense: $newVector}}]",
                    "points: {id: {num: $id}, vectors: {vectors: {vectors: {key: 'dense', value: {dense: {data: $newVector}}}}}}"));
    private static final Step INSERT = step(
            Endpoint.UPSERT,
            new Body(
                    "points: [{id: $newId, vector: {dense: $newVector}, payload: {owner: $newOwner}}]",
                    "points: {id: {num: $newId}, vectors: {vectors: {vectors: {key: 'dense', value: {dense: {data: $newVector}}}}},"
                            + " payload: {key: 'owner', value: {string_value: $newOwner}}}"));

    private static final Step CREATE = scratch(
            Endpoint.CREATE_COLLECTION,
            new Body("vectors: {size: 4, distance: 'Dot'}", "vectors_config: {params: {size: 4, distance: Dot}}"));
    private static final Step FILL = scratch(
            Endpoint.UPSERT,
            new Body(
                    "points: [{id: 1, vector: [1, 2, 3, 4]}]",
                    "points: {id: {num: 1}, vectors: {vector: {dense: {data: [1, 2, 3, 4]}}}}"));
    private static final Step DROP = scratch(Endpoint.DROP_COLLECTION, EMPTY);

    static final List<RequestKind> ALL = List.of(
            write("payload of 25 by filter", step(Endpoint.SET_PAYLOAD, SEEN.and(BY_OWNER))),
            write("payload at a key", step(Endpoint.SET_PAYLOAD, SEEN.and(BY_ID).and("key: 'usage'"))),
            write("overwrite payload", OVERWRITE),
            write(
                    "set and delete a key",
                    step(Endpoint.SET_PAYLOAD, SEEN.and(BY_ID)),
                    step(Endpoint.DELETE_PAYLOAD, Body.of("keys: ['seen']").and(BY_ID))),
            write(
                    "clear and overwrite payload",
                    step(Endpoint.CLEAR_PAYLOAD, new Body("points: [$id]", "points: {points: {ids: {num: $id}}}")),
                    OVERWRITE),
            write("update a vector", UPDATE_VECTOR),
            write(
                    "delete and update a vector",
                    step(
                            Endpoint.DELETE_VECTORS,
                            new Body("vector: ['dense']", "vectors: {names: 'dense'}").and(BY_ID)),
                    UPDATE_VECTOR),
            write("upsert a document", step(Endpoint.UPSERT, Body.of("points: $point"))),
            write("upsert 8 documents", step(Endpoint.UPSERT, Body.of("points: $eightPoints")))
                    .distinct(100),
            write(
                    "conditional upsert",
                    step(
                            Endpoint.UPSERT,
                            Body.of("points: $point")
                                    .and(Body.list("must", FilterKinds.OWNER).as("update_filter")))),
            write(
                    "batch of operations",
                    step(
                            Endpoint.UPDATE_BATCH,
                            Body.list(
                                    "operations",
                                    Body.of("points: $point").as("upsert"),
                                    SEEN.and(BY_ID).as("set_payload")))),
            write(
                    "insert and delete by id",
                    INSERT,
                    step(Endpoint.DELETE, new Body("points: [$newId]", "points: {points: {ids: {num: $newId}}}"))),
            write(
                    "insert and delete by filter",
                    INSERT,
                    step(
                            Endpoint.DELETE,
                            new Body(NEW_OWNER.rest(), NEW_OWNER.as("points").grpc()))),
            write(
                    "collection metadata",
                    step(
                            Endpoint.UPDATE_COLLECTION,
                            new Body(
                                    "metadata: {run: $number}",
                                    "metadata: {key: 'run', value: {integer_value: $number}}"))),
            write(
                    "create and delete an alias",
                    step(
                            Endpoint.UPDATE_ALIASES,
                            Body.of("actions: [{create_alias: {collection_name: $collection, alias_name: $alias}}]")),
                    step(Endpoint.UPDATE_ALIASES, Body.of("actions: [{delete_alias: {alias_name: $alias}}]"))),
            write(
                    "create, use and drop a collection",
                    CREATE,
                    FILL,
                    scratch(
                            Endpoint.QUERY,
                            new Body("query: [4, 3, 2, 1]", "query: {nearest: {dense: {data: [4, 3, 2, 1]}}}")),
                    DROP),
            write(
                    "a collection that gains and loses an index",
                    CREATE,
                    FILL,
                    scratch(
                            Endpoint.CREATE_INDEX,
                            Body.of("field_name: 'owner'")
                                    .and(new Body("field_schema: 'keyword'", "field_type: FieldTypeKeyword"))),
                    scratch(Endpoint.DELETE_INDEX, new Body("", "field_name: 'owner'")),
                    DROP),
            write(
                    "a collection that gains and loses a vector",
                    CREATE,
                    FILL,
                    scratch(
                            Endpoint.CREATE_VECTOR,
                            new Body(
                                    "dense: {size: 4, distance: 'Dot'}",
                                    "vector_name: 'extra', dense_config: {size: 4, distance: Dot}")),
                    scratch(Endpoint.DELETE_VECTOR, new Body("", "vector_name: 'extra'")),
                    DROP));

    private WriteKinds() {}

    private static RequestKind write(String label, Step... steps) {
        return RequestKind.of("write: " + label, steps);
    }

    private static Step step(Endpoint endpoint, Body body) {
        return new Step(endpoint, body, false);
    }

    private static Step scratch(Endpoint endpoint, Body body) {
        return new Step(endpoint, body, true);
    }
}
