package io.grape.server.embedding;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP proxy that {@code http_proxy}, {@code https_proxy} or {@code all_proxy} names, which the JDK does not read.
 *
 * @param authorization value of the header {@code Proxy-Authorization}, or null
 */
record EnvironmentProxy(InetSocketAddress address, @Nullable String authorization) {
    /** Returns the proxy for a URL, or null if there is none, or its host is this machine or in {@code no_proxy}. */
    static @Nullable EnvironmentProxy of(URI target, Map<String, String> environment) {
        String name = variable(environment, target.getScheme() + "_proxy").isEmpty()
                ? "all_proxy"
                : target.getScheme() + "_proxy";
        String value = variable(environment, name);
        if (value.isEmpty() || isExempt(target, variable(environment, "no_proxy"))) {
            return null;
        }
        try {
            URI proxy = new URI(value.contains("://") ? value : "http://" + value).parseServerAuthority();
            if (!proxy.getScheme().equalsIgnoreCase("http") || proxy.getHost() == null) {
                throw invalid(name);
            }
            String user = proxy.getUserInfo();
            return new EnvironmentProxy(
                    InetSocketAddress.createUnresolved(proxy.getHost(), proxy.getPort() < 0 ? 80 : proxy.getPort()),
                    user == null
                            ? null
                            : "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)));
        } catch (URISyntaxException malformed) {
            throw invalid(name);
        }
    }

    private static String variable(Map<String, String> environment, String name) {
        return environment
                .getOrDefault(name, environment.getOrDefault(name.toUpperCase(Locale.ROOT), ""))
                .strip();
    }

    private static boolean isExempt(URI target, String exemptions) {
        String host = "." + target.getHost().toLowerCase(Locale.ROOT);
        return host.matches("\\.(localhost|127(\\.\\d+){3}|\\[::1])")
                || Arrays.stream(exemptions.toLowerCase(Locale.ROOT).split("[,\\s]+"))
                        .map(entry -> "." + entry.replaceFirst("^\\*?\\.", ""))
                        .anyMatch(entry -> entry.equals(".*")
                                || host.endsWith(entry)
                                || (host + ":" + target.getPort()).endsWith(entry));
    }

    /** Does not quote the value, which may hold a password. */
    private static GrapeException invalid(String name) {
        return new GrapeException(
                ErrorCode.INVALID_CONFIGURATION,
                "the variable " + name + " must be like http://[USER:PASSWORD@]HOST:PORT; correct it, or add the"
                        + " host of the embedding model to no_proxy");
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
