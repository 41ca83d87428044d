package io.grape.vectors.segment;

import static io.grape.vectors.segment.SegmentLayout.CHECK_WORDS;
import static io.grape.vectors.segment.SegmentLayout.DELETIONS;
import static io.grape.vectors.segment.SegmentLayout.REVISIONS;
import static io.grape.vectors.segment.SegmentLayout.ROWS;

import io.grape.vectors.model.Column;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Derives a manifest from the files of a store, for writes that no checkpoint describes. The result has no hashes or
 * blob counts, so only {@link StoreSalvage} can use it. Modifies no file. Thread-safe.
 */
public final class ManifestInference {
    private ManifestInference() {}

    /** Returns the first of the candidates that agrees with the lengths of the most files. */
    public static StoreManifest.Sizes sizes(
            Path directory, List<Column> columns, List<StoreManifest.Sizes> candidates) {
        return Collections.max(candidates, Comparator.comparingLong(sizes -> matchingFiles(directory, columns, sizes)));
    }

    private static long matchingFiles(Path directory, List<Column> columns, StoreManifest.Sizes sizes) {
        Stream<SegmentLayout> vectors = columns.stream()
                .filter(column -> column.kind() == Column.Kind.DENSE)
                .map(column -> SegmentLayout.ofVectors(sizes, column));
        return Stream.concat(
                        vectors,
                        Stream.of(
                                SegmentLayout.ofRows(sizes),
                                SegmentLayout.ofRevisions(sizes),
                                SegmentLayout.ofBlobs(sizes)))
                .mapToLong(layout -> new SalvagedSeries(directory, layout).matchingFiles())
                .sum();
    }

    /**
     * Extends a manifest to the last valid record of each kind.
     *
     * @param known an earlier state of the store, possibly without rows and columns
     * @param columns the current columns
     */
    public static StoreManifest extend(Path directory, StoreManifest known, List<Column> columns) {
        StoreManifest.Sizes sizes = known.sizes();
        try (var rows = new SalvagedSeries(directory, SegmentLayout.ofRows(sizes));
                var revisions = new SalvagedSeries(directory, SegmentLayout.ofRevisions(sizes))) {
            int rowCount = rows.countRecords(ROWS, known.counts().rows());
            int deletions = rows.countRecords(DELETIONS, known.counts().deletions());
            int revisionCount = revisions.countRecords(REVISIONS, known.counts().revisions());
            long sequence = Math.max(lastSequence(rows, ROWS, rowCount), lastSequence(rows, DELETIONS, deletions));
            sequence = Math.max(sequence, lastSequence(revisions, REVISIONS, revisionCount));
            List<StoreManifest.ColumnState> states = columns.stream()
                    .map(column -> known.columns().stream()
                            .filter(state -> state.column().equals(column))
                            .findFirst()
                            .orElseGet(() -> new StoreManifest.ColumnState(
                                    column, firstRow(directory, sizes, column, rowCount), 0, 0)))
                    .toList();
            return new StoreManifest(
                    0,
                    sequence,
                    0,
                    0,
                    sizes,
                    new StoreManifest.Counts(rowCount, deletions, revisionCount, 0, 0, 0, 0),
                    states);
        }
    }

    private static long lastSequence(SalvagedSeries files, int array, int count) {
        long[] last = count == 0 ? null : files.record(array, count - 1);
        return last == null ? 0 : last[StoreFiles.SEQUENCE];
    }

    /** The check word of a slot depends on its row number, which reveals when the column was added. */
    private static int firstRow(Path directory, StoreManifest.Sizes sizes, Column column, int rowCount) {
        if (column.kind() != Column.Kind.DENSE) {
            return 0;
        }
        try (var files = new SalvagedSeries(directory, SegmentLayout.ofVectors(sizes, column))) {
            long slots = Math.min(rowCount, files.capacity());
            for (int slot = 0; slot < slots; slot++) {
                long word = files.words(CHECK_WORDS, slot, 1)[0];
                for (int row = slot; row < rowCount && word != 0 && word != DenseVectors.ABSENT; row++) {
                    if (word == DenseVectors.checkWord(row, (int) word)) {
                        return row - slot;
                    }
                }
            }
        }
        return rowCount;
    }
}
