package io.grape.benchmarks.micro;

import io.grape.gateway.grpc.RequestTrees;
import io.grape.gateway.grpc.UnknownFields;
import io.grape.gateway.http.JsonBody;
import io.grape.model.json.Trees;
import io.grape.model.json.UpdateCodec;
import io.grape.model.json.UpdateRequests;
import io.grape.model.log.LogDecoder;
import io.grape.model.log.UpdateBatches;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.VectorFactory;
import io.qdrant.client.VectorsFactory;
import io.qdrant.client.grpc.Points;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Measures an upsert of 64 points with 768 dimensions and small payloads: decoding the received request, encoding it as a
 * general update, and decoding that for apply. The frame is reused, as it is in the client.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(2)
public class UpsertCodecBenchmark {
    static final int POINTS = 64;
    static final int DIMENSION = 768;

    @Param({"false", "true"})
    public boolean named;

    private final Semaphore bufferBytes = new Semaphore(Integer.MAX_VALUE);
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private byte[] protobuf;
    private byte[] json;

    @Setup
    public void setUp() {
        Random random = new Random(1);
        Points.UpsertPoints.Builder request = Points.UpsertPoints.newBuilder();
        for (int id = 0; id < POINTS; id++) {
            List<Float> vector = Stream.generate(() -> random.nextFloat(-1, 1))
                    .limit(DIMENSION)
                    .toList();
            request.addPointsBuilder()
                    .setId(PointIdFactory.id(id))
                    .setVectors(
                            named
                                    ? VectorsFactory.namedVectors(Map.of("image", VectorFactory.vector(vector)))
                                    : VectorsFactory.vectors(vector))
                    .putPayload("title", ValueFactory.value("Film number " + id))
                    .putPayload("year", ValueFactory.value(1950L + id));
        }
        protobuf = request.build().toByteArray();
        Update upsert = UpdateRequests.decode("upsert", parseProtobuf());
        json = Trees.toJson(UpdateCodec.encode(upsert).get("upsert")).getBytes(StandardCharsets.UTF_8);
    }

    @Benchmark
    public List<Update> rest() throws IOException {
        try (JsonBody body = new JsonBody(bufferBytes)) {
            InputStream in = new ByteArrayInputStream(json);
            while (body.readChunk(in, json.length)) {
                // The body keeps the chunks.
            }
            return replicate(body.parse());
        }
    }

    @Benchmark
    public List<Update> grpc() {
        return replicate(parseProtobuf());
    }

    private JsonNode parseProtobuf() {
        JsonNode request = RequestTrees.parse(
                protobuf, Points.UpsertPoints.getDescriptor(), true, UnknownFields.IGNORED_IF_ZERO, _ -> {});
        return ((ObjectNode) request).without("collection_name");
    }

    private List<Update> replicate(JsonNode request) {
        Update upsert = UpdateRequests.decode("upsert", request);
        Updates.checkPayloads(upsert);
        frame.checkLimit(Math.toIntExact(UpdateBatches.maxSize(upsert)));
        int length = UpdateBatches.write(List.of(upsert), frame, 0);
        return LogDecoder.updates(new UnsafeBuffer(frame, 0, length));
    }
}
