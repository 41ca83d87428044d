package io.grape.raft.journal;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The result of running {@link JournalInspector} on a journal directory.
 *
 * @param directory the inspected directory
 * @param segments the segment files, live segments first in ascending sequence order
 * @param groups group states as recovery would find them, up to the first corruption
 * @param problems problems found; empty if the journal is intact
 */
public record JournalReport(Path directory, List<SegmentFile> segments, List<Group> groups, List<Problem> problems) {

    /** The state of a segment file. */
    public enum FileState {
        /** In use by the journal. */
        LIVE,
        /** Preallocated and available for use. */
        FREE,
        /** Unused, because its preallocation did not complete. */
        UNFINISHED,
        /** Unreadable, or its header is invalid. */
        CORRUPT
    }

    /**
     * Summary of one segment file.
     *
     * @param path the file
     * @param state the file's state
     * @param sequence sequence number in the journal, or -1
     * @param nodeId owning node, or -1
     * @param pipelineId owning pipeline, or -1
     * @param firstOrdinal ordinal of the first batch
     * @param batches number of intact batches
     * @param records number of records in those batches
     * @param usedBytes offset of the end of the last intact batch
     * @param lengthBytes file size
     */
    public record SegmentFile(
            Path path,
            FileState state,
            long sequence,
            int nodeId,
            int pipelineId,
            long firstOrdinal,
            long batches,
            long records,
            long usedBytes,
            long lengthBytes) {}

    /**
     * Recovered state of one group.
     *
     * @param groupId group id
     * @param firstIndex index of the first entry
     * @param lastIndex index of the last entry
     * @param lastTerm term of the last entry
     * @param term current term
     * @param votedFor node voted for in the current term, or -1
     * @param commitIndex last recorded commit index
     */
    public record Group(
            int groupId, long firstIndex, long lastIndex, long lastTerm, long term, int votedFor, long commitIndex) {}

    /**
     * A problem found in the journal.
     *
     * @param severity whether the journal can still be opened
     * @param text human-readable description with file, offset, group, and expected and actual values
     */
    public record Problem(Severity severity, String text) {}

    /** The severity of a problem. */
    public enum Severity {
        /** A torn tail. It contains no acknowledged data and is truncated when the journal is opened. */
        TORN,
        /** Corruption that prevents the journal from opening. */
        CORRUPTION
    }

    /** Copies the lists. */
    public JournalReport {
        segments = List.copyOf(segments);
        groups = List.copyOf(groups);
        problems = List.copyOf(problems);
    }

    /** Returns whether the journal opens without losing anything that may have been acknowledged. */
    public boolean isHealthy() {
        return problems.stream().noneMatch(problem -> problem.severity() == Severity.CORRUPTION);
    }

    /** Returns the report as lines for a terminal. */
    public String toText() {
        StringBuilder text = new StringBuilder();
        text.append("journal ").append(directory).append(System.lineSeparator());
        for (SegmentFile file : segments) {
            text.append(String.format(
                    Locale.ROOT,
                    "  segment %s  %-10s  sequence %d  batches %d from %d  records %d  used %d of %d bytes%n",
                    file.path().getFileName(),
                    file.state().name().toLowerCase(Locale.ROOT),
                    file.sequence(),
                    file.batches(),
                    file.firstOrdinal(),
                    file.records(),
                    file.usedBytes(),
                    file.lengthBytes()));
        }
        for (Group group : groups) {
            text.append(String.format(
                    Locale.ROOT,
                    "  group %d  entries %d to %d (term %d)  term %d  vote %d  commit %d%n",
                    group.groupId(),
                    group.firstIndex(),
                    group.lastIndex(),
                    group.lastTerm(),
                    group.term(),
                    group.votedFor(),
                    group.commitIndex()));
        }
        for (Problem problem : problems) {
            text.append(String.format(
                    Locale.ROOT, "  %s: %s%n", problem.severity().name().toLowerCase(Locale.ROOT), problem.text()));
        }
        text.append(isHealthy() ? "healthy" : "CORRUPT").append(System.lineSeparator());
        return text.toString();
    }
}
