package io.grape.benchmarks.replication;

import io.grape.benchmarks.harness.Fork;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.RoleCpu;
import io.grape.transport.driver.IdleMode;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.agrona.concurrent.IdleStrategy;

/**
 * The workload that a client process runs against one cluster. Each combination of entry size and load level is one
 * trial.
 *
 * @param entrySizes entry sizes in bytes
 * @param rates open-loop rates in entries per second
 * @param windows closed-loop limits on entries in flight
 * @param loadPercents open-loop rates as percentages of the highest closed-loop throughput
 * @param rateSeconds duration of each trial at one of the {@code rates}
 * @param seconds duration of each other trial
 * @param warmUpSeconds duration of the warm-up before the first trial
 * @param idleStrategy idle strategy of members and client: backoff, yield or busy-spin
 */
record Workload(
        List<Integer> entrySizes,
        List<Integer> rates,
        List<Integer> windows,
        List<Integer> loadPercents,
        double rateSeconds,
        double seconds,
        double warmUpSeconds,
        String idleStrategy)
        implements Serializable {
    private static final int WARM_UP_WINDOW = 64;
    private static final double WARM_UP_PASS_SECONDS = 10;

    /** The result of one trial, with the CPU time of the members and the client. */
    record Trial(int entryBytes, String level, Outcome outcome, RoleCpu cpu, List<Histogram> latencyNsBySecond)
            implements Serializable {}

    /** Returns the planned duration of the warm-up and all trials. */
    double totalSeconds() {
        return warmUpSeconds + entrySizes.size() * (rates.size() * (rateSeconds - seconds) + levelCount() * seconds);
    }

    private int levelCount() {
        return rates.size() + windows.size() + loadPercents.size();
    }

    /** Returns the task of the client process. */
    Fork.Task<List<Trial>> task(Fork.Task<LogClient> connector, List<Long> memberPids) {
        return () -> {
            try (LogClient client = connector.call()) {
                return run(client, memberPids);
            }
        };
    }

    List<Trial> run(LogClient client, List<Long> memberPids) {
        // Prepare every entry size up front: a new request type after the warm-up would cause deoptimization.
        entrySizes.forEach(client::setEntryBytes);
        Runner runner = new Runner(client, memberPids);
        for (double left = warmUpSeconds; left > 0; left -= WARM_UP_PASS_SECONDS) {
            for (int size : entrySizes) {
                runner.warmUp(size, Math.min(left, WARM_UP_PASS_SECONDS) / entrySizes.size());
            }
        }
        List<Trial> trials = new ArrayList<>();
        entrySizes.forEach(size -> trials.addAll(runner.runLevels(size, rateSeconds, seconds)));
        return trials;
    }

    private final class Runner {
        private final IdleStrategy idle = IdleMode.of(idleStrategy).newStrategy();
        private final LogClient client;
        private final List<Long> memberPids;
        private final Load.Request append;
        private long nextEntry;

        Runner(LogClient client, List<Long> memberPids) {
            this.client = client;
            this.memberPids = memberPids;
            this.append = _ -> client.append(nextEntry++);
        }

        /** A closed loop triggers compilation fastest. The other half of the time takes every path that trials take. */
        void warmUp(int size, double duration) {
            int window = windows.stream().reduce(WARM_UP_WINDOW, Math::max);
            runTrial(size, "warm-up", Load.closed(window, append), duration / 2);
            double each = duration / 2 / levelCount();
            runLevels(size, each, each);
        }

        List<Trial> runLevels(int size, double rateDuration, double duration) {
            List<Trial> trials = new ArrayList<>();
            for (int rate : rates) {
                trials.add(runTrial(size, rate + "/s", Load.open(rate, append), rateDuration));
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
            List<Histogram> bySecond = Stream.<Histogram>generate(() -> new SynchronizedHistogram(2))
                    .limit((long) duration + 1)
                    .toList();
            load.listener((dueNs, latencyNs) ->
                    bySecond.get((int) TimeUnit.NANOSECONDS.toSeconds(dueNs)).recordValue(latencyNs));
            Supplier<RoleCpu> cpu = RoleCpu.start(memberPids);
            Outcome outcome = load.polling(() -> idle.idle(client.poll())).run(duration);
            return new Trial(size, level, outcome, cpu.get(), bySecond);
        }
    }
}
