package io.grape.ingest;

/** Observes an {@link Import} or an {@link Export}, on the thread that runs it. Throwing an exception stops the run. */
@FunctionalInterface
public interface ProgressListener {
    /** Ignores all events. */
    ProgressListener NONE = (_, _, _) -> {};

    /**
     * Called about once per batch.
     *
     * @param fraction part of the input that has been read, 0 to 1
     * @param points points transferred in this run
     * @param rejected rows rejected as invalid; always 0 in an export
     */
    void onProgress(double fraction, long points, long rejected);

    /** Receives a sentence for the user about a choice that an import made, such as how it numbers rows. */
    default void onNote(String message) {}
}
