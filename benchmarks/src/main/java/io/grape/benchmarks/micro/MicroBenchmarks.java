package io.grape.benchmarks.micro;

import io.grape.benchmarks.report.MachineInfo;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.platform.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/**
 * Runs the JMH benchmarks and combines their results into one report. Forks inherit this JVM's flags, except for
 * agents.
 *
 * <p>Quick mode runs three 250 ms iterations in one fork. It is a smoke test and does not give reliable results.
 */
public final class MicroBenchmarks {
    private static final String ALLOCATION_METRIC = "gc.alloc.rate.norm";

    private MicroBenchmarks() {}

    /**
     * Runs the matching benchmarks.
     *
     * @param patterns regular expressions matched against {@code Class.method}; empty to run all benchmarks
     * @param out output file for JMH's JSON results
     */
    public static Report run(List<String> patterns, boolean quick, Path out) throws RunnerException, IOException {
        Map<String, String> machine = MachineInfo.describe(
                Files.createDirectories(out.toAbsolutePath().getParent()));
        return report(measure(patterns, quick, out))
                .metadata(machine)
                .metadata("rounds", "the iterations of all forks; JMH's means and errors are in " + out);
    }

    private static Collection<RunResult> measure(List<String> patterns, boolean quick, Path out)
            throws RunnerException {
        ChainedOptionsBuilder options = new OptionsBuilder()
                .addProfiler(GCProfiler.class)
                .jvmArgs(JavaCommand.inheritableFlags().toArray(String[]::new))
                .shouldFailOnError(true)
                .resultFormat(ResultFormatType.JSON)
                .result(out.toString());
        patterns.forEach(options::include);
        if (patterns.isEmpty()) {
            options.include("io\\.grape\\.benchmarks\\.micro\\..*");
        }
        if (quick) {
            TimeValue iterationTime = TimeValue.milliseconds(250);
            options.forks(1)
                    .warmupIterations(3)
                    .warmupTime(iterationTime)
                    .measurementIterations(3)
                    .measurementTime(iterationTime);
        }
        return new Runner(options.build()).run();
    }

    /** Builds a report with one column per score unit and a final column for bytes allocated per operation. */
    private static Report report(Collection<RunResult> results) {
        List<Column> columns = Stream.concat(
                        results.stream()
                                .map(result -> columnOf(result.getPrimaryResult()))
                                .distinct(),
                        Stream.of(Column.lowerIsBetter("B/op", 3)))
                .toList();
        Report report = new Report("JMH microbenchmarks", columns);
        for (RunResult result : results) {
            report.addRounds(
                    name(result),
                    result.getAggregatedResult().getIterationResults().stream()
                            .map(iteration -> values(iteration, columns))
                            .toList());
        }
        return report;
    }

    private static Column columnOf(Result<?> score) {
        String unit = score.getScoreUnit();
        return unit.startsWith("ops/") ? Column.higherIsBetter(unit, 2) : Column.lowerIsBetter(unit, 2);
    }

    private static double[] values(IterationResult iteration, List<Column> columns) {
        double[] values = new double[columns.size()];
        Arrays.fill(values, Double.NaN);
        Result<?> score = iteration.getPrimaryResult();
        values[columns.indexOf(columnOf(score))] = score.getScore();
        Result<?> allocated = iteration.getSecondaryResults().get(ALLOCATION_METRIC);
        if (allocated != null) {
            values[values.length - 1] = allocated.getScore();
        }
        return values;
    }

    private static String name(RunResult result) {
        StringBuilder name = new StringBuilder(
                result.getParams().getBenchmark().replace(MicroBenchmarks.class.getPackageName() + ".", ""));
        for (String key : result.getParams().getParamsKeys()) {
            name.append(' ').append(key).append('=').append(result.getParams().getParam(key));
        }
        return name.toString();
    }
}
