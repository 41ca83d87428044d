package io.grape.server.http;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import io.grape.server.security.Authenticator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Requires a valid API key of any role in an {@code Authorization: Bearer KEY} header. Thread-safe. */
final class ApiKeyFilter extends Filter {
    private static final String SCHEME = "Bearer ";
    private static final int UNAUTHORIZED = 401;
    private static final int NO_BODY = -1;

    private final Authenticator authenticator;

    ApiKeyFilter(Authenticator authenticator) {
        this.authenticator = authenticator;
    }

    @Override
    public void doFilter(HttpExchange exchange, Chain chain) throws IOException {
        if (isAuthenticated(exchange.getRequestHeaders().getFirst("Authorization"))) {
            chain.doFilter(exchange);
            return;
        }
        try (exchange) {
            exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer realm=\"grape\"");
            exchange.sendResponseHeaders(UNAUTHORIZED, NO_BODY);
        }
    }

    private boolean isAuthenticated(@Nullable String header) {
        if (header == null
                || header.length() > SCHEME.length() + Authenticator.MAX_CREDENTIALS_LENGTH
                || !header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return false;
        }
        byte[] credentials = header.substring(SCHEME.length()).strip().getBytes(StandardCharsets.US_ASCII);
        return authenticator.authenticate(credentials) != null;
    }

    @Override
    public String description() {
        return "requires an API key";
    }
}
