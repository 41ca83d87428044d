package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests inference through {@code ingest --dry-run}. In the tables, ~ is a line break and ' is a double quote. */
class IngestDryRunTest {
    @TempDir
    private Path directory;

    private String dryRun(String arguments, String content, int exitCode) throws IOException {
        List<String> words = new ArrayList<>(List.of(("ingest --dry-run " + arguments).split(" ", -1)));
        words.set(
                2,
                Files.writeString(
                                directory.resolve("a." + words.get(2)),
                                content.replace('~', '\n').replace('\'', '"'))
                        .toString());
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        assertThat(GrapeCli.run(out, out, words.toArray(String[]::new)))
                .as("%s", text)
                .isEqualTo(exitCode);
        return text.toString().replace('"', '\'');
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            csv | ,zip,ok,v~5,007,True,'[0.5, 1]' | id 0  vector [0.5,1.0]  payload {'index':5,'zip':'007','ok':true}
            csv | 0,1,label~0.5,1.5,3 | vector [0.5,1.5]  payload {'label':3}
            csv | id;d1;d2~2101.10;1;2 | vector [1.0,2.0]  payload {'id':'2101.10'}
            csv --no-header | 0,1~2,3 | id 0  vector [0.0,1.0]
            csv --vector-column aa..bb --drop-column cc | aa,bb,cc,dd~1,2,3,4 | vector [1.0,2.0]  payload {'dd':4}
            jsonl | {'tokens':[1,2],'x':[0.5,1],'n':NaN} | vector [0.5,1.0]  payload {'tokens':[1,2],'n':null}
            jsonl | {'box':[0.5,1],'d':{'emb':[1,2],'k':1}} | vector [1.0,2.0]  payload {'box':[0.5,1],'d':{'k':1}}
            jsonl | {'a_vector':[1],'b_vector':[[1],[2]]} | vector {'a_vector':[1.0],'b_vector':[[1.0],[2.0]]}
            jsonl | {'vector':{'s':{'indices':[3],'values':[1]}}} | vector {'s':{'indices':[3],'values':[1.0]}}
            jsonl | {'emb':[[1,2]],'a':1,'payload':{'a':2}} | vector [1.0,2.0]  payload {'a':1,'payload':{'a':2}}
            jsonl --generate-ids --vector-column n=v | {'id':9,'v':[1]} | id 0  vector {'n':[1.0]}  payload {'id':9}
            json | {'data':[{'embedding':[1]},{'embedding':[2]}],'model':'m'} | id 1  vector [2.0]  payload {'model':'m'}
            json | {'ids':[4,5],'embeddings':[[1,2],[3,4]]} | id 5  vector [3.0,4.0]
            json | {'cat':[1,2],'dog':[3,4]} | vector [3.0,4.0]  payload {'id':'dog'}
            json --json | {~'vector':[1]}{'vector':[2]} | {'id':1,'vector':[2.0]}
            csv | `k;v~4;0.5|1.5` | vector [0.5,1.5]  payload {'k':4}
            csv | a;[0.5, 1.5] | vector [0.5,1.5]  payload {'column1':'a'}
            csv | ,0~0,'[0.5, 1]' | id 0  vector [0.5,1.0]  payload {'index':0}
            csv | # x0,x1,x2~1,2,3 | vector [1.0,2.0,3.0]
            csv | V1,V2~cat,1,2 | vector [1.0,2.0]  payload {'index':'cat'}
            csv | x0,x1,2020~1,2,3 | id 0  vector [1.0,2.0]  payload {'2020':3}
            csv | v~'tensor([[0.5, 1.]], dtype=torch.float16)' | vector [0.5,1.0]
            json | {'vector':[1,2],'id':[3,4]} | vector [3.0,4.0]  payload {'id':'id'}
            json | {'a':[[1,2]],'b':[[3,4]]} | vector [3.0,4.0]  payload {'id':'b'}
            json | {'a':{'t':1,'emb':[1]},'b':{'t':2,'emb':[2]}} | vector [2.0]  payload {'t':2,'id':'b'}
            json | {'result':{'points':[{'id':3,'vector':[1],'payload':{'a':1}}]},'time':2} | id 3  vector [1.0]  payload {'time':2,'a':1}
            json | {'vectors':{'a':{'id':'a','values':[1,2]}},'namespace':'n'} | vector [1.0,2.0]  payload {'id':'a','namespace':'n'}
            json | {'embedding_dict':{'a':[1,2],'b':[3,4]},'ref':{'a':'x','b':'y'}} | vector [3.0,4.0]  payload {'ref':'y','id':'b'}
            json | {'ids':[4],'embeddings':[[1,2]],'metadatas':[{'id':9}]} | id 4  vector [1.0,2.0]  payload {'metadatas':{'id':9}}
            json | {'id':'call','embeddings':[[1,2],[3,4]]} | id 1  vector [3.0,4.0]  payload {'id_':'call'}
            json | {'columns':['t','v'],'index':[0,1],'data':[['a',[1,2]],['b',[3,4]]]} | vector [3.0,4.0]  payload {'index':1,'t':'b'}
            json | [['a',[1,2]]] | vector [1.0,2.0]  payload {'column1':'a'}
            json --dataset b | {'a':[{'emb':[1]}],'b':[{'emb':[2]}]} | id 0  vector [2.0]
            tsv | '\t1.5\t2.5~'a\t3.5\t4.5 | id 1  vector [3.5,4.5]
            tsv | t\tx0\tx1~'a~b'\t3.5\t4.5 | id 0  vector [3.5,4.5]
            txt | 0 1 2~0.5 1.5 2.5 | id 0  vector [0.5,1.5,2.5]
            jsonl | {'body':{'data':[{'n':0,'embedding':[1,2]}]}} | vector [1.0,2.0]  payload {'body':{'data':[{'n':0}]}}
            json | {'0':{'cat':1,'dog':3},'1':{'cat':2,'dog':4}} | vector [3.0,4.0]  payload {'id':'dog'}
            json | {'cat':{'0':1,'1':2},'dog':{'0':3,'1':4}} | vector [3.0,4.0]  payload {'id':'dog'}
            vec | 2 2~a 1 2 ~. . 3 4 | vector [3.0,4.0]  payload {'word':'. .'}
            txt | 0.5 1.5 2.5~nan nan nan | id 0  vector [0.5,1.5,2.5]
            csv | nan,nan,nan~0.5,1.5,2.5 | id 1  vector [0.5,1.5,2.5]
            csv | ,,~0.5,1.5,2.5 | id 1  vector [0.5,1.5,2.5]
            csv | 0,1~0.5,1.5~0,1~2.5,3.5 | row repeats the header
            csv --header | 0,1~0,1 | id 0  vector [0.0,1.0]
            csv | paper_id,user_id,x0,x1~2101.00010,-1,1,2 | payload {'paper_id':'2101.00010','user_id':-1}
            """)
    void mapsLayout(String arguments, String content, String expected) throws IOException {
        assertThat(dryRun(arguments, content, ExitCode.OK)).contains("Mapping of", expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            csv | id;price;x0;x1~1;1.349,99;0,25;-0,5 | id 1  vector [0.25,-0.5]  payload {'price':1349.99}
            csv | 0,25;0,5~1,5;-2,5 | id 1  vector [1.5,-2.5]
            csv | n,x0,x1~'1,349',0.5,1.5 | payload {'n':1349}
            csv | n;x0;x1~1.349;0,5;1,5 | payload {'n':1349}
            csv | n,v~1.349,'[1, 2]' | payload {'n':1.349}
            csv | Sales report, Q3~id,vector,n~1,'[1,0]',5 | id 1  vector [1.0,0.0]  payload {'n':5}
            csv | Report~Exported today, 10:00, by Ann~id,x0,x1~7,1,2 | id 7  vector [1.0,2.0]
            csv | lang,x0,x1~id,1,2~en,3,4 | payload {'lang':'id'}
            csv | id,x0,x1~1,1,2~,3,4~NA,5,6 | no id    2 of the first 3 rows
            csv | n,x0,x1~1 234,1,2~2 500,3,4 | as text  n, because of
            csv --decimal-mark comma | n;v~1,349;[1, 2] | payload {'n':1.349}
            csv --decimal-mark point | tags,x0,x1~'1,2',0.5,1.5 | payload {'tags':'1,2'}
            csv | phone,x0,x1~555 123 456,0.5,1.5 | payload {'phone':'555 123 456'}
            csv | embedding~'1,2' | vector [1.0,2.0]
            csv | year,land,x0,x1~NA,NA,1,2~2021,DE,3,4 | payload {'year':null,'land':'NA'}
            csv | price,x0,x1~1,1,2~2,1,2~free,3,4 | as text  price, because of
            csv | price,x0,x1~$1.50,1,2 | as text  price, because of
            csv | id,x0,x1~1,1,2~2,1,2~Total,2,4 | as text  id, because of
            csv | share,x0,x1~#DIV/0!,1,2~0.5,3,4 | payload {'share':0.5}
            csv | id, name, x0, x1~1, 'a, b', 0.5, 1.5~2, c , 1, 2 | id 1  vector [0.5,1.5]  payload {'name':'a, b'}
            csv | t,x0,x1~ a ,1,2 | payload {'t':' a '}
            csv | List, 2026;;~;;~id;x0;x1~7;0,5;1,5 | id 7  vector [0.5,1.5]
            csv | sep=;~id;x0;x1~7;1;2 | id 7  vector [1.0,2.0]
            csv | x0,x1,,~,,,~1,2,,~,,, | payload  none
            csv | a,b,x0,x1~3.4.2026,23.11.2026 14:05,1,2 | payload {'a':'2026-04-03','b':'2026-11-23T14:05:00'}
            csv | a,x0,x1~3/4/2026 2:05 PM,1,2~11/23/2026,1,2 | payload {'a':'2026-03-04T14:05:00'}
            csv | a,b,c,x0,x1~'March 4, 2026',04-Mar-2026,2026/3/4,1,2 | payload {'a':'2026-03-04','b':'2026-03-04','c':'2026-03-04'}
            csv --date-order mdy | a,x0,x1~3/4/26,1,2 | payload {'a':'2026-03-04'}
            csv --date-order text | a,x0,x1~3/4/2026,1,2 | payload {'a':'3/4/2026'}
            csv | version,x0,x1~1.2.3,1,2 | payload {'version':'1.2.3'}
            jsonl | {'a':'23/11/2026','n':'12','emb':[1,2]} | payload {'a':'2026-11-23','n':'12'}
            txt | 1.0e+00 2.5e+00 | id 0  vector [1.0,2.5]
            """)
    void readsSpellings(String arguments, String content, String expected) throws IOException {
        assertThat(dryRun(arguments, content, ExitCode.OK)).contains("Mapping of", expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            csv | a,[0.5, 1.5, 2.5, 3.5] | enclose each list in double quotes
            csv | n;v~1,349;[1, 2] | --decimal-mark comma
            csv | tags,x0,x1~'1,2',0.5,1.5 | a decimal point and a decimal comma
            csv | a,x0,x1~3/4/2026,1,2 | --date-order dmy or --date-order mdy
            csv | a,b,x0,x1~13/4/2026,4/13/2026,1,2 | in different orders
            csv | a,x0,x1~13/4/55,1,2 | has no century
            jsonl | {'a':'3/4/2026','emb':[1,2]} | --date-order
            jsonl | {'price':'12,5'}~{'price':'1.349,99'}~{'price':'7,5'}~{'price':'NA'} | no valid vector
            jsonl --decimal-mark comma | {'emb':[1,2]} | --decimal-mark has no effect
            txt | Prune in winter, before the sap rises.~Tie the canes. | #import-text-files
            md | Pick early | #import-text-files
            csv | year,price~2001,2.5 | --vector-column year..price
            csv | 0,1~2,3 | --header or --no-header
            csv | 7,0.5,1.5~8,2.5,3.5 | --id-column column1
            csv | s1,s2,embedding~1,2,[1 ... 2] | tolist()
            csv | id,x~1,1~1,1~1,1~1,1~1,1~1,1~1,1~1,1~1,1~1,1 | --generate-ids
            jsonl | {'a':[0.5,1],'b':[0.5,2]} | --vector-column a, --vector-column b
            json | {'a':[{'emb':[1]}],'b':[{'emb':[2]}]} | --dataset a, --dataset b
            json --dataset a | [[1,2]] | --dataset has no effect
            parquet | version https://git-lfs.github.com/spec/v1 | git lfs pull
            """)
    void refusesWithRemedy(String arguments, String content, String remedy) throws IOException {
        assertThat(dryRun(arguments, content, ExitCode.CONFIGURATION)).contains(remedy);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            csv   | year,title,price~2001,a,2.5                 | vector [2001.0,2.5]
            csv   | x0,y0,x1,y1~0.5,1.5,2.5,3.5                 | vector [0.5,2.5]
            csv   | x1,x0,y1,y0~0.5,1.5,2.5,3.5                 | vector [1.5,0.5]
            csv   | 7,0.5,1.5,1~8,2.5,3.5,0                     | id 8  vector [2.5,3.5]
            jsonl | {'a.b':{'c':[0.5,1]},'d':[0.5,2]}           | vector [0.5,1.0]
            jsonl | {'embedding':'none','box':[0.5,2]}          | vector [0.5,2.0]
            jsonl | {'payload':{'emb':[0.5,2]}}                 | vector [0.5,2.0]
            json  | {'a':[{'emb':[1]}],'b':[{'emb':[2]}]}       | vector [2.0]
            """)
    void everySuggestedOptionWorks(String format, String content, String expected) throws IOException {
        Matcher suggestion = Pattern.compile("--[a-z-]+ [\\w.]+( --[a-z-]+ [\\w.]+)*")
                .matcher(dryRun(format, content, ExitCode.CONFIGURATION));
        List<String> previews = new ArrayList<>();
        while (suggestion.find()) {
            previews.add(dryRun(format + " " + suggestion.group(), content, ExitCode.OK));
        }
        assertThat(previews).allMatch(text -> text.contains("vector [")).anyMatch(text -> text.contains(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'dim':4,'blob':'AAAA'}", "{'title':'a'}", "{'embedding':'none','year':1}"})
    void suggestsNoOptionIfThereIsNoVector(String content) throws IOException {
        assertThat(dryRun("jsonl", content, ExitCode.CONFIGURATION)).doesNotContain(" --");
    }

    @Test
    void base64MatrixMustFitItsRows() throws IOException {
        String file = "{'matrix':'AACAPwAAAEAAAAA\\/','data':[{'vector':'eJw'},7,{'a':1}],'embedding_dim':%d}";
        assertThat(dryRun("json", file.formatted(1), ExitCode.OK))
                .contains("vector [1.0]  payload {'vector':'eJw'}", "vector [0.5]  payload {'a':1}");
        assertThat(dryRun("json", file.formatted(2), ExitCode.FAULT)).contains("does not hold 2 float32");
    }

    @Test
    void binaryWord2vecMustHaveItsDeclaredRows() throws IOException {
        String rows = " 1~a \0\0\0?1999 \0\0 @";
        assertThat(dryRun("bin", 2 + rows, ExitCode.OK)).contains("id 1999  vector [2.5]  payload {'word':'1999'}");
        assertThat(dryRun("bin", 3 + rows, ExitCode.FAULT)).contains("ends in row 2");
        assertThat(dryRun("bin", 1 + rows, ExitCode.FAULT)).contains("more data follows");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'v':{'%d':0.5}}", "{'v':['%d.5']}", "{'box':[0.5,1],'f%d':0.5}"})
    void longSeriesOfNumbersIsTheVector(String template) throws IOException {
        String row = Pattern.compile("'f?%d[^]}]*")
                .matcher(template)
                .replaceFirst(item ->
                        IntStream.range(0, 16).mapToObj(item.group()::formatted).collect(Collectors.joining(",")));
        assertThat(dryRun("jsonl", row, ExitCode.OK)).contains("default vector (dense, 16 dimensions)");
    }

    @Test
    void previewShowsEachRowOfAMatrix() throws IOException {
        assertThat(dryRun("bvecs", "\1\0\0\0\5\1\0\0\0\6", ExitCode.OK))
                .contains("id 0  vector [5.0]", "id 1  vector [6.0]");
    }

    @Test
    void pointInAFileWithSemicolonsMaySeparateThousands() throws IOException {
        assertThat(dryRun("csv", "n;v~1.349;[1, 2]~950;[1, 2]", ExitCode.CONFIGURATION))
                .contains("1.349", "--decimal-mark");
    }

    @Test
    void strayQuoteIsNamed() throws IOException {
        assertThat(dryRun("csv", "t,x0,x1~'open,1,2~'c',3,4", ExitCode.FAULT)).contains("line 2", "quote");
    }
}
