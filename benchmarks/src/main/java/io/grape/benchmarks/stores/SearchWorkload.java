package io.grape.benchmarks.stores;

import io.grape.benchmarks.harness.BackgroundTask;
import io.grape.benchmarks.harness.Load;
import io.grape.benchmarks.harness.Outcome;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.harness.RoleCpu;
import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.stores.VectorStore.Search;
import io.grape.benchmarks.vectors.data.Corpus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Measures one kind of search in a loaded store. Each method adds columns to the rows of its APIs. Not thread-safe. */
final class SearchWorkload {
    static final int IN_FLIGHT = 4;

    static final int ROUNDS = 3;

    private final VectorStore store;
    private final Map<String, ? extends Search> apis;
    private final Corpus corpus;
    private final Report report;

    SearchWorkload(VectorStore store, Map<String, ? extends Search> apis, Corpus corpus, Report report) {
        this.store = store;
        this.apis = apis;
        this.corpus = corpus;
        this.report = report;
    }

    /** Selects the {@code ef} for a recall, and records the recall that each API then reaches. */
    void tune(double targetRecall) {
        String first = apis.keySet().iterator().next();
        int ef = EfTuning.smallestEf(candidate -> {
            store.setEf(candidate);
            return corpus.recall(apis.get(first)::search) >= targetRecall;
        });
        store.setEf(ef);
        report.metadata(first, store.settings()).metadata(first + ", width", Integer.toString(ef));
        apis.forEach((name, api) -> report.row(name).higher("recall@10", 3, corpus.recall(api::search)));
    }

    /** Warms up every API in alternating rounds, so that none benefits from its position. */
    void warmUp(int warmUpSearches) {
        for (int round = 0; round < ROUNDS; round++) {
            apis.forEach((name, api) -> {
                Outcome warmUp = Load.serial(number -> search(api, number))
                        .runRequests(Math.ceilDiv(warmUpSearches, ROUNDS))
                        .requireSuccess();
                report.round(name).higher("searches/s in warm-up", 0, warmUp.responsesPerSecond());
            });
        }
    }

    /** Runs one round of searches, one at a time, and adds the CPU time of each thread role to {@code roles}. */
    void measureLatency(double seconds, Report roles) {
        apis.forEach((name, api) -> {
            Supplier<RoleCpu> meter = RoleCpu.start(store.pids());
            Outcome serial =
                    Load.serial(number -> search(api, number)).run(seconds).requireSuccess();
            RoleCpu cpu = meter.get();
            report.round(name)
                    .lower("p50 us", 0, serial.percentileUs(50))
                    .lower(
                            "server CPU us",
                            0,
                            store.pids().isEmpty() ? Double.NaN : 1e6 * cpu.serverSeconds() / serial.responses())
                    .lower("client CPU us", 0, 1e6 * cpu.clientSeconds() / serial.responses());
            cpu.addRound(roles, name, serial.responses());
        });
    }

    /** Runs one round of concurrent searches. */
    void measureThroughput(double seconds) {
        apis.forEach((name, api) -> report.round(name).higher("searches/s", 0, throughput(api, seconds)));
    }

    /** Each client thread has its own loop, because a shared sender would add two hand-offs to every search. */
    private double throughput(Search api, double seconds) {
        List<BackgroundTask<Outcome>> clients = new ArrayList<>();
        for (int i = 0; i < IN_FLIGHT; i++) {
            int firstQuery = i * corpus.queryCount() / IN_FLIGHT;
            Load load = Load.serial(number -> search(api, firstQuery + number));
            clients.add(BackgroundTask.call("searches", _ -> load.run(seconds).requireSuccess()));
        }
        return clients.stream()
                .mapToDouble(client -> client.finish().responsesPerSecond())
                .sum();
    }

    private void search(Search api, long number) {
        int hits = api.search(corpus.query(number)).length;
        if (hits != Points.K) {
            throw new IllegalStateException("a search returned " + hits + " points, expected " + Points.K);
        }
    }
}
