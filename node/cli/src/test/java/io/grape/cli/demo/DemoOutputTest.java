package io.grape.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DemoOutputTest {
    private final StringWriter output = new StringWriter();

    @Test
    void printsProgressEveryQuarterWithoutTerminal() {
        ProgressBar progress = new DemoOutput(new PrintWriter(output), false).progress("loaded", 20_000);
        for (int done = 0; done <= 20_000; done += 100) {
            progress.update(done);
        }
        assertThat(output.toString().lines())
                .containsExactly(
                        "   loaded: 5,000 of 20,000",
                        "   loaded: 10,000 of 20,000",
                        "   loaded: 15,000 of 20,000",
                        "   loaded: 20,000 of 20,000");
    }

    @Test
    void redrawsProgressBarOnTerminal() {
        ProgressBar progress = new DemoOutput(new PrintWriter(output), true).progress("loaded", 200);
        progress.update(0);
        progress.update(100);
        progress.update(100);
        progress.update(200);
        progress.update(200);
        assertThat(output.toString().split("\r"))
                .containsExactly(
                        "",
                        "   loaded [" + ".".repeat(40) + "] 0 of 200",
                        "   loaded [" + "#".repeat(20) + ".".repeat(20) + "] 100 of 200",
                        "   loaded [" + "#".repeat(40) + "] 200 of 200\n");
    }

    @Test
    void promptStopsAtBlankLine() throws IOException {
        WordVectors words = Repository.words(1000);
        List<String> searched = new ArrayList<>();
        BufferedReader input = new BufferedReader(new StringReader("king\nxyzzy\n city \n\nthe\n"));

        new SearchPrompt(input, new DemoOutput(new PrintWriter(output), true))
                .run(words, id -> searched.add(words.word(id)));

        assertThat(searched).containsExactly("king", "city");
        assertThat(output.toString()).contains("'xyzzy' is not in the 1,000-word vocabulary");
    }

    @Test
    void promptStopsAtEndOfInput() throws IOException {
        WordVectors words = Repository.words(1000);
        List<Integer> searched = new ArrayList<>();
        new SearchPrompt(new BufferedReader(new StringReader("the")), new DemoOutput(new PrintWriter(output), true))
                .run(words, searched::add);
        assertThat(searched).containsExactly(0);
    }
}
