package io.grape.durability.checkpoint;

import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.storage.MappedStore;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The part of a checkpoint manifest that describes one collection's store.
 *
 * @param collectionId collection id, or the negative id of a spill store
 * @param installedAt origin of the store's directory: 0 if created locally, the snapshot index if installed from a
 *     snapshot, or at most the negated sequence number of the source store if created by compaction
 * @param manifest row counts, sequence number and files at the checkpoint
 * @param checksums CRC32C of each block of each file, as read through {@link StoreImage}
 */
@SuppressWarnings("ArrayRecordComponent") // read once, never shared
public record StoreSection(int collectionId, long installedAt, StoreManifest manifest, int[][] checksums) {
    /** Size of a checksummed block. */
    public static final int BLOCK_BYTES = 1 << 20;

    /** Replaces the checksum of a block with a damaged vector or payload, so that the block never passes as intact. */
    public static final int DAMAGED_BLOCK = 0xDA3A6ED0;

    /** Returns the name of the store's directory within the group's directory. */
    public String directoryName() {
        if (installedAt == 0) {
            return Integer.toString(collectionId);
        }
        return installedAt > 0 ? collectionId + "@" + installedAt : collectionId + "~" + -installedAt;
    }

    /** Parses the {@code installedAt} value from a store's directory name. */
    public static long installedAt(Path directory) {
        String name = directory.getFileName().toString();
        int separator = Math.max(name.indexOf('@'), name.indexOf('~'));
        long number = separator < 0 ? 0 : Long.parseLong(name.substring(separator + 1));
        return separator >= 0 && name.charAt(separator) == '~' ? -number : number;
    }

    /** Returns a view of the store's files as of the checkpoint. */
    public StoreImage image(Path collections) {
        return new StoreImage(collections.resolve(directoryName()), manifest);
    }

    /** Returns a copy that refers to the directory with the given origin. */
    public StoreSection withInstalledAt(long newInstalledAt) {
        return new StoreSection(collectionId, newInstalledAt, manifest, checksums);
    }

    /** Returns the number of checksummed blocks in a file. */
    public static int blockCount(long fileBytes) {
        return (int) Math.min(Integer.MAX_VALUE, (fileBytes - 1) / BLOCK_BYTES + 1);
    }

    /** Returns the open store of this section, or null if its collection has since been dropped or compacted. */
    public @Nullable MappedStore findStore(Catalog<Collection> collections) {
        Collection collection = collections.byIdIncludingDropped(collectionId);
        MappedStore store = collection == null ? null : MappedStore.of(collection.store());
        return store != null && store.directoryName().equals(directoryName()) ? store : null;
    }
}
