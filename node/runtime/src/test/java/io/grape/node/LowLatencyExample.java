package io.grape.node;

import static io.grape.model.filter.Filter.field;

import io.grape.client.CallbackClient;
import io.grape.client.GrapeClient;
import io.grape.client.callback.GetCallback;
import io.grape.client.callback.GetOptions;
import io.grape.client.callback.HitCursor;
import io.grape.client.callback.IdList;
import io.grape.client.callback.SearchCallback;
import io.grape.client.callback.SearchOptions;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import io.grape.codecs.GrapeException;
import io.grape.model.key.ShardKey;
import java.time.Duration;
import java.util.UUID;
import org.agrona.DirectBuffer;

/** The examples in docs/how-to/low-latency.md. A test runs them and compares the marked code with the page. */
final class LowLatencyExample {
    /** Stands for the application. */
    interface Results {
        void add(long uuidHigh, long id, float score, DirectBuffer json, int offset, int length);

        void complete();

        void fail(GrapeException error);
    }

    // PAGE begins
    record Forwarder(Results results) implements SearchCallback {
        @Override
        public void onHits(HitCursor hits) {
            while (hits.next()) {
                DirectBuffer json = hits.buffer();
                results.add(hits.uuidHigh(), hits.id(), hits.score(), json, hits.payloadOffset(), hits.payloadLength());
            }
            results.complete();
        }

        @Override
        public void onError(GrapeException error) {
            results.fail(error);
        }
    }
    // PAGE ends

    private LowLatencyExample() {}

    static boolean run(GrapeClient client, float[] query, UUID uuid, Results results, GetCallback onPoints) {
        // PAGE begins
        // Once, at startup.
        CallbackClient callbacks = client.callbacks(Duration.ofSeconds(10));
        CollectionInfo films = client.collection("films").info();
        SearchOptions classics = SearchOptions.DEFAULT
                .using("plot")
                .withShardKey(ShardKey.of("ann"))
                .where(field("year").lt(2000))
                .withPayload();
        SearchCallback onHits = new Forwarder(results);

        // For each request.
        while (!callbacks.search(films, query, 10, Consistency.LINEARIZABLE, classics, onHits)) {
            Thread.onSpinWait();
        }
        // PAGE ends

        // PAGE begins
        // Once, at startup.
        GetOptions payloads =
                GetOptions.DEFAULT.withShardKey(ShardKey.of("ann")).withPayload();
        IdList ids = new IdList();

        // For each request.
        ids.clear().add(7).add(uuid);
        boolean isSent = callbacks.get(films, ids, Consistency.LINEARIZABLE, payloads, onPoints);
        // PAGE ends
        return isSent;
    }
}
