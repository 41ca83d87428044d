package io.grape.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.FragmentDecoder;
import io.grape.codecs.sbe.FragmentEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.common.MemoryBudget;
import io.grape.transport.MessageAssembler.Result;
import java.util.Random;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class MessageAssemblerTest {
    private final MemoryBudget budget = new MemoryBudget(150);
    private final MessageAssembler assembler = new MessageAssembler(100, budget);

    private static FragmentDecoder fragment(int total, int offset, int length) {
        var buffer = new ExpandableArrayBuffer();
        new FragmentEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .totalLength(total)
                .dataOffset(offset)
                .putData(new byte[length], 0, length);
        return new FragmentDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    }

    @Test
    void missingFragmentDiscardsMessage() {
        assertThat(assembler.add(fragment(90, 0, 30))).isEqualTo(Result.INCOMPLETE);
        assertThat(assembler.add(fragment(90, 60, 30))).isEqualTo(Result.IGNORED);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void sendersShareOneBudget() {
        var other = new MessageAssembler(100, budget);
        assertThat(assembler.add(fragment(101, 0, 1))).isEqualTo(Result.TOO_LONG);
        assertThat(assembler.add(fragment(100, 0, 1))).isEqualTo(Result.INCOMPLETE);
        assertThat(other.add(fragment(51, 0, 1))).isEqualTo(Result.NO_MEMORY);
        assembler.reset();
        assertThat(other.add(fragment(51, 0, 51))).isEqualTo(Result.COMPLETE);
    }

    @Test
    void arbitraryFragmentsNeitherThrowNorLeak() {
        Random random = new Random(1);
        int[] values = {Integer.MIN_VALUE, -1, 0, 0, 1, 2, 3, 4, 101, Integer.MAX_VALUE};
        for (int i = 0; i < 20_000; i++) {
            assembler.add(fragment(
                    values[random.nextInt(values.length)], values[random.nextInt(values.length)], random.nextInt(4)));
            assertThat(budget.usedBytes()).isEqualTo(assembler.message().capacity());
        }
    }
}
