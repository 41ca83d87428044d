package io.grape.platform;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Evicts and counts the cached pages of the files in a directory whose names start with a prefix. */
public final class CachedPages {
    private CachedPages() {}

    /** Evicts files that are not mapped, or skips the test on a system that cannot. */
    public static void evict(Path directory, String prefix) throws IOException {
        assumeTrue(NativeMemory.IS_LINUX);
        for (File file : list(directory, prefix)) {
            try (FileChannel channel = FileChannel.open(file.toPath())) {
                channel.force(true);
            }
            TransientPages.evict(file.toPath(), 0, 0);
        }
        assumeTrue(bytes(directory, prefix) == 0, "the file system keeps its files in memory");
    }

    /** Evicts the clean pages of files that this process has mapped, except for reads in progress. */
    public static void unmapAndEvict(Path directory, String prefix) throws IOException {
        assumeTrue(NativeMemory.IS_LINUX);
        String path = directory.toRealPath() + "/" + prefix;
        for (String mapping : Files.readAllLines(Path.of("/proc/self/maps"))) {
            if (mapping.contains(path)) {
                String[] range = mapping.split("[- ]", 3);
                long start = Long.parseLong(range[0], 16);
                NativeMemory.advise(start, Long.parseLong(range[1], 16) - start, NativeMemory.Advice.DONT_NEED);
            }
        }
        for (File file : list(directory, prefix)) {
            TransientPages.evict(file.toPath(), 0, 0);
        }
    }

    /** Returns the size of the cached pages. */
    public static long bytes(Path directory, String prefix) throws IOException {
        long pages = 0;
        for (File file : list(directory, prefix)) {
            try (Arena arena = Arena.ofConfined();
                    FileChannel channel = FileChannel.open(file.toPath())) {
                long address = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena)
                        .address();
                pages += Math.ceilDiv(channel.size(), NativeMemory.PAGE_BYTES)
                        - TransientPages.missingPages(address, channel.size()).cardinality();
            }
        }
        return pages * NativeMemory.PAGE_BYTES;
    }

    private static File[] list(Path directory, String prefix) {
        return directory
                .toFile()
                .listFiles(file -> file.isFile() && file.getName().startsWith(prefix));
    }
}
