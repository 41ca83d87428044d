package io.grape.transport.fault;

import org.agrona.DirectBuffer;

/** Decides whether each message to a peer is dropped, duplicated or delayed. Called only by the sending thread. */
public interface LinkFaults {
    /** Injects no faults. */
    LinkFaults NONE = new LinkFaults() {
        @Override
        public int copies(int peerNodeId) {
            return 1;
        }

        @Override
        public long delayNs(int peerNodeId) {
            return 0;
        }
    };

    /**
     * Returns the number of copies of the next message to deliver.
     *
     * @param peerNodeId destination node id
     * @return 0 to drop the message, 1 to deliver it normally, or more to duplicate it
     */
    int copies(int peerNodeId);

    /**
     * Like {@link #copies(int)}, for faults that depend on the message contents. The default implementation ignores
     * the contents.
     *
     * @param peerNodeId destination node id
     * @param message buffer containing the message
     * @param offset offset of the message in the buffer
     * @param length message length in bytes
     */
    default int copies(int peerNodeId, DirectBuffer message, int offset, int length) {
        return copies(peerNodeId);
    }

    /**
     * Returns the delay for the next copy. Delays can reorder messages.
     *
     * @param peerNodeId destination node id
     * @return the delay in nanoseconds, or 0 to send immediately
     */
    long delayNs(int peerNodeId);
}
