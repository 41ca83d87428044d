package io.grape.store.admission;

import com.sun.management.OperatingSystemMXBean;
import io.grape.codecs.ErrorDetails;
import io.grape.model.schema.StrictMode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Enforces {@code max_resident_memory_percent}. Only anonymous memory counts, because mapped files can be evicted and
 * fill the rest on a healthy node; see proc_pid_status(5). Thread-safe.
 */
public final class ResidentMemory {
    static final long SAMPLE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private static final Pattern ANONYMOUS_KIB = Pattern.compile("RssAnon:\\s+(\\d+) kB");

    private final Path statusFile;
    private final LongSupplier totalBytes;
    private volatile @Nullable Sample last;

    private record Sample(long percent, long timeNs) {}

    ResidentMemory(Path statusFile, LongSupplier totalBytes) {
        this.statusFile = statusFile;
        this.totalBytes = totalBytes;
    }

    /** Compares this process with the memory of its machine or container. */
    public static ResidentMemory ofProcess() {
        return new ResidentMemory(
                Path.of("/proc/self/status"),
                () -> ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize());
    }

    /** Throws {@code STRICT_MODE_VIOLATION} once the limit is reached. Measures nothing unless it is set. */
    void check(StrictMode mode, long nowNs) {
        long max = mode.limit(StrictMode.Limit.MAX_RESIDENT_MEMORY_PERCENT);
        if (max == StrictMode.UNLIMITED) {
            return;
        }
        Sample sample = last;
        if (sample == null || nowNs - sample.timeNs() >= SAMPLE_INTERVAL_NS) {
            sample = new Sample(usedPercent(), nowNs);
            last = sample;
        }
        if (sample.percent() >= max) {
            throw StrictMode.violation(
                    ErrorDetails.about("max_resident_memory_percent").withValues(max, sample.percent()),
                    "Limit exceeded: the node's resident memory is at " + sample.percent()
                            + " %, and the collection's max_resident_memory_percent is " + max
                            + "; add memory, or raise the limit");
        }
    }

    /** Measures the share of the memory that the process uses. */
    public long usedPercent() {
        return 100 * usedBytes() / Math.max(1, totalBytes.getAsLong());
    }

    /** Falls back to the committed heap. */
    private long usedBytes() {
        try {
            Matcher kib = ANONYMOUS_KIB.matcher(Files.readString(statusFile, StandardCharsets.ISO_8859_1));
            return kib.find()
                    ? Long.parseLong(kib.group(1)) << 10
                    : Runtime.getRuntime().totalMemory();
        } catch (IOException notLinux) {
            return Runtime.getRuntime().totalMemory();
        }
    }
}
