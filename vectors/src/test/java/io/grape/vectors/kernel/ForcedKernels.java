package io.grape.vectors.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.invoke.MethodHandle;
import java.util.List;

/** Runs code with one implementation of the kernels, however far the probe has got. */
public final class ForcedKernels {
    private static final List<MethodHandle> SCALAR =
            Kernel.ALL.stream().map(kernel -> kernel.findIn(ArrayKernels.class)).toList();
    private static final List<MethodHandle> SIMD = Kernel.ALL.stream()
            .map(kernel -> kernel.findIn(kernel.isSupported() ? SimdKernels.class : ArrayKernels.class))
            .toList();

    private ForcedKernels() {}

    /** Code that calls kernels. */
    public interface Work<T, E extends Exception> {
        T run() throws E;
    }

    public static <T, E extends Exception> T scalar(Work<T, E> work) throws E {
        return with(SCALAR, work);
    }

    public static <T, E extends Exception> T simd(Work<T, E> work) throws E {
        return with(SIMD, work);
    }

    /** Asserts that both implementations give the same result, and returns it. */
    public static <T, E extends Exception> T identical(Work<T, E> work) throws E {
        T result = simd(work);
        assertThat(scalar(work)).isEqualTo(result);
        return result;
    }

    private static <T, E extends Exception> T with(List<MethodHandle> implementations, Work<T, E> work) throws E {
        synchronized (Kernel.class) {
            List<MethodHandle> previous =
                    Kernel.ALL.stream().map(Kernel::selected).toList();
            select(implementations);
            try {
                return work.run();
            } finally {
                select(previous);
            }
        }
    }

    private static void select(List<MethodHandle> implementations) {
        for (int i = 0; i < implementations.size(); i++) {
            Kernel.ALL.get(i).select(implementations.get(i));
        }
    }
}
