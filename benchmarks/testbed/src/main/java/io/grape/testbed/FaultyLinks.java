package io.grape.testbed;

import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.agrona.DirectBuffer;

/** Drops, duplicates or delays peer messages as configured in {@link NodeFaults}. Confined to the sending thread. */
final class FaultyLinks implements FaultInjectingSender.Rules {
    private static final int PER_MILLE = 1000;

    private final NodeFaults faults;
    private final RandomGenerator random;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final AppendEntriesDecoder append = new AppendEntriesDecoder();

    FaultyLinks(NodeFaults faults, long seed) {
        this.faults = faults;
        this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    }

    int copies(int peerNodeId) {
        if (faults.isBlocked(peerNodeId)) {
            return 0;
        }
        int sample = random.nextInt(PER_MILLE);
        if (sample < faults.dropPerMille()) {
            return 0;
        }
        return sample < faults.dropPerMille() + faults.duplicatePerMille() ? 2 : 1;
    }

    @Override
    public int copies(int peerNodeId, DirectBuffer message, int offset, int length) {
        boolean isDropped = header.wrap(message, offset).templateId() == AppendEntriesDecoder.TEMPLATE_ID
                && (faults.isDroppingAppends()
                        || (faults.isDroppingCurrentTermEntries() && hasCurrentTermEntry(message, offset)));
        return isDropped ? 0 : copies(peerNodeId);
    }

    private boolean hasCurrentTermEntry(DirectBuffer message, int offset) {
        long term = append.wrapAndApplyHeader(message, offset, header).term();
        for (AppendEntriesDecoder.EntriesDecoder entry : append.entries()) {
            if (entry.term() == term) {
                return true;
            }
        }
        return false;
    }

    @Override
    public long delayNs(int peerNodeId) {
        return random.nextInt(PER_MILLE) < faults.delayPerMille()
                ? TimeUnit.MICROSECONDS.toNanos(random.nextInt(Math.max(1, faults.maxDelayUs())) + 1L)
                : 0;
    }
}
