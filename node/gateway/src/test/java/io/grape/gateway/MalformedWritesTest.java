package io.grape.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.json.Trees;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** No request of this class may change a point. Single quotes stand for double quotes. */
class MalformedWritesTest {
    private static JsonNode original;

    @BeforeAll
    static void createCollection() {
        succeed("PUT ", "{'vectors':{'size':1,'distance':'Dot'}}");
        for (String field : new String[] {"words", "items[].words"}) {
            succeed(
                    "PUT /index",
                    "{'field_name':'" + field
                            + "','field_schema':{'type':'text','stopwords':'english','min_token_len':2}}");
        }
        succeed(
                "PUT /points",
                "{'points':[{'id':1,'vector':[1],'payload':{'title':'red kettle','words':'order paid','n':1}}]}");
        original = points();
    }

    @AfterEach
    void pointsAreUnchanged() {
        assertThat(points()).isEqualTo(original);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'must':{'key':'title','match':{'text':''}}}                               | blank text
            {'should':{'key':'title','match':{'phrase':' '}}}                          | blank text
            {'must_not':{'key':'title','match':{'text_any':''}}}                       | blank text
            {'should':[{'has_id':[9]},{'key':'title','match':{'prefix':''}}]}          | empty prefix
            {'must':[{'has_id':[1]},{'key':'n','range':{'lt':null}}]}                  | no bounds
            {'min_should':{'min_count':1,'conditions':[{'key':'n','values_count':{}}]}} | no bounds
            {'must_not':{'has_vector':'imgae'}}                                        | imgae
            {'must_not':{'nested':{'key':'items','filter':{'must':{'has_id':[1]}}}}}   | never hold
            {'must_not':{'key':'g','geo_radius':{'center':{'lat':0,'lon':0},'radius':0}}} | radius 0
            {'must_not':{'key':'g','geo_bounding_box':{'top_left':{'lat':0,'lon':0},'bottom_right':{'lat':1,'lon':1}}}} | without area
            {'must_not':{'key':'words','match':{'text':'the ?'}}}                      | no token
            {'must':{'key':'words','match':{'text':'not paid'}}}                       | drops
            {'must_not':{'key':'words','match':{'text_any':'invoice 7'}}}              | drops
            {'must':{'nested':{'key':'items','filter':{'must':{'key':'words','match':{'phrase':'order 7'}}}}}} | drops
            {'must':{'key':'n','match':{'value':1,'exept':[1]}}}                       | exept
            {'must':{'nested':{'key':'items','filter':{},'must':{'has_id':[9]}}}}      | unknown member
            {'must':{'is_empty':{'key':'x','value':false}}}                            | unknown member
            {'min_should':{'min_count':1,'conditions':[{}],'must':{'has_id':[9]}}}     | unknown member
            {'must':[{'has_id':[9]}],'must':[]}                                        | Duplicate
            {'must':{'key':'g','geo_radius':{'center':{'lat':0,'lon':0,'alt':1},'radius':1}}} | alt
            {'must':[null]}                                                            | must be an object
            {'must':{'has_id':null}}                                                   | has_id
            {'must':{'key':'n','match':null}}                                          | no test
            """)
    void filterWithAMissingOrIgnoredPartIsRejected(String filter, String message) {
        assertRejected("POST /points/delete", "{'filter':" + filter + "}", message);
        String conditional = "{'points':[{'id':1,'vector':[2]}],'update_filter':" + filter + "}";
        assertRejected("PUT /points", conditional, message);
        assertRejected(
                "POST /points/batch",
                "{'operations':[{'clear_payload':{'points':[1]}},{'update_vectors':" + conditional + "}]}",
                message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            POST /points/delete         | {'filter':null}                                          | exactly one
            POST /points/delete         | {'filter':{},'points':[]}                                | exactly one
            POST /points/delete         | {'filter':{},'ids':[9]}                                  | ids
            POST /points/delete         | {'points':[1],'update_filter':{'must':{'has_id':[9]}}}   | update_filter
            POST /points/delete         | {'points':[1],'if_version':null}                         | omit it
            POST /points/delete?if_version=0 | {'points':[1]}                                      | query parameters
            POST /points/payload/clear  | {'points':[1],'keys':['n']}                              | keys
            PUT /points/payload         | {'points':[1],'payload':{},'key':'n'}                    | unknown member
            POST /points/payload        | {'points':[1],'payload':{'n':2},'key':''}                | payload path
            POST /points/vectors/delete | {'points':[1],'vector':[''],'vectors':['a']}             | synonyms
            PUT /points                 | {'points':[{'id':1,'vector':[2]}],'mode':'insert_only'}  | unknown member
            PUT /points                 | {'points':[{'id':1,'vector':[2],'if_version':0}]}        | points[0]
            PUT /points                 | {'batch':{'ids':[1],'vectors':[[2]],'payload':[{}]}}     | unknown member
            PUT /points                 | {'points':[{'id':1,'vector':{'s':{'indices':[1],'values':[1],'scale':2}}}]} | scale
            PUT /points                 | {'batch':{'ids':[1],'vectors':{'s':[{'text':'a','model':'bm25','boost':2}]}}} | boost
            POST /points/batch          | {'operations':[{'delete':{'filter':{}}}],'shard_key':1}  | shard_key
            POST /points/batch          | {'operations':[{'delete':{'filter':{}}}],'dry_run':true} | dry_run
            POST /points/batch          | {'operations':[{'delete':{'points':[1]},'if_version':0}]} | operations[0]
            DELETE /                    | {'points':[9]}                                           | takes no body
            DELETE ?id=9                | ``                                                       | query parameters
            """)
    void ignoredMemberIsRejected(String route, String body, String message) {
        assertRejected(route, body, message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            POST /points/delete?wait=true | {'points':[9],'filter':null,'shard_key':null,'later_option':null,'wait':true}
            POST /points/delete | {'filter':{'should':[],'must_not':null,'must':[{},{'key':'n','match':null,'range':{'gt':5,'lt':null}}]}}
            POST /points/delete | {'filter':{'must':{'key':'words','match':{'text':'the'}}}}
            POST /points/delete | {'filter':{'must':{'key':'words','match':{'text':'Unpaid order!'}}}}
            POST /points/delete | {'filter':{'must':{'key':'words','match':{'text_any':'the invoice'}}}}
            POST /points/delete | {'filter':{'must_not':{'must_not':{'has_vector':'absent'}}}}
            PUT /points/payload | {'filter':{'must':{'has_id':[]}},'payload':{},'key':null}
            PUT /points         | {'points':[{'id':1,'vector':[2],'version':3,'score':1}],'update_mode':'insert_only','update_filter':null}
            POST /points/batch  | {'operations':[]}
            DELETE /index/other | {}
            """)
    void nullsAndPartsThatCannotWidenAreAccepted(String route, String body) {
        succeed(route, body);
    }

    private static void assertRejected(String route, String body, String message) {
        HttpResponse<String> response = send(route, body);
        assertThat(response.body()).contains(message);
        assertThat(response.statusCode()).isIn(400, 422);
    }

    private static JsonNode points() {
        return succeed("POST /points/query", "{'with_payload':true,'with_vector':true}");
    }

    private static JsonNode succeed(String route, String body) {
        HttpResponse<String> response = send(route, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return Trees.fromJson(response.body()).get("result");
    }

    private static HttpResponse<String> send(String route, String body) {
        String[] parts = route.split(" ", 2);
        return TestCluster.shared().send(parts[0], "/collections/malformed" + parts[1], body.replace('\'', '"'));
    }
}
