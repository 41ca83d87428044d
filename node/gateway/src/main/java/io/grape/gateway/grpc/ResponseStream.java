package io.grape.gateway.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A response that writes itself into the transport's buffer. The marshaller of grpc-java would first copy each vector into an
 * encoder's buffer of 4 KiB, whereas a vector bypasses a buffer that is smaller than itself.
 */
@SuppressWarnings("InputStreamSlowMultibyteRead") // The transport drains the stream, and never reads it.
final class ResponseStream extends InputStream implements Drainable, KnownLength {
    private static final int BUFFER_BYTES = 128;

    private final Message response;

    ResponseStream(Message response) {
        this.response = response;
    }

    @Override
    public int available() {
        return response.getSerializedSize();
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
        CodedOutputStream out = CodedOutputStream.newInstance(target, BUFFER_BYTES);
        response.writeTo(out);
        out.flush();
        return response.getSerializedSize();
    }

    /** Never called: grpc-java frames a {@link Drainable} through {@link #drainTo}, also when it compresses it. */
    @Override
    public int read() {
        throw new UnsupportedOperationException("a response can only be drained");
    }
}
