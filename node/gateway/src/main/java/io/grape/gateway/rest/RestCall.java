package io.grape.gateway.rest;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.gateway.core.Access;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.core.CollectionCall;
import io.grape.gateway.core.TimeLimit;
import io.grape.gateway.http.Call;
import io.grape.gateway.http.QueryParameters;
import io.grape.gateway.http.Route;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.json.Input;
import io.grape.model.json.Trees;
import io.grape.model.schema.Names;
import io.grape.model.strict.SourceRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A request with the parameters that Qdrant's operations share. Confined to the request's thread. */
final class RestCall extends CollectionCall {
    static final String COLLECTION = "/collections/{name}";
    static final String POINTS = COLLECTION + "/points";

    private static final List<String> PARAMETERS = List.of("wait", "ordering", "consistency", "timeout", "atomic");

    private static final Pattern BOOLEAN = Pattern.compile("true|false");
    private static final Pattern ORDERING = Pattern.compile("weak|medium|strong");
    private static final Pattern CONSISTENCY = Pattern.compile("majority|quorum|all|[0-9]{1,18}");
    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,18}");

    private final Call call;
    private final boolean waits;
    private final boolean isAtomic;
    private final @Nullable Duration timeout;

    /** Validates the shared query parameters. */
    RestCall(Call call) {
        super(call::operations, call::permit);
        this.call = call;
        // A read that ignored the key would return the points of other tenants.
        if (call.queryNames().contains("shard_key")) {
            throw new ApiException(
                    400,
                    "Format error in query parameters: shard_key belongs in the body; to get a point of one key, use POST "
                            + POINTS);
        }
        QueryParameters.rejectRestrictions(call, PARAMETERS);
        waits = "true".equals(parameter("wait", BOOLEAN, "true or false"));
        isAtomic = "true".equals(parameter("atomic", BOOLEAN, "true or false"));
        // Raft satisfies every ordering and consistency level.
        parameter("ordering", ORDERING, "weak, medium or strong");
        parameter("consistency", CONSISTENCY, "a number of replicas, majority, quorum or all");
        String seconds = parameter("timeout", SECONDS, "a whole number of seconds");
        timeout = seconds == null ? null : Duration.ofSeconds(Math.min(Long.parseLong(seconds), Integer.MAX_VALUE));
    }

    /** Returns a route that validates the parameters, enforces the timeout and wraps the result in the envelope. */
    static Route route(String method, String path, Access access, Function<RestCall, JsonNode> operation) {
        return Route.json(method, path, access, call -> {
            boolean isDrop = method.equals("DELETE");
            if (isDrop || access.role() == Role.WRITE) {
                QueryParameters.rejectUnknown(call, PARAMETERS);
            }
            if (isDrop) {
                rejectBody(call.body());
            }
            return new RestCall(call).run(operation, access.role() != Role.READ && !method.equals("GET"));
        });
    }

    /** A caller that sends ids or a filter to the collection's own path does not mean to drop the collection. */
    private static void rejectBody(JsonNode body) {
        boolean isAbsent = body.isMissingNode() || body.isNull();
        if (!isAbsent && !(body.isObject() && PARAMETERS.containsAll(body.propertyNames()))) {
            throw ModelException.badRequest("DELETE removes everything that its path names and takes no body; omit the"
                    + " body, or select points with POST " + POINTS + "/delete or " + POINTS + "/vectors/delete");
        }
    }

    private JsonNode run(Function<RestCall, JsonNode> operation, boolean mayWrite) {
        if (timeout == null) {
            return operation.apply(this);
        }
        // Receiving the body and connecting must not be interrupted.
        call.operations();
        return TimeLimit.call(timeout, mayWrite, () -> operation.apply(this));
    }

    private @Nullable String parameter(String name, Pattern syntax, String expected) {
        String value = call.query(name);
        if (value != null && !syntax.matcher(value).matches()) {
            throw new ApiException(
                    400,
                    "Format error in query parameters: " + name + " is " + Checks.quote(value) + ", but must be "
                            + expected);
        }
        if (value != null && value.chars().allMatch(c -> c == '0')) {
            throw new ApiException(
                    422, "Validation error in query parameters: " + name + " is 0, but must be at least 1");
        }
        return value;
    }

    /** Decodes a path segment, attributing any error to the path. */
    <T> T path(String name, Function<String, T> decoder) {
        try {
            return decoder.apply(call.path(name));
        } catch (ModelException ex) {
            boolean parses = ex.code() == ErrorCode.VALIDATION_FAILED;
            throw new ApiException(
                    parses ? 422 : 400,
                    (parses ? "Validation" : "Format") + " error in path parameters: " + ex.getMessage());
        }
    }

    String name() {
        return path("name", name -> {
            Names.checkCollection(name);
            return name;
        });
    }

    /** Rejects a body that was meant to restrict a request that takes none. */
    void takesNoBody() {
        Input.of(call.body()).takes();
    }

    JsonNode body() {
        if (!call.body().isObject()) {
            throw Input.of(call.body()).expected("a JSON object");
        }
        return call.body();
    }

    GrapeClient client() {
        return operations().client();
    }

    @Override
    protected CollectionClient open() {
        CollectionClient collection = operations()
                .collection(name(), timeout)
                .withHeapListener(permit()::charge)
                .withSource(new SourceRequest(timeout, call::body));
        return isAtomic ? collection.atomic() : collection;
    }

    /** Returns Qdrant's {@code UpdateResult}. The write is committed whichever status the client asked for. */
    JsonNode updated(long operationId) {
        return Trees.object().put("operation_id", operationId).put("status", waits ? "completed" : "acknowledged");
    }
}
