package io.grape.cli.demo.cluster;

import java.util.List;

/** Where on this machine the nodes of a {@link LocalCluster} run. Thread: the cluster's. */
public interface Hosts {
    /** All beside this process. */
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

    /** Returns what runs a program on the host of a node. The process that is started must become the program, so that signals reach it. */
    List<String> command(int nodeId, List<String> program);
}
