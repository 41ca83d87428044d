package io.grape.store.checkpoint;

import io.grape.codecs.FaultException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.store.state.StateCodec;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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
 * manifest is deleted only afterwards, so a crash always leaves a valid one. Thread-safe.
 */
final class CheckpointDirectory {
    static final String SUFFIX = ".checkpoint";

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointDirectory.class);
    private static final String TEMPORARY = ".next";
    private static final String NOTE = ".damage";
    private static final Pattern STORE_NAME = Pattern.compile("(\\d{1,9})(?:([@~])(\\d{1,18}))?");

    private final Path directory;
    private final Path collections;
    private final CheckpointFiles files;
    private final CheckpointStep.Listener steps;
    private long newestIndex;
    private boolean damaged;

    /**
     * The result of scanning the manifests.
     *
     * @param manifest the latest valid manifest, or null
     * @param damage the error for the latest corrupt manifest encountered, or null
     * @param highestIndex the highest index of any manifest, valid or not, or 0 if there is none
     */
    record Found(
            @Nullable CheckpointManifest manifest, @Nullable FaultException damage, long highestIndex) {}

    /**
     * @param directory directory of the manifests; created if missing
     * @param collections parent of the group's store directories; created if missing
     */
    CheckpointDirectory(Path directory, Path collections, CheckpointFiles files, CheckpointStep.Listener steps) {
        this.directory = directory;
        this.collections = collections;
        this.files = files;
        this.steps = steps;
        try {
            files.makeDirectories(directory);
            files.makeDirectories(collections);
        } catch (IOException ex) {
            throw failed("cannot create " + directory + " or " + collections, ex);
        }
    }

    Path collections() {
        return collections;
    }

    CheckpointFiles files() {
        return files;
    }

    /**
     * Returns a manifest's path, zero-padded so that names sort numerically. Avoids {@code String.format}, which
     * slows startup.
     */
    Path path(long index) {
        String digits = Long.toString(index);
        return directory.resolve("0".repeat(19 - digits.length()) + digits + SUFFIX);
    }

    /**
     * Returns the latest valid manifest, or null if there are no manifests. Corrupt ones are skipped, so the caller
     * must check that the log continues from the result.
     *
     * @throws FaultException with {@code DATA_CORRUPT} if every manifest is corrupt
     */
    @Nullable
    CheckpointManifest newest() {
        Found found = find();
        if (found.manifest() == null && found.damage() != null) {
            throw found.damage();
        }
        return found.manifest();
    }

    /** Returns the modification time of a manifest file. */
    long writtenAtMs(long index) {
        try {
            return Files.getLastModifiedTime(path(index)).toMillis();
        } catch (IOException ex) {
            throw failed("cannot read the modification time of " + path(index), ex);
        }
    }

    /** Reads the manifests from newest to oldest until one is valid. */
    synchronized Found find() {
        FaultException damage = null;
        List<Path> all = new ArrayList<>(list(SUFFIX));
        Collections.reverse(all);
        long highest = all.isEmpty() ? 0 : indexOf(all.getFirst());
        for (Path file : all) {
            try {
                requireNoNote(file);
                CheckpointManifest manifest = CheckpointManifest.decode(files.read(file), file);
                newestIndex = manifest.index();
                return new Found(manifest, damage, highest);
            } catch (FaultException ex) {
                if (ex.code() != ErrorCode.DATA_CORRUPT) {
                    throw ex;
                }
                LOG.error("Checkpoint corrupt: file={} error=\"{}\"", file, ex.getMessage());
                damage = damage == null ? ex : damage;
            } catch (VectorsException ex) {
                FaultException unreadable = unreadable(file, ex);
                damage = damage == null ? unreadable : damage;
            } catch (IOException ex) {
                throw failed("cannot read " + file, ex);
            }
        }
        return new Found(null, damage, highest);
    }

    /**
     * Treats a media error as corruption. Other failures do not show that the file is corrupt, so they abort startup.
     */
    private static FaultException unreadable(Path file, VectorsException cause) {
        if (cause.reason() != Reason.CORRUPT_FILE) {
            throw failed("cannot read " + file, cause);
        }
        LOG.error("Checkpoint unreadable: file={} error=\"{}\"", file, cause.getMessage());
        return new FaultException(
                FaultException.Severity.FAIL_NODE, ErrorCode.DATA_CORRUPT, String.valueOf(cause.getMessage()), cause);
    }

    private static long indexOf(Path file) {
        String name = file.getFileName().toString();
        String digits = name.substring(0, name.length() - SUFFIX.length());
        return digits.matches("\\d{1,19}") ? Long.parseLong(digits) : 0;
    }

    private static Path note(Path manifest) {
        return manifest.resolveSibling(manifest.getFileName() + NOTE);
    }

    private void requireNoNote(Path manifest) throws IOException {
        Path note = note(manifest);
        if (list(SUFFIX + NOTE).contains(note)) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.DATA_CORRUPT,
                    new String(files.read(note), StandardCharsets.UTF_8) + "; detected by an earlier process and recorded in " + note,
                    null);
        }
    }

    /**
     * Durably marks all checkpoints as corrupt, and blocks new ones, which would give the corrupt data valid
     * checksums.
     *
     * @param damage describes the corruption; a failure to write the markers is added to it as suppressed
     */
    synchronized void noteDamage(FaultException damage) {
        damaged = true;
        try {
            for (Path file : list(SUFFIX)) {
                files.write(note(file), String.valueOf(damage.getMessage()).getBytes(StandardCharsets.UTF_8));
                files.force(note(file));
            }
            files.forceDirectory(directory);
        } catch (IOException | FaultException ex) {
            damage.addSuppressed(ex);
        }
    }

    /**
     * Deletes all manifests during startup. Store directories are renamed so that they are never opened, but an
     * incoming snapshot can still reuse their blocks.
     *
     * @param index index of the latest discarded checkpoint
     */
    synchronized void discardAll(long index) {
        try {
            for (Path file : list(SUFFIX)) {
                files.delete(file);
            }
            files.forceDirectory(directory);
            for (Path file : list(SUFFIX + NOTE)) {
                files.delete(file);
            }
            for (Path store : stores()) {
                String name = store.getFileName().toString();
                if (!STORE_NAME.matcher(name).matches() || name.indexOf('@') >= 0) {
                    continue;
                }
                if (name.indexOf('~') >= 0) {
                    files.delete(store);
                    continue;
                }
                Path aside = collections.resolve(name + "@" + index);
                if (Files.exists(aside)) {
                    files.delete(store);
                } else {
                    files.rename(store, aside);
                }
            }
            files.forceDirectory(collections);
            newestIndex = 0;
        } catch (IOException ex) {
            throw failed("cannot discard the checkpoints in " + directory, ex);
        }
    }

    /**
     * Durably writes a manifest as the latest checkpoint.
     *
     * @return false, without writing, if a checkpoint at least as recent exists or the stores are marked corrupt
     * @throws FaultException with {@code RETRY} severity if the disk is full, or {@code FAIL_NODE} if a sync fails
     */
    synchronized boolean write(CheckpointManifest manifest) {
        if (damaged || manifest.index() <= newestIndex) {
            return false;
        }
        stage(manifest);
        publish(manifest);
        return true;
    }

    /** Writes and syncs a manifest under a temporary name, which recovery ignores. */
    synchronized void stage(CheckpointManifest manifest) {
        Path temporary = temporary(manifest.index());
        writeTemporary(temporary, manifest);
        steps.reached(CheckpointStep.MANIFEST_WRITTEN);
        try {
            files.force(temporary);
        } catch (IOException ex) {
            throw failed("cannot sync checkpoint " + temporary, ex);
        }
        steps.reached(CheckpointStep.MANIFEST_FORCED);
    }

    /** Durably renames a staged manifest to its final name. */
    synchronized void publish(CheckpointManifest manifest) {
        try {
            files.rename(temporary(manifest.index()), path(manifest.index()));
            steps.reached(CheckpointStep.MANIFEST_RENAMED);
            files.forceDirectory(directory);
        } catch (IOException ex) {
            throw failed("cannot publish checkpoint " + path(manifest.index()), ex);
        }
        newestIndex = manifest.index();
        steps.reached(CheckpointStep.MANIFEST_DURABLE);
    }

    private Path temporary(long index) {
        return directory.resolve(path(index).getFileName() + TEMPORARY);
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
            } catch (IOException again) {
                fault.addSuppressed(again);
            }
            throw fault;
        }
    }

    /**
     * Deletes other manifests, stale temporary files and the directories of stores dropped before the given
     * checkpoint. Keeps the directories of newer collections and incoming snapshots.
     */
    synchronized void removeOthers(CheckpointManifest kept, Supplier<Set<String>> alsoInUse) {
        if (kept.index() < newestIndex) {
            return;
        }
        int nextCollectionId = StateCodec.nextCollectionId(kept.state());
        try {
            for (Path file : list(SUFFIX)) {
                if (!file.equals(path(kept.index()))) {
                    files.delete(file);
                }
            }
            for (Path file : list(SUFFIX + NOTE)) {
                if (!file.equals(note(path(kept.index())))) {
                    files.delete(file);
                }
            }
            for (Path file : list(TEMPORARY)) {
                // A temporary file with a higher index belongs to a snapshot that awaits installation.
                if (file.compareTo(temporary(kept.index())) <= 0) {
                    files.delete(file);
                }
            }
            // Make the manifest deletions durable before deleting the stores that they reference.
            files.forceDirectory(directory);
            List<Path> stores = stores();
            // Query the stores in use after listing, so that a concurrently created store is never deleted.
            Set<String> named = new HashSet<>(alsoInUse.get());
            kept.stores().forEach(store -> named.add(store.directoryName()));
            for (Path path : stores) {
                String name = path.getFileName().toString();
                if (!named.contains(name) && isOfThePast(name, nextCollectionId, kept.index())) {
                    files.delete(path);
                }
            }
            steps.reached(CheckpointStep.OLD_REMOVED);
        } catch (IOException ex) {
            throw failed("cannot delete obsolete checkpoint files in " + directory, ex);
        }
    }

    private static boolean isOfThePast(String name, int nextCollectionId, long index) {
        Matcher parts = STORE_NAME.matcher(name);
        if (!parts.matches()) {
            return false;
        }
        if (parts.group(2) == null) {
            return Integer.parseInt(parts.group(1)) < nextCollectionId;
        }
        return parts.group(2).equals("~") || Long.parseLong(parts.group(3)) <= index;
    }

    /** Returns the path for a new store, after deleting anything that an earlier attempt left there. */
    Path emptyStore(String name) {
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
            throw failed("cannot delete " + path, ex);
        }
    }

    /**
     * Deletes temporary files and unreferenced stores during startup. Keeps the stores of newer snapshots, whose
     * transfer may resume.
     */
    void removeAllBut(Set<String> named, long index) {
        try {
            for (Path file : list(TEMPORARY)) {
                files.delete(file);
            }
            removeNotesOfNothing();
            for (Path path : stores()) {
                String name = path.getFileName().toString();
                if (!named.contains(name) && isOfThePast(name, Integer.MAX_VALUE, index)) {
                    files.delete(path);
                }
            }
        } catch (IOException ex) {
            throw failed("cannot delete unreferenced stores in " + collections, ex);
        }
    }

    /**
     * Deletes markers left by a crash during {@link #discardAll}, which would invalidate a later checkpoint with the
     * same index.
     */
    private void removeNotesOfNothing() throws IOException {
        Set<Path> noted = new HashSet<>();
        list(SUFFIX).forEach(manifest -> noted.add(note(manifest)));
        for (Path file : list(SUFFIX + NOTE)) {
            if (!noted.contains(file)) {
                files.delete(file);
            }
        }
    }

    private List<Path> stores() throws IOException {
        try (Stream<Path> all = Files.list(collections)) {
            return all.toList();
        }
    }

    private List<Path> list(String suffix) {
        try {
            return files.list(directory, suffix);
        } catch (IOException ex) {
            throw failed("cannot list " + directory, ex);
        }
    }

    static FaultException failed(String what, Exception cause) {
        return new FaultException(FaultException.Severity.FAIL_NODE, ErrorCode.IO_FAILURE, what + ": " + cause, cause);
    }
}
