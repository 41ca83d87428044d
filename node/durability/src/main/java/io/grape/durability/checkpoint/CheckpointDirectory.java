package io.grape.durability.checkpoint;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.platform.file.Directories;
import io.grape.shards.ShardHash;
import io.grape.store.state.StateCodec;
import io.grape.store.storage.SpillStores;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages one group's checkpoint manifests, which are named by log index, and the store directories that they
 * reference.
 *
 * <p>A manifest is written to a temporary file, synced and renamed, and then the directory is synced. The previous
 * manifest is deleted only afterwards, so a crash always leaves a valid one. A published manifest also gets a copy,
 * which is read if it is corrupt or missing. Thread-safe.
 */
public final class CheckpointDirectory {
    /** Ends the file name of a manifest. */
    public static final String SUFFIX = ".checkpoint";

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointDirectory.class);
    /** Ends the file name of a manifest's second copy. */
    public static final String COPY_SUFFIX = ".copy";

    private static final String TEMPORARY_SUFFIX = ".next";
    private static final String CORRUPTION_MARKER_SUFFIX = ".damage";
    private static final Pattern STORE_NAME = Pattern.compile("(-?\\d{1,9})(?:([@~])(\\d{1,18}))?");

    private final Path directory;
    private final Path collections;
    private final CheckpointFiles files;
    private final DamageTracker damage = new DamageTracker();
    private final CheckpointStep.Listener stepListener;
    private long newestIndex;
    private boolean corrupt;

    /**
     * The result of scanning the manifests.
     *
     * @param manifest the latest valid manifest, or null
     * @param corruption the error for the latest corrupt manifest encountered, or null
     * @param highestIndex the highest index of any manifest, valid or not, or 0 if there is none
     */
    public record ScanResult(
            @Nullable CheckpointManifest manifest, @Nullable FaultException corruption, long highestIndex) {}

    /**
     * @param directory directory of the manifests; created if missing
     * @param collections parent of the group's store directories; created if missing
     */
    public CheckpointDirectory(
            Path directory, Path collections, CheckpointFiles files, CheckpointStep.Listener stepListener) {
        this.directory = directory;
        this.collections = collections;
        this.files = files;
        this.stepListener = stepListener;
        try {
            files.createDirectories(directory);
            files.createDirectories(collections);
        } catch (IOException ex) {
            throw ioFailure("cannot create " + directory + " or " + collections, ex);
        }
    }

    /** Reports a step in writing or receiving a checkpoint to the listener. */
    public void reached(CheckpointStep step) {
        stepListener.reached(step);
    }

    /** Returns the parent of the store directories. */
    public Path collections() {
        return collections;
    }

    /** Returns the directory of the index copies that are being sent with a snapshot. */
    public Path exportedIndexes() {
        return directory.resolve("exported-indexes");
    }

    /** Returns the record of the damage in the stores that does not {@linkplain #markCorrupt invalidate} them. */
    public DamageTracker damage() {
        return damage;
    }

    /** Returns the file system. */
    public CheckpointFiles files() {
        return files;
    }

    /**
     * Returns a manifest's path, zero-padded so that names sort numerically. Avoids {@code String.format}, which
     * slows startup.
     */
    public Path path(long index) {
        String digits = Long.toString(index);
        return directory.resolve("0".repeat(19 - digits.length()) + digits + SUFFIX);
    }

    /**
     * Returns the latest valid manifest, or null if there are no manifests. Corrupt ones are skipped, so the caller
     * must check that the log continues from the result.
     *
     * @throws FaultException with {@code DATA_CORRUPT} if every manifest is corrupt
     */
    public @Nullable CheckpointManifest newest() {
        ScanResult result = scan();
        if (result.manifest() == null && result.corruption() != null) {
            throw result.corruption();
        }
        return result.manifest();
    }

    /** Returns the modification time of a manifest file. */
    public long writtenAtMs(long index) {
        try {
            return Files.getLastModifiedTime(Files.exists(path(index)) ? path(index) : copyPath(path(index)))
                    .toMillis();
        } catch (IOException ex) {
            throw ioFailure("cannot read the modification time of " + path(index), ex);
        }
    }

    /** Reads the manifests from newest to oldest until one is valid. */
    public synchronized ScanResult scan() {
        FaultException corruption = null;
        List<Path> paths = new ArrayList<>(listManifests());
        Collections.reverse(paths);
        long highest = paths.isEmpty() ? 0 : indexOf(paths.getFirst());
        for (Path file : paths) {
            try {
                requireNotMarkedCorrupt(file);
                CheckpointManifest manifest = readEitherCopy(file);
                newestIndex = manifest.index();
                return new ScanResult(manifest, corruption, highest);
            } catch (FaultException ex) {
                if (ex.code() != ErrorCode.DATA_CORRUPT) {
                    throw ex;
                }
                LOG.error("Checkpoint corrupt: file={} error=\"{}\"", file, ex.getMessage());
                corruption = corruption == null ? ex : corruption;
            } catch (VectorsException ex) {
                FaultException unreadable = unreadable(file, ex);
                corruption = corruption == null ? unreadable : corruption;
            } catch (IOException ex) {
                throw ioFailure("cannot read " + file, ex);
            }
        }
        return new ScanResult(null, corruption, highest);
    }

    private CheckpointManifest readEitherCopy(Path file) throws IOException {
        Path copy = copyPath(file);
        boolean usesCopy = list(COPY_SUFFIX).contains(copy)
                && !isIntact(file)
                && (isIntact(copy) || !list(SUFFIX).contains(file));
        Path chosen = usesCopy ? copy : file;
        return CheckpointManifest.decode(files.read(chosen), chosen);
    }

    private static Path copyPath(Path manifest) {
        return manifest.resolveSibling(manifest.getFileName() + COPY_SUFFIX);
    }

    /** Lists the manifests by ascending index, including those of which only the copy exists. */
    private List<Path> listManifests() {
        Stream<Path> copied = list(SUFFIX + COPY_SUFFIX).stream()
                .map(copy -> copy.resolveSibling(copy.getFileName().toString().replace(COPY_SUFFIX, "")));
        return Stream.concat(list(SUFFIX).stream(), copied).distinct().sorted().toList();
    }

    private void deleteManifest(Path manifest) throws IOException {
        for (Path file : List.of(copyPath(manifest), manifest)) {
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                files.delete(file);
            }
        }
    }

    /**
     * Treats a media error as corruption. Other failures do not show that the file is corrupt, so they abort startup.
     */
    private static FaultException unreadable(Path file, VectorsException cause) {
        if (cause.reason() != Reason.CORRUPT_FILE) {
            throw ioFailure("cannot read " + file, cause);
        }
        LOG.error("Checkpoint unreadable: file={} error=\"{}\"", file, cause.getMessage());
        return FaultException.corrupt(String.valueOf(cause.getMessage()), cause);
    }

    private static long indexOf(Path file) {
        String name = file.getFileName().toString();
        String digits = name.substring(0, name.length() - SUFFIX.length());
        return digits.matches("\\d{1,19}") ? Long.parseLong(digits) : 0;
    }

    private static Path markerPath(Path manifest) {
        return manifest.resolveSibling(manifest.getFileName() + CORRUPTION_MARKER_SUFFIX);
    }

    private void requireNotMarkedCorrupt(Path manifest) throws IOException {
        Path marker = markerPath(manifest);
        if (list(SUFFIX + CORRUPTION_MARKER_SUFFIX).contains(marker)) {
            throw FaultException.corrupt(
                    new String(files.read(marker), StandardCharsets.UTF_8)
                            + "; detected by an earlier process and recorded in " + marker,
                    null);
        }
    }

    /**
     * Durably marks all checkpoints as corrupt, and blocks new ones, which would give the corrupt data valid
     * checksums.
     *
     * @param corruption describes the corruption; a failure to write the markers is added to it as suppressed
     */
    public synchronized void markCorrupt(FaultException corruption) {
        corrupt = true;
        try {
            for (Path file : listManifests()) {
                files.write(
                        markerPath(file),
                        String.valueOf(corruption.getMessage()).getBytes(StandardCharsets.UTF_8));
                files.sync(markerPath(file));
            }
            files.syncDirectory(directory);
        } catch (IOException | FaultException ex) {
            corruption.addSuppressed(ex);
        }
    }

    /**
     * Deletes all manifests of a closed replica. Store directories are renamed so that they are never opened, but an
     * incoming snapshot can still reuse their blocks.
     *
     * @param index index of the latest discarded checkpoint
     */
    public synchronized void discardAll(long index) {
        try {
            for (Path file : listManifests()) {
                deleteManifest(file);
            }
            files.syncDirectory(directory);
            for (Path file : list(SUFFIX + CORRUPTION_MARKER_SUFFIX)) {
                files.delete(file);
            }
            for (Path store : Directories.list(collections)) {
                String name = store.getFileName().toString();
                if (!STORE_NAME.matcher(name).matches() || name.indexOf('@') >= 0) {
                    continue;
                }
                if (name.indexOf('~') >= 0) {
                    files.delete(store);
                    continue;
                }
                Path salvagePath = collections.resolve(name + "@" + index);
                if (Files.exists(salvagePath)) {
                    files.delete(store);
                } else {
                    files.rename(store, salvagePath);
                }
            }
            files.syncDirectory(collections);
            newestIndex = 0;
        } catch (IOException ex) {
            throw ioFailure("cannot discard the checkpoints in " + directory, ex);
        }
    }

    /** Deletes both directories. That of the manifests goes last, because it makes a restart repeat the deletion. */
    public synchronized void delete() {
        try {
            files.delete(collections);
            files.syncDirectory(Objects.requireNonNull(collections.getParent()));
            files.delete(directory);
        } catch (IOException ex) {
            throw ioFailure("cannot delete " + collections + " or " + directory, ex);
        }
    }

    /**
     * Durably writes a manifest as the latest checkpoint. It replaces one with the same index, which describes the
     * same points in the files from before a compaction.
     *
     * @return false, without writing, if a more recent checkpoint exists or the stores are marked corrupt
     * @throws FaultException with {@code RETRY} severity if the disk is full, or {@code FAIL_NODE} if a sync fails
     */
    synchronized boolean write(CheckpointManifest manifest) {
        if (corrupt || manifest.index() < newestIndex) {
            return false;
        }
        stage(manifest);
        publish(manifest);
        writeCopy(manifest);
        return true;
    }

    /** Writes in place, because a torn copy is ignored. {@link #rewriteIfCorrupt} retries after a failure. */
    private void writeCopy(CheckpointManifest manifest) {
        Path copy = copyPath(path(manifest.index()));
        try {
            files.write(copy, manifest.encode());
            files.sync(copy);
        } catch (IOException ex) {
            LOG.warn("Cannot write the copy of a checkpoint, will retry: file={} error=\"{}\"", copy, ex.toString());
        }
    }

    /** Rewrites the latest manifest or its copy if it is corrupt or missing. A full disk leaves that to the next call. */
    public synchronized void rewriteIfCorrupt(CheckpointManifest manifest) {
        if (corrupt || manifest.index() != newestIndex) {
            return;
        }
        Path file = path(manifest.index());
        byte[] content = readIfIntact(file);
        if (content != null) {
            if (!Arrays.equals(content, readIfIntact(copyPath(file)))) {
                writeCopy(CheckpointManifest.decode(content, file));
            }
            return;
        }
        LOG.error("Checkpoint corrupt, rewriting it. Check the disk: file={}", file);
        try {
            write(manifest);
        } catch (FaultException ex) {
            if (ex.severity() != FaultException.Severity.RETRY) {
                throw ex;
            }
        }
    }

    private boolean isIntact(Path manifest) {
        return readIfIntact(manifest) != null;
    }

    private byte @Nullable [] readIfIntact(Path manifest) {
        try {
            byte[] content = files.read(manifest);
            CheckpointManifest.verifyChecksum(content, manifest);
            return content;
        } catch (IOException | FaultException | VectorsException unusable) {
            return null;
        }
    }

    /**
     * Durably deletes the manifests of snapshots that were published but never installed, before another transfer overwrites
     * their files.
     *
     * @param index index of the checkpoint in use, or 0
     */
    public synchronized void withdrawAfter(long index) {
        if (newestIndex <= index) {
            return;
        }
        try {
            for (Path file : listManifests()) {
                if (indexOf(file) > index) {
                    deleteManifest(file);
                }
            }
            files.syncDirectory(directory);
        } catch (IOException ex) {
            throw ioFailure("cannot delete an abandoned snapshot in " + directory, ex);
        }
        newestIndex = index;
    }

    /** Writes and syncs a manifest under a temporary name, which recovery ignores. */
    public synchronized void stage(CheckpointManifest manifest) {
        Path temporary = temporaryPath(manifest.index());
        writeTemporary(temporary, manifest);
        reached(CheckpointStep.MANIFEST_WRITTEN);
        try {
            files.sync(temporary);
        } catch (IOException ex) {
            throw ioFailure("cannot sync checkpoint " + temporary, ex);
        }
        reached(CheckpointStep.MANIFEST_SYNCED);
    }

    /** Durably renames a staged manifest to its final name. */
    public synchronized void publish(CheckpointManifest manifest) {
        try {
            files.rename(temporaryPath(manifest.index()), path(manifest.index()));
            reached(CheckpointStep.MANIFEST_RENAMED);
            files.syncDirectory(directory);
        } catch (IOException ex) {
            throw ioFailure("cannot publish checkpoint " + path(manifest.index()), ex);
        }
        newestIndex = manifest.index();
        reached(CheckpointStep.MANIFEST_DURABLE);
    }

    private Path temporaryPath(long index) {
        return directory.resolve(path(index).getFileName() + TEMPORARY_SUFFIX);
    }

    private void writeTemporary(Path temporary, CheckpointManifest manifest) {
        try {
            files.write(temporary, manifest.encode());
        } catch (IOException ex) {
            // Nothing depends on this checkpoint yet, so a full disk is not fatal.
            FaultException fault = new FaultException(
                    FaultException.Severity.RETRY,
                    ErrorCode.STORAGE_FULL,
                    "cannot write the checkpoint " + temporary + ": " + ex,
                    ex);
            try {
                files.delete(temporary);
            } catch (IOException deleteFailure) {
                fault.addSuppressed(deleteFailure);
            }
            throw fault;
        }
    }

    /**
     * Deletes other manifests, stale temporary files and the directories of stores dropped before the given
     * checkpoint. Keeps the directories of newer collections and incoming snapshots.
     */
    synchronized void removeObsolete(CheckpointManifest current, Supplier<Set<String>> alsoInUse) {
        if (current.index() < newestIndex) {
            return;
        }
        int nextCollectionId = StateCodec.nextCollectionId(current.state());
        int lastSpillId = SpillStores.lastId(current.state());
        try {
            for (Path file : listManifests()) {
                if (!file.equals(path(current.index()))) {
                    deleteManifest(file);
                }
            }
            for (Path file : list(SUFFIX + CORRUPTION_MARKER_SUFFIX)) {
                if (!file.equals(markerPath(path(current.index())))) {
                    files.delete(file);
                }
            }
            for (Path file : list(TEMPORARY_SUFFIX)) {
                // A temporary file with a higher index belongs to a snapshot that awaits installation.
                if (file.compareTo(temporaryPath(current.index())) <= 0) {
                    files.delete(file);
                }
            }
            // Make the manifest deletions durable before deleting the stores that they reference.
            files.syncDirectory(directory);
            List<Path> stores = Directories.list(collections);
            // Query the stores in use after listing, so that a concurrently created store is never deleted.
            Set<String> referenced = new HashSet<>(alsoInUse.get());
            current.stores().forEach(store -> referenced.add(store.directoryName()));
            for (Path path : stores) {
                String name = path.getFileName().toString();
                if (!referenced.contains(name)
                        && isObsolete(
                                name,
                                id -> id >= lastSpillId && ShardHash.serialNumber(id) < nextCollectionId,
                                current.index())) {
                    files.delete(path);
                }
            }
            reached(CheckpointStep.OLD_REMOVED);
        } catch (IOException ex) {
            throw ioFailure("cannot delete obsolete checkpoint files in " + directory, ex);
        }
    }

    /** Returns the manifests before an index, the exported indexes, and the store directories whose id is not ignored. */
    public List<Path> listForPurge(long index, IntPredicate isIgnored) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : files.list(directory, "")) {
            boolean isOldManifest = file.getFileName().toString().contains(SUFFIX) && file.compareTo(path(index)) < 0;
            if (isOldManifest || file.equals(exportedIndexes())) {
                found.add(file);
            }
        }
        for (Path store : files.list(collections, "")) {
            Matcher name = STORE_NAME.matcher(store.getFileName().toString());
            if (name.matches() && !isIgnored.test(Integer.parseInt(name.group(1)))) {
                found.add(store);
            }
        }
        return found;
    }

    private static boolean isObsolete(String name, IntPredicate wasCreated, long index) {
        Matcher matcher = STORE_NAME.matcher(name);
        if (!matcher.matches()) {
            return false;
        }
        if (matcher.group(2) == null) {
            return wasCreated.test(Integer.parseInt(matcher.group(1)));
        }
        return matcher.group(2).equals("~") || Long.parseLong(matcher.group(3)) <= index;
    }

    /** Returns the path for a new store, after deleting anything that an earlier attempt left there. */
    public Path prepareStorePath(String name) {
        Path path = collections.resolve(name);
        if (Files.exists(path)) {
            removeLeftover(path);
        }
        return path;
    }

    /**
     * Synchronized to wait for a concurrent cleanup, which may have listed this path and would delete the new store.
     */
    private synchronized void removeLeftover(Path path) {
        try {
            if (Files.exists(path)) {
                files.delete(path);
            }
        } catch (IOException ex) {
            throw ioFailure("cannot delete " + path, ex);
        }
    }

    /**
     * Deletes temporary files and unreferenced stores during startup. Keeps the stores of newer snapshots, whose
     * transfer may resume.
     */
    public void removeUnreferenced(Set<String> referenced, long index) {
        try {
            if (index > 0) {
                // The previous process may have died between renaming the manifest and syncing the directory.
                files.syncDirectory(directory);
            }
            for (Path file : list(TEMPORARY_SUFFIX)) {
                files.delete(file);
            }
            removeOrphanedMarkers();
            for (Path path : Directories.list(collections)) {
                String name = path.getFileName().toString();
                if (!referenced.contains(name) && isObsolete(name, id -> true, index)) {
                    files.delete(path);
                }
            }
        } catch (IOException ex) {
            throw ioFailure("cannot delete unreferenced stores in " + collections, ex);
        }
    }

    /**
     * Deletes markers left by a crash during {@link #discardAll}, which would invalidate a later checkpoint with the
     * same index.
     */
    private void removeOrphanedMarkers() throws IOException {
        Set<Path> validMarkers = new HashSet<>();
        listManifests().forEach(manifest -> validMarkers.add(markerPath(manifest)));
        for (Path file : list(SUFFIX + CORRUPTION_MARKER_SUFFIX)) {
            if (!validMarkers.contains(file)) {
                files.delete(file);
            }
        }
    }

    private List<Path> list(String suffix) {
        try {
            return files.list(directory, suffix);
        } catch (IOException ex) {
            throw ioFailure("cannot list " + directory, ex);
        }
    }

    /** Returns the fault for a failed file operation. */
    public static FaultException ioFailure(String description, Throwable cause) {
        return FaultException.io(description + ": " + cause, cause);
    }
}
