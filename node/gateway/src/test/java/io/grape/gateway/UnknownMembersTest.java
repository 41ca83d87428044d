package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnknownMembersTest {
    private static final String ANN = "{'must':{'key':'tenant','match':{'value':'ann'}}}";

    @BeforeAll
    static void createCollection() {
        send("PUT C", "{'vectors':{'size':2,'distance':'Dot'}}");
        send("PUT P", "{'points':[{'id':1,'vector':[1,0],'payload':{'tenant':'ann'}},{'id':2,'vector':[0,1]}]}");
    }

    private static HttpResponse<String> send(String request, String body) {
        String[] parts = request.split(" ");
        String path = parts[1].replaceFirst("^P", "C/points").replaceFirst("^C", "/collections/members");
        return TestCluster.shared()
                .send(parts[0], path, body.replace("ANN", ANN).replace('\'', '"'));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        POST P/query | {'query_filter':ANN} | query_filter | filter
        POST P/query | {'query':[1,0],'queryFilter':'a = 1'} | queryFilter | filter
        POST P/query | {'filters':ANN} | filters | filter
        POST P/query | {'filter':{},'Filter':ANN} | Filter | filter
        POST P/query | {'fitler':'a'} | fitler | filter
        POST P/query | {'where':'a = 1'} | where | filter
        POST P/query | {'shard_key_selector':'ann'} | shard_key_selector | shard_key
        POST P/query | {'shard_keys':[]} | shard_keys | shard_key
        POST P/query | {'scoreThreshold':0.5} | scoreThreshold | score_threshold
        POST P/query | {'threshold':0.5} | threshold | score_threshold
        POST P/query | {'limit':5,'limt':1} | limt | limit
        POST P/query | {'top_k':1} | top_k | limit
        POST P/query | {'with_payloads':false} | with_payloads | with_payload
        POST P/query | {'search_params':{'exact':true}} | search_params | params
        POST P/query | {'tenants':['ann']} | tenants |
        POST P/count | {'at':'10 minutes ago'} | at |
        POST P/scroll | {'asOf':'10 minutes ago'} | asOf |
        POST P/query | {'group_by':'tenant'} | group_by |
        POST P/query | {'params':{'filter':ANN}} | filter |
        POST P/query | {'params':{'excat':true}} | excat | exact
        POST P/query | {'prefetch':{'prefetch':[{'filters':ANN}]},'query':[1,0]} | filters | filter
        POST P/query | {'query':{'nearest':[1,0],'filter':ANN}} | filter |
        POST P/query | {'query':{'recommend':{'positive':[1],'negatives':[2]}}} | negatives | negative
        POST P/query | {'query':{'indices':[1],'values':[1],'filter':ANN}} | filter |
        POST P/query | {'query':{'order_by':{'key':'a','startFrom':1}}} | startFrom | start_from
        POST P/query | {'query':1,'lookup_from':{'collection':'members','shardkey':'a'}} | shardkey | shard_key
        POST P/query/batch | {'searches':[{},{'query_filter':ANN}]} | query_filter | filter
        POST P/query/batch | {'searches':[{}],'filter':ANN} | filter |
        POST P/query/groups | {'group_by':'tenant','groupSize':1} | groupSize | group_size
        POST P/query/groups | {'group_by':'tenant','with_lookup':{'collection':'members','filter':ANN}} | filter |
        POST P/search | {'vector':[1,0],'limit':1,'query_filter':ANN} | query_filter | filter
        POST P/search | {'vector':[1,0],'limit':1,'prefetch':{'filter':ANN}} | prefetch |
        POST P/recommend | {'positive':[1],'limit':1,'query_filter':ANN} | query_filter | filter
        POST P/search/matrix/pairs | {'query_filter':ANN} | query_filter | filter
        POST P/query | {'vector':[1,0]} | vector | query
        POST P/query | {'max_distance':0.5} | max_distance | score_threshold
        POST P/query | {'namespace':'ann'} | namespace | shard_key
        POST P/scroll | {'shard_id':1} | shard_id | shard_key
        POST P/scroll | {'ids':[]} | ids | filter
        PUT C2 | {'ttl_field':'until'} | ttl_field | expiry_field
        POST P/scroll | {'scroll_filter':ANN} | scroll_filter | filter
        POST P/scroll | {'must':[{'has_id':[1]}]} | must | filter
        POST P/count | {'count_filter':ANN} | count_filter | filter
        POST C/facet | {'key':'tenant','facet_filter':ANN} | facet_filter | filter
        POST P | {'ids':[2],'filter':ANN} | filter |
        GET P/2 | {'filter':ANN} | filter |
        POST P/delete | {'points':[9],'shard_key_selector':'ann'} | shard_key_selector | shard_key
        PUT C2 | {'expiry_feild':'until'} | expiry_feild | expiry_field
        PUT C2 | {'strict_mode':true} | strict_mode | strict_mode_config
        PUT C2 | {'vectors':{'size':2,'distance':'Dot','data_type':'uint8'}} | data_type | datatype
        PUT C2 | {'sparse_vectors':{'a':{'modifer':'idf'}}} | modifer | modifier
        PATCH C | {'params':{'expiry':'until'}} | expiry | expiry_field
        PATCH C | {'strict_mode':{'enabled':true}} | strict_mode | strict_mode_config
        PUT C/index | {'field_name':'a','field_schema':'keyword','filter':ANN} | filter |
        """)
    void memberThatCouldRestrictIsRejected(String request, String body, String member, String meant) {
        HttpResponse<String> response = send(request, body);

        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
        assertThat(response.body()).contains(member);
        if (meant != null) {
            assertThat(response.body()).containsPattern("did you mean \\W+" + meant + "\\W");
        } else {
            assertThat(response.body()).doesNotContain("did you mean");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        POST P/scroll?filter=a | {} | filter |
        POST P/scroll?shardKey=ann | {} | shardKey |
        POST P/scroll?timeuot=1 | {} | timeuot | timeout
        POST /grape/v1/collections/members/explain | {'query_filter':ANN} | query_filter | filter
        POST /grape/v1/collections/gone/undrop | {'as':'other'} | as |
        POST /grape/v1/rebalance?dry_run=true | {} | dry_run |
        """)
    void parametersAndAdminRequestsFollowTheSameRule(String request, String body, String member, String meant) {
        memberThatCouldRestrictIsRejected(request, body, member, meant);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        POST P/query | {'query_filter':null,'filters':{},'tags':[],'shard_key_selector':null}
        POST P/query | {'query':[1,0],'query_id':'a','request_id':7,'user':'ann','timeout':5,'consistency':'all'}
        POST P/query | {'collection_name':'members','wait':true,'ordering':'weak','limit':3,'top':3}
        POST P/query | {'params':{'quantization':{'rescore':true},'acorn':{'enable':true},'indexed_only':false}}
        POST P/count | {'exact':false,'trace_id':'a'}
        POST P/scroll?consistency=all&trace=1 | {'with_vectors':true}
        GET P/1?with_vector=true | {}
        PATCH C | {'optimizer_config':{'indexing_threshold':0},'hnsw_config':{'m':8,'later':{'a':1}},'name':'a'}
        """)
    void harmlessExtrasAreIgnored(String request, String body) {
        HttpResponse<String> response = send(request, body);

        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    @Test
    void unknownNamesAreComparedOnlyUpToALimit() {
        String body = IntStream.range(0, 65).mapToObj(i -> "'x" + i + "':1").collect(Collectors.joining(",", "{", "}"));

        assertThat(send("POST P/count", body).body()).contains("more than 64 unknown members");
    }

    @Test
    void longMapsAreRejectedBeforeTheirValuesAreDecoded() {
        String members =
                IntStream.range(0, 10_001).mapToObj(i -> "'x" + i + "':1").collect(Collectors.joining(",", "{", "}"));

        assertThat(send("POST P/query", "{'prefetch':{},'query':{'formula':1,'defaults':" + members + "}}")
                        .body())
                .contains("number of formula defaults is 10001");
        assertThat(send("PUT C2", "{'payload_schema':" + members + "}").body())
                .contains("number of payload indexes is 10001");
    }
}
