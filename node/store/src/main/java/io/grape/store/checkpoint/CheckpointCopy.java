package io.grape.store.checkpoint;

import io.grape.codecs.FaultException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import io.grape.shards.ShardTable;
import io.grape.store.state.StateCodec;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the latest checkpoint of every group to another directory, verifying each block.
 *
 * <p>The source may be a running node, because checkpoint files can be read as of their index despite later writes.
 * The copy has no journal or identity, so it serves both as a backup and as the data directory of a new node that has
 * never voted.
 *
 * <p>Thread-safe. Does not modify the source.
 */
public final class CheckpointCopy {
    /** Name of the file that marks a copy as incomplete. Such a copy cannot be started or restored. */
    public static final String UNFINISHED = "copy.unfinished";

    private static final int FIRST_DATA_GROUP = 1;
    private static final int ATTEMPTS = 5;

    private CheckpointCopy() {}

    /** Extracts the shard table from the metadata group's saved state, whose format the cluster module defines. */
    @FunctionalInterface
    public interface ShardTableReader {
        ShardTable read(byte[] metadataState);
    }

    /** The destination of a copy, with its file system and step listener. */
    private record Target(Path data, CheckpointFiles files, CheckpointStep.Listener steps) {}

    /**
     * Describes one group's copied or verified checkpoint.
     *
     * @param groupId group id
     * @param index last included log index
     * @param term term of that entry
     * @param collections number of collections
     * @param points number of live points
     * @param bytes total size of the store files
     */
    public record Summary(int groupId, long index, long term, int collections, long points, long bytes) {}

    /** A group's directories within a data directory. */
    private record Home(Path manifests, Path collections) {
        static Home of(Path data, int groupId) {
            return new Home(
                    data.resolve("checkpoints").resolve(Integer.toString(groupId)),
                    data.resolve("collections").resolve(Integer.toString(groupId)));
        }
    }

    /**
     * Copies the latest checkpoint of every group. A failed copy stays marked as unfinished.
     *
     * @param from source data directory or backup
     * @param to target directory; must be empty or absent
     * @param members membership to record in the copy, or null to keep the original
     * @return a summary for each group, by ascending id
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the target is not empty or a group has no
     *     checkpoint; {@code BACK_PRESSURE} if the checkpoints disagree on the catalog or shard ownership;
     *     {@code DATA_CORRUPT} if verification fails; or {@code STORAGE_FULL}
     */
    public static List<Summary> copy(Path from, Path to, @Nullable Membership members, ShardTableReader tables) {
        return copy(from, to, members, tables, new PlatformCheckpointFiles(), CheckpointStep.Listener.NONE);
    }

    static List<Summary> copy(
            Path from, Path to, @Nullable Membership members, ShardTableReader tables, CheckpointFiles files, CheckpointStep.Listener steps) {
        requireEmpty(to);
        List<Integer> groups = groups(from);
        requireOneCatalog(from, groups);
        requireOneOwner(from, groups, tables);
        Target target = new Target(to, files, steps);
        Path mark = to.resolve(UNFINISHED);
        try {
            files.makeDirectories(to);
            files.write(mark, new byte[0]);
            files.force(mark);
            files.forceDirectory(to);
        } catch (IOException ex) {
            throw noRoom("cannot start a copy in " + to, ex);
        }
        steps.reached(CheckpointStep.COPY_BEGUN);
        List<Summary> copied = new ArrayList<>();
        // Copy the metadata group last. Its catalog may be ahead of the data groups, but never behind them.
        for (int groupId : groups.reversed()) {
            copied.addFirst(copy(from, target, groupId, members));
        }
        requireOneCatalog(to, groups);
        requireOneOwner(to, groups, tables);
        try {
            files.delete(mark);
            files.forceDirectory(to);
        } catch (IOException ex) {
            throw CheckpointDirectory.failed("cannot finish the copy in " + to, ex);
        }
        steps.reached(CheckpointStep.COPIED);
        return copied;
    }

    private static FaultException noRoom(String what, IOException ex) {
        return new FaultException(
                FaultException.Severity.RETRY,
                ErrorCode.STORAGE_FULL,
                what + ": " + ex + ". Delete the partial copy, free disk space and retry",
                ex);
    }

    /** Returns the group ids in a data directory or backup, in ascending order. */
    private static List<Integer> groups(Path from) {
        if (Files.exists(from.resolve(UNFINISHED))) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT,
                    from + " contains an unfinished copy and is not a valid backup. Delete it and copy again");
        }
        Path checkpoints = from.resolve("checkpoints");
        if (!Files.isDirectory(checkpoints)) {
            throw noCheckpoint(from);
        }
        try (Stream<Path> found = Files.list(checkpoints)) {
            return found.map(path -> path.getFileName().toString())
                    .filter(name -> name.matches("\\d{1,5}"))
                    .map(Integer::valueOf)
                    .filter(groupId -> groupId <= FIRST_DATA_GROUP || !isRoomOnly(Home.of(from, groupId)))
                    .sorted()
                    .toList();
        } catch (IOException ex) {
            throw CheckpointDirectory.failed("cannot list " + checkpoints, ex);
        }
    }

    /** Returns whether the directories are placeholders for a group that has not been created. */
    private static boolean isRoomOnly(Home home) {
        return isEmpty(home.manifests()) && isEmpty(home.collections());
    }

    private static boolean isEmpty(Path directory) {
        if (!Files.isDirectory(directory)) {
            return true;
        }
        try (Stream<Path> found = Files.list(directory)) {
            return found.findAny().isEmpty();
        } catch (IOException ex) {
            throw CheckpointDirectory.failed("cannot list " + directory, ex);
        }
    }

    private static void requireOneCatalog(Path from, List<Integer> groups) {
        if (groups.isEmpty()) {
            throw noCheckpoint(from);
        }
        long known = StateCodec.catalogRevision(newest(from, groups.getFirst()).state());
        for (int groupId : groups) {
            if (StateCodec.catalogRevision(newest(from, groupId).state()) > known) {
                throw new GrapeException(
                        ErrorCode.BACK_PRESSURE,
                        "the checkpoint of group " + groupId + " has a newer catalog revision than that of group " + groups.getFirst() + "; retry in a second");
            }
        }
    }

    /** Rejects checkpoints taken on either side of a migration, which would lose or duplicate the shard. */
    private static void requireOneOwner(Path from, List<Integer> groups, ShardTableReader tables) {
        byte[] metadata = StateCodec.commands(newest(from, groups.getFirst()).state());
        if (metadata.length == 0) {
            return;
        }
        Map<Integer, byte[]> data = new TreeMap<>();
        for (int groupId : groups.subList(1, groups.size())) {
            data.put(groupId, StateCodec.commands(newest(from, groupId).state()));
        }
        String contradiction = SavedOwners.contradiction(tables.read(metadata), data);
        if (contradiction != null) {
            throw new GrapeException(
                    ErrorCode.BACK_PRESSURE,
                    "the checkpoints in " + from + " span a shard migration: " + contradiction + ". Retry after each group's next checkpoint (within checkpoint.interval-s). " + "If a group has moved off this node, restart the node to delete its files");
        }
    }

    private static Summary copy(Path from, Target to, int groupId, @Nullable Membership members) {
        for (int attempt = 1; ; attempt++) {
            CheckpointManifest manifest = newest(from, groupId);
            try {
                return copy(manifest, Home.of(from, groupId), to, members);
            } catch (VectorsException ex) {
                // A running node may have taken a newer checkpoint and deleted this one's files.
                if (attempt == ATTEMPTS || newest(from, groupId).index() == manifest.index()) {
                    throw new FaultException(
                            FaultException.Severity.FAIL_NODE,
                            ErrorCode.DATA_CORRUPT,
                            String.valueOf(ex.getMessage()),
                            ex);
                }
            } catch (IOException ex) {
                throw noRoom("cannot copy checkpoint " + manifest.index() + " to " + to.data(), ex);
            }
        }
    }

    /**
     * Returns the groups that own shards but are absent from a backup because its node did not host them.
     *
     * @throws GrapeException see {@link #copy}
     */
    public static List<Integer> missing(Path backup, ShardTableReader tables) {
        List<Integer> groups = groups(backup);
        byte[] metadata = StateCodec.commands(newest(backup, groups.getFirst()).state());
        return metadata.length == 0
                ? List.of()
                : SavedOwners.groups(tables.read(metadata)).stream()
                        .filter(groupId -> !groups.contains(groupId))
                        .toList();
    }

    /**
     * Verifies every block in the latest checkpoint of every group.
     *
     * @throws GrapeException see {@link #copy}
     */
    public static List<Summary> verify(Path data) {
        List<Integer> groups = groups(data);
        requireOneCatalog(data, groups);
        return groups.stream().map(groupId -> verify(data, groupId)).toList();
    }

    private static Summary verify(Path data, int groupId) {
        CheckpointManifest manifest = newest(data, groupId);
        BlockChecksums checksums = new BlockChecksums();
        try {
            for (StoreSection store : manifest.stores()) {
                checksums.verify(store, Home.of(data, groupId).collections(), () -> true);
            }
        } catch (VectorsException ex) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE, ErrorCode.DATA_CORRUPT, String.valueOf(ex.getMessage()), ex);
        }
        return summary(manifest);
    }

    private static void requireEmpty(Path to) {
        try {
            if (Files.exists(to)) {
                try (Stream<Path> found = Files.list(to)) {
                    if (found.findAny().isPresent()) {
                        throw new GrapeException(
                                ErrorCode.INVALID_CONFIGURATION,
                                to + " is not empty; specify a new or empty directory");
                    }
                }
            }
        } catch (IOException ex) {
            throw CheckpointDirectory.failed("cannot list " + to, ex);
        }
    }

    private static CheckpointManifest newest(Path data, int groupId) {
        Home home = Home.of(data, groupId);
        CheckpointManifest manifest = Files.isDirectory(home.manifests())
                ? new CheckpointDirectory(
                                home.manifests(),
                                home.collections(),
                                new PlatformCheckpointFiles(),
                                CheckpointStep.Listener.NONE)
                        .newest()
                : null;
        if (manifest == null) {
            throw noCheckpoint(home.manifests());
        }
        return manifest;
    }

    private static GrapeException noCheckpoint(Path where) {
        return new GrapeException(
                ErrorCode.INVALID_CONFIGURATION,
                where + " contains no checkpoint. A node writes one on clean shutdown, and as configured by " + "checkpoint.entries, checkpoint.journal-mib and checkpoint.interval-s");
    }

    private static Summary copy(CheckpointManifest manifest, Home from, Target target, @Nullable Membership members)
            throws IOException {
        Home to = Home.of(target.data(), manifest.groupId());
        target.files().makeDirectories(to.manifests());
        target.files().makeDirectories(to.collections());
        List<StoreSection> copied = new ArrayList<>();
        for (StoreSection store : manifest.stores()) {
            StoreSection here = store.movedTo(0);
            copy(store, from.collections(), here.image(to.collections()), target);
            copied.add(here);
        }
        target.files().forceDirectory(to.collections());
        CheckpointManifest written = new CheckpointManifest(
                manifest.groupId(),
                manifest.index(),
                manifest.term(),
                members == null ? manifest.membership() : encode(members),
                manifest.state(),
                List.copyOf(copied));
        // Write the manifest last, so that an interrupted copy is never valid.
        new CheckpointDirectory(to.manifests(), to.collections(), target.files(), target.steps()).write(written);
        return summary(written);
    }

    private static void copy(StoreSection store, Path collections, StoreImage target, Target to) throws IOException {
        BlockChecksums reader = new BlockChecksums();
        WriteBehind disk = new WriteBehind(to.files());
        StoreImage source = store.image(collections);
        Files.createDirectories(target.directory());
        for (int file = 0; file < source.fileCount(); file++) {
            Path path = target.directory().resolve(target.fileName(file));
            try (StoreImage.OpenFile open = source.open(file)) {
                for (int block = 0; block < store.checksums()[file].length; block++) {
                    long offset = (long) block * StoreSection.BLOCK_BYTES;
                    int actual = reader.read(open, source.fileBytes(file), block);
                    if (actual != store.checksums()[file][block]) {
                        throw CheckpointManifest.damaged(
                                source.directory().resolve(source.fileName(file)),
                                offset,
                                "CRC32C 0x" + Integer.toHexString(store.checksums()[file][block]),
                                "0x" + Integer.toHexString(actual));
                    }
                    disk.writeAt(path, reader.bytes(), offset);
                    to.steps().reached(CheckpointStep.COPIED_BLOCK);
                }
            }
        }
        to.files().forceStore(target);
        to.steps().reached(CheckpointStep.COPIED_STORE);
    }

    private static byte[] encode(Membership members) {
        DirectBuffer encoded = ConfigurationCodec.encode(members);
        byte[] bytes = new byte[encoded.capacity()];
        encoded.getBytes(0, bytes);
        return bytes;
    }

    private static Summary summary(CheckpointManifest manifest) {
        long points = 0;
        long bytes = 0;
        for (StoreSection store : manifest.stores()) {
            points += store.manifest().live();
            StoreImage image = store.image(Path.of(""));
            for (int file = 0; file < image.fileCount(); file++) {
                bytes += image.fileBytes(file);
            }
        }
        return new Summary(
                manifest.groupId(),
                manifest.index(),
                manifest.term(),
                manifest.stores().size(),
                points,
                bytes);
    }
}
