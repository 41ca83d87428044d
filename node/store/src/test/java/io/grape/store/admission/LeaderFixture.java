package io.grape.store.admission;

import static io.grape.model.update.Selector.where;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpdateEncoder;
import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Filter;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Update;
import io.grape.store.request.Requests;
import io.grape.store.storage.CollectionStore;
import io.grape.store.testing.StateMachineFixture;
import io.grape.vectors.model.Row;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Validates and applies updates to one collection, like a leader with a heap of 256 MiB. */
final class LeaderFixture implements AutoCloseable {
    static final ThreadMXBean THREAD = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final StateMachineFixture replica;
    private long sequence;

    LeaderFixture(Path directory) {
        this(
                directory,
                CollectionSchema.empty()
                        .withVector("s", VectorSpec.bm25())
                        .withVector("payload", VectorSpec.dense(1, Metric.DOT))
                        .withIndex("stemmed", PayloadIndex.text(TextAnalysis.language("german")))
                        .withIndex(
                                "prefixes",
                                PayloadIndex.text(TextAnalysis.DEFAULT.tokenizer(TextAnalysis.Tokenizer.PREFIX))));
    }

    LeaderFixture(Path directory, CollectionSchema schema) {
        replica = new StateMachineFixture(directory, 10);
        create("c", schema);
    }

    ErrorCode validatePlainUpsert(float[]... vectors) {
        Requests request = new Requests().upsert(1, sequence + 1, 0, 1, 0, false, vectors);
        RequestView view = new RequestView();
        view.tryWrap(request.buffer(), 0, request.length());
        return new TestAdmission(0).validate(view, replica.machine);
    }

    String create(String name, CollectionSchema schema) {
        return apply(new Requests().create(1, ++sequence, name, schema));
    }

    void store(long id, String payload) {
        CollectionStore store =
                replica.machine.catalog().byIdIncludingDropped(1).store();
        store.put(new Row().reset(0, id, 1).putPayload(payload.getBytes(UTF_8)));
        store.publish();
    }

    static byte[] encode(List<? extends Update> operations) {
        return UpdateBatches.encode(operations);
    }

    String submit(Update operation) {
        return submit(encode(List.of(operation)));
    }

    /** Returns the number of changes, the error code from apply, or "refused" with the error from before the log. */
    String submit(byte[] body) {
        Requests request = new Requests().update(1, ++sequence, 1, body);
        RequestView view = new RequestView();
        view.tryWrap(request.buffer(), 0, request.length());
        try {
            new TestAdmission(0).checkOperations(view, replica.machine);
        } catch (GrapeException refusal) {
            return "refused " + refusal.code() + ": " + refusal.getMessage();
        }
        return apply(request);
    }

    private String apply(Requests request) {
        new UpdateEncoder()
                .wrap(request.buffer(), MessageHeaderEncoder.ENCODED_LENGTH)
                .acknowledgedThrough(sequence - 1);
        return replica.apply(request).split(" ")[1];
    }

    /** Returns a payload with one array. */
    static String array(int length, IntFunction<String> element) {
        StringBuilder json = new StringBuilder("{\"a\":[");
        IntStream.range(0, length).forEach(i -> json.append(i == 0 ? "" : ",").append(element.apply(i)));
        return json.append("]}").toString();
    }

    /** Returns a polygon whose edges nearly all cross latitude 0. */
    static Filter zigzag(int vertices) {
        List<GeoPoint> ring = IntStream.rangeClosed(0, vertices)
                .map(i -> i % vertices)
                .mapToObj(i -> new GeoPoint(i % 2 == 0 ? -1 : 1, 1 + (double) i / vertices))
                .toList();
        return new Filter.GeoPolygon(PayloadPath.parse("a"), ring, List.of());
    }

    /** Returns a delete of the points that meet any of the conditions. */
    static Update deleteAny(int count, IntFunction<Filter> condition) {
        return Update.delete(
                where(Filter.anyOf(IntStream.range(0, count).mapToObj(condition).toList())));
    }

    @Override
    public void close() {
        replica.close();
    }
}
