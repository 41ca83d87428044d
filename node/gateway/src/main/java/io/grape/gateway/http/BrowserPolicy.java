package io.grape.gateway.http;

import io.grape.gateway.core.ApiException;
import io.grape.gateway.core.GatewaySettings;
import io.grape.model.Checks;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps web pages of unlisted origins from using the node through a visitor's browser. Immutable. */
final class BrowserPolicy {
    /** Addresses, and names that browsers resolve without asking the network. */
    private static final Pattern LOCAL_HOST = Pattern.compile("[0-9.]+|\\[.*]|(.*\\.)?localhost");

    /** Addresses, and names that nobody can register in public DNS and then rebind to a private address. */
    private static final Pattern PRIVATE_HOST =
            Pattern.compile("[0-9.]+|\\[.*]|[^.]*|.*\\.(localhost|local|internal|svc)");

    private final Pattern implicitHosts;
    private final Set<String> allowedHosts;
    private final List<String> allowedOrigins;
    private final boolean requiresKeys;

    BrowserPolicy(GatewaySettings settings, boolean requiresKeys) {
        this.allowedHosts = Stream.concat(Stream.of(settings.host()), settings.allowedHosts().stream())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        // A machine on the local network can rebind private names, but can reach an insecure node anyway.
        this.implicitHosts = settings.insecure() ? PRIVATE_HOST : LOCAL_HOST;
        this.allowedOrigins = List.copyOf(settings.allowedOrigins());
        this.requiresKeys = requiresKeys;
    }

    /** Returns whether the operator has allowed pages of an origin. */
    boolean allowsOrigin(@Nullable String origin) {
        return origin != null
                && (allowedOrigins.contains("*") || allowedOrigins.stream().anyMatch(origin::equalsIgnoreCase));
    }

    /** Returns the headers that let a page read a response; none unless its origin is allowed. */
    Map<String, String> corsHeaders(@Nullable String origin) {
        if (origin == null || !allowsOrigin(origin)) {
            return Map.of();
        }
        return Map.of(
                "Access-Control-Allow-Origin", origin,
                "Access-Control-Expose-Headers", "Retry-After, Content-Disposition",
                "Vary", "Origin");
    }

    /** Answers the preflight request of an allowed origin. */
    static Reply preflight(@Nullable String requestedHeaders) {
        Reply reply = Reply.text(200, "")
                .withHeader("Access-Control-Allow-Methods", "GET, HEAD, POST, PUT, PATCH, DELETE")
                .withHeader("Access-Control-Max-Age", "600");
        return requestedHeaders == null ? reply : reply.withHeader("Access-Control-Allow-Headers", requestedHeaders);
    }

    /** Throws with 403 unless the Host and Origin headers are acceptable. */
    void check(String authority, @Nullable String origin) {
        // The scheme may differ behind a proxy that terminates TLS.
        if (origin != null
                && !allowsOrigin(origin)
                && !origin.equalsIgnoreCase("http://" + authority)
                && !origin.equalsIgnoreCase("https://" + authority)) {
            throw new ApiException(
                    403,
                    "Forbidden: the origin " + Checks.quote(origin) + " differs from the host "
                            + Checks.quote(authority)
                            + "; add it to http.allowed-origins, or call Grape from a server");
        }
        int colon = authority.lastIndexOf(':');
        String host = (colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority)
                .toLowerCase(Locale.ROOT);
        if (!requiresKeys
                && !allowedHosts.contains(host)
                && !implicitHosts.matcher(host).matches()) {
            throw new ApiException(
                    403,
                    "Forbidden: a node without API keys does not answer to the name " + Checks.quote(host)
                            + "; add it to http.allowed-hosts, or set GRAPE_SERVER_API_KEY or security.keys-file");
        }
    }
}
