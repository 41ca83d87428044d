package io.grape.cluster.recovery;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;

/** Writes what a recovery could not save, as tab-separated lines. Point ids are not kept in memory. Not thread-safe. */
final class RecoveryReport implements AutoCloseable {
    private static final int MAX_NAMED_POINTS = 10;

    private final Writer out;
    private final List<String> problems = new ArrayList<>();
    private long lostPoints;
    private long uncertainPoints;

    RecoveryReport(Writer out) {
        this.out = out;
    }

    /** Reports a loss that cannot be attributed to known points. */
    void problem(String text) {
        problems.add(text);
        write("problem", text);
    }

    /** Reports a point that is left out because one of its values is damaged. */
    void lost(String collection, String id) {
        if (++lostPoints <= MAX_NAMED_POINTS) {
            problems.add(
                    "point " + id + " of collection '" + collection + "' is lost: its payload or a vector is damaged");
        }
        write("lost", collection + "\t" + id);
    }

    /** Reports a point that may be stale, or wrongly present or absent. */
    void uncertain(String collection, String id) {
        uncertainPoints++;
        write("uncertain", collection + "\t" + id);
    }

    ClusterRecovery.Losses losses() {
        return new ClusterRecovery.Losses(lostPoints, uncertainPoints, List.copyOf(problems));
    }

    private void write(String kind, String fields) {
        try {
            out.write(kind + "\t" + fields + "\n");
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
