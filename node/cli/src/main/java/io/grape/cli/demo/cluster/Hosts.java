package io.grape.cli.demo.cluster;

import java.util.List;

/**
 * Determines the address and launch command of each node in a {@link LocalCluster}. Called on the thread that
 * controls the cluster.
 */
public interface Hosts {
    /** Runs every node directly on the loopback interface. */
    Hosts LOOPBACK = new Hosts() {
        @Override
        public String address(int nodeId) {
            return "127.0.0.1";
        }

        @Override
        public List<String> command(int nodeId, List<String> program) {
            return program;
        }
    };

    /** Returns the address that a node listens on. */
    String address(int nodeId);

    /**
     * Returns the command that runs a program on a node's host. Any wrapper must {@code exec} the program so that
     * signals reach it.
     */
    List<String> command(int nodeId, List<String> program);
}
