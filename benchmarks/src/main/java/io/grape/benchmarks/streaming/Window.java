package io.grape.benchmarks.streaming;

import java.util.stream.IntStream;

/** The positions in a {@link Runbook} from {@code from}, inclusive, to {@code to}, exclusive. */
record Window(int from, int to) {
    static final Window EMPTY = new Window(0, 0);

    IntStream positions() {
        return IntStream.range(from, to);
    }
}
