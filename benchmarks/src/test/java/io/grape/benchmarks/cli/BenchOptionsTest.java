package io.grape.benchmarks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("extended")
class BenchOptionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            balance --quick --nodes 5     | --nodes has no effect with --quick
            --quick soak --minutes 5      | --minutes has no effect with --quick
            stores --no-peers --redis bin | --redis has no effect with --no-peers
            queries --kinds nothing       | --kinds matches none of [nearest,
            queries --rows 1999           | --rows must be at least 2000
            streaming --rows 5            | --rows must be at least 100
            search-under-ingest --rate 0  | --rate must be greater than 0
            vectors --filtered --peers x  | --peers has no effect with --filtered
            all --without sock            | unknown benchmark 'sock'
            """)
    void rejectsOptionThatCannotTakeEffect(String line, String message) {
        StringWriter errors = new StringWriter();
        CommandLine command = new CommandLine(new BenchCommand()).setErr(new PrintWriter(errors, true));

        assertThat(command.execute(line.split(" "))).isEqualTo(ExitCode.USAGE);
        assertThat(errors.toString()).contains(message);
    }
}
