package io.grape.benchmarks.micro;

import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalBackEnd;
import io.grape.raft.journal.JournalConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures staging, checksumming and writing a batch of 512-byte entries. The journal is synced only periodically, to
 * release segments.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(2)
public class JournalBenchmark {
    private static final int ENTRY_BYTES = 512;
    private static final int SEGMENT_BYTES = 16 << 20;
    private static final short COMMAND = 1;
    private static final int COMPACTION_INTERVAL = 256;

    @Param({"1", "16", "256"})
    public int entries;

    @Param
    public JournalBackEnd backEnd = JournalBackEnd.WRITE;

    private Path directory = Path.of("");
    private Journal journal;
    private GroupLog group;
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[ENTRY_BYTES]);

    /** Opens an empty journal in a temporary directory. */
    @Setup(Level.Trial)
    public void setUp() throws IOException {
        directory = Files.createTempDirectory("journal-benchmark");
        journal = Journal.open(JournalConfig.defaults(directory.resolve("journal"), 1, 0)
                .withSizes(SEGMENT_BYTES, 4 << 20, 1 << 20)
                .withBackEnd(backEnd));
        group = journal.group(0);
    }

    /** Appends and writes one batch, and returns the written position. */
    @Benchmark
    public long appendAndWrite() {
        for (int i = 0; i < entries; i++) {
            group.append(group.lastIndex() + 1, 1, COMMAND, payload, 0, ENTRY_BYTES);
        }
        journal.flush();
        long index = group.lastIndex();
        if (index > COMPACTION_INTERVAL && index % COMPACTION_INTERVAL < entries) {
            // A segment is released only after it has been synced and no log references it.
            journal.sync();
            group.appliedThrough(index - 1);
            group.compactTo(index - 1, 1);
            journal.maintain();
        }
        return journal.writtenPosition();
    }

    /** Closes the journal and deletes its files. */
    @TearDown(Level.Trial)
    public void tearDown() throws IOException {
        journal.close();
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : deepestFirst) {
                Files.delete(file);
            }
        }
    }
}
