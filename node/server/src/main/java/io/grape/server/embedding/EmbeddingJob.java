package io.grape.server.embedding;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.server.embedding.CallFailure.Kind;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Gets the vectors of one request's texts, in as many calls as that takes. It repeats the failures that OpenAI's client does.
 *
 * <p>An endpoint refuses a whole call, and may not say why. If it accepts a harmless text meanwhile, the cause is in the call, which is
 * halved until it either succeeds, and so shows the endpoint's limit, or has only the text at fault.
 *
 * <p>The {@code actual} value of an error is the number of leading texts that have a vector, and so the index of a refused one. An error has
 * a delay only if repeating the request may help. Confined to one thread.
 */
public final class EmbeddingJob {
    private static final String HARMLESS_TEXT = "dimension";
    private static final int ATTEMPTS = 3;

    /** A write waits for its quota. This bounds one without a time limit to a few minutes. */
    private static final int RATE_LIMITED_ATTEMPTS = 20;

    private static final long FIRST_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int MAX_DOUBLINGS = 4;

    private final EmbeddingEndpoint endpoint;
    private final List<String> texts;
    private final boolean areStored;
    private final int dimension;
    private final long deadlineNs;
    private final float[][] vectors;

    /** The indexes of the texts that need a call, of which those before {@link #next} have had it. */
    private List<Integer> missing = List.of();

    private int next;
    private int batchSize;
    private int failures;

    /** The end, in {@link #missing}, of the last call that was halved. */
    private int refusedEnd;

    /**
     * @param dimension the required number of dimensions, or 0 to accept any for a single text
     * @param deadlineNs the {@link System#nanoTime} at which to give up
     */
    public EmbeddingJob(
            EmbeddingEndpoint endpoint, List<String> texts, boolean areStored, int dimension, long deadlineNs) {
        this.endpoint = endpoint;
        this.texts = texts;
        this.areStored = areStored;
        this.dimension = dimension;
        this.deadlineNs = deadlineNs;
        this.vectors = new float[texts.size()][];
    }

    /**
     * Returns the vectors, or throws a {@link GrapeException}. Blocks.
     *
     * @param scope names the caller and the collection, whose recent documents need no call
     */
    public List<float[]> run(String scope) {
        List<String> keys = areStored
                ? texts.stream()
                        .map(text -> RecentVectors.key(dimension + scope, text))
                        .toList()
                : List.of();
        for (int i = 0; i < keys.size(); i++) {
            float[] known = endpoint.recent().get(keys.get(i));
            if (known != null) {
                vectors[i] = known;
            }
        }
        missing = IntStream.range(0, texts.size())
                .filter(i -> vectors[i] == null && texts.indexOf(texts.get(i)) == i)
                .boxed()
                .toList();
        batchSize = endpoint.batchLimit();
        while (next < missing.size()) {
            List<Integer> batch = missing.subList(next, Math.min(missing.size(), next + batchSize));
            long startNs = System.nanoTime();
            try {
                List<float[]> answer =
                        endpoint.embed(batch.stream().map(texts::get).toList(), areStored, dimension, deadlineNs);
                for (int i = 0; i < batch.size(); i++) {
                    vectors[batch.get(i)] = answer.get(i);
                    if (areStored) {
                        endpoint.recent().put(keys.get(batch.get(i)), answer.get(i));
                    }
                }
                onSuccess(batch.size(), System.nanoTime() - startNs);
            } catch (CallFailure failure) {
                onFailure(failure, batch.size());
            }
        }
        return texts.stream().map(text -> vectors[texts.indexOf(text)]).toList();
    }

    private void onSuccess(int count, long tookNs) {
        if (next < refusedEnd && next + count >= refusedEnd) {
            endpoint.limitBatches(batchSize);
        }
        next += count;
        failures = 0;
        // A call that is cut off would be paid for twice.
        long neededNs = tookNs / count * Math.min(batchSize, missing.size() - next);
        if (next < missing.size() && neededNs > deadlineNs - System.nanoTime()) {
            throw giveUp(new CallFailure(Kind.LATE, "is too slow for " + texts.size() + " texts"), 0);
        }
    }

    private void onFailure(CallFailure failure, int count) {
        failures++;
        switch (failure.kind) {
            case REFUSED -> narrowDown(failure, count);
            case SERVER_ERROR -> {
                if (failures >= (next < refusedEnd && count > 1 ? 1 : ATTEMPTS)) {
                    narrowDown(failure, count);
                } else {
                    pause(failure, ATTEMPTS);
                }
            }
            case UNAVAILABLE -> pause(failure, ATTEMPTS);
            case RATE_LIMITED -> {
                pause(failure, areStored ? RATE_LIMITED_ATTEMPTS : ATTEMPTS);
                // A quota that counts texts may never have room for the whole call.
                batchSize = failures > 1 ? Math.ceilDiv(count, 2) : batchSize;
            }
            case LATE -> {
                if (count == 1 || deadlineNs - System.nanoTime() <= 0) {
                    throw giveUp(failure, 0);
                }
                batchSize = Math.ceilDiv(count, 2);
                endpoint.limitBatches(batchSize);
            }
        }
    }

    private void narrowDown(CallFailure failure, int count) {
        if (next >= refusedEnd || count == 1) {
            try {
                endpoint.probe(HARMLESS_TEXT, areStored, deadlineNs);
            } catch (CallFailure outage) {
                if (outage.kind == Kind.REFUSED) {
                    throw giveUp(outage, -1);
                }
                pause(outage, outage.kind == Kind.RATE_LIMITED ? RATE_LIMITED_ATTEMPTS : ATTEMPTS);
                return;
            }
        }
        if (count == 1) {
            throw endpoint.failure(
                    ErrorCode.VALIDATION_FAILED,
                    progress(),
                    failure.getMessage(),
                    " to the text " + Checks.quote(texts.get(missing.get(next))) + " of "
                            + texts.get(missing.get(next)).length()
                            + " characters; check that it is not empty or too long");
        }
        refusedEnd = next + count;
        batchSize = Math.ceilDiv(count, 2);
        failures = 0;
    }

    /** Waits before the next attempt, or throws if there is to be none. */
    private void pause(CallFailure failure, int attempts) {
        long askedNs = endpoint.pauseNs();
        long delayNs = askedNs > 0 ? askedNs : FIRST_DELAY_NS << Math.min(failures - 1, MAX_DOUBLINGS);
        long endNs = System.nanoTime() + delayNs;
        if (failures >= attempts || endNs - deadlineNs >= 0) {
            throw giveUp(failure, (int) Math.ceilDiv(delayNs, 1_000_000));
        }
        while (endNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
    }

    private GrapeException giveUp(CallFailure failure, int retryAfterMs) {
        return endpoint.failure(
                failure.kind.code,
                progress().withRetryAfterMs(retryAfterMs),
                failure.getMessage(),
                "; " + failure.kind.remedy);
    }

    private ErrorDetails progress() {
        return ErrorDetails.about(endpoint.model().name()).withValues(texts.size(), missing.get(next));
    }
}
