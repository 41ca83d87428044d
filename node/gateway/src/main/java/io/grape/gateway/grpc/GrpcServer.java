package io.grape.gateway.grpc;

import com.google.common.base.Throwables;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.gateway.core.Backend;
import io.grape.gateway.core.GatewaySettings;
import io.grape.gateway.core.GzipBody;
import io.grape.gateway.core.OwnUser;
import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.KeyManager;

/** The gRPC server of a gateway. Thread-safe. */
public final class GrpcServer implements AutoCloseable {
    private static final int MAX_CALLS_PER_CONNECTION = 128;
    private static final int QUIET_CALLS_PER_LOOP = 4;
    private static final Duration MAX_IDLE = Duration.ofMinutes(5);
    private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(1);

    /** Logs a stack trace for each mistake of a client. The field keeps the logger, and so its level, alive. */
    private static final Logger TRANSPORT_LOG = Logger.getLogger(NettyServerBuilder.class.getPackageName());

    private final Server server;
    private final EventLoopGroup loops;

    private GrpcServer(Server server, EventLoopGroup loops) {
        this.server = server;
        this.loops = loops;
    }

    /**
     * Binds the gRPC port and starts serving.
     *
     * @throws GrapeException with {@code PORT_IN_USE}, or {@code INVALID_CONFIGURATION} if the certificate is unusable
     */
    public static GrpcServer start(GatewaySettings settings, Backend backend) {
        TRANSPORT_LOG.setLevel(Level.SEVERE);
        Connections connections = new Connections(backend.connections());
        Transfers transfers = new Transfers(settings.limits(), connections);
        int loopCount = Math.max(1, Runtime.getRuntime().availableProcessors() / 4);
        var loopReads =
                new EventLoopReads(() -> transfers.count() > QUIET_CALLS_PER_LOOP * loopCount, System::nanoTime);
        NettyServerBuilder builder = configure(settings)
                .fallbackHandlerRegistry(new Services(backend, loopReads))
                .addStreamTracerFactory(transfers)
                .addStreamTracerFactory(new ServerStreamTracer.Factory() {
                    @Override
                    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                        return new CallTracer(backend.requests(), headers);
                    }
                })
                .channelFactory(() -> {
                    NioServerSocketChannel socket = new NioServerSocketChannel();
                    socket.pipeline().addLast(connections);
                    return socket;
                });
        if (OwnUser.isRequired(settings, backend.requiresKeys())) {
            OwnUserFilter filter = new OwnUserFilter(backend.host());
            builder.addTransportFilter(filter).intercept(filter);
        }
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(
                loopCount, EventLoopReads.threads("grape-grpc"), NioIoHandler.newFactory());
        long periodNs = settings.limits().clientTimeout().toNanos() / 4;
        var _ = loops.scheduleWithFixedDelay(transfers::closeStalled, periodNs, periodNs, TimeUnit.NANOSECONDS);
        try {
            return new GrpcServer(
                    builder.bossEventLoopGroup(loops)
                            .workerEventLoopGroup(loops)
                            .build()
                            .start(),
                    loops);
        } catch (IOException ex) {
            stop(loops);
            throw new GrapeException(
                    ErrorCode.PORT_IN_USE,
                    "cannot bind gRPC port " + settings.host() + ":" + settings.grpcPort() + " ("
                            + Throwables.getRootCause(ex).getMessage()
                            + "); choose a free port that this user may bind with --grpc-port (http.grpc-port)",
                    ex);
        }
    }

    private static NettyServerBuilder configure(GatewaySettings settings) {
        // UnaryHandler leaves the event loop once per call. An executor would do so for each of its events.
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(settings.host(), settings.grpcPort()))
                .directExecutor()
                .decompressorRegistry(DecompressorRegistry.getDefaultInstance().with(new Gzip(), true))
                .maxInboundMetadataSize(Backend.MAX_HEADER_BYTES)
                .maxInboundMessageSize(settings.limits().maxBodyBytes())
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                .handshakeTimeout(settings.limits().clientTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .maxConnectionIdle(MAX_IDLE.toSeconds(), TimeUnit.SECONDS)
                .keepAliveTime(1, TimeUnit.MINUTES)
                // Some of Qdrant's clients ping idle connections, which grpc-java would otherwise close.
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true);
        KeyManager tls = settings.tls();
        try {
            return tls == null
                    ? builder
                    : builder.sslContext(GrpcSslContexts.configure(SslContextBuilder.forServer(tls), SslProvider.JDK)
                            .build());
        } catch (IOException ex) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, "tls.certificate: unusable for gRPC: " + ex.getMessage(), ex);
        }
    }

    /** Returns the bound port. */
    public int port() {
        return server.getPort();
    }

    /** Gives the calls in progress one second to finish, then cancels them. */
    @Override
    public void close() {
        try {
            server.shutdown().awaitTermination(SHUTDOWN_GRACE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        } finally {
            server.shutdownNow();
            stop(loops);
        }
    }

    private static void stop(EventLoopGroup loops) {
        loops.shutdownGracefully(0, SHUTDOWN_GRACE.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(SHUTDOWN_GRACE.toMillis());
    }

    private record Gzip() implements Decompressor {
        @Override
        public String getMessageEncoding() {
            return "gzip";
        }

        @Override
        public InputStream decompress(InputStream compressed) throws IOException {
            return new GzipBody(compressed);
        }
    }
}
