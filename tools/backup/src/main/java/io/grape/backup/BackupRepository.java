package io.grape.backup;

import io.grape.backup.BackupStatus.State;
import io.grape.client.Retries;
import io.grape.client.RowTransfer;
import io.grape.client.bulk.EncodedRow;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The backups in one directory or S3 prefix. A backup is usable only while both its start marker and its manifest
 * exist. Processes share a repository without locks; docs/design/durability.md#backup-format gives the format and explains why that is safe.
 *
 * <p>Thread-safe. Methods throw {@link GrapeException} with {@code IO_FAILURE} or {@code DATA_CORRUPT}.
 */
public final class BackupRepository implements AutoCloseable {
    /** The prefix of a location in S3. */
    public static final String S3_SCHEME = "s3://";

    static final int CONCURRENT_CHUNKS = 4;

    private static final String BACKUPS = "backups";
    private static final String CHUNKS = "chunks";
    private static final String MARKER = ".started";
    private static final String MANIFEST = ".manifest";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Matches the keys that a backup writes, including temporary files. Other objects are never touched. */
    private static final Pattern KEY = Pattern.compile(
            "(?:backups|chunks)/(\\d{8}T\\d{6}\\.\\d{3}Z-[0-9a-f]{8})\\.(?:started|manifest|\\d+)(?:\\.tmp)?");

    private final ObjectStore store;
    private final String location;

    /**
     * The ids of the backups, oldest first.
     *
     * @param complete backups that have a manifest
     * @param incomplete backups that are running or were interrupted
     */
    record Listing(List<String> complete, List<String> incomplete) {}

    /**
     * The outcome of {@link #prune}.
     *
     * @param deleted ids of the deleted backups
     * @param freedBytes size of the deleted chunks
     * @param blockedBy incomplete backups that may still be running; if there are any, no chunk was deleted
     */
    public record Pruned(List<String> deleted, long freedBytes, List<String> blockedBy) {}

    BackupRepository(ObjectStore store, String location) {
        this.store = store;
        this.location = location;
    }

    /** Opens the repository in a directory, which need not exist yet. */
    public static BackupRepository open(Path directory) {
        return new BackupRepository(new DirectoryStore(directory), directory.toString());
    }

    /**
     * Opens a repository, which need not exist yet.
     *
     * @param location a directory or {@code s3://BUCKET/PREFIX}
     * @param s3Endpoint URL of an S3-compatible server, or null for AWS
     */
    public static BackupRepository open(String location, @Nullable URI s3Endpoint) {
        if (location.startsWith(S3_SCHEME)) {
            return new BackupRepository(
                    new S3Store(location.substring(S3_SCHEME.length()), s3Endpoint, Retries.DEFAULT), location);
        }
        if (location.isEmpty() || location.matches("\\w+:/.*")) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "backup location '" + location + "' is not supported; use a directory or s3://BUCKET/PREFIX");
        }
        return new BackupRepository(new DirectoryStore(Path.of(location)), location);
    }

    /**
     * Lists the backups, oldest first, without reading their points.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the directory does not exist
     */
    public List<BackupStatus> list() {
        if (!location.startsWith(S3_SCHEME) && !Files.isDirectory(Path.of(location))) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    location + " is not a directory; check the path, and that its disk is mounted");
        }
        return inspect(listing().complete(), State.COMPLETE, _ -> {});
    }

    /**
     * Verifies the checksum of every point. Returns the outcomes and any incomplete backups, oldest first.
     *
     * @param id the backup to verify, or null for all complete ones
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if that selects no complete backup
     */
    public List<BackupStatus> verify(@Nullable String id) {
        Set<Manifest.Range> verified = new HashSet<>();
        return inspect(select(id), State.VERIFIED, manifest -> verifyPoints(manifest, verified));
    }

    private List<BackupStatus> inspect(List<String> ids, State stateIfIntact, Consumer<Manifest> check) {
        List<BackupStatus> statuses = new ArrayList<>();
        for (String id : ids) {
            try {
                Manifest manifest = manifest(id);
                check.accept(manifest);
                statuses.add(new BackupStatus(id, stateIfIntact, manifest.info(), ""));
            } catch (GrapeException failure) {
                if (failure.code() != ErrorCode.DATA_CORRUPT) {
                    throw failure;
                }
                statuses.add(new BackupStatus(id, State.CORRUPT, null, String.valueOf(failure.getMessage())));
            }
        }
        for (String id : listing().incomplete()) {
            statuses.add(new BackupStatus(id, State.INCOMPLETE, null, "running or interrupted; cannot be restored"));
        }
        statuses.sort(Comparator.comparing(BackupStatus::id));
        return statuses;
    }

    Listing listing() {
        Set<String> keys = store.list(BACKUPS).keySet();
        List<String> complete = new ArrayList<>();
        List<String> incomplete = new ArrayList<>();
        for (String key : new TreeSet<>(keys)) {
            Matcher name = KEY.matcher(key);
            if (!name.matches()) {
                continue;
            }
            if (key.endsWith(MANIFEST)) {
                complete.add(name.group(1));
            } else if (key.endsWith(MARKER) && !keys.contains(key(name.group(1), MANIFEST))) {
                incomplete.add(name.group(1));
            }
        }
        return new Listing(complete, incomplete);
    }

    /**
     * Returns the given id, or those of all complete backups if it is null.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if that selects no complete backup
     */
    List<String> select(@Nullable String id) {
        Listing listing = listing();
        List<String> ids = listing.complete().stream()
                .filter(other -> id == null || other.equals(id))
                .toList();
        if (ids.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    location + " has no complete backup" + (id == null ? "" : " with id '" + id + "'") + " ("
                            + listing.complete().size() + " complete, "
                            + listing.incomplete().size()
                            + " incomplete); check the location with 'grape backup list'");
        }
        return ids;
    }

    /**
     * Returns the latest complete backup.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if there is none, or several clusters have backups here
     */
    Manifest latest() {
        List<String> complete = select(null);
        Manifest latest = manifest(complete.getLast());
        Map<String, List<String>> clusters = byCluster(complete);
        if (latest.points() > 0 && !latest.clusterUid().equals(BackupInfo.UNKNOWN_CLUSTER)) {
            // Backups that record no UID are taken to be earlier ones of the same cluster.
            clusters.remove(BackupInfo.UNKNOWN_CLUSTER);
        }
        if (clusters.size() > 1) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    location + " has backups of " + clusters.size() + " clusters, of which the latest are "
                            + clusters.values().stream().map(List::getFirst).toList()
                            + "; compare them with 'grape backup list', and choose one with --id");
        }
        return latest;
    }

    /** Reads the manifest of a complete backup. A missing marker counts as corruption. */
    Manifest manifest(String id) {
        if (!hasMarker(id)) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT,
                    key(id, MARKER) + " is missing from " + location
                            + "; create it as an empty file, and run 'grape backup verify'");
        }
        return ManifestCodec.decode(id, get(key(id, MANIFEST)));
    }

    /**
     * Reads and verifies every point of a backup.
     *
     * @param verified ranges to skip, to which those of this backup are added if they are all intact
     */
    private void verifyPoints(Manifest manifest, Set<Manifest.Range> verified) {
        try (RangeTasks tasks = new RangeTasks(CONCURRENT_CHUNKS, _ -> {})) {
            manifest.ranges()
                    .filter(range -> !verified.contains(range))
                    .forEach(range -> tasks.submit(() -> {
                        Rows.verify(read(range));
                        return range;
                    }));
            verified.addAll(tasks.finish());
        }
    }

    /**
     * Deletes all but the latest complete backups of each cluster, incomplete ones that a complete one has superseded, and
     * unused chunks. Deletes nothing if a chunk of a backup to keep is missing or, in a directory, corrupt.
     *
     * @param keep number of complete backups to keep, normally at least 1
     * @param allIncomplete whether to delete every incomplete backup, so that one that is running fails
     * @param clusterUid the only cluster whose complete backups are deleted, in which case {@code keep} may be 0; or null
     */
    public Pruned prune(int keep, boolean allIncomplete, @Nullable String clusterUid) {
        Checks.range("number of backups to keep", keep, clusterUid == null ? 1 : 0, Integer.MAX_VALUE);
        Listing listing = listing();
        List<String> complete = listing.complete();
        List<String> expired = expired(complete, keep, clusterUid);
        Map<String, Long> chunks = store.list(CHUNKS);
        if (listing.incomplete().isEmpty()) {
            // Rejects a location that is mistyped, or whose manifests have not been copied yet.
            select(null);
        }
        Set<String> used = new HashSet<>();
        for (String id :
                complete.stream().filter(Predicate.not(expired::contains)).toList()) {
            Manifest kept = manifest(id);
            requireChunks(kept, chunk -> used.contains(chunk.key()) || isIntact(chunk, chunks));
            kept.chunks().forEach(chunk -> used.add(chunk.key()));
        }
        List<String> deleted = new ArrayList<>(expired);
        // A backup may have completed during the checks.
        listing().incomplete().stream()
                .filter(listing.incomplete()::contains)
                .filter(id -> allIncomplete || (!complete.isEmpty() && id.compareTo(complete.getLast()) < 0))
                .forEach(deleted::add);
        for (String id : deleted) {
            // In this order, an interruption leaves an incomplete backup rather than a corrupt one.
            store.delete(key(id, MANIFEST));
            store.delete(key(id, MARKER));
        }
        Set<String> unused = new HashSet<>(store.list(BACKUPS).keySet());
        unused.addAll(chunks.keySet());

        // A backup that starts after this listing uses only new keys and the chunks of the backups listed here.
        Listing remaining = listing();
        if (!remaining.incomplete().isEmpty()) {
            return new Pruned(deleted, 0, remaining.incomplete());
        }
        for (String id : remaining.complete()) {
            used.addAll(List.of(key(id, MARKER), key(id, MANIFEST)));
            if (!complete.contains(id)) {
                manifest(id).chunks().forEach(chunk -> used.add(chunk.key()));
            }
        }
        unused.removeIf(key -> used.contains(key) || !KEY.matcher(key).matches());
        unused.forEach(store::delete);
        return new Pruned(
                deleted,
                unused.stream().mapToLong(key -> chunks.getOrDefault(key, 0L)).sum(),
                List.of());
    }

    private List<String> expired(List<String> complete, int keep, @Nullable String clusterUid) {
        Map<String, List<String>> clusters = byCluster(complete);
        if (clusterUid != null && !clusters.containsKey(clusterUid)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    location + " has no backup of cluster '" + clusterUid + "'; use one of " + clusters.keySet());
        }
        return clusters.entrySet().stream()
                .filter(cluster -> clusterUid == null || cluster.getKey().equals(clusterUid))
                .flatMap(cluster -> cluster.getValue().stream().skip(keep))
                .sorted()
                .toList();
    }

    /** Groups backups by cluster, newest first. One whose manifest is corrupt expires with the backups that follow it. */
    private Map<String, List<String>> byCluster(List<String> complete) {
        Map<String, List<String>> clusters = new LinkedHashMap<>();
        String clusterUid = BackupInfo.UNKNOWN_CLUSTER;
        for (String id : complete.reversed()) {
            try {
                clusterUid = ManifestCodec.decode(id, get(key(id, MANIFEST))).clusterUid();
            } catch (GrapeException failure) {
                if (failure.code() != ErrorCode.DATA_CORRUPT) {
                    throw failure;
                }
            }
            clusters.computeIfAbsent(clusterUid, _ -> new ArrayList<>()).add(id);
        }
        return clusters;
    }

    /** Marks the start of a backup and returns its id, which sorts last even if the clock has been set back. */
    String begin(Instant now) {
        Listing listing = listing();
        Instant time = Stream.concat(listing.complete().stream(), listing.incomplete().stream())
                .map(id -> TIME.parse(id.substring(0, id.indexOf('-')), Instant::from)
                        .plusMillis(1))
                .reduce(now, (a, b) -> a.isAfter(b) ? a : b);
        String id = TIME.format(time) + "-%08x".formatted(new SecureRandom().nextInt());
        // Earlier releases left these open. The location itself may hold the files of others.
        store.restrict(BACKUPS);
        store.restrict(CHUNKS);
        store.put(key(id, MARKER), (now + "\n").getBytes(StandardCharsets.UTF_8));
        return id;
    }

    void commit(Manifest manifest) {
        requireNotPruned(manifest.id());
        Map<String, Long> sizes = chunkSizes();
        requireChunks(manifest, chunk -> isStored(chunk, sizes));
        store.put(key(manifest.id(), MANIFEST), ManifestCodec.encode(manifest));
        requireNotPruned(manifest.id());
    }

    /** Returns the chunks that a new backup may use. */
    Map<String, Long> chunkSizes() {
        return store.listReadable(CHUNKS);
    }

    Manifest.Chunk write(String id, long number, List<EncodedRow> rows) {
        Rows.verify(rows);
        byte[] bytes = EncodedRow.join(rows);
        Manifest.Chunk chunk =
                new Manifest.Chunk(CHUNKS + "/" + id + "." + number, bytes.length, ManifestCodec.checksum(bytes));
        store.put(chunk.key(), bytes);
        return chunk;
    }

    List<EncodedRow> read(Manifest.Range range) {
        List<EncodedRow> rows =
                range.chunks().stream().map(this::read).reduce(Rows::applyPatch).orElse(List.of());
        RowTransfer.Digest actual = RowTransfer.Digest.of(rows);
        if (!actual.equals(range.digest())) {
            throw corrupt("chunks "
                    + range.chunks().stream().map(chunk -> chunk.key()).toList() + " have "
                    + actual.rows() + " rows with checksum " + Long.toHexString(actual.sum())
                    + ", but the manifest expects " + range.digest().rows() + " with checksum "
                    + Long.toHexString(range.digest().sum()));
        }
        return rows;
    }

    List<EncodedRow> read(Manifest.Chunk chunk) {
        byte[] bytes = get(chunk.key());
        long checksum = ManifestCodec.checksum(bytes);
        if (bytes.length != chunk.bytes() || checksum != chunk.checksum()) {
            throw corrupt("%s has %d bytes with CRC32C %08x, but the manifest expects %d with %08x"
                    .formatted(chunk.key(), bytes.length, checksum, chunk.bytes(), chunk.checksum()));
        }
        return EncodedRow.split(ByteBuffer.wrap(bytes));
    }

    @Override
    public void close() {
        store.close();
    }

    static GrapeException corrupt(String problem) {
        return new GrapeException(
                ErrorCode.DATA_CORRUPT,
                problem + "; use another backup, or take a new one with 'grape backup create --full'");
    }

    private boolean hasMarker(String id) {
        return store.get(key(id, MARKER)) != null;
    }

    private void requireNotPruned(String id) {
        if (!hasMarker(id)) {
            store.delete(key(id, MANIFEST));
            throw new GrapeException(
                    ErrorCode.IO_FAILURE, "backup " + id + " was pruned while it was running; create it again");
        }
    }

    private static void requireChunks(Manifest manifest, Predicate<Manifest.Chunk> check) {
        manifest.chunks().filter(check.negate()).findAny().ifPresent(chunk -> {
            throw corrupt(chunk.key() + " of backup " + manifest.id() + " is missing or corrupt");
        });
    }

    /** Returns whether a backup can rely on a chunk. Reads it, unless the storage protects its content. */
    boolean isIntact(Manifest.Chunk chunk, Map<String, Long> sizes) {
        return isStored(chunk, sizes)
                && (store.protectsContent() || ManifestCodec.checksum(get(chunk.key())) == chunk.checksum());
    }

    private static boolean isStored(Manifest.Chunk chunk, Map<String, Long> sizes) {
        return sizes.getOrDefault(chunk.key(), -1L) == chunk.bytes();
    }

    private byte[] get(String key) {
        byte[] bytes = KEY.matcher(key).matches() ? store.get(key) : null;
        if (bytes == null) {
            throw corrupt(key + " is missing from " + location);
        }
        return bytes;
    }

    private static String key(String id, String suffix) {
        return BACKUPS + "/" + id + suffix;
    }
}
