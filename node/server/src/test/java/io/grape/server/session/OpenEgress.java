package io.grape.server.session;

import io.grape.transport.ClientEgress;

/** The way to a client that stays connected; what is sent there is for the test. */
abstract class OpenEgress implements ClientEgress {
    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public void close() {}
}
