package io.grape.ingest;

import io.grape.client.collection.Position;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.json.Input;
import io.grape.model.json.Trees;
import io.grape.platform.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * Durable progress of an import. All batches before the checkpoint are committed. Later writes have deterministic
 * sequence numbers, so the cluster can deduplicate them when they are resent.
 *
 * <p>Batches are numbered from 0 in file order, and each produces at most one write per lane.
 *
 * @param fingerprint fingerprint of the {@link IngestPlan}
 * @param replaced points of the committed batches and rows that replaced another
 * @param identity client id and sequence numbering used for writes
 * @param batches number of leading batches that are fully committed
 * @param position file position after those batches
 * @param committedRows rows beyond that position that were committed under an earlier client id
 */
record IngestCheckpoint(
        String fingerprint,
        long replaced,
        Identity identity,
        long batches,
        Boundary position,
        CommittedRows committedRows) {
    /**
     * A client id and the parameters that determine its sequence numbers.
     *
     * @param clientId unique client id; never reused
     * @param lanes number of {@link IngestLanes lanes}, or 0 before the first write
     * @param ownershipDigest digest of the shard assignment that defines the lanes
     * @param firstBatch first batch written with this client id
     * @param since positions that precede every write with this client id; empty if they are not known
     */
    record Identity(long clientId, int lanes, String ownershipDigest, long firstBatch, List<Position> since) {}

    /**
     * Cumulative counts at the end of a batch.
     *
     * @param rows rows read
     * @param points points in all batches so far
     * @param rejected rows rejected
     * @param rejectsLength length of the rejects file in bytes
     * @param cursor where a source other than a file continues; empty at its start
     */
    record Boundary(long rows, long points, long rejected, long rejectsLength, String cursor) {
        static final Boundary NONE = new Boundary(0, 0, 0, 0, "");
    }

    /**
     * Rows that are already committed and must be skipped.
     *
     * @param firstRow row number of bit 0
     * @param rows one bit per row, set if the row is committed; never modified
     */
    record CommittedRows(long firstRow, BitSet rows) {
        static final CommittedRows NONE = new CommittedRows(0, new BitSet(0));

        boolean contains(long row) {
            return row >= firstRow && row - firstRow < rows.length() && rows.get((int) (row - firstRow));
        }

        /** Returns the subset at or after the given row. */
        CommittedRows startingAt(long row) {
            int skipped = Math.clamp(row - firstRow, 0, Integer.MAX_VALUE);
            return new CommittedRows(row, skipped >= rows.length() ? new BitSet(0) : rows.get(skipped, rows.length()));
        }
    }

    static IngestCheckpoint initial(String fingerprint, long clientId) {
        return new IngestCheckpoint(
                fingerprint, 0, new Identity(clientId, 0, "", 0, List.of()), 0, Boundary.NONE, CommittedRows.NONE);
    }

    long clientId() {
        return identity.clientId();
    }

    long rows() {
        return position.rows();
    }

    long points() {
        return position.points();
    }

    /** Returns the sequence number of a batch's write in the given lane. */
    long sequenceOf(long batch, int lane) {
        return (batch - identity.firstBatch()) * identity.lanes() + lane + 1;
    }

    /** Returns a copy with the same progress and an unused client id. */
    IngestCheckpoint withNewClientId(long newClientId) {
        return withNewClientId(newClientId, committedRows.startingAt(position.rows()));
    }

    /** Returns a copy under which every later row is written again, because the rows may have changed. */
    IngestCheckpoint withoutDeduplication(long newClientId) {
        return withNewClientId(newClientId, CommittedRows.NONE);
    }

    private IngestCheckpoint withNewClientId(long newClientId, CommittedRows skipped) {
        Identity unused = new Identity(newClientId, 0, "", batches, List.of());
        return new IngestCheckpoint(fingerprint, replaced, unused, batches, position, skipped);
    }

    /** Returns a copy bound to the given lanes, which must be {@linkplain #isCompatibleWith compatible}. */
    IngestCheckpoint withLanes(IngestLanes lanes) {
        return withLanes(lanes, identity.since());
    }

    /** Like {@link #withLanes(IngestLanes)}, for a client id that has not written before the given positions. */
    IngestCheckpoint withLanes(IngestLanes lanes, List<Position> since) {
        return new IngestCheckpoint(
                fingerprint,
                replaced,
                new Identity(identity.clientId(), lanes.count(), lanes.digest(), identity.firstBatch(), since),
                batches,
                position,
                committedRows);
    }

    /** Returns whether rows after this checkpoint may have been written, without being among its committed rows. */
    boolean hasUncertainRows() {
        return identity.lanes() > 0;
    }

    /** Returns whether no row has been written, or may have been. */
    boolean isEmpty() {
        return rows() == 0 && !hasUncertainRows() && committedRows.equals(CommittedRows.NONE);
    }

    /** Returns whether the client id is unused, or was used with the same lanes. */
    boolean isCompatibleWith(IngestLanes lanes) {
        return identity.lanes() == 0 || identity.ownershipDigest().equals(lanes.digest());
    }

    /** Returns a copy advanced by one batch. */
    IngestCheckpoint advance(Boundary end, long batchReplaced) {
        return new IngestCheckpoint(fingerprint, replaced + batchReplaced, identity, batches + 1, end, committedRows);
    }

    /** Atomically and durably replaces the checkpoint file. */
    void save(Path file) throws IOException {
        ObjectNode json = Trees.object()
                .put("fingerprint", fingerprint)
                .put("replaced", replaced)
                .put("clientId", identity.clientId())
                .put("lanes", identity.lanes())
                .put("owners", identity.ownershipDigest())
                .put("firstBatch", identity.firstBatch())
                .put("batches", batches)
                .put("rows", position.rows())
                .put("points", position.points())
                .put("rejected", position.rejected())
                .put("rejectsLength", position.rejectsLength())
                .put("cursor", position.cursor())
                .put("doneFrom", committedRows.firstRow())
                .put(
                        "done",
                        Base64.getEncoder().encodeToString(committedRows.rows().toByteArray()));
        json.set(
                "since",
                Trees.array(
                        identity.since(),
                        at -> Trees.object().put("group", at.groupId()).put("index", at.index())));
        Path directory = file.toAbsolutePath().getParent();
        DurableFile.replace(
                directory == null ? Path.of("/") : directory,
                String.valueOf(file.getFileName()),
                StandardCharsets.UTF_8.encode(Trees.toJson(json)));
    }

    /**
     * Reads a checkpoint written by {@link #save}.
     *
     * @throws GrapeException with {@code DATA_CORRUPT} if the file is malformed
     */
    static IngestCheckpoint load(Path file) throws IOException {
        try {
            return decode(Input.of(Trees.fromJson(Files.readAllBytes(file))));
        } catch (ModelException | IllegalArgumentException malformed) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT,
                    file + ": invalid import state file: " + malformed.getMessage() + "; use --restart to start over",
                    malformed);
        }
    }

    private static IngestCheckpoint decode(Input in) {
        Identity identity = new Identity(
                in.get("clientId").integer(),
                in.get("lanes").count(),
                in.get("owners").string(),
                in.get("firstBatch").integer(),
                in.get("since")
                        .optionalList(at -> new Position(
                                at.get("group").count(), at.get("index").integer())));
        Boundary position = new Boundary(
                in.get("rows").integer(),
                in.get("points").integer(),
                in.get("rejected").integer(),
                in.get("rejectsLength").integer(),
                in.get("cursor").or("", Input::string));
        long batches = in.get("batches").integer();
        in.get("lanes").require(identity.lanes() <= IngestLanes.MAX_LANES, "at most " + IngestLanes.MAX_LANES);
        in.get("batches").require(batches >= identity.firstBatch(), "at least " + identity.firstBatch());
        BitSet done = BitSet.valueOf(Base64.getDecoder().decode(in.get("done").string()));
        return new IngestCheckpoint(
                in.get("fingerprint").string(),
                in.get("replaced").integer(),
                identity,
                batches,
                position,
                new CommittedRows(in.get("doneFrom").integer(), done));
    }
}
