package io.grape.benchmarks.convert;

import java.nio.file.Path;
import java.util.Locale;

/** Formats the summary line printed after a dataset conversion. */
final class ConversionSummary {
    private ConversionSummary() {}

    static String describe(Path target, VectorFileWriter.Summary summary) {
        return String.format(
                Locale.ROOT,
                "%s: %,d vectors of %d dimensions, %,d bytes; encoding error: max %.2e, RMS %.2e",
                target,
                summary.count(),
                summary.dimension(),
                summary.fileLengthBytes(),
                summary.maxError(),
                summary.rmsError());
    }
}
