package io.grape.node;

import io.grape.cluster.recovery.ClusterRecovery;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.common.PrivateFiles;
import io.grape.durability.checkpoint.GroupDirectories;
import io.grape.durability.recovery.StoredCheckpoints;
import io.grape.node.config.NodeConfig;
import io.grape.platform.Checksums;
import io.grape.platform.file.Directories;
import io.grape.platform.file.DurableFile;
import io.grape.platform.file.IoErrors;
import io.grape.platform.file.LockFile;
import io.grape.raft.journal.JournalSet;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's data directory. Holds an exclusive lock on it and maintains its identity file.
 *
 * <pre>
 * node.lock       locked while a process uses the directory, together with node.lock.guard
 * node.identity   one key=value per line: format, node, disk, incarnation, shards, groups, members, rejoined, crc;
 *                 node.identity.copy is read if it is corrupt
 * node.endpoint   the endpoint at which the directory was last used; see EndpointRecord
 * cluster.yaml    on a node that joined, the configuration that it received
 * journal/        the Raft logs of all groups, in one journal per pipeline
 * checkpoints/    each group's checkpoints, from which log replay starts
 * collections/    each group's stores, rolled back to the checkpoint at startup
 * damaged-N/      the journals and identity that were set aside at start N; damaged.tmp/ until that is complete
 * </pre>
 *
 * <p>Members of a restored cluster also have a {@link io.grape.durability.recovery.ClusterIdentity} file.
 *
 * <p>The storage id (key {@code disk}) is generated randomly when the directory is created. Raft membership is bound
 * to it, so a wiped or replaced directory cannot pass for the original under the same node id. The incarnation
 * increases on every start, so that peers can distinguish the current process from earlier ones.
 */
public final class DataDirectory implements AutoCloseable {
    /** The directory format version that this release reads and writes. */
    public static final int FORMAT = 6;

    /** The subdirectory for collection snapshots. */
    public static final String SNAPSHOTS = "snapshots";

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
    private static final String LOCK_FILE = "node.lock";
    private static final String IDENTITY_FILE = "node.identity";
    private static final String IDENTITY_COPY = "node.identity.copy";
    static final String JOURNAL = "journal";
    private static final String PENDING_DAMAGED = "damaged.tmp";
    private static final String CRC_PREFIX = "crc=";

    private final Path path;
    private final LockFile lock;
    private final Identity identity;

    /**
     * The contents of the identity file.
     *
     * @param storageId the storage id, always positive
     * @param incarnation the start count, from 1
     * @param clusterParams the cluster's bootstrap parameters
     * @param hasRejoined whether the storage id has ever been replaced
     * @param isNew whether the storage id was generated at this start
     */
    private record Identity(
            long storageId, long incarnation, ClusterParams clusterParams, boolean hasRejoined, boolean isNew) {}

    /**
     * The parameters that are fixed at cluster bootstrap and stored with the data.
     *
     * @param shards number of shards
     * @param groups initial number of data groups
     * @param members number of initial members
     */
    public record ClusterParams(int shards, int groups, int members) {
        static ClusterParams of(NodeConfig config) {
            return new ClusterParams(
                    config.groups().shards(),
                    config.groupCount(),
                    config.initialMembers().size());
        }
    }

    private DataDirectory(Path path, LockFile lock, Identity identity) {
        this.path = path;
        this.lock = lock;
        this.identity = identity;
    }

    /** Returns whether a node has run in the directory, or one was recovered into it. */
    public static boolean isInitialized(Path path) {
        return Files.exists(path.resolve(IDENTITY_FILE)) || Files.exists(path.resolve("checkpoints"));
    }

    /** Returns whether a running node has locked the directory. Returns false if this process cannot write to it. */
    public static boolean isInUse(Path path) {
        // Locking would create a missing file.
        if (!Files.isWritable(path.resolve(LOCK_FILE)) || !Files.isWritable(path.resolve(LOCK_FILE + ".guard"))) {
            return false;
        }
        try (LockFile lock = LockFile.tryAcquire(path, LOCK_FILE)) {
            return lock == null;
        } catch (IOException ex) {
            throw cannotOpen(path, ex);
        }
    }

    /**
     * Creates or opens a data directory, locks it and increments its incarnation.
     *
     * @param clusterParams stored in a new directory, and checked against an existing one
     * @throws GrapeException with DATA_LOCKED, DATA_OWNED_BY_OTHER_NODE, DATA_FORMAT_UNSUPPORTED, DATA_CORRUPT or
     *     INVALID_CONFIGURATION
     */
    public static DataDirectory open(Path path, int nodeId, ClusterParams clusterParams) {
        return open(path, nodeId, clusterParams, false);
    }

    private static DataDirectory open(Path path, int nodeId, ClusterParams clusterParams, boolean isRejoining) {
        requireSupportedFormat(path);
        try {
            DurableFile.createDirectories(path);
            restrict(path);
            LockFile lock = LockFile.tryAcquire(path, LOCK_FILE);
            if (lock == null) {
                throw new GrapeException(
                        ErrorCode.DATA_LOCKED,
                        path + " is locked by another process: stop that process, or use a different data directory");
            }
            try {
                StoredCheckpoints.requireFinished(path);
                checkIdentityNotLost(path);
                checkStoresNotOrphaned(path);
                Identity identity = nextIdentity(path, nodeId, clusterParams, isRejoining);
                if (isJournalLost(path)) {
                    identity = setJournalAside(path, nodeId, identity);
                } else {
                    write(path, nodeId, identity);
                }
                return new DataDirectory(path, lock, identity);
            } catch (IOException | RuntimeException ex) {
                lock.close();
                throw ex;
            }
        } catch (IOException ex) {
            throw cannotOpen(path, ex);
        }
    }

    /** The root may be a volume that cannot be closed, and the directories of data may be links to other volumes. */
    private static void restrict(Path path) throws IOException {
        PrivateFiles.restrict(path, LOG::warn);
        try (DirectoryStream<Path> children =
                Files.newDirectoryStream(path, "{journal,checkpoints,collections,snapshots,damaged-*}")) {
            children.forEach(child -> PrivateFiles.restrict(child, LOG::warn));
        }
    }

    /** Initializes the directory of a member that has lost its previous one; see {@link #hasRejoined}. */
    static void createForRejoin(Path path, int nodeId, ClusterParams clusterParams) {
        open(path, nodeId, clusterParams, true).close();
    }

    /** Returns the initial number of data groups of an existing directory, without locking it. */
    static OptionalInt storedGroups(Path path) {
        Path file = identityFile(path);
        try {
            // A missing value is reported by open, together with the format version.
            Map<String, String> identity = Files.exists(file) ? readIdentity(file) : Map.of();
            return identity.containsKey("groups")
                    ? OptionalInt.of((int) parseLong(file, identity, "groups"))
                    : OptionalInt.empty();
        } catch (IOException ex) {
            throw cannotOpen(path, ex);
        }
    }

    /**
     * Rejects a directory of another format. Call it before anything else reads or writes the directory. A missing or
     * damaged identity file passes, and is reported by {@link #open}.
     *
     * @throws GrapeException with DATA_FORMAT_UNSUPPORTED
     */
    public static void requireSupportedFormat(Path path) {
        var _ = origin(path);
    }

    /**
     * Returns what the identity file says about a directory, if it or its copy is intact. Modifies nothing.
     *
     * @throws GrapeException with DATA_FORMAT_UNSUPPORTED, because files of another format would look damaged
     */
    public static Optional<ClusterRecovery.Origin> origin(Path path) {
        Path file = identityFile(path);
        try {
            Map<String, String> identity = readIdentity(file);
            checkFormat(path, parseLong(file, identity, "format"));
            return Optional.of(new ClusterRecovery.Origin(
                    (int) parseLong(file, identity, "node"), (int) parseLong(file, identity, "shards"), (int)
                            parseLong(file, identity, "groups")));
        } catch (IOException | GrapeException unusable) {
            if (unusable instanceof GrapeException rejection && rejection.code() == ErrorCode.DATA_FORMAT_UNSUPPORTED) {
                throw rejection;
            }
            return Optional.empty();
        }
    }

    /** Returns the identity file, or its copy if only that exists. */
    private static Path identityFile(Path path) {
        boolean hasOnlyCopy = !Files.exists(path.resolve(IDENTITY_FILE)) && Files.exists(path.resolve(IDENTITY_COPY));
        return path.resolve(hasOnlyCopy ? IDENTITY_COPY : IDENTITY_FILE);
    }

    /** With a new storage id, the node could not vote in the groups that its journal binds to the old one. */
    private static void checkIdentityNotLost(Path path) throws IOException {
        Path journal = JournalSet.directoryOf(path.resolve(JOURNAL), 0);
        if (Files.exists(identityFile(path)) || !Files.isDirectory(journal)) {
            return;
        }
        if (Directories.list(journal).stream().anyMatch(Files::isRegularFile)) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT,
                    identityFile(path)
                            + " is missing; restore the file, or move the directory aside and rebuild the node from its peers");
        }
    }

    /** A group with neither a log nor a checkpoint looks new, so it would start empty and delete its stores. */
    private static void checkStoresNotOrphaned(Path path) throws IOException {
        Path collections = path.resolve("collections");
        if (hasEntries(path.resolve(JOURNAL)) || !Files.isDirectory(collections)) {
            return;
        }
        try (DirectoryStream<Path> groups = Files.newDirectoryStream(collections, Files::isDirectory)) {
            for (Path stores : groups) {
                Path checkpoints = path.resolve("checkpoints").resolve(stores.getFileName());
                if (!Files.exists(checkpoints) && hasEntries(stores)) {
                    throw new GrapeException(
                            ErrorCode.DATA_CORRUPT,
                            stores + " holds points, but the journal and " + checkpoints
                                    + " are missing; restore them, or move the directory aside and rebuild the node"
                                    + " from its peers or a backup");
                }
            }
        }
    }

    private static boolean hasEntries(Path directory) throws IOException {
        return Files.isDirectory(directory) && !Directories.list(directory).isEmpty();
    }

    static FaultException cannotOpen(Path path, IOException cause) {
        return ioFailure("cannot open data directory " + path, cause);
    }

    static FaultException ioFailure(String description, IOException cause) {
        return FaultException.io(description + ": " + IoErrors.reason(cause), cause);
    }

    private static Identity nextIdentity(Path path, int nodeId, ClusterParams clusterParams, boolean isRejoining)
            throws IOException {
        Path file = identityFile(path);
        long incarnation = 1;
        long storageId = 0;
        boolean hasRejoined = isRejoining;
        if (Files.exists(file)) {
            Map<String, String> identity = readIdentity(file);
            checkFormat(path, parseLong(file, identity, "format"));
            long owner = parseLong(file, identity, "node");
            if (owner != nodeId) {
                throw new GrapeException(
                        ErrorCode.DATA_OWNED_BY_OTHER_NODE,
                        path + " belongs to node " + owner + ", not to node " + nodeId
                                + ": check node.id and data.directory");
            }
            incarnation = parseLong(file, identity, "incarnation") + 1;
            storageId = parseLong(file, identity, "disk");
            hasRejoined = identity.containsKey("rejoined");
            ClusterParams stored = new ClusterParams(
                    (int) parseLong(file, identity, "shards"), (int) parseLong(file, identity, "groups"), (int)
                            parseLong(file, identity, "members"));
            if (stored.members() != clusterParams.members()) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        path + " was created with " + stored.members() + " initial members, but cluster.members has "
                                + clusterParams.members()
                                + ": restore the list, and change the cluster with 'grape serve --join' or 'grape node remove'");
            }
            if (!stored.equals(clusterParams)) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        path + " was created with " + stored.shards() + " shards and " + stored.groups()
                                + " groups, but the configuration has " + clusterParams.shards() + " and "
                                + clusterParams.groups()
                                + ": set cluster.shards, and cluster.groups or cluster.initial-groups,"
                                + " to the original values, or use an empty directory");
            }
        }
        return new Identity(
                storageId == 0 ? generateStorageId() : storageId,
                incarnation,
                clusterParams,
                hasRejoined,
                storageId == 0);
    }

    private static void checkFormat(Path path, long format) {
        if (format > FORMAT) {
            throw new GrapeException(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    path + " has format version " + format + ", but this release supports up to " + FORMAT
                            + ": upgrade Grape, or use a different data directory");
        }
        if (format < FORMAT) {
            throw new GrapeException(
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    path + " has format version " + format + ", but this release requires version " + FORMAT
                            + ". Nothing was modified. To carry the data over, start the release that wrote the directory"
                            + " and run its 'grape backup create'; then start this release with an empty directory"
                            + " and run 'grape backup restore'");
        }
    }

    /** Writes both files before the identity is used, so either of them covers every incarnation that peers have seen. */
    private static void write(Path path, int nodeId, Identity identity) throws IOException {
        String text = "format=" + FORMAT + "\nnode=" + nodeId + "\ndisk=" + identity.storageId() + "\nincarnation="
                + identity.incarnation() + "\nshards="
                + identity.clusterParams().shards() + "\ngroups="
                + identity.clusterParams().groups() + "\nmembers="
                + identity.clusterParams().members() + (identity.hasRejoined() ? "\nrejoined=1\n" : "\n");
        for (String name : List.of(IDENTITY_FILE, IDENTITY_COPY)) {
            DurableFile.replace(path, name, StandardCharsets.UTF_8.encode(withChecksum(text)));
        }
    }

    /** Durably requests that the next {@link #open} move the journals aside and generate a new storage id. */
    void markJournalLost() {
        try {
            DurableFile.createDirectories(path.resolve(PENDING_DAMAGED));
        } catch (IOException ex) {
            throw cannotOpen(path, ex);
        }
    }

    /** Returns whether {@link #markJournalLost} has been called since the directory was last opened. */
    static boolean isJournalLost(Path path) {
        return Files.exists(path.resolve(PENDING_DAMAGED));
    }

    /** The last rename commits the change. After a crash before it, the next start completes the remaining steps. */
    private static Identity setJournalAside(Path path, int nodeId, Identity old) throws IOException {
        Path pending = path.resolve(PENDING_DAMAGED);
        if (Files.exists(path.resolve(JOURNAL))) {
            write(pending, nodeId, old);
            Files.move(path.resolve(JOURNAL), pending.resolve(JOURNAL));
            DurableFile.syncDirectory(pending);
        }
        var identity = new Identity(generateStorageId(), old.incarnation(), old.clusterParams(), true, true);
        write(path, nodeId, identity);
        Path damaged = Files.move(pending, path.resolve("damaged-" + identity.incarnation()));
        DurableFile.syncDirectory(path);
        LOG.warn(
                "Journal set aside. Delete the directory once the node is ready: node={} directory={}",
                nodeId,
                damaged);
        return identity;
    }

    static String withChecksum(String text) {
        return Checksums.withCrcLine(text, StandardCharsets.ISO_8859_1);
    }

    private static boolean hasValidChecksum(String text) {
        return text.equals(withChecksum(text.substring(0, Math.max(0, text.indexOf(CRC_PREFIX)))));
    }

    /** Returns the text of the identity file, or that of its copy if only the copy is intact. */
    private static String readIntactText(Path file) throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        Path copy = file.resolveSibling(IDENTITY_COPY);
        if (!hasValidChecksum(text) && Files.exists(copy)) {
            String copied = Files.readString(copy, StandardCharsets.ISO_8859_1);
            if (hasValidChecksum(copied)) {
                LOG.error("Identity file corrupt, using its copy. Check the disk: file={}", file);
                return copied;
            }
        }
        return text;
    }

    /** Generates a positive id from 59 random bits, which fits in the 18 digits that {@link #parseLong} accepts. */
    private static long generateStorageId() {
        return 1 + (new SecureRandom().nextLong() >>> 5);
    }

    private static Map<String, String> readIdentity(Path file) throws IOException {
        Map<String, String> identity = new LinkedHashMap<>();
        String text = readIntactText(file);
        if (!hasValidChecksum(text)) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT,
                    file + " is corrupt: its checksum is missing or wrong"
                            + "; restore the file, or move the directory aside and rebuild the node from its peers");
        }
        for (String line : text.split("\n", -1)) {
            int separator = line.indexOf('=');
            if (separator > 0) {
                identity.put(
                        line.substring(0, separator),
                        line.substring(separator + 1).trim());
            }
        }
        return identity;
    }

    private static long parseLong(Path file, Map<String, String> identity, String key) {
        String value = identity.get(key);
        if (value == null || !value.matches("\\d{1,18}")) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT,
                    file + " has no valid integer for '" + key + "' (found: " + value
                            + "); restore the file, or move the directory aside and rebuild the node from its peers");
        }
        return Long.parseLong(value);
    }

    /** Returns the directories of the journals that were set aside as damaged. */
    List<Path> damagedJournals() throws IOException {
        return Directories.list(path, name -> name.startsWith("damaged"));
    }

    /** Returns the journal directory. */
    public Path journal() {
        return path.resolve(JOURNAL);
    }

    /** Returns the parent directory of all groups' collection stores. */
    public Path collections() {
        return path.resolve("collections");
    }

    /** Returns the ids of the groups that have a checkpoint directory, in ascending order. */
    public List<Integer> groupIds() {
        Path parent = path.resolve("checkpoints");
        try (Stream<Path> children = Files.exists(parent) ? Files.list(parent) : Stream.empty()) {
            return children.map(child -> child.getFileName().toString())
                    .filter(name -> name.matches("\\d{1,5}"))
                    .map(Integer::valueOf)
                    .sorted()
                    .toList();
        } catch (IOException ex) {
            throw ioFailure("cannot list " + parent, ex);
        }
    }

    /** Returns the directories of a group's checkpoints and stores. */
    public GroupDirectories directories(int groupId) {
        return StoredCheckpoints.directories(path, groupId);
    }

    /** Returns the current incarnation, which is 1 on the first start. */
    public long incarnation() {
        return identity.incarnation();
    }

    /** Returns the positive random id generated when the directory was created. */
    public long storageId() {
        return identity.storageId();
    }

    /** Returns whether the storage id was generated at this start. */
    boolean isNewStorage() {
        return identity.isNew();
    }

    /** Returns whether the node has ever lost its journal. Such a node must not bootstrap the initial groups again. */
    boolean hasRejoined() {
        return identity.hasRejoined();
    }

    /** Returns the cluster's bootstrap parameters. */
    public ClusterParams clusterParams() {
        return identity.clusterParams();
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException ex) {
            throw new FaultException(
                    FaultException.Severity.RETRY,
                    ErrorCode.IO_FAILURE,
                    "cannot unlock data directory " + path + ": " + IoErrors.reason(ex),
                    ex);
        }
    }

    /** Returns the directory in which the gateway keeps collection snapshots. */
    Path snapshots() {
        return path.resolve(SNAPSHOTS);
    }
}
