package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.examples.EmbeddedNode;
import io.grape.examples.NativeClient;
import io.grape.examples.TextSearch;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class JavaExamplesTest {
    @Test
    void nativeClientFindsTheOlderFilms() throws Throwable {
        String[] args = {ProcessCluster.shared(1).address(1)};

        assertThat(output(() -> NativeClient.main(args)))
                .containsSubsequence("Alien", "\"views\":1", "Fargo")
                .doesNotContain("Arrival");
    }

    @Test
    void embeddedNodeKeepsItsPointsBetweenRuns(@TempDir Path directory) throws Throwable {
        Executable run = () -> EmbeddedNode.main(new String[] {directory.toString()});

        assertThat(output(run)).doesNotContain("run 2");
        assertThat(output(run)).containsSubsequence("run 1 at distance 1.0", "run 2 at distance 2.0");
    }

    @Test
    void textSearchFindsMeaningAndKeywords() throws Throwable {
        assertThat(searchLicence("Does the license let me use their brand names and logos?"))
                .contains("semantic: 6. Trademarks", "hybrid: 6. Trademarks");
        // The licence contains neither word.
        assertThat(searchLicence("brand logo"))
                .contains("semantic: ", "hybrid: ")
                .doesNotContain("keyword: ");
        assertThat(searchLicence("malfunctions")).contains("keyword: 8. Limitation of Liability");
    }

    private static String searchLicence(String question) throws Throwable {
        String[] args = {ProcessCluster.shared(1).address(1), "../../LICENSE", question};
        return output(() -> TextSearch.main(args));
    }

    private static String output(Executable example) throws Throwable {
        PrintStream console = System.out;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            example.execute();
        } finally {
            System.setOut(console);
        }
        return output.toString(StandardCharsets.UTF_8);
    }
}
