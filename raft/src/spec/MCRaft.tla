------------------------------- MODULE MCRaft -------------------------------
(* Bounds GrapeRaft so that TLC terminates, and defines initial states that skip the start of a scenario. *)
EXTENDS GrapeRaft, TLC

CONSTANTS
    n1, n2, n3, n4,
    MaxTerm,        \* maximum term
    MaxLog,         \* maximum entries per log
    MaxMessages,    \* maximum messages sent
    MaxBatch,       \* maximum entries per append
    MaxCrashes,     \* maximum crashes across all nodes
    Start           \* "new", "led", "contested", "lonely" or "forgotten"

VARIABLE crashes

Symmetry ==
    Permutations(FirstVoters) \cup (IF Node = FirstVoters THEN {} ELSE Permutations(Node \ FirstVoters))

(* Values for Target. They are defined here because a .cfg file cannot contain records. *)
NoTarget == {}
HandOver == {Members(Node \ FirstVoters, {}, {})}

Bounded ==
    /\ \A n \in Node : replica[n].term <= MaxTerm /\ Len(replica[n].log) <= MaxLog
    /\ Cardinality(network) <= MaxMessages

(* The number of entries that all nodes have initially. *)
Agreed == IF Start \in {"lonely", "forgotten"} THEN 2 ELSE 0

(* Restricts appends to those with unacknowledged entries or a new commit index. *)
UsefulSend(n, p, prevIndex, count) ==
    /\ prevIndex >= Max(replica[n].match[p], Agreed)
    /\ count <= MaxBatch
    /\ count = 0 => replica[n].commit > Agreed

----------------------------------------------------------------------------
Process(role, t, v, log) ==
    [role |-> role, term |-> t, vote |-> v, log |-> log, commit |-> 0, durable |-> Len(log), votes |-> {},
     match |-> NoMatch]

(* An initial state in which everything is durable and no message is in flight. *)
Settled(processes, leaders) ==
    /\ replica = processes
    /\ disk = [n \in Node |-> [term |-> processes[n].term, vote |-> processes[n].vote, commit |-> 0,
                               log |-> processes[n].log]]
    /\ staged = [n \in Node |-> <<>>]
    /\ outbox = [n \in Node |-> {}]
    /\ network = {}
    /\ elected = leaders
    /\ decided = <<>>

(* The initial voters have just elected a leader. *)
Led ==
    \E leader \in FirstVoters :
        Settled([n \in Node |->
                    CASE n = leader -> Process("leader", 1, leader, <<NoOp(1)>>)
                      [] n \in FirstVoters \ {leader} -> Process("follower", 1, leader, <<>>)
                      [] OTHER -> Process("follower", 0, Nil, <<>>)],
                {<<1, leader>>})

(* Figure 8 (c) of the paper: a led term 1 and b led term 2, both without committing. Now a leads term 3. *)
Contested ==
    \E a \in Node : \E b \in Node \ {a} :
        Settled([n \in Node |->
                    CASE n = a -> Process("leader", 3, a, <<NoOp(1), NoOp(3)>>)
                      [] n = b -> Process("follower", 3, Nil, <<NoOp(2)>>)
                      [] OTHER -> Process("follower", 3, a, <<>>)],
                {<<1, a>>, <<2, b>>, <<3, a>>})

(* A single voter has led term 1. The others have its committed entries, followed by the given ones. *)
Lonely(role, extra) ==
    \E leader \in FirstVoters :
        LET log == <<NoOp(1), Entry(1, "configuration", 0, Members({leader}, {}, Node \ {leader}))>>
            logOf(n) == IF n = leader THEN log ELSE log \o extra
        IN
        /\ replica = [n \in Node |->
                        [Process(IF n = leader THEN role ELSE "follower", 1,
                                 IF n = leader THEN leader ELSE Nil, logOf(n))
                         EXCEPT !.commit = 2,
                                !.match = [p \in Node |-> IF role = "leader" /\ n = leader /\ p # leader THEN 2 ELSE 0]]]
        /\ disk = [n \in Node |-> [term |-> 1, vote |-> IF n = leader THEN leader ELSE Nil, commit |-> 2,
                                   log |-> logOf(n)]]
        /\ staged = [n \in Node |-> <<>>]
        /\ outbox = [n \in Node |-> {}]
        /\ network = {}
        /\ elected = {<<1, leader>>}
        /\ decided = log

(* That voter replicated a change that promotes the others, and lost its own copy of the entry in a crash. *)
Forgotten == Lonely("follower", <<Entry(1, "configuration", 0, Members(Node, FirstVoters, {}))>>)

MCInit ==
    /\ crashes = 0
    /\ CASE Start = "new" -> Init
         [] Start = "led" -> Led
         [] Start = "contested" -> Contested
         [] Start = "lonely" -> Lonely("leader", <<>>)
         [] Start = "forgotten" -> Forgotten

MCNext ==
    \/ Work /\ UNCHANGED crashes
    \/ crashes < MaxCrashes /\ Crash /\ crashes' = crashes + 1
=============================================================================
