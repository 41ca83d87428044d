package io.grape.cluster.monitor;

import io.grape.codecs.sbe.LinkReportDecoder;
import io.grape.codecs.sbe.LinkReportEncoder;
import java.util.List;

/**
 * Compares this node with its peers, through fields of the reports that a {@link LinkMonitor} exchanges. All methods are
 * called on the ingress thread, and must not allocate in steady state.
 */
public interface ReportPart {
    /** Receives the other nodes of the cluster, before the first report and whenever they change. */
    void onPeersChanged(List<Integer> peerIds);

    /** Updates this node's state and writes its fields. Called up to four times per second, also without peers. */
    void write(LinkReportEncoder report, long nowNs);

    /** Reads the fields of a report from one of the peers. */
    void read(LinkReportDecoder report, long nowNs);
}
