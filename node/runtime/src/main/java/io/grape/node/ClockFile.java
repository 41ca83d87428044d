package io.grape.node;

import io.grape.cluster.monitor.ClusterClock;
import io.grape.cluster.monitor.ExpectedTime;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.platform.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's {@link ExpectedTime} in its data directory, so that a start with a wrong clock is noticed. Runs on the
 * monitor thread.
 *
 * <p>The file is one line of ASCII: the three components of {@link ExpectedTime.Saved} in decimal, separated by spaces.
 */
final class ClockFile implements Agent {
    static final String NAME = "node.clock";

    private static final Logger LOG = LoggerFactory.getLogger(ClockFile.class);
    private static final Pattern FORMAT = Pattern.compile("(-?\\d{1,18}) (-?\\d{1,18}) (\\d{1,18})\n");
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(5);

    private final Path directory;
    private final ClusterClock time;
    private final NanoClock clock;
    private long nextSaveNs;

    ClockFile(Path directory, ClusterClock time, NanoClock clock) {
        this.directory = directory;
        this.time = time;
        this.clock = clock;
        this.nextSaveNs = clock.nanoTime();
    }

    /**
     * Returns the saved time, or null for a new directory. Call before the start writes to the directory. If the file is empty
     * or damaged, the time at which it was written counts, and if it is missing, that of the last write to the journal.
     */
    static ExpectedTime.@Nullable Saved read(Path directory) {
        Path file = directory.resolve(NAME);
        try {
            if (!Files.exists(file)) {
                return lastWritten(directory.resolve(DataDirectory.JOURNAL));
            }
            Matcher fields = FORMAT.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            return fields.matches()
                    ? new ExpectedTime.Saved(
                            Long.parseLong(fields.group(1)),
                            Long.parseLong(fields.group(2)),
                            Long.parseLong(fields.group(3)))
                    : lastWritten(file);
        } catch (IOException ex) {
            throw CheckpointDirectory.ioFailure("cannot read " + file, ex);
        }
    }

    private static ExpectedTime.@Nullable Saved lastWritten(Path root) throws IOException {
        if (!Files.exists(root)) {
            return null;
        }
        try (Stream<Path> files = Files.walk(root)) {
            return new ExpectedTime.Saved(
                    files.mapToLong(file -> file.toFile().lastModified()).max().orElseThrow(), 0, 0);
        }
    }

    @Override
    public int doWork() {
        if (clock.nanoTime() - nextSaveNs >= 0) {
            save();
        }
        return 0;
    }

    @Override
    public void onClose() {
        save();
    }

    private void save() {
        ExpectedTime.Saved saved = time.save();
        if (saved == null) {
            return;
        }
        nextSaveNs = clock.nanoTime() + INTERVAL_NS;
        String line = saved.expectedMs() + " " + saved.jumpMs() + " " + saved.probationMs() + "\n";
        try {
            DurableFile.replace(directory, NAME, StandardCharsets.ISO_8859_1.encode(line));
        } catch (IOException ex) {
            // An older time only delays deletions after the next start, so a full disk must not stop the node here.
            LOG.warn(
                    "The time was not saved, and will be retried: directory={} error=\"{}\"", directory, ex.toString());
        }
    }

    @Override
    public String roleName() {
        return "clock-file";
    }
}
