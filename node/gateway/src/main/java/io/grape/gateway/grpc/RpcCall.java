package io.grape.gateway.grpc;

import com.google.protobuf.Message;
import io.grape.client.CollectionClient;
import io.grape.common.NonBlocking;
import io.grape.gateway.core.CollectionCall;
import io.grape.gateway.core.Operations;
import io.grape.gateway.core.RequestBudget;
import io.grape.gateway.core.TimeLimit;
import io.grape.model.Checks;
import io.grape.model.json.Input;
import io.grape.model.json.Trees;
import io.grape.model.strict.SourceRequest;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The request and response of one executing call. Not thread-safe. */
final class RpcCall extends CollectionCall {
    private final JsonNode body;
    private final boolean isAtomic;
    private final Message.Builder response;

    RpcCall(
            Supplier<Operations> operations,
            Supplier<RequestBudget.Permit> permit,
            JsonNode body,
            boolean isAtomic,
            Message.Builder response) {
        super(operations, permit);
        this.body = body;
        this.isAtomic = isAtomic;
        this.response = response;
        for (String name : List.of("timeout", "read_consistency")) {
            if (body.path(name).isNumber()) {
                Checks.range(name, get(name).integer(), 1, Long.MAX_VALUE);
            }
        }
    }

    /** Runs a method within the request's timeout. */
    void run(Rpc rpc) {
        Duration timeout = timeout();
        // A call that cannot wait ends long before any timeout.
        if (timeout == null || NonBlocking.isCurrent()) {
            rpc.handler().accept(this);
        } else {
            TimeLimit.call(timeout, rpc.mayWrite(), () -> {
                rpc.handler().accept(this);
                return response;
            });
        }
    }

    private @Nullable Duration timeout() {
        return get("timeout").orNull(seconds -> Duration.ofSeconds(Math.min(seconds.integer(), Integer.MAX_VALUE)));
    }

    /** Returns the request in REST syntax. */
    JsonNode body() {
        return body;
    }

    /** Returns the {@link #body} without the name of the collection, which REST has in the path. */
    JsonNode arguments() {
        return Trees.object().setAll((ObjectNode) body).without("collection_name");
    }

    /** Returns a member of the {@link #body}. */
    Input get(String name) {
        return Input.of(body).get(name);
    }

    String collectionName() {
        return get("collection_name").string();
    }

    /** Returns the named collection, limited by the earlier of the request's timeout and the call's deadline. */
    @Override
    protected CollectionClient open() {
        Duration timeout = timeout();
        Deadline deadline = Context.current().getDeadline();
        if (deadline != null) {
            Duration remaining = Duration.ofNanos(Math.max(1, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
            timeout = timeout == null || remaining.compareTo(timeout) < 0 ? remaining : timeout;
        }
        CollectionClient collection = operations()
                .collection(collectionName(), timeout)
                .withHeapListener(this::chargeResult)
                .withSource(new SourceRequest(timeout(), this::body));
        return isAtomic ? collection.atomic() : collection;
    }

    /** Unlike REST, gRPC cannot stream the response while encoding it. */
    private void chargeResult(long heapBytes) {
        permit().charge(5 * heapBytes / 2);
    }

    /** Sets the field {@code result} of the response to a scalar, a message or a list of messages. */
    void result(Object value) {
        reply("result", value);
    }

    /** Sets a field of the response. */
    void reply(String field, Object value) {
        response.setField(response.getDescriptorForType().findFieldByName(field), value);
    }

    /** Sets the fields of the response from their REST form. */
    void reply(JsonNode tree) {
        ReplyTrees.merge(tree, response);
    }
}
