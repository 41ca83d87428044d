package io.grape.testbed.network;

/** A firewall rule for the datagrams that arrive at a host. */
public enum FilterRule {
    /** Silently drops all datagrams. */
    DROP_ALL("drop"),
    /** Drops 5% of datagrams at random. */
    DROP_5_PERCENT("numgen random mod 100 < 5 drop"),
    /** Drops 25% of datagrams at random. */
    DROP_25_PERCENT("numgen random mod 100 < 25 drop"),
    /**
     * Drops datagrams over 600 bytes, like a path MTU black hole (RFC 2923, section 2.1). Streams stay connected but
     * make no progress.
     */
    DROP_LARGE("meta length > 600 drop"),
    /** Responds with ICMP port-unreachable, as if the process had exited. */
    REJECT_PORT_UNREACHABLE("reject with icmp type port-unreachable"),
    /** Responds with ICMP host-prohibited, which fails the sender's next call on that socket. */
    REJECT_HOST_PROHIBITED("reject with icmp type host-prohibited");

    private final String statement;

    FilterRule(String statement) {
        this.statement = statement;
    }

    /** Returns the rule in nft(8) syntax. */
    String statement() {
        return statement;
    }
}
