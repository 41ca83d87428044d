package io.grape.cli.demo;

import java.io.BufferedReader;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Settings for a demo run.
 *
 * @param nodes number of node processes
 * @param wordFile vector file to load
 * @param directory directory for node data and logs; deleted after a successful run unless the cluster is kept
 *     running
 * @param syncPolicy force, async or none
 * @param mainClass main class of the node processes
 * @param keepRunning whether to leave the cluster running
 * @param partitions whether to add a node and partition the cluster under writes
 * @param promptInput input for the interactive prompt, or null to skip it
 */
public record DemoSettings(
        int nodes,
        Path wordFile,
        Path directory,
        String syncPolicy,
        String mainClass,
        boolean keepRunning,
        boolean partitions,
        @Nullable BufferedReader promptInput) {}
