package io.grape.benchmarks.harness;

/** A server rejected a request with HTTP status 429. */
public final class ShedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates an exception whose message names the request and the response. */
    public ShedException(String message) {
        super(message);
    }
}
