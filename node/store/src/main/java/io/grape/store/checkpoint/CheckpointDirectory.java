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
 * The manifests of one group: files named by index, the newest of which counts, and the collections' directories.
 *
 * <p>A manifest is written under another name, forced, renamed and its name forced; the one before it is removed only after
 * that. So there is always a whole one once there was a first. Any thread; one waits for the other.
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
     * What lies in the directory.
     *
     * @param manifest     the newest that is whole, or null
     * @param damage       of the newest one that is not, or null
     * @param highestIndex of any, whole or not; 0 if there is none
     */
    record Found(
            @Nullable CheckpointManifest manifest, @Nullable FaultException damage, long highestIndex) {}

    /**
     * @param directory   of the manifests; made if missing
     * @param collections of the group's stores, a directory each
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
            throw failed("cannot make " + directory + " or " + collections, ex);
        }
    }

    Path collections() {
        return collections;
    }

    CheckpointFiles files() {
        return files;
    }

    /** In 19 digits, so that names sort like numbers. By hand: the first use of a formatter takes a start 10 ms. */
    Path path(long index) {
        String digits = Long.toString(index);
        return directory.resolve("0".repeat(19 - digits.length()) + digits + SUFFIX);
    }

    /**
     * Returns the newest readable manifest, or null if there is none at all. A damaged one is passed over for an older one
     * that is whole; the caller checks that the log still reaches it.
     *
     * @throws FaultException DATA_CORRUPT if there are manifests but none is whole
     */
    @Nullable
    CheckpointManifest newest() {
        Found found = find();
        if (found.manifest() == null && found.damage() != null) {
            throw found.damage();
        }
        return found.manifest();
    }

    /** Returns when a manifest was written, by the file system's clock. */
    long writtenAtMs(long index) {
        try {
            return Files.getLastModifiedTime(path(index)).toMillis();
        } catch (IOException ex) {
            throw failed("cannot look at " + path(index), ex);
        }
    }

    /** Reads the manifests, newest first, until one is whole. */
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
                LOG.error("checkpoint damaged file={} text=\"{}\"", file, ex.getMessage());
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

    /** What the disk does not give counts as damaged. Any other failure says nothing of the file, and the start is refused. */
    private static FaultException unreadable(Path file, VectorsException cause) {
        if (cause.reason() != Reason.CORRUPT_FILE) {
            throw failed("cannot read " + file, cause);
        }
        LOG.error("checkpoint unreadable file={} text=\"{}\"", file, cause.getMessage());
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
                    new String(files.read(note), StandardCharsets.UTF_8) + "; found by an earlier process, noted in "
                            + note,
                    null);
        }
    }

    /**
     * Remembers over a restart that the stores of the checkpoints here are damaged. None of them counts from here on: a newer one would
     * only give the damage a good checksum.
     *
     * @param damage naming file and offset; what goes wrong with the note is added to it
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
     * Before anything runs: lets go of all manifests. What their stores hold stays for a snapshot to take blocks from, under
     * names that no store is opened by.
     *
     * @param index of the newest that there was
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
            throw failed("cannot set the damaged checkpoint aside in " + directory, ex);
        }
    }

    /**
     * Makes a manifest the newest durable one.
     *
     * @return false if there is a newer one already, as after an install, or the stores are known to be damaged; then nothing
     *     was written
     * @throws FaultException RETRY and STORAGE_FULL if there is no room, and FAIL_NODE if a force failed
     */
    synchronized boolean write(CheckpointManifest manifest) {
        if (damaged || manifest.index() <= newestIndex) {
            return false;
        }
        stage(manifest);
        publish(manifest);
        return true;
    }

    /** Writes and forces a manifest under a name that does not count. */
    synchronized void stage(CheckpointManifest manifest) {
        Path temporary = temporary(manifest.index());
        writeTemporary(temporary, manifest);
        steps.reached(CheckpointStep.MANIFEST_WRITTEN);
        try {
            files.force(temporary);
        } catch (IOException ex) {
            throw failed("cannot force the checkpoint " + temporary, ex);
        }
        steps.reached(CheckpointStep.MANIFEST_FORCED);
    }

    /** Gives a staged manifest the name that counts. */
    synchronized void publish(CheckpointManifest manifest) {
        try {
            files.rename(temporary(manifest.index()), path(manifest.index()));
            steps.reached(CheckpointStep.MANIFEST_RENAMED);
            files.forceDirectory(directory);
        } catch (IOException ex) {
            throw failed("cannot name the checkpoint " + path(manifest.index()), ex);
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
            // Nothing was promised yet, so a full disk costs this checkpoint only.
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
     * Removes manifests other than the given one, what was left half written, and the directories of stores that were
     * dropped before it. Directories of collections that came later, and of snapshots that are arriving, stay.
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
                // A later one is of a snapshot that waits to be installed.
                if (file.compareTo(temporary(kept.index())) <= 0) {
                    files.delete(file);
                }
            }
            // Directories only when the manifests that named them are gone for good.
            files.forceDirectory(directory);
            List<Path> stores = stores();
            // After the list was made: what is made later is not on it.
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
            throw failed("cannot clean " + directory, ex);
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

    /** Makes the place of a store that is begun, without what an earlier attempt may have left there. */
    Path emptyStore(String name) {
        Path path = collections.resolve(name);
        if (Files.exists(path)) {
            removeLeftover(path);
        }
        return path;
    }

    /** Waits for a removal that is under way: it may have this on its list, and would take what is made here next. */
    private synchronized void removeLeftover(Path path) {
        try {
            if (Files.exists(path)) {
                files.delete(path);
            }
        } catch (IOException ex) {
            throw failed("cannot clean " + path, ex);
        }
    }

    /**
     * Before anything runs: removes what was left half written, and all directories of stores but the named ones and those
     * of later snapshots, which may go on arriving.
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
            throw failed("cannot clean " + collections, ex);
        }
    }

    /** A death between the two removals of {@link #discardAll} leaves notes that a later checkpoint of the same index would be taken for. */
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
