package io.grape.benchmarks.replication;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * One cell as the client process prints it.
 *
 * @param size      bytes of an entry
 * @param offer     how they were offered
 * @param perSecond committed entries a second
 * @param failed    entries that were not
 * @param conditions under which it was measured
 * @param latencyNs of the committed ones
 */
record CellLine(int size, Offer offer, double perSecond, long failed, Conditions conditions, Histogram latencyNs) {
    private static final String MARK = "CELL";
    private static final int FIELDS = 9;

    /**
     * What else explains the figures of a cell.
     *
     * @param stolenPercent of the processors' time meanwhile, which the host kept
     * @param cpuSeconds    CPU time of the members and the client
     */
    record Conditions(double stolenPercent, double cpuSeconds) {}

    /** Returns the processor time of members and client for each committed entry, in microseconds; NaN if there was none. */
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
            throw new IllegalArgumentException("a cell of the client cannot be read: " + line, damaged);
        }
    }
}
