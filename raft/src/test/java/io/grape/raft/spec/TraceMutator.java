package io.grape.raft.spec;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Generates mutants of a trace, each of which violates one rule of the protocol. */
public final class TraceMutator {
    private final List<TraceEvent> events;
    private final int maxPerKind;

    /** @param maxPerKind maximum number of mutants of each kind, spread across the trace */
    public TraceMutator(List<TraceEvent> events, int maxPerKind) {
        this.events = events;
        this.maxPerKind = maxPerKind;
    }

    /** Returns the mutants, omitting kinds that do not apply to this trace. */
    public List<TraceMutant> generate() {
        List<TraceMutant> result = new ArrayList<>();
        commitIndexRaisedByOne(result);
        receiveOmitted(result);
        leaderWithoutQuorum(result);
        doubleVote(result);
        ackBeyondLastIndex(result);
        ackBeforeSync(result);
        commitBeforeAck(result);
        result.sort(Comparator.comparingInt(TraceMutant::from));
        return result;
    }

    /** Increments the commit index recorded after an event. */
    private void commitIndexRaisedByOne(List<TraceMutant> result) {
        for (int i : samplePositions(i -> commitAdvanced(i) && next(i) >= 0)) {
            TraceEvent event = events.get(i);
            TraceEvent.View view = event.view();
            result.add(replace("commit index raised by one", i, event.withView(view.withCommit(view.commit() + 1))));
        }
    }

    /** Removes the receipt of a message that changed the replica's state. */
    private void receiveOmitted(List<TraceMutant> result) {
        for (int i : samplePositions(i -> events.get(i).is("receive")
                && previous(i) >= 0
                && !events.get(previous(i)).view().equals(events.get(i).view())
                && next(i) >= 0
                && !events.get(next(i)).is("receive")
                && !events.get(next(i)).is("restart"))) {
            result.add(new TraceMutant("an omitted receive", i, i + 1, List.of()));
        }
    }

    /** Removes the receipt of the vote that completed the majority. */
    private void leaderWithoutQuorum(List<TraceMutant> result) {
        for (int i : samplePositions(i -> events.get(i).receives("VoteReply")
                && i + 1 < events.size()
                && events.get(i + 1).is("leader")
                && events.get(i + 1).node() == events.get(i).node())) {
            result.add(new TraceMutant("a leader without a quorum", i, i + 1, List.of()));
        }
    }

    /** Grants a vote that was rejected because the replica had already voted. */
    private void doubleVote(List<TraceMutant> result) {
        for (int i : samplePositions(this::rejectsSecondVote)) {
            TraceEvent event = events.get(i);
            TraceMessage granted = event.sent().getFirst().withArgument(3, "TRUE");
            result.add(replace(
                    "a double vote",
                    i,
                    event.withSent(List.of(granted))
                            .withView(event.view().withVote(event.message().from()))));
        }
    }

    private boolean rejectsSecondVote(int i) {
        TraceEvent event = events.get(i);
        return event.receives("VoteRequest")
                && event.message().argument(5).equals("FALSE")
                && event.sent().size() == 1
                && event.sent().getFirst().argument(3).equals("FALSE")
                && event.message().argument(2).equals(Long.toString(event.view().term()))
                && event.view().vote() >= 0
                && event.view().vote() != event.message().from();
    }

    /** Acknowledges one entry beyond the end of the log. */
    private void ackBeyondLastIndex(List<TraceMutant> result) {
        for (int i : samplePositions(i -> events.get(i).receives("AppendRequest") && acknowledgesLastEntry(i))) {
            TraceEvent event = events.get(i);
            TraceMessage ack = event.sent().getFirst();
            TraceMessage raised = ack.withArgument(4, Long.toString(Long.parseLong(ack.argument(4)) + 1));
            result.add(replace("an acknowledgement beyond the log", i, event.withSent(List.of(raised))));
        }
    }

    private boolean acknowledgesLastEntry(int i) {
        List<TraceMessage> sent = events.get(i).sent();
        String last = Long.toString(events.get(i).view().lastIndex());
        return sent.size() == 1
                && sent.getFirst().argument(3).equals("\"accepted\"")
                && sent.getFirst().argument(4).equals(last);
    }

    /** Moves a follower's sync to after the leader receives the corresponding acknowledgement. */
    private void ackBeforeSync(List<TraceMutant> result) {
        int found = 0;
        for (int i = 0; i < events.size() && found < maxPerKind; i++) {
            TraceEvent sync = events.get(i);
            int received = sync.is("force") ? firstReceiveOfNewAckOf(i) : -1;
            if (received < 0 || (next(i) >= 0 && next(i) < received)) {
                continue;
            }
            List<TraceEvent> moved = new ArrayList<>(events.subList(i + 1, received + 1));
            moved.add(sync);
            result.add(new TraceMutant("an acknowledgement before the sync", i, received + 1, moved));
            found++;
        }
    }

    /** Returns the position at which an acknowledgement of this sync's entries is first received, or -1. */
    private int firstReceiveOfNewAckOf(int sync) {
        TraceEvent.View view = events.get(sync).view();
        boolean isNew = previous(sync) >= 0 && events.get(previous(sync)).view().durable() < view.durable();
        for (int i = sync + 1; isNew && i < events.size(); i++) {
            TraceEvent event = events.get(i);
            if (event.receives("AppendReply")
                    && event.message().from() == events.get(sync).node()
                    && event.message().argument(3).equals("\"accepted\"")
                    && event.message().argument(4).equals(Long.toString(view.durable()))) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Moves a commit to before the acknowledgement that allowed it. Skips traces with membership changes, where an
     * earlier acknowledgement may suffice because the core re-evaluates the quorum only on the next response.
     */
    private void commitBeforeAck(List<TraceMutant> result) {
        if (events.stream().anyMatch(e -> e.is("configuration"))) {
            return;
        }
        for (int i : samplePositions(i -> events.get(i).receives("AppendReply")
                && i + 1 < events.size()
                && events.get(i + 1).is("commit")
                && events.get(i + 1).node() == events.get(i).node())) {
            TraceEvent ack = events.get(i);
            TraceEvent commit = events.get(i + 1);
            List<TraceEvent> swapped = List.of(
                    commit, ack.withView(ack.view().withCommit(commit.view().commit())));
            result.add(new TraceMutant("a commit before its acknowledgement", i, i + 2, swapped));
        }
    }

    private boolean commitAdvanced(int i) {
        return previous(i) >= 0
                && !events.get(i).is("restart")
                && events.get(previous(i)).view().commit()
                        < events.get(i).view().commit();
    }

    private static TraceMutant replace(String name, int i, TraceEvent replacement) {
        return new TraceMutant(name, i, i + 1, List.of(replacement));
    }

    /** Returns the position of the same node's previous event, or -1. */
    private int previous(int i) {
        int node = events.get(i).node();
        int j = i - 1;
        while (j >= 0 && events.get(j).node() != node) {
            j--;
        }
        return j;
    }

    /** Returns the position of the same node's next event, or -1. */
    private int next(int i) {
        int node = events.get(i).node();
        for (int j = i + 1; j < events.size(); j++) {
            if (events.get(j).node() == node) {
                return j;
            }
        }
        return -1;
    }

    /** Returns an evenly spaced sample of the matching positions. */
    private List<Integer> samplePositions(IntPredicate predicate) {
        List<Integer> result =
                IntStream.range(0, events.size()).filter(predicate).boxed().toList();
        int count = Math.min(maxPerKind, result.size());
        return IntStream.range(0, count)
                .mapToObj(k -> result.get(k * result.size() / count))
                .toList();
    }
}
