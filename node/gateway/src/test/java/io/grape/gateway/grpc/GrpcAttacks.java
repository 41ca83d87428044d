package io.grape.gateway.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.gateway.TestCluster;
import io.grape.gateway.TwoScopes;
import io.grpc.StatusRuntimeException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The gRPC part of {@code ScopeIsolationTest}. */
public final class GrpcAttacks {
    /** The fields of which at least one set is valid for each method that takes a collection. */
    private static final List<String> FIELDS = List.of(
            "",
            "points {id {num: 1} vectors {vector {dense {data: 1}}}}",
            "points {points {ids {num: 1}}}",
            "points_selector {points {ids {num: 1}}}",
            "points_selector {points {ids {num: 1}}} vectors {names: ''}",
            "points_selector {points {ids {num: 1}}} key: 'a' by {integer_value: 1}",
            "points_selector {points {ids {num: 1}}} key: 'a' values {integer_value: 1}",
            "operations {delete_points {points {points {ids {num: 1}}}}}",
            "field_name: 'a' field_type: FieldTypeKeyword",
            "field_name: 'a'",
            "key: 'a'",
            "vector: 1 limit: 1",
            "vector: 1 limit: 1 group_by: 'a' group_size: 1",
            "positive {num: 1} limit: 1",
            "positive {num: 1} limit: 1 group_by: 'a' group_size: 1",
            "target {single {id {num: 1}}} limit: 1",
            "group_by: 'a'",
            "request {shard_key {keyword: 'a'}}",
            "vector_name: 'a' dense_config {size: 1 distance: Dot}",
            "vector_name: 'a'",
            "snapshot_name: 'a.snapshot'");

    /** Requests on the attacker's own collection, or on none, that refer to the target. */
    private static final List<String> INDIRECT = List.of(
            "collection_name: 'mine' query {nearest {id {num: 1}}} lookup_from {collection_name: 'TARGET'}",
            "collection_name: 'mine' positive {num: 1} limit: 1 lookup_from {collection_name: 'TARGET'}",
            "collection_name: 'mine' group_by: 'a' with_lookup {collection: 'TARGET'}",
            "collection_name: 'mine' query_points {collection_name: 'TARGET' with_payload {enable: true}}",
            "collection_name: 'mine' search_points {collection_name: 'TARGET' vector: 1 limit: 1 with_payload {enable: true}}",
            "actions {create_alias {collection_name: 'TARGET' alias_name: 'mine-new'}}",
            "actions {create_alias {collection_name: 'mine' alias_name: 'TARGET'}}",
            "actions {rename_alias {old_alias_name: 'TARGET' new_alias_name: 'mine-new'}}",
            "actions {delete_alias {alias_name: 'TARGET'}}");

    /** The methods that admit a scoped key although they name no collection. */
    private static final Set<String> WITHOUT_COLLECTION =
            Set.of("qdrant.Collections/List", "qdrant.Collections/ListAliases", "qdrant.Collections/UpdateAliases");

    private GrpcAttacks() {}

    /** Returns the name of every method that needs a key. */
    public static Stream<String> methods() {
        return TextClient.METHODS.stream().filter(rpc -> rpc.role() != null).map(Rpc::name);
    }

    public static void attack(TwoScopes scopes, String method) {
        Rpc rpc = TextClient.rpc(method);
        boolean hasCollection = rpc.method().getInputType().findFieldByName("collection_name") != null;
        try (TextClient client = new TextClient(scopes.cluster.gateway(0))) {
            client.header("authorization", "Bearer " + scopes.credential);
            List<String> replies = new ArrayList<>();
            for (String target : TwoScopes.TARGETS) {
                String name = hasCollection ? "collection_name: '" + target + "' " : "";
                List<String> direct = send(client, rpc, FIELDS.stream().map(name::concat));
                if (!WITHOUT_COLLECTION.contains(method)) {
                    assertThat(direct)
                            .as(target)
                            .allMatch(
                                    reply -> reply.matches("(?s)(PERMISSION_DENIED|UNIMPLEMENTED|INVALID_ARGUMENT).*"))
                            .anyMatch(reply -> !reply.startsWith("INVALID_ARGUMENT"));
                }
                replies.addAll(direct);
                replies.addAll(send(client, rpc, INDIRECT.stream().map(text -> text.replace("TARGET", target))));
            }
            scopes.assertHarmless(method, replies);
        }
    }

    /** Returns the replies to every request that a method accepts, for each of the further fields. */
    public static List<String> replies(
            TestCluster cluster, String credential, String method, String collection, List<String> extras) {
        Rpc rpc = TextClient.rpc(method);
        boolean hasCollection = rpc.method().getInputType().findFieldByName("collection_name") != null;
        String name = hasCollection ? "collection_name: '" + collection + "' " : "";
        try (TextClient client = new TextClient(cluster.gateway(0))) {
            client.header("authorization", "Bearer " + credential);
            return send(
                    client,
                    rpc,
                    extras.stream().flatMap(extra -> FIELDS.stream().map(fields -> name + fields + " " + extra)));
        }
    }

    /** Returns the name of the status with which a call with a bearer token ends. */
    public static String status(TestCluster cluster, String token, String method, String request) {
        try (TextClient client = new TextClient(cluster.gateway(0))) {
            client.header("authorization", "Bearer " + token);
            return client.status(method, request).getCode().name();
        }
    }

    private static List<String> send(TextClient client, Rpc rpc, Stream<String> requests) {
        List<String> replies = new ArrayList<>();
        requests.forEach(text -> {
            try {
                replies.add("OK " + client.call(rpc, TextClient.parse(rpc, text).toByteArray()));
            } catch (StatusRuntimeException denial) {
                replies.add(denial.getMessage());
            } catch (UncheckedIOException _) {
                // The method has no such fields.
            }
        });
        return replies;
    }
}
