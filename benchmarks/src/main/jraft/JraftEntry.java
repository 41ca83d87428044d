package io.grape.benchmarks.replication;

import java.io.Serializable;

/**
 * RPC request to append an entry to the SOFAJRaft log. The response is an empty string on commit, or an error
 * message.
 */
final class JraftEntry implements Serializable {
    private static final long serialVersionUID = 1L;

    private final byte[] bytes;

    JraftEntry(byte[] bytes) {
        this.bytes = bytes;
    }

    byte[] bytes() {
        return bytes;
    }
}
