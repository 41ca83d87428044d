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
    void promptStopsAtBlankLine() throws IOException {
        WordVectors words = Repository.words(1000);
        List<String> searched = new ArrayList<>();
        BufferedReader input = new BufferedReader(new StringReader("king\nxyzzy\n city \n\nthe\n"));

        new SearchPrompt(input, new DemoOutput(new PrintWriter(output))).run(words, id -> searched.add(words.word(id)));

        assertThat(searched).containsExactly("king", "city");
        assertThat(output.toString()).contains("'xyzzy' is not in the 1,000-word vocabulary");
    }

    @Test
    void promptStopsAtEndOfInput() throws IOException {
        WordVectors words = Repository.words(1000);
        List<Integer> searched = new ArrayList<>();
        new SearchPrompt(new BufferedReader(new StringReader("the")), new DemoOutput(new PrintWriter(output)))
                .run(words, searched::add);
        assertThat(searched).containsExactly(0);
    }
}
