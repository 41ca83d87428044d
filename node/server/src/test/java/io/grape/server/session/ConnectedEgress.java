package io.grape.server.session;

import io.grape.transport.ClientEgress;

/** An always-connected client egress. Subclasses capture the messages sent to it. */
abstract class ConnectedEgress implements ClientEgress {
    @Override
    public boolean isRequestSource() {
        return true;
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public void close() {}
}
