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
 * How far an ingestion is, as it stands on disk: everything before is committed, and of what comes after, each write has its sequence,
 * so that one that was on its way is known again by the cluster.
 *
 * <p>Batches are numbered from 0 in the order of the file; a batch comes to at most one write for each lane.
 *
 * @param fingerprint of the plan
 * @param identity    under which batches are written
 * @param batches     every batch below this number is committed
 * @param reached     what those batches cover
 * @param done        rows behind {@code reached} that an earlier identity has committed
 */
record IngestCheckpoint(String fingerprint, Identity identity, long batches, Boundary reached, Done done) {
    private static final List<String> NUMBERS = List.of(
            "clientId", "lanes", "firstBatch", "batches", "rows", "points", "rejected", "rejectsLength", "doneFrom");

    /**
     * Who writes, and how its writes are numbered.
     *
     * @param clientId   unique for ever
     * @param lanes      of {@link IngestLanes}; 0 while nothing was written
     * @param owners     digest of the lanes
     * @param firstBatch first batch of this identity
     */
    record Identity(long clientId, int lanes, String owners, long firstBatch) {}

    /**
     * Where the file stood when a batch was cut.
     *
     * @param rows          read
     * @param points        in all batches so far
     * @param rejected      rows that were not usable
     * @param rejectsLength bytes of the rejects file that tell of them
     */
    record Boundary(long rows, long points, long rejected, long rejectsLength) {
        static final Boundary NONE = new Boundary(0, 0, 0, 0);
    }

    /**
     * Rows that need not be written again.
     *
     * @param from row of the first bit
     * @param rows whether each from there on is committed; never changed
     */
    record Done(long from, BitSet rows) {
        static final Done NONE = new Done(0, new BitSet(0));

        boolean has(long row) {
            return row >= from && row - from < rows.length() && rows.get((int) (row - from));
        }

        /** Returns those that are not before a row. */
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

    /** Returns the sequence of a batch's part in a lane. */
    long sequenceOf(long batch, int lane) {
        return (batch - identity.firstBatch()) * identity.lanes() + lane + 1;
    }

    /** Returns the same progress under a new identity, which has written nothing. */
    IngestCheckpoint anew(long newClientId) {
        return new IngestCheckpoint(
                fingerprint, new Identity(newClientId, 0, "", batches), batches, reached, done.since(reached.rows()));
    }

    /** Returns the same for these lanes; its identity has written nothing, or by the same ones. */
    IngestCheckpoint in(IngestLanes lanes) {
        return new IngestCheckpoint(
                fingerprint,
                new Identity(identity.clientId(), lanes.count(), lanes.digest(), identity.firstBatch()),
                batches,
                reached,
                done);
    }

    /** Returns whether its identity may go on by these lanes. */
    boolean fits(IngestLanes lanes) {
        return identity.lanes() == 0 || identity.owners().equals(lanes.digest());
    }

    /** Returns the same after one more batch. */
    IngestCheckpoint after(Boundary end) {
        return new IngestCheckpoint(fingerprint, identity, batches + 1, end, done);
    }

    /** Writes it in place of what is there, durably. */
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
     * Reads what {@link #save} wrote.
     *
     * @throws GrapeException DATA_CORRUPT if it is anything else
     */
    static IngestCheckpoint load(Path file) throws IOException {
        try (JsonParser tokens = new JsonFactory().createParser(ObjectReadContext.empty(), Files.readAllBytes(file))) {
            return parse(tokens, file);
        } catch (JacksonException malformed) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT, file + ": not a checkpoint: " + malformed.getOriginalMessage(), malformed);
        } catch (IllegalArgumentException malformed) {
            throw new GrapeException(ErrorCode.DATA_CORRUPT, file + ": not a checkpoint: " + malformed, malformed);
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
            throw new GrapeException(ErrorCode.DATA_CORRUPT, file + ": not a checkpoint: a field is absent or wrong");
        }
        return new IngestCheckpoint(
                fingerprint,
                new Identity(numbers[0], (int) numbers[1], owners, numbers[2]),
                numbers[3],
                new Boundary(numbers[4], numbers[5], numbers[6], numbers[7]),
                new Done(numbers[8], BitSet.valueOf(done)));
    }
}
