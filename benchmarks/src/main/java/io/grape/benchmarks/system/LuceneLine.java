package io.grape.benchmarks.system;

import java.util.Optional;

/**
 * One result, which the Lucene process reports as a line of text.
 *
 * @param what name of the measured operation
 * @param perSecond points or searches per second
 * @param p50 median latency
 * @param p99 99th percentile latency
 * @param p999 99.9th percentile latency
 * @param failed number of failed searches
 * @param extra recall for a search result, or segment count for an ingest result
 */
record LuceneLine(String what, double perSecond, double p50, double p99, double p999, long failed, double extra) {
    private static final String MARK = "LUCENE";
    private static final int FIELDS = 8;

    String print() {
        return String.join(
                "|",
                MARK,
                what,
                Double.toString(perSecond),
                Double.toString(p50),
                Double.toString(p99),
                Double.toString(p999),
                Long.toString(failed),
                Double.toString(extra));
    }

    static Optional<LuceneLine> parse(String line) {
        String[] fields = line.split("\\|", -1);
        if (fields.length != FIELDS || !fields[0].equals(MARK)) {
            return Optional.empty();
        }
        return Optional.of(new LuceneLine(
                fields[1],
                Double.parseDouble(fields[2]),
                Double.parseDouble(fields[3]),
                Double.parseDouble(fields[4]),
                Double.parseDouble(fields[5]),
                Long.parseLong(fields[6]),
                Double.parseDouble(fields[7])));
    }
}
