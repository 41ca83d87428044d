package io.grape.benchmarks.queries;

import java.util.List;

/**
 * A measured request, or a few that are timed together because the later ones undo the first.
 *
 * @param distinctRequests how many different ones are sent in turn; a repeated write might cost less than a new one
 */
record RequestKind(String label, List<Step> steps, int distinctRequests) {
    /** The search at whose recall the servers are compared. */
    static final RequestKind NEAREST = of("nearest", Endpoint.QUERY, Body.near(10));

    private static final int DEFAULT_DISTINCT_REQUESTS = 500;

    /** @param isScratch whether it concerns a collection that only this request uses, instead of the loaded one */
    record Step(Endpoint endpoint, Body body, boolean isScratch) {}

    static RequestKind of(String label, Endpoint endpoint, Body body) {
        return of(label, new Step(endpoint, body, false));
    }

    static RequestKind of(String label, Step... steps) {
        return new RequestKind(label, List.of(steps), DEFAULT_DISTINCT_REQUESTS);
    }

    RequestKind distinct(int count) {
        return new RequestKind(label, steps, count);
    }

    boolean isWrite() {
        return label.startsWith("write: ");
    }

    /** Returns false for the requests about collections, which have no arguments. */
    boolean returnsPoints() {
        return !steps.getFirst().body().equals(Body.EMPTY);
    }

    @Override
    public String toString() {
        return label;
    }
}
