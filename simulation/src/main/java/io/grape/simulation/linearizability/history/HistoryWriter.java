package io.grape.simulation.linearizability.history;

/** Formats calls and outcomes for counterexamples. A dash stands for a value that the response did not include. */
public final class HistoryWriter {
    private static final String NOT_SAID = "-";

    private HistoryWriter() {}

    /** Returns the text form of a call. */
    public static String describe(Call call) {
        return switch (call) {
            case Call.Upsert upsert -> "upsert " + upsert.value() + " if " + condition(upsert.expectedVersion());
            case Call.Delete delete -> "delete if " + condition(delete.expectedVersion());
            case Call.Read _ -> "read";
            case Call.ReadAt read -> "read-at " + read.minPosition();
        };
    }

    /** Returns the text form of an outcome. */
    public static String describe(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Unknown _ -> "unknown";
            case Outcome.Failed _ -> "failed";
            case Outcome.Written written ->
                "written " + said(written.version()) + " changed " + said(written.changed());
            case Outcome.Mismatch mismatch -> "mismatch " + current(mismatch.currentVersion());
            case Outcome.Found found ->
                "found " + said(found.version()) + " value " + said(found.value()) + " position "
                        + said(found.position());
            case Outcome.Missing missing -> "missing position " + said(missing.position());
        };
    }

    private static String condition(long expectedVersion) {
        if (expectedVersion == Call.ANY_VERSION) {
            return "any";
        }
        return expectedVersion == Call.ABSENT_VERSION ? "absent" : Long.toString(expectedVersion);
    }

    private static String current(long version) {
        return version == Call.ABSENT_VERSION ? "absent" : said(version);
    }

    private static String said(long number) {
        return number == Outcome.NOT_SAID ? NOT_SAID : Long.toString(number);
    }
}
