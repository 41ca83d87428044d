package io.grape.raft.pipeline;

import org.agrona.concurrent.NanoClock;

/**
 * The external dependencies of a pipeline.
 *
 * @param peers sends messages to other members
 * @param requests receives the outcome of client requests
 * @param clock monotonic nanosecond clock
 */
public record PipelinePorts(PeerSender peers, RequestSink requests, NanoClock clock) {}
