package io.grape.raft.spec;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * One step of a replica in a trace, including syncs and restarts.
 *
 * @param action action name in {@code GrapeTrace.tla}
 * @param node id of the node that took the step
 * @param fields additional record fields, as TLA+ expressions
 * @param message the message that this action receives or sends, or null
 * @param sent messages sent during the step
 * @param view the replica's state after the step
 */
public record TraceEvent(
        String action, int node, Map<String, String> fields, TraceMessage message, List<TraceMessage> sent, View view) {
    /** The part of a replica's state that the specification models. {@code vote} is -1 if no vote was cast. */
    public record View(String role, long term, int vote, long commit, long lastIndex, long lastTerm, long durable) {
        @Override
        public String toString() {
            return "<<\"" + role + "\", " + term + ", " + (vote < 0 ? "Nil" : vote) + ", " + commit + ", " + lastIndex
                    + ", " + lastTerm + ", " + durable + ">>";
        }

        /** Returns a copy with the given commit index. */
        public View withCommit(long newCommit) {
            return new View(role, term, vote, newCommit, lastIndex, lastTerm, durable);
        }

        /** Returns a copy with the given vote. */
        public View withVote(int newVote) {
            return new View(role, term, newVote, commit, lastIndex, lastTerm, durable);
        }
    }

    /** Copies the collections. */
    public TraceEvent {
        fields = new LinkedHashMap<>(fields);
        sent = new ArrayList<>(sent);
    }

    /** Returns whether this event has the given action. */
    public boolean is(String expectedAction) {
        return action.equals(expectedAction);
    }

    /** Returns whether this event receives a message of the given type. */
    public boolean receives(String operator) {
        return is("receive") && message.hasOperator(operator);
    }

    /** Returns a copy with the given resulting state. */
    public TraceEvent withView(View newView) {
        return new TraceEvent(action, node, fields, message, sent, newView);
    }

    /** Returns a copy with the given sent messages. */
    public TraceEvent withSent(List<TraceMessage> newSent) {
        return new TraceEvent(action, node, fields, message, newSent, view);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("[e |-> \"" + action + "\", n |-> " + node);
        fields.forEach(
                (name, value) -> text.append(", ").append(name).append(" |-> ").append(value));
        if (message != null) {
            text.append(", m |-> ").append(message);
        }
        text.append(sent.stream().map(TraceMessage::toString).collect(Collectors.joining(", ", ", sent |-> {", "}")));
        return text.append(", v |-> ").append(view).append("]").toString();
    }
}
