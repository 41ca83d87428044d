package io.grape.vectors.model;

/**
 * What is known about the payload and vectors of a row without reading them.
 *
 * @param checksum the sum of their checksums, which is equal on all replicas
 * @param bytes their approximate size
 */
public record RowSummary(int checksum, long bytes) {}
