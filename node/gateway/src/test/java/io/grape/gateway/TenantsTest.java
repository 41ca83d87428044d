package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.Role;
import io.grape.model.json.Trees;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** New tenants, and tokens with several shard keys, in a cluster with two data groups. */
class TenantsTest {
    private static final String POINT = "'points':[{'id':1,'vector':[1]}]";
    private static TestCluster cluster;
    private static String admin;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = TestCluster.start(directory, 2, 1, true);
        admin = cluster.key(Role.ADMIN);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void create(String name) {
        ok(
                admin,
                "PUT",
                name,
                "{'vectors':{'size':1,'distance':'Dot'},'sparse_vectors':{'words':{'modifier':'idf'}},'sharding_method':'custom'}");
    }

    private static String token(String collection, String members) {
        return TestCluster.token("{'access':[{'collection':'" + collection + "'," + members + "}]}");
    }

    private static HttpResponse<String> send(String key, String method, String path, String body) {
        return cluster.send(cluster.gateway(0), key, method, "/collections/" + path, body.replace('\'', '"'));
    }

    private static JsonNode ok(String key, String method, String path, String body) {
        HttpResponse<String> reply = send(key, method, path, body);
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
        return Trees.fromJson(reply.body()).get("result");
    }

    private static List<String> keysOf(String key, String collection) {
        return ok(key, "GET", collection + "/shards", "").findValuesAsString("key");
    }

    @Test
    void onlyAnUpsertCreatesItsKey() {
        create("first");
        assertThat(ok(admin, "POST", "first/points/query", "{'shard_key':'new','query':[1]}")
                        .get("points"))
                .isEmpty();
        assertThat(ok(admin, "POST", "first/points", "{'shard_key':'new','ids':[1]}"))
                .isEmpty();
        ok(admin, "POST", "first/points/delete", "{'shard_key':'new','points':[1]}");
        ok(admin, "POST", "first/points/delete", "{'shard_key':'new','filter':{}}");
        assertThat(keysOf(admin, "first")).isEmpty();

        ok(
                admin,
                "POST",
                "first/points/batch?atomic=true",
                "{'operations':[{'delete':{'shard_key':'new','filter':{}}},{'upsert':{'shard_key':'new'," + POINT
                        + "}}]}");
        ok(admin, "PUT", "first/points", "{'shard_key':{'target':'small','fallback':'new'}," + POINT + "}");

        assertThat(keysOf(admin, "first")).containsExactly("new");
        assertThat(send(admin, "PUT", "first/shards", "{'shard_key':'new'}").body())
                .contains("already exists");
    }

    @Test
    void writeUnderOldAndNewKeysOfSeveralGroupsIsAppliedOnce() {
        create("mixed");
        ok(admin, "PUT", "mixed/points", "{'shard_key':0," + POINT + "}");
        String keys = "'shard_key':" + IntStream.range(0, 20).boxed().toList();

        ok(
                admin,
                "POST",
                "mixed/points/batch",
                "{'operations':[{'upsert':{" + keys + "," + POINT + ",'update_mode':'insert_only'}}," + "{'increment':{"
                        + keys + ",'points':[1],'key':'n','by':1}}]}");

        assertThat(ok(admin, "POST", "mixed/points/count", "{'filter':{'must':{'key':'n','match':{'value':1}}}}")
                        .get("count")
                        .asInt())
                .isEqualTo(20);
    }

    @Test
    void tokenThatMayNotCreateKeysIsToldThatTheKeyIsMissing() {
        create("whole");

        HttpResponse<String> reply =
                send(token("whole", "'access':'rw'"), "PUT", "whole/points", "{'shard_key':'new'," + POINT + "}");

        assertThat(reply.statusCode()).isEqualTo(400);
        assertThat(reply.body()).contains("not found");
        assertThat(keysOf(admin, "whole")).isEmpty();
    }

    @Test
    void tokenWithSeveralKeysReadsThemAllAndNamesOneToWrite() {
        create("several");
        String words = "'points':[{'id':1,'vector':{'words':{'text':'grape','model':'qdrant/bm25'}}}]";
        String token = token("several", "'access':'prw','shard_keys':[0,1,2,3,4,5,6,7,'absent']");
        ok(token, "PUT", "several/points", "{'shard_key':[0,1,2,3,4,5,6,7]," + words + "}");
        String query = "{'query':{'text':'grape','model':'qdrant/bm25'},'using':'words','limit':99}";
        JsonNode hits = ok(token, "POST", "several/points/query", query).get("points");

        ok(admin, "PUT", "several/points", "{'shard_key':[8,9,10,11,'0']," + words + "}");

        assertThat(ok(token, "POST", "several/points/query", query).get("points"))
                .hasSize(8)
                .isEqualTo(hits);
        assertThat(ok(token, "POST", "several/points/scroll", "{}").get("points"))
                .hasSize(8);
        assertThat(ok(token, "GET", "several", "").get("points_count").asInt()).isEqualTo(8);
        assertThat(keysOf(token, "several")).containsExactly("0", "1", "2", "3", "4", "5", "6", "7");
        assertThat(send(token, "PUT", "several/points", "{" + POINT + "}").body())
                .contains("Shard key not specified");
    }

    @Test
    void lookupFromACollectionThatIsNotLimitedStaysWithinTheKeys() {
        create("private");
        ok(admin, "PUT", "private/points", "{'shard_key':'bob'," + POINT + "}");
        ok(admin, "PUT", "public", "{'vectors':{'size':1,'distance':'Dot'}}");
        String token = TestCluster.token(
                "{'access':[{'collection':'public','access':'r'},{'collection':'private','access':'r','shard_keys':['ann']}]}");
        String query = "{'query':1,'lookup_from':{'collection':'private'}}";

        ok(admin, "POST", "public/points/query", query);
        assertThat(send(token, "POST", "public/points/query", query).body()).contains("No point with id 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "[]", "'ann'", "[null]", "[-1]", "[1.5]", "[['ann']]"})
    void malformedLimitInvalidatesTheToken(String keys) {
        HttpResponse<String> reply = send(token("any", "'access':'r','shard_keys':" + keys), "GET", "any", "");

        assertThat(reply.statusCode()).isEqualTo(401);
        assertThat(reply.body()).contains("'shard_keys' must be a list");
    }

    @ParameterizedTest
    @ValueSource(strings = {"shard_keys", "shard_key", "shardKeys", "shard-keys"})
    void limitBesideTheAccessInvalidatesTheToken(String claim) {
        assertThat(send(TestCluster.token("{'" + claim + "':['ann']}"), "GET", "any", "")
                        .body())
                .contains("move it into the entries");
    }

    @Test
    void misspeltLimitIsCorrectedAndNotRemoved() {
        assertThat(send(token("any", "'access':'r','shard_key':'ann'"), "GET", "any", "")
                        .body())
                .contains("expected collection, access, shard_keys");
    }
}
