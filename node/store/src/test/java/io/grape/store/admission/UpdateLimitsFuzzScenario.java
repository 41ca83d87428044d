package io.grape.store.admission;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.update.Selector.ids;
import static io.grape.model.update.Selector.where;
import static io.grape.platform.testing.TestScale.scaled;
import static io.grape.store.admission.LeaderFixture.THREAD;
import static io.grape.store.admission.LeaderFixture.array;
import static io.grape.store.admission.LeaderFixture.deleteAny;
import static io.grape.store.admission.LeaderFixture.zigzag;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.Bm25;
import io.grape.model.GeoPoint;
import io.grape.model.PayloadPath;
import io.grape.model.Point;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.log.UpdateBatches;
import io.grape.model.update.Update;
import io.grape.platform.JavaCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies updates at the documented limits to payloads at the documented limits, in a JVM with a heap of 256 MiB. Each update
 * first meets the payload that is worst for it, and then random ones, in random batches.
 */
@Tag("slow")
@Tag("fuzz")
class UpdateLimitsFuzzScenario {
    /** Processor time does not depend on the load of the machine. A quadratic algorithm needs minutes to hours. */
    private static final long MAX_CPU_MS = 60_000;

    private static final long MAX_ALLOCATED_MIB = 16 << 10;

    private static final Supplier<String> ZEROS = () -> array(2_000_000, _ -> "0");
    private static final Supplier<String> STRINGS = () -> array(1_000_000, _ -> "\"a\"");
    private static final Supplier<String> NUMBERS = () -> array(590_000, i -> Long.toString(i * 7_919L % 999_983));
    private static final Supplier<String> OBJECTS = () -> array(249_000, _ -> "{\"b\":\"x\",\"c\":1}");
    private static final Supplier<String> PLACES = () -> array(230_000, _ -> "{\"lat\":0,\"lon\":0}");
    private static final Supplier<String> DATES = () -> array(320_000, _ -> "\"2023-02-29\"");

    private record Case(String name, Supplier<String> payload, int repeats, Supplier<Update> update) {}

    private static final List<Case> CASES = List.of(
            filter("substrings", text("a", "a", 4_000_000), 32, _ -> field("a").text("a".repeat(31_000) + "ba")),
            filter(
                    "short substrings",
                    text("a", "a", 4_000_000),
                    32,
                    _ -> field("a").text("a".repeat(30) + "ba")),
            filter("substring", text("a", "a", 4_000_000), 32, _ -> field("a").substring("a".repeat(30) + "ba")),
            filter("any word", STRINGS, 1, _ -> field("a").textAny(words(140_000, ""))),
            filter(
                    "tokens",
                    () -> "{\"stemmed\":\"" + words(590_000, "") + "\"}",
                    32,
                    _ -> field("stemmed").text("x")),
            filter(
                    "long words",
                    text("stemmed", "ß", 2_000_000),
                    1,
                    _ -> field("stemmed").text("ß".repeat(1_000_000))),
            filter(
                    "phrase",
                    text("prefixes", "a ", 2_000_000),
                    1,
                    _ -> field("prefixes").phrase("a ".repeat(247) + "ab")),
            filter(
                    "equality",
                    NUMBERS,
                    9_999,
                    i -> i % 2 == 0 ? field("a").eq(-1 - i) : field("a").lt(-i)),
            filter(
                    "values",
                    NUMBERS,
                    1,
                    _ -> field("a").in(LongStream.range(-600_000, 0).boxed().toList())),
            filter(
                    "ids",
                    OBJECTS,
                    1,
                    _ -> Filter.hasId(LongStream.range(0, 600_000).toArray())),
            filter("except", ZEROS, 256, _ -> field("a").except(List.of(0))),
            filter("each", ZEROS, 256, i -> field("a[]").eq(i + 1)),
            filter("nested", OBJECTS, 128, i -> field("a").nested(field("b").eq(i))),
            filter("datetimes", DATES, 9_999, _ -> field("a").gt(Instant.EPOCH)),
            filter("each datetime", DATES, 64, _ -> field("a[]").gt(Instant.EPOCH)),
            filter("polygon", PLACES, 1, _ -> zigzag(1_000)),
            filter("circles", PLACES, 256, _ -> new Filter.GeoRadius(PayloadPath.parse("a"), new GeoPoint(50, 50), 1)),
            new Case(
                    "many filters",
                    ZEROS,
                    5_000,
                    () -> Update.delete(where(field("a").eq(1)))),
            new Case("many edits", STRINGS, 5_000, () -> Update.increment(ids(1), "n", 1)),
            new Case(
                    "set each",
                    ZEROS,
                    1,
                    () -> Update.setPayload(ids(1), Map.of()).at("a[].b.c")),
            new Case("increment each", ZEROS, 1, () -> Update.increment(ids(1), "a[]", 1e-300 / 3)),
            new Case("append each", OBJECTS, 1, () -> Update.append(ids(1), "a[].d", 1)),
            new Case("merge", OBJECTS, 1, () -> Update.setPayload(ids(1), Map.of("z", nCopies(700_000, "a")))),
            new Case(
                    "listed ids",
                    OBJECTS,
                    1,
                    () -> Update.delete(ids(LongStream.range(0, 280_000).toArray()))),
            new Case(
                    "bm25",
                    ZEROS,
                    1,
                    () -> Update.upsert(Point.of(1)
                            .vector(
                                    "s",
                                    new Vector.Text(
                                            words(3_900, "a".repeat(250)),
                                            Bm25.DEFAULT.analysis(
                                                    TextAnalysis.DEFAULT.tokenizer(TextAnalysis.Tokenizer.PREFIX)))))));

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void updatesAtTheLimitsNeedBoundedTimeAndHeap(@TempDir Path directory) throws Exception {
        long seed = Long.getLong("grape.test.seed", 1);
        List<String> command =
                new ArrayList<>(JavaCommand.of(getClass().getName(), List.of("-Xmx256m", "-XX:TieredStopAtLevel=4")));
        command.addAll(List.of(directory.toString(), Long.toString(seed), Integer.toString(scaled(20))));
        Path output = directory.resolve("output");
        Process child = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(child.waitFor())
                    .as("seed %d:%n%s", seed, Files.readString(output))
                    .isZero();
        } finally {
            child.destroyForcibly();
        }
    }

    /** Takes a directory, a seed and the number of random batches. */
    public static void main(String[] arguments) {
        Path directory = Path.of(arguments[0], "store");
        Random random = new Random(Long.parseLong(arguments[1]));
        Supplier<Case> any = () -> CASES.get(random.nextInt(CASES.size()));
        CASES.forEach(worst -> run(directory, worst.payload(), List.of(worst)));
        for (int i = 0; i < Integer.parseInt(arguments[2]); i++) {
            run(
                    directory,
                    any.get().payload(),
                    Stream.generate(any).limit(1 + random.nextInt(3)).toList());
        }
    }

    private static void run(Path directory, Supplier<String> payload, List<Case> batch) {
        System.out.print(batch.stream().map(Case::name).toList());
        try (LeaderFixture leader = new LeaderFixture(directory)) {
            leader.store(1, payload.get());
            byte[] body = UpdateBatches.encode(batch.stream()
                    .flatMap(part -> nCopies(part.repeats(), part.update().get()).stream())
                    .toList());
            long startNs = THREAD.getCurrentThreadCpuTime();
            long startBytes = THREAD.getCurrentThreadAllocatedBytes();

            String outcome = leader.submit(body);

            long cpuMs = TimeUnit.NANOSECONDS.toMillis(THREAD.getCurrentThreadCpuTime() - startNs);
            long allocatedMib = (THREAD.getCurrentThreadAllocatedBytes() - startBytes) >> 20;
            System.out.printf(" %d ms, %d MiB: %s%n", cpuMs, allocatedMib, outcome);
            assertThat(outcome).doesNotContain("INTERNAL");
            assertThat(cpuMs).isLessThan(MAX_CPU_MS);
            assertThat(allocatedMib).isLessThan(MAX_ALLOCATED_MIB);
        }
        IoUtil.delete(directory.toFile(), false);
    }

    private static Case filter(String name, Supplier<String> payload, int conditions, IntFunction<Filter> condition) {
        return new Case(name, payload, 1, () -> deleteAny(conditions, condition));
    }

    private static Supplier<String> text(String key, String unit, int repeats) {
        return () -> "{\"" + key + "\":\"" + unit.repeat(repeats) + "\"}";
    }

    private static String words(int count, String suffix) {
        return IntStream.range(0, count).mapToObj(i -> i + suffix).collect(Collectors.joining(" "));
    }
}
