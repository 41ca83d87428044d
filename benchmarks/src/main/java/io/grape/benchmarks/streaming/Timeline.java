package io.grape.benchmarks.streaming;

import io.grape.benchmarks.report.LineChart;
import io.grape.benchmarks.report.LineChart.Axis;
import io.grape.benchmarks.report.Report;
import java.util.List;

/** The charts of a workload over time, with one line for each system. Not thread-safe. */
final class Timeline {
    private final LineChart median;
    private final LineChart tail;
    private final LineChart recall;
    private final LineChart cpu;
    private final LineChart disk;

    Timeline(Report report) {
        Axis time = Axis.linear("seconds since the first request");
        median = report.chart("Median search latency", time, Axis.logarithmic("ms"));
        tail = report.chart("Search latency, p99", time, Axis.logarithmic("ms"));
        recall = report.chart("Recall", time, Axis.linear("recall@10"));
        cpu = report.chart("Server CPU", time, Axis.linear("cores"));
        disk = report.chart("Disk use", time, Axis.linear("MiB"));
    }

    /** Adds a point at the end of each interval between two samples. */
    void add(String system, List<Sample> samples, Searches searches) {
        for (int i = 1; i < samples.size(); i++) {
            Sample start = samples.get(i - 1);
            Sample end = samples.get(i);
            Searches interval = searches.dueBetween(start.timeNs(), end.timeNs());
            double seconds = end.secondsSince(samples.getFirst());
            median.add(system, seconds, interval.percentileMs(50));
            tail.add(system, seconds, interval.percentileMs(99));
            recall.add(system, seconds, interval.recall());
            cpu.add(system, seconds, end.coresSince(start));
            disk.add(system, seconds, end.diskMib());
        }
    }
}
