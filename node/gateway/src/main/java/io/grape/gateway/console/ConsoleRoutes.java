package io.grape.gateway.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grape.gateway.core.Access;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.http.Reply;
import io.grape.gateway.http.Route;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.URL;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The console's static files. They contain no data, so they need no API key. Thread-safe. */
public final class ConsoleRoutes {
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final Map<String, String> LIBRARIES =
            Map.of("uplot.js", UPLOT + "uPlot.esm.js", "uplot.css", UPLOT + "uPlot.min.css");
    private static final Pattern FILE_NAME = Pattern.compile("[a-z]+\\.([a-z]+)");
    private static final Map<String, String> CONTENT_TYPES =
            Map.of("html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

    /** With Trusted Types, the browser rejects any attempt by a script to parse a string as markup. */
    private static final String CONTENT_SECURITY_POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; "
            + "img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
            + "require-trusted-types-for 'script'";

    private ConsoleRoutes() {}

    /** Returns the routes under {@code /dashboard}. */
    public static List<Route> routes() {
        return List.of(
                new Route("GET", "/dashboard", Access.PUBLIC, call -> index(call.rawPath())),
                new Route("GET", "/dashboard/{file}", Access.PUBLIC, call -> file(call.path("file"))));
    }

    /** Links are relative, because a proxy may add a prefix. Without a trailing slash, they start one level higher. */
    private static Reply index(String path) {
        Reply page = file("index.html");
        return path.endsWith("/")
                ? page
                : new Reply(page.status(), page.headers(), out -> {
                    ByteArrayOutputStream html = new ByteArrayOutputStream();
                    page.body().writeTo(html);
                    out.write(html.toString(UTF_8)
                            .replace("=\"./", "=\"./dashboard/")
                            .getBytes(UTF_8));
                });
    }

    private static Reply file(String name) {
        Matcher matcher = FILE_NAME.matcher(name);
        String type = matcher.matches() ? CONTENT_TYPES.get(matcher.group(1)) : null;
        URL resource = type == null ? null : ConsoleRoutes.class.getResource(LIBRARIES.getOrDefault(name, name));
        if (resource == null) {
            throw new ApiException(404, "Not found: the console has no file '" + name + "'; open /dashboard");
        }
        Map<String, String> headers =
                Map.of("Content-Type", type + "; charset=utf-8", "Content-Security-Policy", CONTENT_SECURITY_POLICY);
        return new Reply(200, headers, out -> {
            try (InputStream in = resource.openStream()) {
                in.transferTo(out);
            }
        });
    }
}
