package io.grape.gateway.http;

import io.grape.codecs.Role;
import io.grape.common.security.Principal;
import io.grape.gateway.core.Access;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.core.Backend;
import io.grape.gateway.core.ConnectionLimit.State;
import io.grape.gateway.core.DecodedSize;
import io.grape.gateway.core.GatewaySettings;
import io.grape.gateway.core.GzipBody;
import io.grape.gateway.core.Operations;
import io.grape.gateway.core.OwnUser;
import io.grape.gateway.core.RequestBudget;
import io.grape.gateway.core.RequestLog;
import io.grape.gateway.core.RequestLog.Outcome;
import io.grape.gateway.core.SnapshotOperations;
import io.grape.model.Checks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.eclipse.jetty.websocket.core.FrameHandler;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Takes each request through the browser checks, routing, authorization and request budget to its route. Thread-safe. */
final class Dispatcher extends Handler.Abstract {
    private static final long MAX_DISCARDED_BYTES = 256L << 20;
    private static final String OBSERVED = "grape.observed";
    private static final String IS_OWN_USER = "grape.ownUser";

    /** The status that nginx and others record if the client has closed the connection. */
    private static final int CLIENT_CLOSED = 499;

    private final Backend backend;
    private final Router router;
    private final SlowClientMonitor slowClients;
    private final HangUpMonitor hangUps;
    private final BrowserPolicy browsers;
    private final Semaphore bufferBytes;
    private final int maxBodyBytes;
    private final boolean requiresOwnUser;
    private final Duration clientTimeout;

    Dispatcher(
            GatewaySettings settings,
            Backend backend,
            Router router,
            SlowClientMonitor slowClients,
            HangUpMonitor hangUps) {
        this.hangUps = hangUps;
        this.backend = backend;
        this.router = router;
        this.slowClients = slowClients;
        browsers = new BrowserPolicy(settings, backend.requiresKeys());
        requiresOwnUser = OwnUser.isRequired(settings, backend.requiresKeys());
        maxBodyBytes = settings.limits().maxBodyBytes();
        clientTimeout = settings.limits().clientTimeout();
        bufferBytes = new Semaphore(Math.clamp(settings.limits().memoryBytes() / 2, maxBodyBytes, Integer.MAX_VALUE));
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        RequestThreads.handle(() -> new Exchange(request).serve(response, callback));
        return true;
    }

    /** Puts the errors that Jetty detects, such as a malformed header, in the error envelope. */
    boolean sendProtocolError(Request request, Response response, Callback callback) throws IOException {
        // Jetty reports any garbled request line as an unsupported version.
        int status = response.getStatus() == 505 ? 400 : response.getStatus();
        Reply reply = Reply.error(
                new ApiException(status, "HTTP error: " + request.getAttribute(ErrorHandler.ERROR_MESSAGE)), 0);
        if (request.getAttribute(OBSERVED) == null) {
            observe(request).finish(Integer.toString(status), Outcome.ofHttpStatus(status));
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        reply.body().writeTo(body);
        setHeaders(response, reply);
        response.write(true, ByteBuffer.wrap(body.toByteArray()), callback);
        return true;
    }

    private RequestLog.Observation observe(Request request) {
        request.setAttribute(OBSERVED, true);
        return backend.requests().start("rest", name -> request.getHeaders().get(name));
    }

    private static void setHeaders(Response response, Reply reply) {
        response.setStatus(reply.status());
        response.getHeaders()
                .put(HttpHeader.CACHE_CONTROL, "no-store")
                .put("X-Content-Type-Options", "nosniff")
                .put("Cross-Origin-Resource-Policy", "same-origin");
        reply.headers().forEach(response.getHeaders()::put);
    }

    /** One request. It is admitted when it first needs its body or the cluster, so probes and metrics never wait. */
    private final class Exchange implements Call {
        private final long startNs = System.nanoTime();
        private final Request request;
        private final Connection connection;
        private final InputStream input;
        private final String key;
        private final RequestLog.Observation observation;
        private List<String> segments = List.of();
        private List<String> pattern = List.of();
        private Fields query = Fields.EMPTY;
        private JsonNode body = MissingNode.getInstance();
        private @Nullable Role role;
        private RequestBudget.@Nullable Permit permit;
        private @Nullable Operations operations;
        private @Nullable FrameHandler webSocket;

        Exchange(Request request) {
            this.request = request;
            observation = observe(request);
            input = Content.Source.asInputStream(request);
            connection = request.getConnectionMetaData().getConnection();
            key = Backend.key(
                    request.getHeaders().get("api-key"), request.getHeaders().get(HttpHeader.AUTHORIZATION));
        }

        void serve(Response response, Callback callback) {
            slowClients.suspend(connection);
            try {
                send(response);
                if (webSocket != null) {
                    WebSockets.accept(webSocket, clientTimeout, request, response, callback);
                    return;
                }
                slowClients.start(connection, State.TRANSFERRING);
                discardBody();
                slowClients.start(connection, State.IDLE);
                callback.succeeded();
            } catch (IOException | JacksonIOException disconnected) {
                observation.finish(Integer.toString(CLIENT_CLOSED), Outcome.REJECTED);
                callback.failed(new EofException(disconnected));
            } catch (RuntimeException | Error ex) {
                observation.finish("500", Outcome.FAILED);
                callback.failed(ex);
            }
        }

        private void send(Response response) throws IOException {
            ReplyStream out = new ReplyStream(response, bytes -> slowClients.onTransferred(connection, bytes));
            try {
                Reply reply = reply();
                slowClients.start(connection, State.TRANSFERRING);
                if (webSocket != null) {
                    observation.finish(Integer.toString(reply.status()), Outcome.ofHttpStatus(reply.status()));
                    return;
                }
                setHeaders(response, reply);
                browsers.corsHeaders(request.getHeaders().get(HttpHeader.ORIGIN))
                        .forEach(response.getHeaders()::put);
                reply.body().writeTo(out);
                // A client that has its response finds the request in the metrics.
                observation.finish(Integer.toString(reply.status()), Outcome.ofHttpStatus(reply.status()));
                out.finish();
            } finally {
                out.release();
                body = MissingNode.getInstance();
                if (permit != null) {
                    permit.close();
                }
            }
        }

        private Reply reply() {
            try {
                return dispatch();
            } catch (RuntimeException ex) {
                ApiException failure = operations != null
                                && connection.getEndPoint().isInputShutdown()
                        ? new ApiException(CLIENT_CLOSED, "Cancelled: the client closed its side of the connection")
                        : translate(ex);
                observation.setError(failure.getMessage());
                return Reply.error(failure, elapsedSeconds());
            } finally {
                hangUps.unwatch(connection);
            }
        }

        private ApiException translate(RuntimeException failure) {
            boolean mayWrite = role != null && role.compareTo(Role.READ) > 0 && !HttpMethod.GET.is(request.getMethod());
            return mayWrite ? ApiException.ofWrite(failure) : ApiException.of(failure);
        }

        private boolean isOwnUser() {
            ConnectionMetaData socket = request.getConnectionMetaData();
            if (socket.getAttribute(IS_OWN_USER) == null) {
                socket.setAttribute(
                        IS_OWN_USER, OwnUser.opened(socket.getRemoteSocketAddress(), socket.getLocalSocketAddress()));
            }
            return (Boolean) socket.getAttribute(IS_OWN_USER);
        }

        private Reply dispatch() {
            if (requiresOwnUser && !isOwnUser()) {
                throw OwnUser.deny(backend.host(), request.getMethod() + " " + rawPath());
            }
            browsers.check(
                    Objects.requireNonNullElse(request.getHeaders().get(HttpHeader.HOST), ""),
                    request.getHeaders().get(HttpHeader.ORIGIN));
            // A preflight request carries no API key.
            if (request.getMethod().equals("OPTIONS")
                    && browsers.allowsOrigin(request.getHeaders().get(HttpHeader.ORIGIN))) {
                return BrowserPolicy.preflight(request.getHeaders().get("Access-Control-Request-Headers"));
            }
            String path = rawPath();
            String method = request.getMethod().equals("HEAD") ? "GET" : request.getMethod();
            segments = Router.segments(path);
            List<Router.Entry> candidates = router.find(segments);
            for (Router.Entry candidate : candidates) {
                Route route = candidate.route();
                if (route.method().equals(method)) {
                    observation.setRoute(candidate.label());
                    backend.authorize(key, route.access(), method + " " + path);
                    role = route.role();
                    pattern = candidate.pattern();
                    if (pattern.contains("{name}")) {
                        observation.setCollection(path("name"));
                    }
                    query = parseQuery();
                    return route.handler().apply(this);
                }
            }
            backend.authorize(key, Access.READ_COLLECTIONS, method + " " + path);
            if (candidates.isEmpty()) {
                throw new ApiException(
                        404,
                        "Not found: no route matches " + Checks.quote(path)
                                + "; try /collections, /dashboard, /metrics or /cluster/health");
            }
            String allowed = candidates.stream()
                    .map(entry -> entry.route().method())
                    .distinct()
                    .collect(Collectors.joining(", "));
            return Reply.error(
                            new ApiException(405, "Method not allowed: use " + allowed + " instead of " + method),
                            elapsedSeconds())
                    .withHeader("Allow", allowed);
        }

        private Fields parseQuery() {
            try {
                return Request.extractQueryParameters(request);
            } catch (RuntimeException ex) {
                throw new ApiException(400, "Format error in query parameters: they must be percent-encoded UTF-8");
            }
        }

        private RequestBudget.Permit admit() {
            if (permit != null) {
                return permit;
            }
            JsonBody.checkLength(request.getLength(), maxBodyBytes);
            try (JsonBody text = new JsonBody(bufferBytes)) {
                receive(text);
                permit = switch (role) {
                    case READ -> backend.budget().admitRead(text.treeBytes());
                    case WRITE -> backend.budget().admitWrite(text.treeBytes());
                    case null, default -> backend.budget().admit(text.treeBytes());
                };
                body = text.parse();
                // The estimate of the tree already covers decoding an ordinary request.
                permit.charge(Math.max(0, DecodedSize.of(body) - text.treeBytes() / 4));
                return permit;
            } catch (IOException | HttpException.RuntimeException ex) {
                throw new ApiException(400, "Payload error: the body cannot be read: " + ex.getMessage());
            }
        }

        private void receive(JsonBody text) throws IOException {
            slowClients.start(connection, State.TRANSFERRING);
            InputStream in = content();
            boolean hasMore = text.readChunk(in, maxBodyBytes);
            slowClients.suspend(connection);
            backend.connections().checkCapacity();
            if (hasMore) {
                // Stalled uploads must not use up the connections that may execute.
                boolean mayWait =
                        bufferBytes.getQueueLength() < backend.connections().maxExecuting() / 2;
                text.reserve(request.getLength(), mayWait ? clientTimeout : Duration.ZERO);
                slowClients.start(connection, State.TRANSFERRING);
                while (text.readChunk(in, maxBodyBytes)) {
                    slowClients.onTransferred(connection, JsonBody.CHUNK_BYTES);
                }
                slowClients.suspend(connection);
            }
        }

        /** Many clients read the response only after sending the whole body, and would otherwise see a broken pipe. */
        private void discardBody() throws IOException {
            try (input) {
                if (input.read() >= 0) {
                    var _ = input.skip(MAX_DISCARDED_BYTES);
                }
            }
        }

        private InputStream content() throws IOException {
            String encoding =
                    Objects.requireNonNullElse(request.getHeaders().get(HttpHeader.CONTENT_ENCODING), "identity");
            return switch (encoding.toLowerCase(Locale.ROOT)) {
                case "identity" -> input;
                case "gzip" -> new GzipBody(input);
                default ->
                    throw new ApiException(
                            415,
                            "Payload error: the content encoding " + Checks.quote(encoding)
                                    + " is not supported; use gzip or none");
            };
        }

        @Override
        public String rawPath() {
            return Objects.requireNonNullElse(request.getHttpURI().getPath(), "");
        }

        @Override
        public String path(String name) {
            return segments.get(pattern.indexOf("{" + name + "}"));
        }

        @Override
        public @Nullable String query(String name) {
            return query.getValue(name);
        }

        @Override
        public Set<String> queryNames() {
            return query.getNames();
        }

        @Override
        public JsonNode body() {
            admit();
            return body;
        }

        @Override
        public Principal caller() {
            return backend.caller(key);
        }

        @Override
        public Operations operations() {
            admit();
            if (operations == null) {
                operations = backend.operations(key);
                // An interrupt stops a read. It could leave a write half applied, or break the client while it
                // connects.
                if (role == Role.READ) {
                    hangUps.watch(connection);
                    // During overload, many clients leave while they wait to start.
                    if (elapsedSeconds() * 1000 > HangUpMonitor.INTERVAL_MS) {
                        hangUps.check(connection);
                    }
                }
            }
            return operations;
        }

        @Override
        public SnapshotOperations snapshots(String collection) {
            return backend.operations(key).snapshots(collection);
        }

        @Override
        public void receiveFile(String field, OutputStream out) throws IOException {
            // Without a size limit, a small compressed body could fill the disk.
            String encoding = request.getHeaders().get(HttpHeader.CONTENT_ENCODING);
            if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
                throw new ApiException(
                        415, "Payload error: an upload cannot have a content encoding; send it as it is");
            }
            String type = Objects.requireNonNullElse(request.getHeaders().get(HttpHeader.CONTENT_TYPE), "");
            slowClients.start(connection, State.TRANSFERRING);
            new FormFile(field).copy(type, input, out, bytes -> slowClients.onTransferred(connection, bytes));
            slowClients.suspend(connection);
        }

        @Override
        public RequestBudget.Permit permit() {
            return admit();
        }

        @Override
        public Reply upgrade(Supplier<FrameHandler> handler) {
            WebSockets.requireUpgrade(request);
            webSocket = handler.get();
            return Reply.text(101, "");
        }

        @Override
        public double elapsedSeconds() {
            return (System.nanoTime() - startNs) / 1e9;
        }
    }
}
