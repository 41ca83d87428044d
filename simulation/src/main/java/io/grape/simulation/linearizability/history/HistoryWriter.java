package io.grape.simulation.linearizability.history;

/** Formats calls and outcomes for counterexamples. A dash stands for a value that the response did not include. */
public final class HistoryWriter {
    private static final String NOT_REPORTED = "-";

    private HistoryWriter() {}

    /** Returns the text form of a call. */
    public static String describe(Call call) {
        return switch (call) {
            case Call.Upsert upsert -> "upsert " + upsert.value() + " if " + formatCondition(upsert.expectedVersion());
            case Call.Delete delete -> "delete if " + formatCondition(delete.expectedVersion());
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
                "written " + formatOptional(written.version()) + " changed " + formatOptional(written.changed());
            case Outcome.Mismatch mismatch -> "mismatch " + formatCurrentVersion(mismatch.currentVersion());
            case Outcome.Found found ->
                "found " + formatOptional(found.version()) + " value " + formatOptional(found.value()) + " position "
                        + formatOptional(found.position());
            case Outcome.Missing missing -> "missing position " + formatOptional(missing.position());
        };
    }

    private static String formatCondition(long expectedVersion) {
        if (expectedVersion == Call.ANY_VERSION) {
            return "any";
        }
        return expectedVersion == Call.ABSENT_VERSION ? "absent" : Long.toString(expectedVersion);
    }

    private static String formatCurrentVersion(long version) {
        return version == Call.ABSENT_VERSION ? "absent" : formatOptional(version);
    }

    private static String formatOptional(long number) {
        return number == Outcome.NOT_REPORTED ? NOT_REPORTED : Long.toString(number);
    }
}
