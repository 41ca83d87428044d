package io.grape.benchmarks.replication;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * The result of one trial, which the client process reports as a line of text.
 *
 * @param entryBytes entry size in bytes
 * @param level offered load
 * @param perSecond committed entries per second
 * @param failed number of entries that were not acknowledged
 * @param cpuUsage CPU usage during the trial
 * @param latencyNs latencies of the committed entries
 */
record TrialResult(
        int entryBytes, LoadLevel level, double perSecond, long failed, CpuUsage cpuUsage, Histogram latencyNs) {
    private static final String PREFIX = "CELL";
    private static final int FIELD_COUNT = 9;

    /**
     * CPU usage during a trial.
     *
     * @param stealPercent steal time as a percentage of all CPU time
     * @param cpuSeconds CPU time of the members and the client
     */
    record CpuUsage(double stealPercent, double cpuSeconds) {}

    /**
     * Returns the CPU time of the members and the client per committed entry, in microseconds, or NaN if none
     * committed.
     */
    double cpuMicrosPerEntry() {
        long entries = latencyNs.getTotalCount();
        return entries == 0 ? Double.NaN : cpuUsage.cpuSeconds() * 1e6 / entries;
    }

    String format() {
        ByteBuffer bytes = ByteBuffer.allocate(latencyNs.getNeededByteBufferCapacity());
        int length = latencyNs.encodeIntoCompressedByteBuffer(bytes);
        byte[] compressed = new byte[length];
        bytes.flip();
        bytes.get(compressed);
        return String.join(
                " ",
                PREFIX,
                Integer.toString(entryBytes),
                level.kind().name(),
                Integer.toString(level.amount()),
                Double.toString(perSecond),
                Long.toString(failed),
                Double.toString(cpuUsage.stealPercent()),
                Double.toString(cpuUsage.cpuSeconds()),
                Base64.getEncoder().encodeToString(compressed));
    }

    static Optional<TrialResult> parse(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length != FIELD_COUNT || !fields[0].equals(PREFIX)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new TrialResult(
                    Integer.parseInt(fields[1]),
                    new LoadLevel(LoadLevel.Kind.valueOf(fields[2]), Integer.parseInt(fields[3])),
                    Double.parseDouble(fields[4]),
                    Long.parseLong(fields[5]),
                    new CpuUsage(Double.parseDouble(fields[6]), Double.parseDouble(fields[7])),
                    Histogram.decodeFromCompressedByteBuffer(
                            ByteBuffer.wrap(Base64.getDecoder().decode(fields[8])), 0)));
        } catch (DataFormatException ex) {
            throw new IllegalArgumentException("malformed trial result from the client process: " + line, ex);
        }
    }
}
