package io.grape.transport.tls;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One end of a TLS connection whose records travel as the messages of a reliable stream.
 *
 * <p>Any error is final: the owner must discard the connection. Public-key operations and file access run on a
 * background thread, so that they cannot delay Raft. Confined to the polling thread, except where noted.
 */
public final class TlsStream {
    /** Space that {@link #decrypt} needs, and the maximum length of a record (RFC 8446, section 5.2), rounded up. */
    public static final int MAX_RECORD_BYTES = 17 << 10;

    private static final Executor BACKGROUND = new ThreadPoolExecutor(
            0,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("grape-tls").factory());

    /** Sends records. */
    @FunctionalInterface
    public interface RecordSink {
        /** Sends the first {@code length} bytes of the buffer, or returns false to be offered them again. */
        boolean offer(DirectBuffer record, int length) throws SSLException;
    }

    @FunctionalInterface
    private interface Task {
        void run() throws GeneralSecurityException, SSLException;
    }

    private final TlsContext context;
    private final boolean verifiesPeer;
    private final Runnable onProgress;
    private final ByteBuffer inbound = ByteBuffer.allocate(MAX_RECORD_BYTES).limit(0);
    private final ByteBuffer outbound = ByteBuffer.allocate(MAX_RECORD_BYTES);
    private final ByteBuffer noPlaintext = ByteBuffer.allocate(0);
    private final UnsafeBuffer outboundView = new UnsafeBuffer(outbound);
    private volatile @Nullable SSLEngine engine;
    private volatile @Nullable Exception failure;
    private volatile boolean isBusy = true;
    private volatile boolean isEstablished;
    private volatile boolean needsWrap;
    private long lastTrustCheckNs;

    /** The certificates against which the peer was verified. Confined to the background thread. */
    private List<X509Certificate> authorities = List.of();

    private TlsStream(TlsContext context, boolean verifiesPeer, Runnable onProgress) {
        this.context = context;
        this.verifiesPeer = verifiesPeer;
        this.onProgress = onProgress;
    }

    /**
     * Starts a handshake.
     *
     * @param serverHost the name that the server's certificate must contain, or null if this end is the server
     * @param isMutual whether a server requires a client certificate
     * @param onProgress wakes the polling thread; called on the background thread
     */
    public static TlsStream start(
            TlsContext context, @Nullable String serverHost, boolean isMutual, Runnable onProgress) {
        TlsStream stream = new TlsStream(context, serverHost != null || isMutual, onProgress);
        stream.continueHandshake(() -> {
            KeyMaterial material = context.material();
            stream.authorities = material.authorities();
            stream.engine = context.newEngine(material, serverHost, isMutual);
            stream.engine().beginHandshake();
        });
        return stream;
    }

    private SSLEngine engine() {
        return Objects.requireNonNull(engine);
    }

    /** The polling thread leaves the engine alone meanwhile, because a task holds the engine's lock. */
    private void continueHandshake(Task task) {
        isBusy = true;
        BACKGROUND.execute(() -> {
            run(task);
            needsWrap = true;
            isBusy = false;
            onProgress.run();
        });
    }

    private void run(Task task) {
        try {
            task.run();
        } catch (GeneralSecurityException | SSLException | RuntimeException e) {
            failure = e;
        }
    }

    /** Returns whether the handshake has completed. Thread-safe. */
    public boolean isEstablished() {
        return isEstablished;
    }

    /** Returns the error that ended the connection, or null. */
    public @Nullable Exception failure() {
        return failure;
    }

    /** Ends the connection because of an error in its contents. */
    public void fail(String reason) {
        failure = new SSLException(reason);
    }

    /**
     * Sends pending handshake records and alerts, then as much of {@code plaintext} as the sink accepts.
     *
     * @param plaintext the contents of at most one record
     * @return the number of records sent
     */
    public int encrypt(ByteBuffer plaintext, RecordSink sink) {
        int records = 0;
        try {
            while (true) {
                if (outbound.position() > 0) {
                    if (!sink.offer(outboundView, outbound.position())) {
                        break;
                    }
                    outbound.clear();
                    records++;
                }
                ByteBuffer source = failure == null ? plaintext : noPlaintext;
                if (isBusy || engine == null || (!needsWrap && !source.hasRemaining())) {
                    break;
                }
                onResult(engine().wrap(source, outbound));
                if (outbound.position() == 0) {
                    break;
                }
            }
        } catch (SSLException | RuntimeException e) {
            onError(e);
        }
        return records;
    }

    /**
     * Decrypts a message that consists of whole records.
     *
     * @param plaintext receives the contents; needs {@link #MAX_RECORD_BYTES} of space
     * @return false if the handshake must advance first, after which the same message must be passed again
     */
    public boolean decrypt(DirectBuffer records, int offset, int length, ByteBuffer plaintext) {
        try {
            if (!inbound.hasRemaining()) {
                if (length > inbound.capacity()) {
                    throw new SSLException("a record has " + length + " bytes, but the maximum is " + MAX_RECORD_BYTES);
                }
                records.getBytes(offset, inbound.array(), 0, length);
                inbound.clear().limit(length);
            }
            while (inbound.hasRemaining() && failure == null) {
                if (isBusy || needsWrap) {
                    return false;
                }
                SSLEngineResult result = engine().unwrap(inbound, plaintext);
                onResult(result);
                if (result.getStatus() != SSLEngineResult.Status.OK) {
                    throw new SSLException("a record is truncated or closes the connection: " + result.getStatus());
                }
                if (result.bytesConsumed() == 0) {
                    return false;
                }
            }
        } catch (SSLException | RuntimeException e) {
            onError(e);
        }
        return true;
    }

    private void onResult(SSLEngineResult result) {
        HandshakeStatus status = result.getHandshakeStatus();
        if (status == HandshakeStatus.FINISHED) {
            isEstablished = true;
            status = engine().getHandshakeStatus();
        }
        needsWrap = status == HandshakeStatus.NEED_WRAP;
        if (status == HandshakeStatus.NEED_TASK) {
            continueHandshake(engine().getDelegatedTask()::run);
        }
    }

    private void onError(Exception error) {
        // The engine has an alert to send after its first error.
        needsWrap = failure == null;
        failure = Objects.requireNonNullElse(failure, error);
    }

    /** Once per second, verifies the peer's certificate again if the trusted certificates have changed. */
    public void checkTrust(long nowNs) {
        if (!verifiesPeer || !isEstablished) {
            lastTrustCheckNs = nowNs;
        } else if (nowNs - lastTrustCheckNs >= TlsContext.RELOAD_INTERVAL_NS) {
            lastTrustCheckNs = nowNs;
            BACKGROUND.execute(() -> run(this::verifyPeer));
        }
    }

    private void verifyPeer() throws GeneralSecurityException, SSLException {
        KeyMaterial material = context.material();
        if (material.authorities().equals(authorities)) {
            return;
        }
        authorities = material.authorities();
        Certificate[] presented = engine().getSession().getPeerCertificates();
        X509Certificate[] chain = Arrays.copyOf(presented, presented.length, X509Certificate[].class);
        // The JDK's name for the key exchange of every TLS 1.3 cipher suite.
        String keyExchange = "UNKNOWN";
        if (engine().getUseClientMode()) {
            material.trustManager().checkServerTrusted(chain, keyExchange);
        } else {
            material.trustManager().checkClientTrusted(chain, keyExchange);
        }
    }
}
