package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.SeededTest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** A read under one shard key gives the same response, whatever the other keys contain. */
@Tag("extended")
class KeyIsolationProperty {
    private static final List<String> COLLECTIONS = List.of("isolated", "isolated-source");
    private static final List<String> OTHER_KEYS = List.of("1", "'north'", "'south'");
    private static final String OWN_KEY = "'1'";

    /** Each line has a path and the members of a body. ID, DENSE, TEXT and FILTER stand for random values. */
    private static final String READS = """
            points 'ids':[ID,ID,ID,ID],'with_vector':true
            points/scroll 'offset':ID,'limit':3,FILTER
            points/scroll 'order_by':'n',FILTER
            points/count FILTER
            facet 'key':'n',FILTER
            points/search/matrix/pairs 'sample':100,'limit':2,FILTER
            points/search 'vector':DENSE,'limit':5,'offset':2,EXACT,FILTER
            points/query 'query':DENSE,'with_payload':true,EXACT,FILTER
            points/query 'query':{'nearest':DENSE,'mmr':{'diversity':0.5}},EXACT
            points/query 'query':TEXT,'using':'words',FILTER
            points/query 'query':TEXT,'using':'words','params':{'idf':{'corpus':{'must':{'key':'n','range':{'lt':4}}}}}
            points/query 'query':ID,'using':'words'
            points/query 'query':ID,EXACT
            points/query 'query':ID,FROM,EXACT
            points/query 'query':{'discover':{'target':ID,'context':[{'positive':ID,'negative':DENSE}]}},FROM,EXACT
            points/recommend 'positive':[ID],'negative':[DENSE],'strategy':'best_score','limit':5,FROM,EXACT
            points/query 'query':{'fusion':'rrf'},'prefetch':[{'query':ID,FROM,EXACT},{'query':TEXT,'using':'words'}]
            points/query 'query':{'fusion':'dbsf'},'prefetch':[{'query':DENSE,EXACT},{'query':TEXT,'using':'words'}]
            points/query 'query':{'formula':{'sum':['$score','n']}},'prefetch':{'query':DENSE,EXACT},FILTER
            points/query/groups 'query':DENSE,'group_by':'n','limit':3,'with_lookup':'isolated-source',EXACT,FILTER
            points/query/groups 'query':TEXT,'using':'words','group_by':'n','with_lookup':'isolated'
            """;

    private final TestCluster cluster = TestCluster.shared();
    private Random random;

    @AfterEach
    void dropCollections() {
        COLLECTIONS.forEach(name -> write("DELETE", name, ""));
    }

    @SeededTest(cases = 4)
    void otherKeysDoNotAffectARead(long seed) {
        random = new Random(seed);
        for (String name : COLLECTIONS) {
            write("PUT", name, """
                    {'vectors':{'size':2,'distance':'Euclid'},'sparse_vectors':{'words':{'modifier':'idf'}},'sharding_method':'custom'}""");
            write("PUT", name + "/index", "{'field_name':'n','field_schema':'integer'}");
            fill(name, OWN_KEY, 30);
        }
        List<String> reads = expand(READS.repeat(2)).lines().toList();
        List<String> alone = reads.stream().map(this::read).toList();

        for (String key : OTHER_KEYS) {
            COLLECTIONS.forEach(name -> fill(name, key, random.nextInt(10, 1000)));
            assertThat(reads).map(this::read).containsExactlyElementsOf(alone);
        }
        for (String name : COLLECTIONS) {
            write("POST", name + "/points/delete", expand("{'shard_key':1,FILTER}"));
            write("POST", name + "/shards/delete", "{'shard_key':'north'}");
        }
        assertThat(reads).map(this::read).containsExactlyElementsOf(alone);
    }

    /** Leaves gaps among the ids, which other keys fill. */
    private void fill(String name, String key, int ids) {
        write("PUT", name + "/shards", "{'shard_key':" + key + "}");
        List<String> points = IntStream.range(0, ids)
                .filter(number -> number == 0 || random.nextInt(5) > 0)
                .mapToObj(number -> "{'id':%s,'vector':{'':DENSE,'words':TEXT},'payload':{'n':%d,'t':'w%d'}}"
                        .formatted(id(number), random.nextInt(ids / 4), random.nextInt(3)))
                .toList();
        write("PUT", name + "/points", expand("{'shard_key':" + key + ",'points':" + points + "}"));
    }

    private static String id(int number) {
        return number % 4 == 3 ? "'" + new UUID(number, number) + "'" : Integer.toString(number);
    }

    private String expand(String template) {
        return Pattern.compile("[A-Z]{2,}").matcher(template).replaceAll(word -> switch (word.group()) {
            case "ID" -> id(random.nextInt(30));
            case "DENSE" -> "[%d,%d]".formatted(random.nextInt(4), random.nextInt(4));
            case "TEXT" -> "{'model':'qdrant/bm25','text':'w%d w%d'}".formatted(random.nextInt(3), random.nextInt(9));
            case "FILTER" -> "'filter':" + filter();
            case "EXACT" -> "'params':{'exact':true}";
            case "FROM" -> "'lookup_from':{'collection':'isolated-source'}";
            default -> throw new AssertionError(word.group());
        });
    }

    private String filter() {
        return switch (random.nextInt(4)) {
            case 0 -> "{}";
            case 1 -> "{'must':{'key':'n','range':{'gte':" + random.nextInt(6) + "}}}";
            case 2 -> "{'must_not':{'key':'t','match':{'value':'w1'}}}";
            default -> expand("{'must':{'has_id':[ID,ID,ID,ID,ID]}}");
        };
    }

    /** An example that only other keys have must stay missing, so errors are compared too. */
    private String read(String line) {
        String[] parts = line.split(" ", 2);
        HttpResponse<String> response =
                send("POST", "isolated/" + parts[0], "{'shard_key':" + OWN_KEY + "," + parts[1] + "}");
        if (response.statusCode() != 200) {
            assertThat(response.body()).as(line).contains("No point with id");
        }
        return line + " " + response.body().replaceAll("\"(time|version)\":[^,}]+", "");
    }

    private void write(String method, String path, String body) {
        HttpResponse<String> response = send(method, path + "?wait=true", body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private HttpResponse<String> send(String method, String path, String body) {
        return cluster.send(method, "/collections/" + path, body.replace('\'', '"'));
    }
}
