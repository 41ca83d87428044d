package io.grape.benchmarks.chaos.network;

/** A firewall rule for the datagrams that arrive at a host. */
public enum Fate {
    /** Silently drops all datagrams. */
    LOST("drop"),
    /** Drops 5% of datagrams at random. */
    FEW_LOST("numgen random mod 100 < 5 drop"),
    /** Drops 25% of datagrams at random. */
    MANY_LOST("numgen random mod 100 < 25 drop"),
    /**
     * Drops datagrams over 600 bytes, like a path MTU black hole (RFC 2923, section 2.1). Streams stay connected but
     * make no progress.
     */
    LONG_ONES_LOST("meta length > 600 drop"),
    /** Responds with ICMP port-unreachable, as if the process had exited. */
    PORT_CLOSED("reject with icmp type port-unreachable"),
    /** Responds with ICMP host-prohibited, which fails the sender's next call on that socket. */
    PROHIBITED("reject with icmp type host-prohibited");

    private final String rule;

    Fate(String rule) {
        this.rule = rule;
    }

    /** Returns the rule in nft(8) syntax. */
    String rule() {
        return rule;
    }
}
