package io.grape.node;

import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.platform.Writeback;
import io.grape.store.capacity.NodeBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that holds disk space for a start on a full disk, so that users can delete data through the node. A start needs
 * space for small files, and for replaying the journal. Runs on the monitor thread.
 */
final class Ballast implements Agent {
    static final String NAME = "ballast";

    private static final Logger LOG = LoggerFactory.getLogger(Ballast.class);
    private static final int STEP_BYTES = 1 << 20;
    private static final long MAX_BYTES = 64L << 20;
    private static final long LOW_SPACE_BYTES = 8L << 20;

    /** A replay needs more space in a larger store, whose files grow in larger steps. */
    private static final int STORED_BYTES_DIVISOR = 2;

    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RETRY_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final Path file;
    private final NodeBudget budget;
    private final NanoClock clock;
    private long bytes;
    private long nextPollNs;

    /** Creates the agent, which grows the file while the disk has space to spare. */
    Ballast(Path directory, NodeBudget budget, NanoClock clock) {
        this.file = directory.resolve(NAME);
        this.budget = budget;
        this.clock = clock;
        this.nextPollNs = clock.nanoTime();
    }

    /** Deletes the file if the disk is nearly full. Call before a start writes anything. */
    static void releaseIfNeeded(Path directory) {
        Path file = directory.resolve(NAME);
        try {
            if (Files.exists(file)
                    && Files.getFileStore(file).getUsableSpace() < Math.max(Files.size(file), LOW_SPACE_BYTES)) {
                LOG.warn(
                        "The disk is full, so its ballast is released; drop a collection or free space: file={}", file);
                Files.delete(file);
            }
        } catch (IOException ex) {
            throw CheckpointDirectory.ioFailure("cannot delete " + file, ex);
        }
    }

    @Override
    public int doWork() {
        if (clock.nanoTime() - nextPollNs < 0) {
            return 0;
        }
        nextPollNs = clock.nanoTime() + POLL_INTERVAL_NS;
        long wantedBytes = Math.clamp(budget.usedBytes() / STORED_BYTES_DIVISOR, STEP_BYTES, MAX_BYTES);
        try {
            if (bytes < wantedBytes) {
                growTo(wantedBytes);
            }
        } catch (IOException ex) {
            LOG.warn("The ballast was not written, and will be retried: file={} error=\"{}\"", file, ex.toString());
            nextPollNs += RETRY_INTERVAL_NS;
        }
        return 0;
    }

    private void growTo(long wantedBytes) throws IOException {
        budget.disk().refresh();
        bytes = Files.exists(file) ? Files.size(file) : 0;
        for (; bytes < wantedBytes && hasSpaceToSpare(); bytes += STEP_BYTES) {
            // Zeros would take no space on a file system that compresses.
            byte[] step = new byte[STEP_BYTES];
            new SplittableRandom().nextBytes(step);
            Files.write(file, step, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            Writeback.start(file, bytes, STEP_BYTES);
            budget.disk().refresh();
        }
    }

    /** Even a small disk gets the first step. The others must not take space that writes or a replay need. */
    private boolean hasSpaceToSpare() {
        return bytes == 0
                ? budget.disk().freeBytes() >= 2 * LOW_SPACE_BYTES
                : !budget.disk().isNearReserve(MAX_BYTES);
    }

    @Override
    public String roleName() {
        return "ballast";
    }
}
