package io.grape.benchmarks.replication;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * The result of one trial, which the client process reports as a line of text.
 *
 * @param size entry size in bytes
 * @param offer offered load
 * @param perSecond committed entries per second
 * @param failed number of entries that were not acknowledged
 * @param conditions CPU usage during the trial
 * @param latencyNs latencies of the committed entries
 */
record CellLine(int size, Offer offer, double perSecond, long failed, Conditions conditions, Histogram latencyNs) {
    private static final String MARK = "CELL";
    private static final int FIELDS = 9;

    /**
     * CPU usage during a trial.
     *
     * @param stolenPercent steal time as a percentage of all CPU time
     * @param cpuSeconds CPU time of the members and the client
     */
    record Conditions(double stolenPercent, double cpuSeconds) {}

    /**
     * Returns the CPU time of the members and the client per committed entry, in microseconds, or NaN if none
     * committed.
     */
    double processorMicros() {
        long entries = latencyNs.getTotalCount();
        return entries == 0 ? Double.NaN : conditions.cpuSeconds() * 1e6 / entries;
    }

    String print() {
        ByteBuffer bytes = ByteBuffer.allocate(latencyNs.getNeededByteBufferCapacity());
        int length = latencyNs.encodeIntoCompressedByteBuffer(bytes);
        byte[] packed = new byte[length];
        bytes.flip();
        bytes.get(packed);
        return String.join(
                " ",
                MARK,
                Integer.toString(size),
                offer.kind().name(),
                Integer.toString(offer.amount()),
                Double.toString(perSecond),
                Long.toString(failed),
                Double.toString(conditions.stolenPercent()),
                Double.toString(conditions.cpuSeconds()),
                Base64.getEncoder().encodeToString(packed));
    }

    static Optional<CellLine> parse(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length != FIELDS || !fields[0].equals(MARK)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new CellLine(
                    Integer.parseInt(fields[1]),
                    new Offer(Offer.Kind.valueOf(fields[2]), Integer.parseInt(fields[3])),
                    Double.parseDouble(fields[4]),
                    Long.parseLong(fields[5]),
                    new Conditions(
                            Double.parseDouble(fields[6]),
                            Double.parseDouble(fields[7])),
                    Histogram.decodeFromCompressedByteBuffer(
                            ByteBuffer.wrap(Base64.getDecoder().decode(fields[8])), 0)));
        } catch (DataFormatException damaged) {
            throw new IllegalArgumentException("malformed trial result from the client process: " + line, damaged);
        }
    }
}
