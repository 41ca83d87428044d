package io.grape.benchmarks.chaos.network;

/** What becomes of datagrams as they reach a host. */
public enum Fate {
    /** All are lost, and nobody is told. */
    LOST("drop"),
    /** One in twenty is lost. */
    FEW_LOST("numgen random mod 100 < 5 drop"),
    /** One in four is lost. */
    MANY_LOST("numgen random mod 100 < 25 drop"),
    /** Only short ones pass, as through a tunnel whose MTU nobody knows of (RFC 2923, section 2.1): a stream seems alive, and stands still. */
    LONG_ONES_LOST("meta length > 600 drop"),
    /** The sender is told that nobody listens, as if the process had ended. */
    PORT_CLOSED("reject with icmp type port-unreachable"),
    /** The sender is told that a firewall forbids them, which makes its next call on that socket fail. */
    PROHIBITED("reject with icmp type host-prohibited");

    private final String rule;

    Fate(String rule) {
        this.rule = rule;
    }

    /** Returns it in the language of nft(8). */
    String rule() {
        return rule;
    }
}
