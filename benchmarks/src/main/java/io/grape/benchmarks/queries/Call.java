package io.grape.benchmarks.queries;

import io.grape.benchmarks.qdrant.Connection;

/** An encoded request. */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
record Call(Endpoint endpoint, String target, byte[] body) {
    /** Returns the body of the response. */
    byte[] send(Connection connection) {
        return connection.call(target, body);
    }
}
