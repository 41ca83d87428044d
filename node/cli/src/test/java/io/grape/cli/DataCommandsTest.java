package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.client.bulk.PointBatch;
import io.grape.model.filter.Filter;
import io.grape.model.json.Trees;
import io.grape.model.schema.Metric;
import io.grape.node.EmbeddedGrape;
import io.grape.node.TestNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests the commands for schemas, reads and writes against one node. The collection {@code films} is read-only. */
@Tag("extended")
class DataCommandsTest {
    private static final String SMALL_UUID = "00000000-0000-0000-0000-000000000001";
    private static final Pattern WORD = Pattern.compile("`([^`]*)`|\\S+");
    private static final String FILMS = """
            {'id': 1, 'vector': {'': [0, 0], 'words': {'text': 'space horror', 'model': 'bm25'}},
             'payload': {'genre': 'scifi', 'year': 1979, 'note': 'a\\nb'}}
            {'id': 2, 'vector': {'': [1, 2], 'words': {'text': 'androids', 'model': 'bm25'}, 'frames': [[1, 2]]},
             'payload': {'genre': 'scifi', 'year': 1982}}
            {'id': 3, 'vector': [4, 4], 'payload': {'genre': 'comedy', 'year': 2001}}
            """;

    @TempDir
    private static Path directory;

    private static EmbeddedGrape grape;

    @BeforeAll
    static void start() {
        grape = EmbeddedGrape.start(TestNode.config(directory.resolve("data")));
        run("collection create -c films --dimension 2 --metric manhattan --vector words=bm25"
                + " --vector frames=2:dot:float16:multi --index genre=keyword --index year=integer");
        assertThat(run("upsert -c films `" + FILMS + "`")).contains("Inserted 3 and replaced 0 of 3");
    }

    @AfterAll
    static void stop() {
        grape.close();
    }

    @Test
    void searchFiltersAndProjects() {
        assertThat(run("search -c films --vector 0,0 --where year<2000 --explain")
                        .lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("1    0.000000", "a\\nb"),
                        line -> assertThat(line).contains("2    3.000000"),
                        line -> assertThat(line).startsWith("2 hits, exact"),
                        line -> assertThat(line).contains("exact_scan"));
        assertThat(run("search -c films --id 1 --offset 1 -k 1 --fields year --vector-names frames --explain --json"))
                .contains(
                        "'id':'2','score':3.0",
                        "'payload':{'year':1982},'vector':{'frames':[[1.0,2.0]]}}]",
                        "'strategy':'exact_scan'");
        assertThat(ids("search -c films --text android")).containsExactly("2");
        assertThat(ids("search -c films --id 2 --using frames")).containsExactly("2");
        assertThat(ids("search -c films --id 1 --where year>1980 --filter {'must':{'has_id':[1,3]}}"))
                .containsExactly("3");
        assertThat(run("get -c films 3 --exclude-fields year --json")).contains("'payload':{'genre':'comedy'}");
    }

    @Test
    void scrollCountAndFacetAcceptFilters() {
        assertThat(run("collection scroll -c films --where year<2000 --offset 2 --no-payload"))
                .matches("2  version \\d+\\R");
        assertThat(run("collection count -c films --where genre='scifi'")).isEqualTo("2\n");
        assertThat(run("collection facet -c films genre --where year<2000").strip())
                .isEqualTo("2  'scifi'");
        assertThat(run("collection facet -c films genre --limit 1 --json")).contains("[{'value':'scifi','count':2}]");
    }

    @Test
    void searchAnalyzesTextWithTheRecordedOptions() {
        String options = "{'tokenizer':'multilingual'}";
        run("collection create -c phones --vector words=bm25");
        run("upsert -c phones {'id':2,'vector':{'words':{'text':'androids','model':'bm25','options':" + options
                + "}}}");

        assertThat(ids("search -c phones --text 新款ＡＮＤＲＯＩＤ")).containsExactly("2");
        assertThat(run(ExitCode.REJECTED, "search -c films --text android --text-options " + options))
                .contains("multilingual");
        assertThat(ids("search -c phones --text 新款ＡＮＤＲＯＩＤ --text-options " + options))
                .containsExactly("2");
    }

    @Test
    void searchRanksByATextIndex() {
        run(
                "collection create -c code --dimension 1 --metric dot --index o[].t={'type':'text','tokenizer':'code','scoring':true,'nested':'o'}");
        run("upsert -c code `{'id':1,'payload':{'o':[{'t':'parseUrl of x'}]}} {'id':2,'payload':{'o':[{'t':'url'}]}}`");

        assertThat(run("collection describe -c code"))
                .contains("'nested':'o','scoring':{'type':'bm25'}", "'tokenizer':'code'");
        assertThat(ids("search -c code --text URL")).containsExactly("2", "1");
        assertThat(ids("query -c code {'using':'o[].t','query':{'text':{'query':'URL','scoring':{'bm25':{'b':0}}}}}"))
                .containsExactly("1", "2");
        assertThat(ids("search -c code --text URL --where `o[].t contains substring 'eU'`"))
                .containsExactly("1");
    }

    @Test
    void queryFusesOrdersAndGroups() {
        assertThat(ids("query -c films --where year<2000 {'query':{'fusion':'rrf'},'prefetch':[{'query':[0,0]},"
                        + "{'query':{'text':'android','model':'bm25'},'using':'words'}]}"))
                .containsExactly("2", "1");
        assertThat(run("query -c films {'query':{'order_by':'year'},'limit':1} --json"))
                .contains("'orderValue':1979", "scifi");
        assertThat(run("query -c films {'query':[0,0],'group_by':'genre','group_size':1}"))
                .containsSubsequence("genre = 'scifi'", "1979", "genre = 'comedy'", "2001")
                .doesNotContain("1982");
    }

    @Test
    void atomicOptionRejectsAWriteThatExceedsALogEntry() throws IOException {
        run("collection create -c whole --vector v=1:dot");
        String point = "{\"id\": 1, \"payload\": {\"text\": \"" + "x".repeat(3 << 20) + "\"}}\n";
        Path file = Files.writeString(directory.resolve("whole.jsonl"), point.repeat(3));

        assertThat(run(ExitCode.REJECTED, "upsert -c whole --atomic " + file)).contains("cannot be atomic");
        assertThat(run("delete -c whole --atomic 1")).contains("Deleted 0 of 1");
    }

    @Test
    void updatesApplyInOrderAndHonourConditions() {
        run("collection create -c notes --vector v=1:dot");
        run("upsert -c notes [{'id':1,'payload':{'old':1}},{'id':2}]");
        String guard = " --if-version " + json("get -c notes 1").at("/0/version");
        run("update -c notes 1 --increment n=5 --set {'n':1} --increment n=2 --increment n=4 --append tags='a'"
                + " --unset old --set-vector {'v':[3]}" + guard);
        assertThat(run(ExitCode.REJECTED, "delete -c notes 1" + guard)).contains("VERSION_MISMATCH");
        assertThat(run(ExitCode.REJECTED, "update -c notes 1 --unset n" + guard))
                .contains("VERSION_MISMATCH");
        assertThat(run(ExitCode.REJECTED, "upsert -c notes {'id':1} --if-version 0"))
                .contains("VERSION_MISMATCH");
        assertThat(run("upsert -c notes {'id':1} --mode insert_only --json")).contains("'changed':0");
        assertThat(run("upsert -c notes {'id':1} --where n=0 --json")).contains("'changed':0");
        assertThat(run("get -c notes 1 --vectors")).contains("{'n':7,'tags':['a']}  {'v':[3.0]}");

        assertThat(run("update -c notes --where n=7 --unset-vector v")).contains("Updated 1 points");
        run("update -c notes --overwrite {} 1");
        assertThat(run("get -c notes 1 --vectors")).contains("{}  {}");
        run("update -c notes --batch {'operations':[{'upsert':{'points':[{'id':3,'vector':{}}]}},"
                + "{'increment':{'points':[2,3],'key':'n','by':1}}]}");
        assertThat(run("delete -c notes 1 2 --where n=1")).contains("Deleted 1 of 2 points");
        assertThat(run("delete -c notes --where n=1 --json")).contains("'removed':1");
    }

    @Test
    void outputOfDescribeAndScrollRecreatesCollection() throws IOException {
        run("collection create -c copy --schema `"
                + json("collection describe -c films").get("schema") + "`");
        String points = run("collection scroll -c films --vectors --json");
        run("upsert -c copy " + file("copy.jsonl", points));
        assertThat(run("collection scroll -c copy --vectors --json").replaceAll("'version':\\d+", ""))
                .isEqualTo(points.replaceAll("'version':\\d+", ""));

        assertThat(run("collection alias live=films old=films")).contains("live -> films", "old -> films");
        assertThat(run("collection alias live=copy --drop old --json")).isEqualTo("{'live':'copy'}\n");
        assertThat(
                        run(
                                "collection alter -c live --drop-vector words --drop-index year --vector s=sparse --default-ef 77"
                                        + " --metadata {'owner':'me'} --index note={'type':'text','tokenizer':'prefix','min_token_len':2}"))
                .contains(
                        "frames=2:dot:float16:multi",
                        "s=sparse",
                        "genre=keyword",
                        "'prefix'",
                        "77",
                        "'me'",
                        "live",
                        "3 points")
                .doesNotContain("words", "year");
        assertThat(run("collection alter -c live --expiry-field until")).contains("expiry", "until=datetime");
        assertThat(run("collection alter -c live --drop-expiry --drop-index until"))
                .doesNotContain("until");
    }

    @Test
    void ingestLoadsFilterablePayloadsUuidsAndLargestDimension() throws IOException {
        String vector = "'vector':[" + "1,".repeat(65_535) + "1]";
        Path rows = file(
                "wide.jsonl",
                "{'id':1," + vector + "}\n{'id':'" + SMALL_UUID + "','payload':{'a':{'b':2}}," + vector + "}\n");
        run("ingest " + rows + " -c wide --create --metric manhattan");
        assertThat(ids("search -c wide --id 1 --where a.b=2")).containsExactly(SMALL_UUID);
        assertThat(run("collection changes -c wide")).contains(SMALL_UUID);
        run("ingest " + file("wide.csv", "2,".repeat(65_535) + "2\n") + " -c wide --first-id 0");
        run("delete -c wide " + SMALL_UUID);
        assertThat(ids("search -c wide --id 1")).containsExactly("1", "0");
    }

    @Test
    void searchReturnsThousandLargeVectors() {
        load("large", 1000, 1536);
        JsonNode hits = json("search -c large --id 0 -k 1000 --vectors").get("hits");
        assertThat(hits.size()).isEqualTo(1000);
        assertThat(hits.at("/999/vector").size()).isEqualTo(1536);
    }

    @Test
    void recallRecommendsCommandThatSetsDefaultEf() {
        load("random", 2500, 96);
        JsonNode report = json("collection recall -c random --samples 40 --ef 300,200,10 --target 0.9");
        // Random vectors are hard to search, which stored points as queries would conceal.
        assertThat(report.at("/results/0/recall").doubleValue()).isLessThan(0.9);
        assertThat(report.get("recommendedEf").toString()).as("%s", report).isEqualTo("200");
        run(report.get("command").stringValue().substring("grape ".length()));
        assertThat(run("search -c random --id 0")).contains("ef=200");
        run("collection create -c bytes --vector v=2:euclidean:uint8");
        run("upsert -c bytes {'id':1,'vector':{'v':[0,255]}}{'id':2,'vector':{'v':[255,0]}}{'id':3}");
        assertThat(run("collection recall -c bytes")).contains("over 2 queries");
        assertThat(run("search -c bytes --id 1")).contains("2 hits");
        assertThat(run("collection recall -c films --queries [[0,1],[2,2]]"))
                .contains("over 2 queries", "every search exactly");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            2  | delete -c films --where `year > > 1`                | at character 8
            2  | delete -c films --where ``                          | --where
            2  | delete -c films                                     | no points are selected
            2  | delete -c films --filter {'year':1979}              | unknown member
            2  | delete -c films --filter {}{}                       | expected one JSON value
            2  | delete -c films 1 2 --if-version 1                  | exactly one point
            2  | query -c films {'filtr':{}}                         | filtr
            2  | query -c films {'limit':                            | invalid JSON at line
            74 | query -c films missing.json                         | no such file
            2  | upsert -c films {'id':8}{'id':9,'year':1}           | points[1]
            2  | upsert -c films []                                  | no points
            2  | update -c films --where a=1 --unset a --unset b     | use --batch
            2  | update -c films 1 --increment year                  | expected a name
            2  | update -c films 1 --batch []                        | cannot be combined
            2  | search -c films --text a --ef 9                     | --ef has no effect
            1  | search -c films --id 3 --using words                | has no vector 'words'
            2  | collection create -c x                                 | Missing vectors
            2  | collection create -c x --vector v=3                    | DIMENSION:METRIC
            2  | collection create -c x --schema {'vector':{'size':1}}  | did you mean
            2  | collection alter -c films --drop-index yaer            | [genre, year]
            2  | collection recall -c films --using words               | always exact
            2  | collection recall -c films --ef 5                      | from k (10)
            3  | collection recall -c films --where year=0              | no query has a neighbour
            """)
    void invalidInputChangesNothing(int exitCode, String line, String message) {
        assertThat(run(exitCode, line)).contains(message);
        assertThat(grape.client().collection("films").count(Filter.all()).points())
                .isEqualTo(3);
    }

    @Test
    void nullFilterDoesNotSelectEveryPoint() throws IOException {
        invalidInputChangesNothing(2, "delete -c films --filter " + file("null.json", "null"), "must be a filter");
    }

    @Test
    void commandsStayWithinTheirShardKey() {
        assertThat(run("collection create -c tenants --dimension 1 --metric dot --sharding custom"))
                .contains("sharding    custom");
        assertThat(run("collection shard-keys -c tenants --create 1 --create '1'"))
                .contains("Created 2 of 2");
        run("upsert -c tenants --shard-key 1 --shard-key '1' {'id':1,'vector':[1]}");
        assertThat(run("get -c tenants 1")).contains("key '1'", "key 1");
        assertThat(run(ExitCode.REJECTED, "search -c tenants --id 1")).contains("ambiguous", "--shard-key");
        run(
                "update -c tenants --shard-key 1 --atomic --batch [{'delete':{'filter':{}}},{'upsert':{'points':[{'id':2,'vector':[2]}]}}]");

        assertThat(ids("search -c tenants --vector 1 --shard-key 1")).containsExactly("2");
        assertThat(ids("query -c tenants {'shard_key':'1'}")).containsExactly("1");
        assertThat(run("get -c tenants 1")).contains("key '1'");
        assertThat(run(ExitCode.USAGE, "query -c tenants {'shard_key':'1'} --shard-key 1"))
                .contains("remove one");
        String listed = run("collection scroll -c tenants --vectors --json");
        assertThat(run("upsert -c tenants `" + listed + "`")).contains("replaced 2 of 2");

        run(ExitCode.USAGE, "collection shard-keys -c tenants --delete 1");
        run("collection shard-keys -c tenants --delete 1 --yes");
        assertThat(run("collection shard-keys -c tenants")).isEqualTo("'1'\n");
        assertThat(run("collection count -c tenants")).isEqualTo("1\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"parquet", "jsonl"})
    void exportAndImportPreserveShardKeys(String format) throws IOException {
        StringBuilder rows = new StringBuilder();
        for (String key : List.of("1", "'1'", "'\\'1\\''", "''", "'[1]'", "'acme'", "18446744073709551615")) {
            // More than a page, which ends among the points of one id.
            for (int id = 0; id < 600; id++) {
                rows.append("{'id':%d,'tenant':%s,'vector':[%d,1],'shard_key':%s}\n".formatted(id, key, id, key));
            }
        }
        String source = "keyed-" + format;
        String copy = "copied-" + format;
        assertThat(run("ingest " + file("tenants.jsonl", rows.toString())
                        + " --create --metric dot --shard-key-column tenant -c " + source))
                .contains("4,200 inserted, 0 replaced");
        run("collection shard-keys -c " + source + " --create unused");
        Path exported = directory.resolve("keyed." + format);
        run("export -c " + source + " " + exported);
        run("ingest " + exported + " --create -c " + copy);

        assertThat(contents(copy)).hasSize(4200).isEqualTo(contents(source));
        assertThat(grape.client().collection(copy).shardKeys())
                .hasSize(8)
                .isEqualTo(grape.client().collection(source).shardKeys());
        assertThat(run(ExitCode.CONFIGURATION, "ingest " + exported + " --shard-key a -c " + copy))
                .contains("their own keys");
        assertThat(run("export --shard-key 1 -c " + source + " " + exported)).contains("Exported 600 points");
    }

    private static List<String> contents(String collection) {
        return run("collection scroll --vectors -c " + collection)
                .replaceAll("version \\d+", "")
                .lines()
                .toList();
    }

    @Test
    void generatedIdsReplaceOnlyTheSameRowsOfTheSameKey() throws IOException {
        String first = "ingest -c generated --create " + file("first.jsonl", "[1,0]\n[0,1]\n");
        String second = "ingest -c generated " + file("second.jsonl", "[1,0]\n[1,1]\n");
        assertThat(run(first + " --shard-key a --max-search-p99 1s")).contains("2 inserted");
        assertThat(run(second + " --shard-key a")).contains("2 inserted");
        assertThat(run(first + " --shard-key a")).contains("2 replaced");

        assertThat(run(first + " --shard-key b --first-id 0")).contains("2 inserted");
        assertThat(run(second + " --shard-key a --first-id 0")).contains("2 inserted");
        assertThat(run(first + " --shard-key b --first-id 0")).contains("2 replaced");
        assertThat(run(ExitCode.CONFIGURATION, second + " --shard-key b --first-id 0"))
                .contains("point 1 of shard key 'b'");
        assertThat(run(ExitCode.CONFIGURATION, second)).contains("give --shard-key");
    }

    @Test
    void csvKeysAreTypedPerCellAndIdsMayRepeatAcrossThem() throws IOException {
        StringBuilder rows = new StringBuilder("id,tenant,vector\n");
        for (String key : List.of("1", "2", "3", "4", "5", "6", "7", "007", "true", "acme", "")) {
            rows.append("1,").append(key).append(",'[1,2]'\n");
        }
        run(
                ExitCode.CHECK_FAILED,
                "ingest -c cells --create --shard-key-column tenant " + file("cells.csv", rows.toString()));
        assertThat(run("collection shard-keys -c cells --json")).isEqualTo("[1,2,3,4,5,6,7,'007','acme','true']\n");
    }

    private static void load(String name, int points, int dimension) {
        Random random = new Random(1);
        PointBatch batch = new PointBatch(dimension);
        float[] vector = new float[dimension];
        for (int id = 0; id < points; id++) {
            for (int i = 0; i < dimension; i++) {
                vector[i] = random.nextInt(100);
            }
            batch.add(id, vector);
        }
        grape.client()
                .bulk()
                .upsert(
                        grape.client()
                                .createCollection(name, dimension, Metric.EUCLIDEAN)
                                .info(),
                        batch);
    }

    private static Path file(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content.replace('\'', '"'));
    }

    private static List<String> ids(String line) {
        return json(line).get("hits").findValuesAsString("id");
    }

    private static JsonNode json(String line) {
        return Trees.fromJson(run(line + " --json").replace('\'', '"'));
    }

    private static String run(String line) {
        return run(ExitCode.OK, line);
    }

    /** Backticks enclose an argument with spaces. Single quotes stand for double quotes, also in the output. */
    private static String run(int exitCode, String line) {
        String[] arguments = WORD.matcher(
                        line.replace('\'', '"') + " -e " + grape.node().config().endpoint())
                .results()
                .map(word -> word.group(1) == null ? word.group() : word.group(1))
                .toArray(String[]::new);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        assertThat(GrapeCli.run(new PrintWriter(out), new PrintWriter(err), arguments))
                .as("%s%n%s", line, err)
                .isEqualTo(exitCode);
        return (exitCode == ExitCode.OK ? out : err).toString().replace('"', '\'');
    }
}
