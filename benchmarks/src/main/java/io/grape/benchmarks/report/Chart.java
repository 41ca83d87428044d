package io.grape.benchmarks.report;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.knowm.xchart.VectorGraphicsEncoder;

/** The data of a chart, which XChart draws. Not thread-safe. */
abstract sealed class Chart permits LineChart, RatioChart {
    static final int WIDTH = 900;
    static final int HEIGHT = 480;

    abstract boolean isEmpty();

    abstract org.knowm.xchart.internal.chartpart.Chart<?, ?> draw();

    final void writeSvg(Path file) throws IOException {
        System.setProperty("java.awt.headless", "true");
        try (OutputStream out = Files.newOutputStream(file)) {
            VectorGraphicsEncoder.saveVectorGraphic(draw(), out, VectorGraphicsEncoder.VectorGraphicsFormat.SVG);
        }
    }
}
