package io.grape.benchmarks.replication;

import io.grape.benchmarks.harness.Fork;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.ProcStat;
import io.grape.transport.driver.IdleMode;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import org.agrona.concurrent.IdleStrategy;

/**
 * The workload that a client process runs against one cluster. Each combination of entry size and load level is one
 * trial.
 *
 * @param entrySizes entry sizes in bytes
 * @param rates open-loop rates in entries per second
 * @param windows closed-loop limits on entries in flight
 * @param loadPercents open-loop rates as percentages of the highest closed-loop throughput
 * @param seconds duration of each trial
 * @param warmUpSeconds duration of the warm-up before the first trial
 * @param idleStrategy idle strategy of members and client: backoff, yield or busy-spin
 */
record Workload(
        List<Integer> entrySizes,
        List<Integer> rates,
        List<Integer> windows,
        List<Integer> loadPercents,
        double seconds,
        double warmUpSeconds,
        String idleStrategy)
        implements Serializable {
    private static final int WARM_UP_WINDOW = 64;
    private static final double WARM_UP_PASS_SECONDS = 10;

    /** The result of one trial, with the CPU time of the members and the client. */
    record Trial(int entryBytes, String level, Outcome outcome, double cpuSeconds) implements Serializable {}

    /** Returns the planned duration of the warm-up and all trials. */
    double totalSeconds() {
        return warmUpSeconds + entrySizes.size() * levelCount() * seconds;
    }

    private int levelCount() {
        return rates.size() + windows.size() + loadPercents.size();
    }

    /** Returns the task of the client process. */
    Fork.Task<List<Trial>> task(Fork.Task<LogClient> connector, List<Long> memberPids) {
        return () -> {
            List<Long> pids = new ArrayList<>(memberPids);
            pids.add(ProcessHandle.current().pid());
            try (LogClient client = connector.call()) {
                return run(client, () -> ProcStat.totalCpuSeconds(pids));
            }
        };
    }

    List<Trial> run(LogClient client, DoubleSupplier cpuSeconds) {
        // Prepare every entry size up front: a new request type after the warm-up would cause deoptimization.
        entrySizes.forEach(client::setEntryBytes);
        Runner runner = new Runner(client, cpuSeconds);
        for (double left = warmUpSeconds; left > 0; left -= WARM_UP_PASS_SECONDS) {
            for (int size : entrySizes) {
                runner.warmUp(size, Math.min(left, WARM_UP_PASS_SECONDS) / entrySizes.size());
            }
        }
        List<Trial> trials = new ArrayList<>();
        entrySizes.forEach(size -> trials.addAll(runner.runLevels(size, seconds)));
        return trials;
    }

    private final class Runner {
        private final IdleStrategy idle = IdleMode.of(idleStrategy).newStrategy();
        private final LogClient client;
        private final DoubleSupplier cpuSeconds;
        private final Load.Request append;
        private long nextEntry;

        Runner(LogClient client, DoubleSupplier cpuSeconds) {
            this.client = client;
            this.cpuSeconds = cpuSeconds;
            this.append = _ -> client.append(nextEntry++);
        }

        /** A closed loop triggers compilation fastest. The other half of the time takes every path that trials take. */
        void warmUp(int size, double duration) {
            int window = windows.stream().reduce(WARM_UP_WINDOW, Math::max);
            runTrial(size, "warm-up", Load.closed(window, append), duration / 2);
            runLevels(size, duration / 2 / levelCount());
        }

        List<Trial> runLevels(int size, double duration) {
            List<Trial> trials = new ArrayList<>();
            for (int rate : rates) {
                trials.add(runTrial(size, rate + "/s", Load.open(rate, append), duration));
            }
            double saturation = 0;
            for (int window : windows) {
                trials.add(runTrial(size, "window " + window, Load.closed(window, append), duration));
                saturation = Math.max(saturation, trials.getLast().outcome().responsesPerSecond());
            }
            for (int percent : loadPercents) {
                Load load = Load.open(Math.max(1, saturation * percent / 100), append);
                trials.add(runTrial(size, percent + " % of saturation", load, duration));
            }
            return trials;
        }

        private Trial runTrial(int size, String level, Load load, double duration) {
            client.setEntryBytes(size);
            double cpuBefore = cpuSeconds.getAsDouble();
            Outcome outcome = load.polling(() -> idle.idle(client.poll())).run(duration);
            return new Trial(size, level, outcome, cpuSeconds.getAsDouble() - cpuBefore);
        }
    }
}
