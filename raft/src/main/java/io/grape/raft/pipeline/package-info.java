/**
 * Runs a set of Raft groups on one thread, ordering their input, journal writes, outgoing messages and application of
 * committed entries. Start reading at {@link io.grape.raft.pipeline.ConsensusAgent}.
 *
 * <pre>
 *  inbound agent                 consensus agent                              apply agent
 *  (single producer)             (owns the groups and the journal writer)     (owns the state machine)
 *
 *  subscriptions --copy--&gt; [InboundRing] --poll--&gt; GroupTable --slot--&gt; RaftGroup.step/propose
 *                                 | at the end of a batch, for the modified groups:
 *                                 |  1 send messages that need no sync ----&gt; peers
 *                                 |    (heartbeats: one frame per peer)
 *                                 |  2 one journal write ------------------&gt; [JournalSyncAgent] --durable--+
 *                                 |  3 hold the other messages in [DurableOutbox] &lt;------------------------+
 *                                 |  4 publish min(commit, written) --Sequence--&gt; [ApplyAgent] --&gt; EntryApplier
 * </pre>
 *
 * <p>Groups occupy dense slots and a {@link io.grape.raft.pipeline.TickWheel} tracks their timers, so the cost of a
 * duty cycle depends on activity and not on the number of groups. The consensus agent never blocks on a sync; events
 * that arrive during one form the next batch. This package does not depend on Aeron, clients or vectors. The node
 * supplies a {@link io.grape.raft.pipeline.PeerSender}, a {@link io.grape.raft.pipeline.RequestSink} and an
 * {@link io.grape.raft.pipeline.EntryApplier}.
 */
@NullMarked
package io.grape.raft.pipeline;

import org.jspecify.annotations.NullMarked;
