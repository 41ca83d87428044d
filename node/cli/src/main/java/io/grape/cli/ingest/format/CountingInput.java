package io.grape.cli.ingest.format;

import java.io.FilterInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** File input stream that counts the bytes read, for progress reporting. Not thread-safe. */
final class CountingInput extends FilterInputStream {
    private final long length;
    private long bytesRead;

    CountingInput(Path path) throws IOException {
        super(Files.newInputStream(path));
        this.length = Files.size(path);
    }

    @Override
    public int read() throws IOException {
        int value = super.read();
        bytesRead += value < 0 ? 0 : 1;
        return value;
    }

    @Override
    public int read(byte[] buffer, int offset, int count) throws IOException {
        int read = super.read(buffer, offset, count);
        bytesRead += Math.max(0, read);
        return read;
    }

    /** Returns the fraction of the file read, from 0 to 1. */
    double fraction() {
        return length == 0 ? 1 : Math.min(1, bytesRead / (double) length);
    }
}
