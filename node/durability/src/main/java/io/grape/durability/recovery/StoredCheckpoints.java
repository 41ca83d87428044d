package io.grape.durability.recovery;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReason;
import io.grape.common.FaultException;
import io.grape.durability.checkpoint.BlockChecksums;
import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointFiles;
import io.grape.durability.checkpoint.CheckpointManifest;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.CheckpointVerifier;
import io.grape.durability.checkpoint.CheckpointWriter;
import io.grape.durability.checkpoint.GroupDirectories;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.durability.checkpoint.StateCapture;
import io.grape.durability.checkpoint.StoreSection;
import io.grape.store.capacity.ClientPressure;
import io.grape.store.state.StateCodec;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Accesses the checkpoints in a data directory without opening their groups. Thread-safe. */
public final class StoredCheckpoints {
    /** Name of the file that marks the target of an unfinished recovery. */
    public static final String UNFINISHED_MARKER = "copy.unfinished";

    private static final int FIRST_DATA_GROUP = 1;

    private StoredCheckpoints() {}

    /**
     * Describes one group's checkpoint.
     *
     * @param groupId group id
     * @param index last included log index
     * @param term term of that entry
     * @param collections number of collections that are not dropped
     * @param points number of their live points
     * @param bytes total size of the store files
     */
    public record Summary(int groupId, long index, long term, int collections, long points, long bytes) {}

    /** Returns a group's latest checkpoint with a valid manifest. Does not modify checkpoints. */
    public static Optional<Checkpoint> newest(GroupDirectories group) {
        if (!Files.isDirectory(group.manifests())) {
            return Optional.empty();
        }
        return Optional.ofNullable(open(group).scan().manifest()).map(Checkpoint::of);
    }

    private static CheckpointDirectory open(GroupDirectories group) {
        return new CheckpointDirectory(
                group.manifests(), group.collections(), new PlatformCheckpointFiles(), CheckpointStep.Listener.NONE);
    }

    /** Returns the directories of a group within a data directory. */
    public static GroupDirectories directories(Path dataDirectory, int groupId) {
        return new GroupDirectories(
                dataDirectory.resolve("checkpoints").resolve(Integer.toString(groupId)),
                dataDirectory.resolve("collections").resolve(Integer.toString(groupId)));
    }

    /** Returns a group's latest valid manifest, even if its stores are marked as corrupt. Creates no directory. */
    public static Optional<CheckpointManifest> readManifest(GroupDirectories group) {
        CheckpointFiles files = new PlatformCheckpointFiles();
        CheckpointManifest latest = null;
        try {
            for (String suffix : List.of(CheckpointDirectory.SUFFIX, CheckpointDirectory.COPY_SUFFIX)) {
                for (Path file : files.list(group.manifests(), suffix)) {
                    CheckpointManifest manifest = decodeIfIntact(files, file);
                    if (manifest != null && (latest == null || manifest.index() > latest.index())) {
                        latest = manifest;
                    }
                }
            }
        } catch (IOException ex) {
            throw CheckpointDirectory.ioFailure("cannot read " + group.manifests(), ex);
        }
        return Optional.ofNullable(latest);
    }

    private static @Nullable CheckpointManifest decodeIfIntact(CheckpointFiles files, Path file) throws IOException {
        try {
            return CheckpointManifest.decode(files.read(file), file);
        } catch (FaultException ex) {
            if (ex.code() != ErrorCode.DATA_CORRUPT) {
                throw ex;
            }
        } catch (VectorsException ex) {
            if (ex.reason() != Reason.CORRUPT_FILE) {
                throw ex;
            }
        }
        return null;
    }

    /** Syncs the captured stores and writes the first checkpoint of a group. */
    public static Summary write(Path dataDirectory, StateCapture capture) {
        CheckpointDirectory directory = open(directories(dataDirectory, capture.groupId()));
        var writer =
                new CheckpointWriter(directory, new CheckpointVerifier(null, directory), () -> 0, new ClientPressure());
        return summary(Objects.requireNonNull(writer.write(capture, null, () -> false, _ -> {}))
                .manifest());
    }

    /** Throws with {@code DATA_CORRUPT} if a recovery into the directory was interrupted. */
    public static void requireFinished(Path dataDirectory) {
        if (Files.exists(dataDirectory.resolve(UNFINISHED_MARKER))) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT,
                    ErrorDetails.of(ErrorReason.UNFINISHED_RECOVERY, dataDirectory.toString()),
                    dataDirectory
                            + " contains an incomplete copy: delete it, then run 'grape recover' again. No data was modified");
        }
    }

    /**
     * Verifies every block in the latest checkpoint of every group. The node may be running.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if a group has no checkpoint, or {@code DATA_CORRUPT}
     */
    public static List<Summary> verify(Path dataDirectory) {
        requireFinished(dataDirectory);
        List<Integer> groups = listGroups(dataDirectory);
        if (groups.isEmpty()) {
            throw noCheckpoint(dataDirectory);
        }
        return groups.stream().map(groupId -> verify(dataDirectory, groupId)).toList();
    }

    /** Returns the group ids in a data directory, in ascending order. */
    private static List<Integer> listGroups(Path from) {
        Path checkpoints = from.resolve("checkpoints");
        if (!Files.isDirectory(checkpoints)) {
            throw noCheckpoint(from);
        }
        try (Stream<Path> entries = Files.list(checkpoints)) {
            return entries.map(path -> path.getFileName().toString())
                    .filter(name -> name.matches("\\d{1,5}"))
                    .map(Integer::valueOf)
                    .filter(groupId -> groupId <= FIRST_DATA_GROUP || !isUnusedGroup(directories(from, groupId)))
                    .sorted()
                    .toList();
        } catch (IOException ex) {
            throw CheckpointDirectory.ioFailure("cannot list " + checkpoints, ex);
        }
    }

    /** Returns whether the directories are placeholders for a group that has not been created. */
    private static boolean isUnusedGroup(GroupDirectories paths) {
        return isEmpty(paths.manifests()) && isEmpty(paths.collections());
    }

    private static boolean isEmpty(Path directory) {
        if (!Files.isDirectory(directory)) {
            return true;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        } catch (IOException ex) {
            throw CheckpointDirectory.ioFailure("cannot list " + directory, ex);
        }
    }

    private static Summary verify(Path dataDirectory, int groupId) {
        CheckpointManifest manifest = latestManifest(dataDirectory, groupId);
        BlockChecksums checksums = new BlockChecksums();
        try {
            for (StoreSection store : manifest.stores()) {
                checksums.verify(store, directories(dataDirectory, groupId).collections(), () -> true);
            }
        } catch (VectorsException ex) {
            throw FaultException.corrupt(String.valueOf(ex.getMessage()), ex);
        }
        return summary(manifest);
    }

    private static CheckpointManifest latestManifest(Path dataDirectory, int groupId) {
        GroupDirectories paths = directories(dataDirectory, groupId);
        CheckpointManifest manifest =
                Files.isDirectory(paths.manifests()) ? open(paths).newest() : null;
        if (manifest == null) {
            throw noCheckpoint(paths.manifests());
        }
        return manifest;
    }

    private static GrapeException noCheckpoint(Path directory) {
        return new GrapeException(
                ErrorCode.INVALID_CONFIGURATION,
                directory + " contains no checkpoint. A node writes one on clean shutdown, and as configured by "
                        + "checkpoint.entries and checkpoint.interval-s");
    }

    private static Summary summary(CheckpointManifest manifest) {
        Set<Integer> droppedIds = StateCodec.droppedIds(manifest.state());
        int collections = 0;
        long points = 0;
        long bytes = 0;
        for (StoreSection store : manifest.stores()) {
            if (!droppedIds.contains(store.collectionId())) {
                collections++;
                points += store.manifest().liveCount();
            }
            StoreImage image = store.image(Path.of(""));
            for (int file = 0; file < image.fileCount(); file++) {
                bytes += image.fileBytes(file);
            }
        }
        return new Summary(manifest.groupId(), manifest.index(), manifest.term(), collections, points, bytes);
    }
}
