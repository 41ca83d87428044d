package io.grape.reads.control;

/**
 * The node details reported in status responses.
 *
 * @param nodeId the node's id
 * @param syncPolicy name of the policy that determines when a write is durable
 * @param dataDirectory path of the data directory
 * @param version Grape version
 * @param featureVersion the highest feature version that the node supports
 */
public record NodeIdentity(int nodeId, String syncPolicy, String dataDirectory, String version, int featureVersion) {}
