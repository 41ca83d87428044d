package io.grape.store.state;

import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SetLimitsDecoder;
import io.grape.codecs.sbe.SetLimitsEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The limits that decide what becomes of a committed entry. They are part of the replicated state, and only the log changes them: a replica
 * that asked its own configuration would decide otherwise than its peers, or than it did before its last start (docs/adr/0106). Any thread.
 *
 * @param maxClients     clients whose writes are remembered
 * @param maxCollections collections that may live at once
 */
public record StateLimits(int maxClients, int maxCollections) {
    /** What the logs of nodes begin with. Frozen, whatever becomes of the defaults of the configuration. */
    public static final StateLimits FIRST = new StateLimits(4096, 64);

    /** Encodes them as a {@code SetLimits} command and returns the length in bytes. */
    public int encode(MutableDirectBuffer buffer) {
        SetLimitsEncoder command = new SetLimitsEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .maxClients(maxClients)
                .maxCollections(maxCollections);
        return MessageHeaderEncoder.ENCODED_LENGTH + command.encodedLength();
    }

    /** Reads a {@code SetLimits} command. */
    static StateLimits decode(DirectBuffer payload, int offset) {
        SetLimitsDecoder command =
                new SetLimitsDecoder().wrapAndApplyHeader(payload, offset, new MessageHeaderDecoder());
        return new StateLimits(command.maxClients(), command.maxCollections());
    }

    /** Returns a hash that is the same in every JVM. */
    long hash() {
        return ClientWindow.mix(((long) maxClients << Integer.SIZE) + maxCollections);
    }
}
