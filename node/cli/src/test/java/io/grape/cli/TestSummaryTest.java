package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the program that ends a build on the reports of two modules with 100 lines each. */
@Tag("extended")
class TestSummaryTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        quick    | 60 | <skipped/> | 0 | Tests: 1 passed, 0 failed, 1 skipped
        quick    | 59 | <skipped/> | 1 | Line coverage: 79.5%, below the minimum of 80%
        extended | 84 | <skipped/> | 1 | grape-raft: 84.0%, below the minimum of 85%
        extended | 85 | <error/>   | 1 | Failed: VoteTest
        """)
    void failsOnAFailedTestOrLowCoverage(
            String level, int covered, String outcome, int status, String message, @TempDir Path root)
            throws Exception {
        Path reports = Files.createDirectories(root.resolve("raft/target/surefire-reports"));
        Files.writeString(
                reports.resolve("TEST-VoteTest.xml"),
                "<testsuite name='VoteTest' time='1.5'><testcase/><testcase>" + outcome + "</testcase></testsuite>");
        Path coverage = Files.createDirectories(root.resolve("target/coverage"));
        Files.writeString(coverage.resolve("jacoco.csv"), """
            GROUP,LINE_MISSED,LINE_COVERED
            Grape/grape-model,0,100
            Grape/grape-raft,%d,%d
            """.formatted(100 - covered, covered));

        String output = Shell.run("'%s/bin/java' '%s/.ci/summary/TestSummary.java' '%s' %s false; echo status=$?"
                .formatted(System.getProperty("java.home"), Repository.root(), root, level));

        assertThat(output).contains(message, "status=" + status);
    }
}
