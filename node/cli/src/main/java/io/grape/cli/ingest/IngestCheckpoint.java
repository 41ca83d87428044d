package io.grape.cli.ingest;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.file.DurableFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonEncoding;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Durable progress of an import. All batches before the checkpoint are committed. Later writes have deterministic
 * sequence numbers, so the cluster can deduplicate them when they are resent.
 *
 * <p>Batches are numbered from 0 in file order, and each produces at most one write per lane.
 *
 * @param fingerprint fingerprint of the {@link IngestPlan}
 * @param identity client id and sequence numbering used for writes
 * @param batches number of leading batches that are fully committed
 * @param reached file position after those batches
 * @param done rows beyond that position that were committed under an earlier client id
 */
record IngestCheckpoint(String fingerprint, Identity identity, long batches, Boundary reached, Done done) {
    private static final List<String> NUMBERS = List.of(
            "clientId", "lanes", "firstBatch", "batches", "rows", "points", "rejected", "rejectsLength", "doneFrom");

    /**
     * A client id and the parameters that determine its sequence numbers.
     *
     * @param clientId unique client id; never reused
     * @param lanes number of {@link IngestLanes lanes}, or 0 before the first write
     * @param owners digest of the shard assignment that defines the lanes
     * @param firstBatch first batch written with this client id
     */
    record Identity(long clientId, int lanes, String owners, long firstBatch) {}

    /**
     * Cumulative counts at the end of a batch.
     *
     * @param rows rows read
     * @param points points in all batches so far
     * @param rejected rows rejected
     * @param rejectsLength length of the rejects file in bytes
     */
    record Boundary(long rows, long points, long rejected, long rejectsLength) {
        static final Boundary NONE = new Boundary(0, 0, 0, 0);
    }

    /**
     * Rows that are already committed and must be skipped.
     *
     * @param from row number of bit 0
     * @param rows one bit per row, set if the row is committed; never modified
     */
    record Done(long from, BitSet rows) {
        static final Done NONE = new Done(0, new BitSet(0));

        boolean has(long row) {
            return row >= from && row - from < rows.length() && rows.get((int) (row - from));
        }

        /** Returns the subset at or after the given row. */
        Done since(long row) {
            int skipped = Math.clamp(row - from, 0, Integer.MAX_VALUE);
            return new Done(row, skipped >= rows.length() ? new BitSet(0) : rows.get(skipped, rows.length()));
        }
    }

    static IngestCheckpoint begin(String fingerprint, long clientId) {
        return new IngestCheckpoint(fingerprint, new Identity(clientId, 0, "", 0), 0, Boundary.NONE, Done.NONE);
    }

    long clientId() {
        return identity.clientId();
    }

    long rows() {
        return reached.rows();
    }

    long points() {
        return reached.points();
    }

    /** Returns the sequence number of a batch's write in the given lane. */
    long sequenceOf(long batch, int lane) {
        return (batch - identity.firstBatch()) * identity.lanes() + lane + 1;
    }

    /** Returns a copy with the same progress and an unused client id. */
    IngestCheckpoint anew(long newClientId) {
        return new IngestCheckpoint(
                fingerprint, new Identity(newClientId, 0, "", batches), batches, reached, done.since(reached.rows()));
    }

    /** Returns a copy bound to the given lanes, which must be {@linkplain #fits compatible}. */
    IngestCheckpoint in(IngestLanes lanes) {
        return new IngestCheckpoint(
                fingerprint,
                new Identity(identity.clientId(), lanes.count(), lanes.digest(), identity.firstBatch()),
                batches,
                reached,
                done);
    }

    /** Returns whether the client id is unused, or was used with the same lanes. */
    boolean fits(IngestLanes lanes) {
        return identity.lanes() == 0 || identity.owners().equals(lanes.digest());
    }

    /** Returns a copy advanced by one batch. */
    IngestCheckpoint after(Boundary end) {
        return new IngestCheckpoint(fingerprint, identity, batches + 1, end, done);
    }

    /** Atomically and durably replaces the checkpoint file. */
    void save(Path file) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json =
                new JsonFactory().createGenerator(ObjectWriteContext.empty(), bytes, JsonEncoding.UTF8)) {
            json.writeStartObject();
            json.writeStringProperty("fingerprint", fingerprint);
            json.writeNumberProperty("clientId", identity.clientId());
            json.writeNumberProperty("lanes", identity.lanes());
            json.writeStringProperty("owners", identity.owners());
            json.writeNumberProperty("firstBatch", identity.firstBatch());
            json.writeNumberProperty("batches", batches);
            json.writeNumberProperty("rows", reached.rows());
            json.writeNumberProperty("points", reached.points());
            json.writeNumberProperty("rejected", reached.rejected());
            json.writeNumberProperty("rejectsLength", reached.rejectsLength());
            json.writeNumberProperty("doneFrom", done.from());
            json.writeStringProperty(
                    "done", Base64.getEncoder().encodeToString(done.rows().toByteArray()));
            json.writeEndObject();
        }
        Path directory = file.toAbsolutePath().getParent();
        DurableFile.replace(
                directory == null ? Path.of("/") : directory,
                String.valueOf(file.getFileName()),
                ByteBuffer.wrap(bytes.toByteArray()));
    }

    /**
     * Reads a checkpoint written by {@link #save}.
     *
     * @throws GrapeException with {@code DATA_CORRUPT} if the file is malformed
     */
    static IngestCheckpoint load(Path file) throws IOException {
        try (JsonParser tokens = new JsonFactory().createParser(ObjectReadContext.empty(), Files.readAllBytes(file))) {
            return parse(tokens, file);
        } catch (JacksonException malformed) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT, file + ": invalid import state file: " + malformed.getOriginalMessage(), malformed);
        } catch (IllegalArgumentException malformed) {
            throw new GrapeException(ErrorCode.DATA_CORRUPT, file + ": invalid import state file: " + malformed, malformed);
        }
    }

    private static IngestCheckpoint parse(JsonParser tokens, Path file) {
        String fingerprint = "";
        String owners = "";
        byte[] done = {};
        long[] numbers = new long[NUMBERS.size()];
        int found = 0;
        tokens.nextToken();
        while (tokens.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = tokens.currentName();
            tokens.nextToken();
            switch (name) {
                case "fingerprint" -> fingerprint = tokens.getString();
                case "owners" -> owners = tokens.getString();
                case "done" -> done = Base64.getDecoder().decode(tokens.getString());
                default -> {
                    if (NUMBERS.contains(name)) {
                        numbers[NUMBERS.indexOf(name)] = tokens.getLongValue();
                        found++;
                    }
                }
            }
        }
        boolean isWhole = found == numbers.length && !fingerprint.isEmpty();
        if (!isWhole || numbers[3] < numbers[2] || numbers[1] < 0 || numbers[1] > IngestLanes.MOST) {
            throw new GrapeException(ErrorCode.DATA_CORRUPT, file + ": invalid import state file: a field is missing or out of range; use --restart to start over");
        }
        return new IngestCheckpoint(
                fingerprint,
                new Identity(numbers[0], (int) numbers[1], owners, numbers[2]),
                numbers[3],
                new Boundary(numbers[4], numbers[5], numbers[6], numbers[7]),
                new Done(numbers[8], BitSet.valueOf(done)));
    }
}
