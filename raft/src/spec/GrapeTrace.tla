----------------------------- MODULE GrapeTrace -----------------------------
(***************************************************************************)
(* Checks that a trace of the Java code is a behaviour of GrapeRaft.       *)
(*                                                                         *)
(* A generated module defines Events, the sequence of replica, disk and    *)
(* process events. Each must be a step of the named action that produces   *)
(* the recorded messages and state. The only nondeterminism is whether a   *)
(* message with no visible effect was processed or ignored.                *)
(*                                                                         *)
(*   e     action name                                                     *)
(*   n     node                                                            *)
(*   m     message received, or sent by a send action                      *)
(*   sent  other messages that the action produces                         *)
(*   v     resulting <<role, term, vote, commit, last, lastTerm, durable>> *)
(*                                                                         *)
(* Mutants are deliberately invalid variants of the trace. Each replaces   *)
(* the events from..to-1. A behaviour may branch into a mutant at that     *)
(* point, so one TLC run checks them all. The trace and any mutant that    *)
(* reaches its end are printed as accepted.                                *)
(***************************************************************************)
EXTENDS GrapeRaft, TLC

CONSTANTS Events, Mutants

VARIABLES
    at,             \* index of the next event
    mutant          \* the mutant being checked, or 0 for the original trace

Changed(k) == Mutants[k].to - Mutants[k].from
Length(k) == IF k = 0 THEN Len(Events) ELSE Len(Events) - Changed(k) + Len(Mutants[k].by)
EventAt(k, i) ==
    IF k = 0 \/ i < Mutants[k].from
    THEN Events[i]
    ELSE IF i < Mutants[k].from + Len(Mutants[k].by)
         THEN Mutants[k].by[i - Mutants[k].from + 1]
         ELSE Events[i - Len(Mutants[k].by) + Changed(k)]

Cmd(t, c) == Entry(t, "command", c, Nobody)
Conf(t, voters, outgoing, learners) == Entry(t, "configuration", 0, Members(voters, outgoing, learners))

View(n) ==
    LET s == replica[n]
    IN  <<s.role, s.term, s.vote, s.commit, Len(s.log), LastTerm(s.log), s.durable>>

(* All messages that a node has produced, whether sent or still in its outbox. *)
PutOut(n) == network \cup {w.message : w \in outbox[n]}

(* The implementation ignores stale messages, earlier incarnations, and vote requests while it has a leader. *)
(* A response in the current term only adds information, so ignoring it need not be explored. *)
IsAnswer(m) == m.type \in {"voteReply", "appendReply", "heartbeatAnswer"}
Ignore(m) ==
    /\ IsAnswer(m) /\ m.term <= replica[m.to].term => ~ENABLED Receive(m)
    /\ UNCHANGED vars

ChangeTo(n, members) ==
    /\ \/ ChangeMembers(n, Members(members.voters, {}, members.learners))
       \/ LeaveJoint(n)
    /\ replica'[n].log[Len(replica'[n].log)].members = members

Action(e) ==
    CASE e.e = "receive" -> e.m \in network /\ e.m.to = e.n /\ (Receive(e.m) \/ Ignore(e.m))
      [] e.e = "preCandidate" -> BecomePreCandidate(e.n)
      [] e.e = "candidate" -> BecomeCandidate(e.n, e.transfer)
      [] e.e = "leader" -> BecomeLeader(e.n)
      [] e.e = "stepDown" -> StepDown(e.n)
      [] e.e = "command" -> ClientRequest(e.n, e.command)
      [] e.e = "configuration" -> ChangeTo(e.n, e.members)
      [] e.e = "append" -> SendAppend(e.n, e.m.to, e.m.prevIndex, Len(e.m.entries)) /\ e.m \in network'
      [] e.e = "heartbeat" -> SendHeartbeat(e.n, e.m.to, e.m.index) /\ e.m \in network'
      [] e.e = "speakUp" -> SpeakUp(e.n, e.m.to) /\ e.m \in network'
      [] e.e = "ask" -> AskToStand(e.n, e.m.to) /\ e.m \in network'
      [] e.e = "commit" -> AdvanceCommit(e.n, e.v[4])
      [] e.e = "hint" -> StageCommit(e.n)
      [] e.e = "force" -> Force(e.n, e.count)
      [] e.e = "restart" -> Restart(e.n, e.survivors)

Follows(e) ==
    /\ Action(e)
    /\ View(e.n)' = e.v
    /\ e.sent \subseteq PutOut(e.n)'
    /\ PutOut(e.n)' \ PutOut(e.n) \subseteq e.sent

TraceInit == Init /\ at = 1 /\ mutant = 0

TraceNext ==
    \E k \in {mutant} \cup {j \in DOMAIN Mutants : mutant = 0 /\ Mutants[j].from = at} :
        /\ at <= Length(k)
        /\ \E e \in {EventAt(k, at)} : Follows(e)
        /\ at' = at + 1
        /\ mutant' = k

(* Prints the progress of each trace and whether it was accepted. *)
Progress == PrintT(<<"REACHED", mutant, at>>)
Accepted == at > Length(mutant) => PrintT(<<"ACCEPTED", mutant>>)
=============================================================================
