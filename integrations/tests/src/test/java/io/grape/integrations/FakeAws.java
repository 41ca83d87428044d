package io.grape.integrations;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** An STS that exchanges one web identity for credentials, and an S3 bucket that accepts only those. It checks no signature. */
final class FakeAws implements AutoCloseable {
    static final String ROLE = "arn:aws:iam::123456789012:role/backup";
    static final String WEB_IDENTITY = "token-of-the-service-account";

    private final Map<String, byte[]> objects = new ConcurrentSkipListMap<>();
    private final HttpServer server;

    FakeAws() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", this::assumeRole);
        server.createContext("/bucket", this::serveBucket);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void assumeRole(HttpExchange exchange) throws IOException {
        String form = URLDecoder.decode(
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8), StandardCharsets.UTF_8);
        if (!form.contains("RoleArn=" + ROLE) || !form.contains("WebIdentityToken=" + WEB_IDENTITY)) {
            reply(exchange, 400, "<ErrorResponse><Error><Code>InvalidIdentityToken</Code></Error></ErrorResponse>");
            return;
        }
        reply(exchange, 200, """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>ASSUMED</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
                <SessionToken>session</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
                </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""");
    }

    private void serveBucket(HttpExchange exchange) throws IOException {
        String key = exchange.getRequestURI().getPath().replaceFirst("/bucket/?", "");
        byte[] body = exchange.getRequestBody().readAllBytes();
        if (!"session".equals(exchange.getRequestHeaders().getFirst("X-Amz-Security-Token"))
                || !exchange.getRequestHeaders().getFirst("Authorization").contains("Credential=ASSUMED/")) {
            reply(exchange, 403, "<Error><Code>AccessDenied</Code></Error>");
        } else if (key.isEmpty()) {
            reply(exchange, 200, list(exchange.getRequestURI().getQuery().replaceFirst(".*prefix=([^&]*).*", "$1")));
        } else if (exchange.getRequestMethod().equals("PUT")) {
            objects.put(key, unchunk(body));
            reply(exchange, 200, "");
        } else if (exchange.getRequestMethod().equals("DELETE")) {
            objects.remove(key);
            reply(exchange, 200, "");
        } else if (objects.containsKey(key)) {
            reply(exchange, 200, new String(objects.get(key), StandardCharsets.ISO_8859_1));
        } else {
            reply(exchange, 404, "<Error><Code>NoSuchKey</Code></Error>");
        }
    }

    /** Without TLS, the SDK signs an upload in chunks. */
    private static byte[] unchunk(byte[] body) {
        return new String(body, StandardCharsets.ISO_8859_1)
                .replaceAll("(^|\r\n)\\p{XDigit}+;chunk-signature=\\p{XDigit}{64}\r\n(\r\n\\z)?", "")
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private String list(String prefix) {
        return objects.entrySet().stream()
                .filter(object -> object.getKey().startsWith(prefix))
                .map(object -> "<Contents><Key>%s</Key><Size>%s</Size></Contents>"
                        .formatted(object.getKey(), object.getValue().length))
                .collect(Collectors.joining("", "<ListBucketResult>", "</ListBucketResult>"));
    }

    private static void reply(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
