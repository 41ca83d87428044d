package io.grape.benchmarks.system;

import java.util.Optional;

/**
 * One result, which the Lucene process reports as a line of text.
 *
 * @param operation name of the measured operation
 * @param perSecond points or searches per second
 * @param p50Ms median latency
 * @param p99Ms 99th percentile latency
 * @param p999Ms 99.9th percentile latency
 * @param failed number of failed searches
 * @param recallOrSegments recall for a search result, or segment count for an ingest result
 */
record LuceneResult(
        String operation,
        double perSecond,
        double p50Ms,
        double p99Ms,
        double p999Ms,
        long failed,
        double recallOrSegments) {
    private static final String PREFIX = "LUCENE";
    private static final int FIELD_COUNT = 8;

    String format() {
        return String.join(
                "|",
                PREFIX,
                operation,
                Double.toString(perSecond),
                Double.toString(p50Ms),
                Double.toString(p99Ms),
                Double.toString(p999Ms),
                Long.toString(failed),
                Double.toString(recallOrSegments));
    }

    static Optional<LuceneResult> parse(String line) {
        String[] fields = line.split("\\|", -1);
        if (fields.length != FIELD_COUNT || !fields[0].equals(PREFIX)) {
            return Optional.empty();
        }
        return Optional.of(new LuceneResult(
                fields[1],
                Double.parseDouble(fields[2]),
                Double.parseDouble(fields[3]),
                Double.parseDouble(fields[4]),
                Double.parseDouble(fields[5]),
                Long.parseLong(fields[6]),
                Double.parseDouble(fields[7])));
    }
}
