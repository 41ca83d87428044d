package io.grape.engine.trace;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.vectors.search.Hits;
import io.grape.vectors.search.SearchStrategy;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The cost of one request in one group. The request runs between {@link #resume} and {@link #pause}, and all other time
 * since its arrival counts as queued.
 *
 * <p>Reusable, and allocates only to log a slow request. Belongs to the thread that holds the request.
 */
public final class RequestTrace {
    private final RequestTracer tracer;
    private Operation operation = Operation.QUERY;
    private ErrorCode outcome = ErrorCode.OK;
    private int collectionId;
    private int groupId;
    private long arrivalNs;
    private long resumedNs;
    private long runningNs;
    private long rowsRead;
    private @Nullable Supplier<String> plan;
    private @Nullable SearchStrategy strategy;
    private int ef;

    /** Creates a trace that reports to a node's tracer. */
    public RequestTrace(RequestTracer tracer) {
        this.tracer = tracer;
    }

    /** Starts to trace a request, which is not running yet. */
    @HotPath
    public void begin(RequestView request, int group) {
        begin(
                request,
                group,
                tracer.arrivals.ageNs(request.sessionId(), request.correlationId(), tracer.clock.nanoTime()));
    }

    /** Starts to trace a request that arrived {@code ageNs} ago. */
    @HotPath
    public void begin(RequestView request, int group, long ageNs) {
        arrivalNs = tracer.clock.nanoTime() - ageNs;
        operation = request.operation();
        collectionId = request.collectionId();
        groupId = group;
        runningNs = 0;
        rowsRead = 0;
        strategy = null;
    }

    /** Records that the thread starts or continues to run the request. */
    @HotPath
    public void resume() {
        resumedNs = tracer.clock.nanoTime();
    }

    /** Returns the monotonic time of the last {@link #resume}. */
    @HotPath
    public long resumedNs() {
        return resumedNs;
    }

    /** Records that the thread stops running the request. */
    @HotPath
    public void pause() {
        runningNs += tracer.clock.nanoTime() - resumedNs;
    }

    /** Adds {@linkplain io.grape.vectors.search.StoreView#rowsRead rows read} to this trace and to the node's total. */
    @HotPath
    public void addRowsRead(long rows) {
        rowsRead += rows;
        tracer.addRowsRead(rows);
    }

    /** Sets the plan, which is formatted only if it is logged. It must contain no values; see {@link PlanText}. */
    public void setPlan(Supplier<String> description) {
        plan = description;
    }

    /** Sets the plan to that of a plain search. */
    @HotPath
    public void setSearchPlan(Hits hits) {
        strategy = hits.strategy();
        ef = hits.ef();
    }

    /** Releases the plan, which may refer to large results, of a request that will run again from the start. */
    @HotPath
    public void clearPlan() {
        plan = null;
    }

    /** Ends the trace of a paused request, and logs the request if it accessed points and was slow. */
    @HotPath
    public void finish(ErrorCode code) {
        outcome = code;
        long nowNs = tracer.clock.nanoTime();
        if (nowNs - arrivalNs >= RequestTracer.SLOW_REQUEST_NS
                && operation.routing().isSharded()) {
            tracer.onSlowRequest(this, nowNs);
        }
        clearPlan();
    }

    /** Gives only the code of an error, because its message may quote the request. */
    String describe(long nowNs) {
        long totalNs = nowNs - arrivalNs;
        return "collection=" + PlanText.name(tracer.collectionNames.apply(collectionId)) + " group=" + groupId
                + " operation=" + operation + " outcome=" + outcome
                + " totalMs=" + TimeUnit.NANOSECONDS.toMillis(totalNs)
                + " queuedMs=" + TimeUnit.NANOSECONDS.toMillis(totalNs - runningNs)
                + " rowsRead=" + rowsRead + " plan={" + describePlan() + "}";
    }

    private String describePlan() {
        if (plan != null) {
            return plan.get();
        }
        return strategy == null ? "" : "Nearest: " + strategy.name().toLowerCase(Locale.ROOT) + " ef=" + ef;
    }
}
