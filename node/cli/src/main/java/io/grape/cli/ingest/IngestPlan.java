package io.grape.cli.ingest;

import io.grape.cli.ingest.format.InputFormat;
import io.grape.cli.ingest.format.ReadOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * The inputs that determine how a file is parsed and batched. Equal plans produce identical batches.
 *
 * @param file input file
 * @param format file format
 * @param options parsing options
 * @param collection destination collection name
 * @param maxBatchPoints maximum points per write
 * @param maxBatchBytes maximum size of a write in bytes, unless it has only one point
 * @param maxPayloadBytes maximum payload size in bytes
 */
public record IngestPlan(
        Path file,
        InputFormat format,
        ReadOptions options,
        String collection,
        int maxBatchPoints,
        int maxBatchBytes,
        int maxPayloadBytes) {
    private static final int SAMPLE_BYTES = 1 << 20;

    /**
     * Returns a digest of the plan, the file size and the file's first and last MiB. A run can resume only if the
     * digest is unchanged.
     *
     * @param collectionId current collection id, included to detect a collection that was dropped and recreated
     * @throws IOException if the file cannot be read
     */
    public String fingerprint(int collectionId) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            String plan = format + "\n" + options + "\n" + collection + "\n" + collectionId + "\n" + maxBatchPoints
                    + "\n" + maxBatchBytes + "\n" + maxPayloadBytes + "\n" + channel.size() + "\n";
            digest.update(plan.getBytes(StandardCharsets.UTF_8));
            sample(channel, 0, digest);
            sample(channel, Math.max(0, channel.size() - SAMPLE_BYTES), digest);
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException ex) {
            throw new IllegalStateException("SHA-256 is not available", ex);
        }
    }

    private static void sample(FileChannel channel, long from, MessageDigest digest) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SAMPLE_BYTES);
        while (bytes.hasRemaining() && channel.read(bytes, from + bytes.position()) >= 0) {
            // Repeat after a short read.
        }
        digest.update(bytes.flip());
    }
}
