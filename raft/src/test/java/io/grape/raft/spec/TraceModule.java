package io.grape.raft.spec;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A trace and its mutants, rendered as a TLA+ module and TLC configuration.
 *
 * @param name module name
 * @param nodes number of nodes, with ids starting at 0
 * @param initialVoters number of initial voters
 */
public record TraceModule(
        String name, int nodes, int initialVoters, List<TraceEvent> events, List<TraceMutant> mutants) {
    private static final int MUTANTS_PER_KIND = 4;

    /** Creates a module with the trace and all applicable kinds of mutant. */
    public static TraceModule of(String name, int nodes, int initialVoters, List<TraceEvent> events) {
        return new TraceModule(
                name, nodes, initialVoters, events, new TraceMutator(events, MUTANTS_PER_KIND).generate());
    }

    /** Counts the occurrences of each action, each kind of mutant, and log truncations (key {@code cut}). */
    public Map<String, Integer> eventCounts() {
        Map<String, Integer> eventCounts = new TreeMap<>();
        events.forEach(e -> eventCounts.merge(e.action(), 1, Integer::sum));
        mutants.forEach(m -> eventCounts.merge(m.name(), 1, Integer::sum));
        Map<Integer, Long> lengths = new TreeMap<>();
        for (TraceEvent event : events) {
            Long before = lengths.put(event.node(), event.view().lastIndex());
            if (event.is("receive") && before != null && before > event.view().lastIndex()) {
                eventCounts.merge("cut", 1, Integer::sum);
            }
        }
        return eventCounts;
    }

    /** Returns the module's text. */
    public String text() {
        return "---- MODULE " + name + " ----\nEXTENDS GrapeTrace\n"
                + "TheEvents ==\n" + sequence(events) + "\n"
                + "TheMutants ==\n"
                + mutants.stream().map(TraceModule::mutant).collect(Collectors.joining(",\n", "<<\n", "\n>>"))
                + "\n====\n";
    }

    private static String mutant(TraceMutant mutant) {
        // TLA+ sequences are indexed from 1.
        return "[from |-> " + (mutant.from() + 1) + ", to |-> " + (mutant.to() + 1) + ", by |-> "
                + sequence(mutant.replacement()) + "]";
    }

    private static String sequence(List<TraceEvent> sequence) {
        return sequence.stream().map(TraceEvent::toString).collect(Collectors.joining(",\n", "<<\n", "\n>>"));
    }

    /** Returns the text of TLC's configuration. */
    public String configuration() {
        return """
                CONSTANTS
                    Node = %s
                    Nil = Nil
                    FirstVoters = %s
                    Command = {}
                    Target = {}
                    Feature = {"preVote", "transfer", "refuse", "stepDown", "commitHint", "split", "courtesy", "frames"}
                    Bug = {}
                    Events <- TheEvents
                    Mutants <- TheMutants
                INIT TraceInit
                NEXT TraceNext
                INVARIANTS ElectionSafety OneVotePerTerm StateMachineSafety LeaderCompleteness Progress Accepted
                CHECK_DEADLOCK FALSE
                """.formatted(numbers(nodes), numbers(initialVoters));
    }

    private static String numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).collect(Collectors.joining(", ", "{", "}"));
    }
}
