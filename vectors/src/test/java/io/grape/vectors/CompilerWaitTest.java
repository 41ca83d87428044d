package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class CompilerWaitTest {
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(1);

    private final AtomicReference<byte[]> made = new AtomicReference<>();
    private long calls;

    /** Stands for a loop that is compiled after so many calls. */
    private Runnable makingObjects(long untilCall) {
        return () -> {
            if (calls++ < untilCall) {
                made.set(new byte[256]);
            }
        };
    }

    @Test
    void aCompilerThatComesLateIsWaitedFor() {
        CompilerWait compiler = new CompilerWait(PATIENCE_NS, () -> false);

        compiler.untilCompiled(makingObjects(200_000));

        assertThat(calls).isGreaterThan(200_000);
        assertThat(compiler.givenUp()).isZero();
    }

    @Test
    void aLoopThatMakesObjectsForGoodIsGivenUpAndCounted() {
        CompilerWait compiler = new CompilerWait(0, () -> false);

        compiler.untilCompiled(makingObjects(Long.MAX_VALUE));

        assertThat(calls).isGreaterThanOrEqualTo(10_000);
        assertThat(compiler.givenUp()).isOne();
    }

    @Test
    void aNodeThatStopsDoesNotWait() {
        CompilerWait compiler = new CompilerWait(PATIENCE_NS, () -> calls > 0);

        compiler.untilCompiled(makingObjects(Long.MAX_VALUE));

        assertThat(compiler.givenUp()).isZero();
    }
}
