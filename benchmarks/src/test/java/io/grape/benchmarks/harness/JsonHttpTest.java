package io.grape.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class JsonHttpTest {
    @Test
    void onlyStatus429CountsAsShed() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", exchange -> {
            exchange.sendResponseHeaders(
                    Integer.parseInt(exchange.getRequestURI().getQuery()), -1);
            exchange.close();
        });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/?";
            assertThatThrownBy(() -> JsonHttp.call("GET", url + 429)).isInstanceOf(ShedException.class);
            assertThatThrownBy(() -> JsonHttp.call("GET", url + 503)).isInstanceOf(IllegalStateException.class);
        } finally {
            server.stop(0);
        }
    }
}
