package io.grape.server.embedding;

import io.grape.codecs.ErrorDetails;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.Vector;
import io.grape.model.json.Trees;
import io.grape.model.update.Updates;
import io.grape.server.embedding.CallFailure.Kind;
import java.io.IOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Calls the endpoint of one model, and checks its answers. Thread-safe.
 *
 * <p>An endpoint may echo its secret in any encoding, and the JDK quotes a malformed answer in its exceptions. Errors therefore
 * include nothing that an endpoint with a secret has sent, apart from its status, sizes and a well-known error code.
 */
public final class EmbeddingEndpoint implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddingEndpoint.class);

    /** Covers a number with 17 digits and an exponent on an indented line. */
    private static final int JSON_BYTES_PER_COMPONENT = 40;

    /** An answer with up to this many dimensions is always read, so that the error can give their number. */
    private static final int MIN_READ_DIMENSION = 2048;

    private static final int MAX_QUOTED_CHARS = 300;

    private static final Pattern KNOWN_ERROR = Pattern.compile("insufficient_quota|invalid_api_key|model_not_found"
            + "|context_length_exceeded|rate_limit_exceeded|API_KEY_INVALID|RESOURCE_EXHAUSTED|DeploymentNotFound");

    private static final Duration MAX_PAUSE = Duration.ofMinutes(2);

    /** The limit may have been one of tokens or of a busy moment, so the configured batch is tried again. */
    private static final long BATCH_LIMIT_NS = TimeUnit.MINUTES.toNanos(10);

    private final EmbeddingModel model;
    private final URI uri;
    private final @Nullable EnvironmentProxy proxy;
    private final RecentVectors recent = new RecentVectors();
    private final Semaphore freeCalls;
    private @Nullable HttpClient http;

    /** The time before which the endpoint has asked not to be called. */
    private volatile long pausedUntilNs = System.nanoTime();

    private int batchLimit;
    private long batchLimitEndNs = System.nanoTime();

    private EmbeddingEndpoint(EmbeddingModel model, Map<String, String> environment) {
        this.model = model;
        this.uri = URI.create(model.url().replaceFirst("(/embeddings)?/*(\\?.*)?$", "/embeddings$2"));
        this.proxy = EnvironmentProxy.of(uri, environment);
        this.freeCalls = new Semaphore(model.concurrency(), true);
    }

    /** Checks the secret and the proxy, or throws {@code INVALID_CONFIGURATION}. Does not contact the endpoint. */
    public static EmbeddingEndpoint open(EmbeddingModel model, Map<String, String> environment) {
        EmbeddingEndpoint endpoint = new EmbeddingEndpoint(model, environment);
        var _ = endpoint.secret();
        return endpoint;
    }

    /** Returns the settings. */
    public EmbeddingModel model() {
        return model;
    }

    RecentVectors recent() {
        return recent;
    }

    /** Returns the most texts that a call should have. */
    synchronized int batchLimit() {
        return System.nanoTime() - batchLimitEndNs < 0 ? batchLimit : model.batchSize();
    }

    synchronized void limitBatches(int texts) {
        LOG.info("Embedding with smaller calls: model={} texts={}", model.name(), texts);
        batchLimit = texts;
        batchLimitEndNs = System.nanoTime() + BATCH_LIMIT_NS;
    }

    /** Returns for how much longer the endpoint has asked not to be called, which may be negative. */
    long pauseNs() {
        return pausedUntilNs - System.nanoTime();
    }

    /**
     * Returns the vectors of some texts from one call. Blocks.
     *
     * @throws GrapeException if another call would fail too, as after a wrong answer
     */
    List<float[]> embed(List<String> texts, boolean areStored, int dimension, long deadlineNs) throws CallFailure {
        int readDimension = dimension == 0 ? Vector.MAX_DIMENSION : Math.max(dimension, MIN_READ_DIMENSION);
        long maxBytes = (long) texts.size() * readDimension * JSON_BYTES_PER_COMPONENT;
        var answer = new EmbeddingAnswer(texts.size(), vector -> check(vector, dimension), this::malformed);
        return answer.read(call(request(texts, areStored), maxBytes, deadlineNs));
    }

    /** Returns if the endpoint accepts a text. */
    void probe(String text, boolean isStored, long deadlineNs) throws CallFailure {
        var _ = call(
                request(List.of(text), isStored), (long) Vector.MAX_DIMENSION * JSON_BYTES_PER_COMPONENT, deadlineNs);
    }

    private HttpRequest request(List<String> texts, boolean areStored) {
        String prefix = areStored ? model.documentPrefix() : model.queryPrefix();
        ObjectNode body = Trees.object("input", Trees.array(texts, text -> Trees.scalar(prefix + text)))
                .put("model", model.remoteName());
        if (model.dimensions() > 0) {
            body.put("dimensions", model.dimensions());
        }
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(Trees.toJsonBytes(body)));
        if (proxy != null && proxy.authorization() != null) {
            request.header("Proxy-Authorization", proxy.authorization());
        }
        // Only Azure's deployments have a query.
        if (hasSecret() && uri.getQuery() != null) {
            request.header("api-key", secret());
        } else if (hasSecret()) {
            request.header("Authorization", "Bearer " + secret());
        }
        return request.build();
    }

    private boolean hasSecret() {
        return model.keyFile() != null || model.keyVariable() != null;
    }

    /** Reads the secret for each call, so that it can be replaced while the node runs. */
    private String secret() {
        String secret;
        try {
            secret = model.keyFile() != null
                    ? Files.readString(model.keyFile()).strip()
                    : model.keyVariable() == null
                            ? ""
                            : System.getenv()
                                    .getOrDefault(model.keyVariable(), "")
                                    .strip();
        } catch (IOException unreadable) {
            secret = "";
        }
        if (hasSecret() && !secret.matches("[!-~]+")) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "embedding.models: the "
                            + (model.keyFile() != null ? "api-key-file" : "api-key-env") + " of model '" + model.name()
                            + "' is missing, unreadable or empty, or has more than one word of ASCII; put only the key there");
        }
        return secret;
    }

    /** The time limit covers the wait for a free call and the whole answer, unlike that of the JDK. */
    private byte[] call(HttpRequest request, long maxBytes, long requestDeadlineNs) throws CallFailure {
        while (pauseNs() > 0) {
            if (pausedUntilNs - requestDeadlineNs >= 0) {
                throw new CallFailure(Kind.RATE_LIMITED, "has asked for a pause");
            }
            LockSupport.parkNanos(pauseNs());
        }
        long limitNs =
                Math.min(requestDeadlineNs - System.nanoTime(), TimeUnit.SECONDS.toNanos(model.timeoutSeconds()));
        long deadlineNs = System.nanoTime() + limitNs;
        AtomicLong declaredBytes = new AtomicLong();
        BodyHandler<byte[]> body = head -> {
            declaredBytes.set(head.headers().firstValueAsLong("Content-Length").orElse(0));
            return BodyHandlers.limiting(BodyHandlers.ofByteArray(), maxBytes).apply(head);
        };
        try {
            if (limitNs <= 0 || !freeCalls.tryAcquire(limitNs, TimeUnit.NANOSECONDS)) {
                throw new TimeoutException();
            }
            CompletableFuture<HttpResponse<byte[]>> answer = null;
            try {
                answer = http().sendAsync(request, body);
                return successful(answer.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS));
            } finally {
                if (answer != null) {
                    answer.cancel(true);
                }
                freeCalls.release();
            }
        } catch (TimeoutException late) {
            throw new CallFailure(Kind.LATE, "did not answer within " + Math.max(0, limitNs / 1_000_000) + " ms");
        } catch (ExecutionException failed) {
            if (declaredBytes.get() > maxBytes) {
                throw malformed("a body that exceeded " + maxBytes + " bytes");
            }
            String cause = failed.getCause() == null
                    ? ""
                    : failed.getCause().getClass().getSimpleName();
            throw new CallFailure(
                    Kind.UNAVAILABLE,
                    "cannot be reached" + (proxy == null ? "" : " through its proxy")
                            + ", or its answer broke off or exceeded " + maxBytes + " bytes (" + cause + ")");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw failure(ErrorCode.IO_FAILURE, "was not awaited, because the node is stopping; use another node");
        }
    }

    private byte[] successful(HttpResponse<byte[]> answer) throws CallFailure {
        int status = answer.statusCode();
        if (status == 200) {
            return answer.body();
        }
        String body = new String(answer.body(), StandardCharsets.UTF_8);
        String code = KNOWN_ERROR
                .matcher(body)
                .results()
                .map(MatchResult::group)
                .findFirst()
                .orElse("");
        String quoted = hasSecret() || (proxy != null && proxy.authorization() != null)
                ? code
                : body.substring(0, Math.min(body.length(), MAX_QUOTED_CHARS))
                        .replaceAll("[\\s\\p{Cntrl}]+", " ")
                        .strip();
        String said = "answered with HTTP status " + status + (quoted.isEmpty() ? "" : " (" + quoted + ")");
        if (status == 401 || status == 403 || code.equals("insufficient_quota")) {
            throw failure(ErrorCode.IO_FAILURE, said + "; check the model's API key and the credit of its account");
        }
        if (status == 400 || status == 413 || status == 422) {
            throw new CallFailure(Kind.REFUSED, said);
        }
        if (status != 408 && status != 409 && status != 429 && status < 500) {
            throw failure(
                    ErrorCode.IO_FAILURE, said + "; check its log and the configured url. Redirects are not followed");
        }
        Duration pause = retryAfter(answer.headers());
        if (pause.isPositive()) {
            pausedUntilNs = System.nanoTime() + (pause.compareTo(MAX_PAUSE) < 0 ? pause : MAX_PAUSE).toNanos();
        }
        throw new CallFailure(
                status == 429 ? Kind.RATE_LIMITED : status == 500 ? Kind.SERVER_ERROR : Kind.UNAVAILABLE, said);
    }

    /** Reads Azure's header or the standard one, which has seconds or a date. Returns zero if neither is valid. */
    private static Duration retryAfter(HttpHeaders headers) {
        String milliseconds = headers.firstValue("retry-after-ms").orElse("");
        String value =
                milliseconds.isEmpty() ? headers.firstValue("retry-after").orElse("") : milliseconds;
        if (value.matches("\\d{1,9}(\\.\\d+)?")) {
            return Duration.ofMillis((long) (Double.parseDouble(value) * (milliseconds.isEmpty() ? 1000 : 1)));
        }
        try {
            return Duration.between(Instant.now(), DateTimeFormatter.RFC_1123_DATE_TIME.parse(value, Instant::from));
        } catch (DateTimeException invalid) {
            return Duration.ZERO;
        }
    }

    private void check(float[] vector, int dimension) {
        double squaredNorm = 0;
        for (float component : vector) {
            squaredNorm += (double) component * component;
        }
        if (Math.sqrt(squaredNorm) > Updates.MAX_NORM) {
            throw malformed("a vector whose norm exceeds " + Updates.MAX_NORM);
        }
        if (dimension != 0 && vector.length != dimension) {
            throw failure(
                    ErrorCode.DIMENSION_MISMATCH,
                    "answered with " + vector.length + " dimensions, but the vector has " + dimension
                            + "; use another model, or a vector of that size");
        }
    }

    private GrapeException malformed(String what) {
        return failure(
                ErrorCode.IO_FAILURE, "answered with " + what + "; check that it follows OpenAI's embeddings API");
    }

    private GrapeException failure(ErrorCode code, String problem) {
        return failure(code, ErrorDetails.about(model.name()), problem, "");
    }

    /** @param advice follows the problem in the message, but not in the log, because it may quote a text */
    GrapeException failure(ErrorCode code, ErrorDetails details, @Nullable String problem, String advice) {
        LOG.warn("Embedding failed: model={} url={} code={} reason=\"{}\"", model.name(), uri, code, problem);
        return new GrapeException(
                code,
                details,
                "the endpoint of the embedding model " + Checks.quote(model.name()) + " " + problem + advice);
    }

    /** Created on first use, because it takes a thread and loads the trust store. */
    private synchronized HttpClient http() {
        if (http == null) {
            // Some servers drop the body of a request that asks for an upgrade to HTTP/2.
            http = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .followRedirects(HttpClient.Redirect.NEVER)
                    .proxy(proxy == null ? ProxySelector.getDefault() : ProxySelector.of(proxy.address()))
                    .build();
        }
        return http;
    }

    /** Aborts the calls in progress. */
    @Override
    public synchronized void close() {
        if (http != null) {
            http.shutdownNow();
        }
    }
}
