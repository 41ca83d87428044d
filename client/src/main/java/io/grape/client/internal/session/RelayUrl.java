package io.grape.client.internal.session;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.json.Trees;
import io.grape.transport.RelayProtocol;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.net.http.WebSocketHandshakeException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** The base URL of a node's HTTP port, or of a proxy in front of it. Immutable. */
public final class RelayUrl {
    private static final int MAX_PORT = 65_535;
    private static final int MAX_QUOTED_CHARS = 300;

    private final URI url;
    private final boolean isSecure;

    private RelayUrl(URI url) {
        this.url = url;
        this.isSecure = "https".equalsIgnoreCase(url.getScheme());
    }

    /** Returns whether an endpoint is meant as a URL, even if it is not a valid one. */
    public static boolean isUrl(String endpoint) {
        return endpoint.contains("://");
    }

    /**
     * Parses {@code http[s]://host[:port][/prefix]}.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} for anything else
     */
    public static RelayUrl parse(String endpoint) {
        if (Stream.of("@", "?", "#").anyMatch(endpoint::contains)) {
            // These parts often hold secrets, so the URL is not quoted.
            throw invalid("a URL cannot have a user, a query or a fragment; give an API key separately", null);
        }
        String expected =
                "'" + endpoint + "' is not http://host[:port][/prefix], https://host[:port][/prefix] or host:port";
        try {
            URI url = new URI(endpoint).parseServerAuthority();
            boolean isHttp =
                    String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT).matches("https?");
            if (!isHttp || url.getHost() == null || url.getPort() == 0 || url.getPort() > MAX_PORT) {
                throw invalid(expected, null);
            }
            return new RelayUrl(url);
        } catch (URISyntaxException cause) {
            throw invalid(expected, cause);
        }
    }

    private static GrapeException invalid(String reason, @Nullable Throwable cause) {
        return new GrapeException(ErrorCode.INVALID_CONFIGURATION, "endpoints: " + reason, cause);
    }

    /** Returns the address of the WebSocket that reaches a member, or for null whichever node answers. */
    URI socketTo(@Nullable String member) {
        String query = member == null
                ? ""
                : "?" + RelayProtocol.MEMBER + "=" + URLEncoder.encode(member, StandardCharsets.UTF_8);
        return URI.create((isSecure ? "wss://" : "ws://")
                + url.getRawAuthority()
                + url.getRawPath().replaceFirst("/+$", "")
                + RelayProtocol.PATH
                + query);
    }

    /** Explains in one line why a WebSocket did not open. The code is {@code TIMED_OUT} if waiting may help. */
    GrapeException explain(Throwable failure) {
        if (find(failure, WebSocketHandshakeException.class) instanceof WebSocketHandshakeException refusal) {
            return explain(refusal.getResponse());
        }
        if (find(failure, CertificateException.class) != null) {
            return error(
                    ErrorCode.AUTHENTICATION_FAILED,
                    "its certificate is not trusted" + quote(rootMessage(failure))
                            + "; give the PEM file of its CA with --tls-ca, and use a host name that the certificate has");
        }
        if (find(failure, UnresolvedAddressException.class) != null) {
            return error(ErrorCode.TIMED_OUT, "the host name does not resolve; check its spelling");
        }
        if (find(failure, HttpTimeoutException.class) != null) {
            return silence();
        }
        if (find(failure, ConnectException.class) != null) {
            return error(
                    ErrorCode.TIMED_OUT,
                    "nothing accepts connections there; check that the node, proxy or port forwarding is running, and the port (6333 by default)");
        }
        boolean isWrongProtocol = find(failure, ProtocolException.class) != null
                || (find(failure, SSLException.class) != null && find(failure, SSLHandshakeException.class) == null);
        return error(
                isWrongProtocol ? ErrorCode.INVALID_CONFIGURATION : ErrorCode.TIMED_OUT,
                "it did not answer in " + (isSecure ? "HTTPS" : "HTTP") + quote(rootMessage(failure))
                        + "; check that this is the HTTP port (6333 by default), or try " + otherScheme());
    }

    private GrapeException explain(HttpResponse<?> response) {
        int status = response.statusCode();
        String body = Objects.toString(response.body(), "");
        // A proxy's HTML page, or a list of other routes, says no more than the status.
        String answer = "HTTP " + status + (body.contains("<") || status == 404 ? "" : quote(errorMessage(body)));
        if (status == 429 || status >= 500) {
            return error(
                    ErrorCode.TIMED_OUT, answer + "; check that a node is running behind this address, or retry later");
        }
        if (status == 401) {
            return error(
                    ErrorCode.AUTHENTICATION_FAILED,
                    answer + "; give a valid key with --api-key-file or GRAPE_API_KEY");
        }
        if (status == 403) {
            return error(ErrorCode.FORBIDDEN, answer + "; check the API key, and that this address leads to Grape");
        }
        String advice = switch (status) {
            case 301, 302, 303, 307, 308 ->
                "redirects are not followed; use the base URL of the target"
                        + quote(response.headers().firstValue("Location").orElse(""));
            case 400 -> "try " + otherScheme() + ", and check that any proxy passes WebSocket upgrades";
            case 426 -> "see docs/how-to/security.md#reach-a-cluster-through-one-http-port";
            default ->
                "check the path prefix. Qdrant has no " + RelayProtocol.PATH + "; copy from it with 'grape migrate'";
        };
        return error(ErrorCode.INVALID_CONFIGURATION, answer + "; " + advice);
    }

    /** Returns the message of a node's JSON error, or else the whole body. */
    private static String errorMessage(String body) {
        try {
            return Trees.fromJson(body).at("/status/error").asString(body);
        } catch (ModelException notJson) {
            return body;
        }
    }

    /** Returns the error for a server that does not respond. */
    GrapeException silence() {
        return error(ErrorCode.TIMED_OUT, "there is no response; check the address, the scheme and any firewall");
    }

    private GrapeException error(ErrorCode code, String reason) {
        return new GrapeException(code, "cannot connect to " + url + ": " + reason);
    }

    private String otherScheme() {
        return isSecure ? "http://" : "https://";
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }

    private static @Nullable Throwable find(Throwable failure, Class<? extends Throwable> type) {
        return causes(failure).filter(type::isInstance).findFirst().orElse(null);
    }

    private static String rootMessage(Throwable failure) {
        return Objects.toString(causes(failure).toList().getLast().getMessage(), "");
    }

    /** Keeps the text of an unknown server short, and free of line breaks and terminal escapes. */
    private static String quote(String text) {
        String line = text.substring(0, Math.min(text.length(), MAX_QUOTED_CHARS))
                .replaceAll("[^!-~]+", " ")
                .strip();
        return line.isEmpty() ? "" : " (" + line + ")";
    }
}
