<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  The public wire contract of Grape, and the layout of its journal records.

  Rules: fields are only added, at the end of a block and with sinceVersion; an id is never used again; a decoder of
  version n reads version n + 1 because it skips by the block length it is given. All integers are little-endian.
  Template ids: 1-19 sessions, 20-39 requests, 40-59 replies, 60-70 Raft, 71-89 groups, 90-99 and 175-177 node to
  node, 130-154 more requests and replies, 155-164 replicas of groups, 200-219 shards on their way and their loads.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.grape.codecs.sbe"
                   id="7"
                   version="4"
                   semanticVersion="0.1"
                   description="Grape wire protocol and journal records"
                   byteOrder="littleEndian">
    <types>
        <composite name="messageHeader" description="Stands before every message">
            <type name="blockLength" primitiveType="uint16" description="Bytes of the fixed block that follows"/>
            <type name="templateId" primitiveType="uint16" description="Which message"/>
            <type name="schemaId" primitiveType="uint16" description="7 for this schema"/>
            <type name="version" primitiveType="uint16" description="Schema version of the sender"/>
        </composite>
        <composite name="groupSizeEncoding" description="Stands before every repeating group">
            <type name="blockLength" primitiveType="uint16" description="Bytes of one element"/>
            <type name="numInGroup" primitiveType="uint16" description="Number of elements"/>
        </composite>
        <composite name="varDataEncoding" description="Opaque bytes">
            <type name="length" primitiveType="uint32" maxValue="1073741824" description="Bytes that follow"/>
            <type name="varData" primitiveType="uint8" length="0" description="The bytes"/>
        </composite>
        <composite name="varStringEncoding" description="UTF-8 text">
            <type name="length" primitiveType="uint32" maxValue="1073741824" description="Bytes that follow"/>
            <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8" description="The text"/>
        </composite>

        <enum name="MigrationAction" encodingType="uint8" description="What group 0 is told about a migration">
            <validValue name="START" description="The shard is to move">0</validValue>
            <validValue name="READY" description="The destination holds what was sealed, and has compared it">1</validValue>
            <validValue name="COMMIT" description="The destination owns the shard, for ever">2</validValue>
            <validValue name="ABORT" description="The source keeps the shard, for ever">3</validValue>
            <validValue name="FINISH" description="Neither group has anything left to do">4</validValue>
        </enum>
        <enum name="HandoffAction" encodingType="uint8" description="What a source or a destination is told about a migration">
            <validValue name="IMPORT_BEGIN" description="Destination: make room for a hidden copy">0</validValue>
            <validValue name="EXPORT_BEGIN" description="Source: remember what changes from here on">1</validValue>
            <validValue name="SEAL" description="Source: writes wait from here on">2</validValue>
            <validValue name="VERIFY" description="Destination: compare the copy with what was sealed">3</validValue>
            <validValue name="OWN" description="Destination: the copy is the shard, to be read and not yet written; group 0 has committed it">4</validValue>
            <validValue name="DROP" description="Source: the shard is another group's; group 0 has committed it">5</validValue>
            <validValue name="PURGE" description="Source: delete the rows">6</validValue>
            <validValue name="CLEAN" description="Either: group 0 has committed the abort">7</validValue>
            <validValue name="OPEN" description="Destination: take writes; the source has let go of the shard">8</validValue>
        </enum>
        <enum name="PlacementAction" encodingType="uint8" description="What group 0 is told about replicas and groups">
            <validValue name="WANT" description="These nodes should hold the group">0</validValue>
            <validValue name="REPORT" description="The group's leader says who its members are">1</validValue>
            <validValue name="DRAIN" description="The node is to hold nothing">2</validValue>
            <validValue name="CANCEL_DRAIN" description="The node may hold replicas again">3</validValue>
            <validValue name="CREATE_GROUP" description="A group is made for a node">4</validValue>
            <validValue name="RETIRE_GROUP" description="The group's shards are to go to other groups">5</validValue>
            <validValue name="RESUME_GROUP" description="The group stays after all">6</validValue>
            <validValue name="PARK_GROUP" description="The group, which owns nothing, leaves the table">7</validValue>
            <validValue name="GIVE_UP_GROUP" description="The group owns nothing, and too few of its replicas are left to go on">8</validValue>
        </enum>
        <enum name="PlacementWish" encodingType="uint8" description="What an operator wants of replicas">
            <validValue name="MOVE_REPLICA" description="One replica of a group goes from a node to another; -1 for a node adds one or takes one away">0</validValue>
            <validValue name="DRAIN_NODE" description="All replicas of a node go elsewhere">1</validValue>
            <validValue name="CANCEL_DRAIN" description="The node may hold replicas again">2</validValue>
            <validValue name="REPLACE_NODE" description="All replicas of a node, which may be down, go to another">3</validValue>
        </enum>
        <enum name="ReplicaRole" encodingType="uint8" description="What a node is in a group">
            <validValue name="VOTER" description="It votes">0</validValue>
            <validValue name="LEARNER" description="It receives the log and does not vote">1</validValue>
            <validValue name="WANTED" description="It is to vote and is no member yet">2</validValue>
            <validValue name="LEAVING" description="It votes and is to leave">3</validValue>
        </enum>
        <enum name="RebalanceAction" encodingType="uint8" description="What group 0 is told about rebalancing">
            <validValue name="PAUSE" description="No shard begins to move by a plan">0</validValue>
            <validValue name="RESUME" description="The plan goes on">1</validValue>
            <validValue name="RUN" description="A plan is carried out">2</validValue>
            <validValue name="END" description="It is carried out as far as it can be">3</validValue>
        </enum>
        <enum name="RebalanceWish" encodingType="uint8" description="What an operator wants of rebalancing">
            <validValue name="STATUS" description="How the plan that runs is doing">0</validValue>
            <validValue name="PLAN" description="What would be moved, and why; moves nothing">1</validValue>
            <validValue name="RUN" description="Carry it out">2</validValue>
            <validValue name="PAUSE" description="Begin no further move; those that go on are finished">3</validValue>
            <validValue name="RESUME" description="Go on">4</validValue>
        </enum>
        <enum name="BooleanType" encodingType="uint8" description="False or true">
            <validValue name="FALSE" description="No">0</validValue>
            <validValue name="TRUE" description="Yes">1</validValue>
        </enum>
        <enum name="Metric" encodingType="uint8" description="How two vectors are compared">
            <validValue name="DOT" description="Inner product; larger is nearer">0</validValue>
            <validValue name="COSINE" description="Cosine similarity; larger is nearer; zero vectors are refused">1</validValue>
            <validValue name="EUCLIDEAN" description="Euclidean distance; smaller is nearer">2</validValue>
        </enum>
        <enum name="ElementType" encodingType="uint8" description="Type of one vector component">
            <validValue name="FLOAT32" description="IEEE 754 binary32">0</validValue>
        </enum>
        <enum name="Consistency" encodingType="uint8" description="How new the state that answers a read must be">
            <validValue name="LINEARIZABLE" description="At least as new as every write acknowledged before the read began; answered by the leader">0</validValue>
            <validValue name="AT_LEAST_POSITION" description="The replica waits until it has applied minPosition">1</validValue>
            <validValue name="LOCAL" description="Whatever this replica has applied">2</validValue>
        </enum>
        <enum name="IdFilter" encodingType="uint8" description="What the ids of a search mean">
            <validValue name="NONE" description="There are none">0</validValue>
            <validValue name="ALLOW" description="Only these points may be found">1</validValue>
            <validValue name="DENY" description="These points are not found">2</validValue>
        </enum>
        <enum name="SessionStatus" encodingType="uint8" description="What became of a session">
            <validValue name="OPEN" description="The session may be used">0</validValue>
            <validValue name="REFUSED" description="See code and text">1</validValue>
            <validValue name="CLOSED" description="Closed by either side or by time">2</validValue>
            <validValue name="LEADER_CHANGED" description="Still open; leaderNodeId is new">3</validValue>
        </enum>
        <enum name="BeatState" encodingType="uint8" description="What one end of a group's heartbeat is about to do, or does">
            <validValue name="AWAKE" description="Keeps its timers">0</validValue>
            <validValue name="HIBERNATING" description="Leader: asks the follower to rest; follower: rests as long as the leader's node is heard">1</validValue>
            <validValue name="WOKEN" description="Follower: has woken up and wants to hear its leader; answers no request">2</validValue>
            <validValue name="BEHIND" description="Follower: awake, and isBehind as in AppendReply">3</validValue>
        </enum>
        <enum name="EntryType" encodingType="uint8" description="Kind of a log entry">
            <validValue name="NO_OP" description="First entry of a leader's term">0</validValue>
            <validValue name="COMMAND" description="A request message of this schema, header included">1</validValue>
            <validValue name="CONFIGURATION" description="Members of the group">2</validValue>
        </enum>
        <enum name="LifeVerdict" encodingType="uint8" description="What a member knows of a node that introduces itself">
            <validValue name="ASKED" description="Nothing is said yet: the sender introduces itself and asks">0</validValue>
            <validValue name="KNOWN" description="The receiver's node is known as this disk only, and durably so">1</validValue>
            <validValue name="OTHER_DISK" description="The receiver's node is known as another disk: it was wiped or replaced, and must be removed and added again">2</validValue>
            <validValue name="LATER_LIFE" description="A later life of this disk is known: the receiver runs on an old copy of its data">3</validValue>
            <validValue name="LOST_ACKNOWLEDGED" description="The receiver holds less than it acknowledged in an earlier life">4</validValue>
            <validValue name="NOT_A_MEMBER" description="The receiver's node is no member; a change of members must take it in">5</validValue>
        </enum>
        <enum name="AppendOutcome" encodingType="uint8" description="How a follower answered an append">
            <validValue name="ACCEPTED" description="Durable up to matchIndex">0</validValue>
            <validValue name="CONFLICT" description="Previous entry absent or of another term; see hintTerm and hintIndex">1</validValue>
            <validValue name="STALE_TERM" description="The sender's term is behind">2</validValue>
        </enum>
        <enum name="JournalRecordType" encodingType="uint8" description="Kind of a journal record">
            <validValue name="FILLER" description="Nothing; skip">0</validValue>
            <validValue name="ENTRY" description="A log entry">1</validValue>
            <validValue name="HARD_STATE" description="Term, vote and commit of a group">2</validValue>
            <validValue name="TRUNCATION" description="The group's log ends before index">3</validValue>
            <validValue name="SNAPSHOT_MARK" description="The group's log begins after (index, term)">4</validValue>
            <validValue name="BATCH_HEADER" description="First record of a batch frame">5</validValue>
            <validValue name="BATCH_TRAILER" description="Last record of a batch frame">6</validValue>
            <validValue name="GROUP_STATE" description="All that is known of a group where a segment begins, so that older segments can go">7</validValue>
            <validValue name="LIFE" description="What is known of the lives of a node, this one or a peer">8</validValue>
        </enum>
        <enum name="ErrorCode" encodingType="uint16" description="Why something was refused; docs/errors.md says what to do">
            <validValue name="OK" description="Not an error">0</validValue>
            <validValue name="NOT_LEADER" description="This node does not lead the group; leaderNodeId is a hint">1</validValue>
            <validValue name="NOT_OWNER" description="The shard belongs to another group in a newer table">2</validValue>
            <validValue name="MIGRATING" description="The shard is sealed for a hand-off; retry after the time given">3</validValue>
            <validValue name="BACK_PRESSURE" description="The node has too much in flight; retry after the time given">4</validValue>
            <validValue name="NODE_STOPPING" description="The node is shutting down; use another">5</validValue>
            <validValue name="POSITION_NOT_REACHED" description="The replica did not apply the asked position in time">6</validValue>
            <validValue name="LEADERSHIP_LOST" description="Leadership was lost before commit; the outcome is unknown; retry with the same sequence">7</validValue>
            <validValue name="SESSION_UNKNOWN" description="The session is not open here; connect again">20</validValue>
            <validValue name="SESSION_LIMIT" description="The node holds as many sessions as it may">21</validValue>
            <validValue name="AUTHENTICATION_FAILED" description="The credentials were not accepted">22</validValue>
            <validValue name="SEQUENCE_OUT_OF_WINDOW" description="The sequence is too far from the oldest unacknowledged one">23</validValue>
            <validValue name="SESSION_EXPIRED" description="The group has forgotten what this client wrote, so that it cannot tell whether this write was applied; the outcome is unknown">24</validValue>
            <validValue name="FORBIDDEN" description="The role of the session's key does not allow this">25</validValue>
            <validValue name="UNSUPPORTED_VERSION" description="Schema id or version cannot be read here">40</validValue>
            <validValue name="MALFORMED_MESSAGE" description="The message is truncated or contradicts itself">41</validValue>
            <validValue name="MESSAGE_TOO_LARGE" description="The message is longer than this node accepts">42</validValue>
            <validValue name="UNKNOWN_COLLECTION" description="No collection has this name or id">60</validValue>
            <validValue name="COLLECTION_EXISTS" description="The name is taken by a collection of another shape">61</validValue>
            <validValue name="INVALID_COLLECTION" description="Name, dimension or metric is not acceptable">62</validValue>
            <validValue name="DIMENSION_MISMATCH" description="The vector's dimension is not the collection's">63</validValue>
            <validValue name="NOT_FINITE" description="A component is NaN or infinite">64</validValue>
            <validValue name="ZERO_VECTOR" description="A zero vector has no direction, so cosine is undefined">65</validValue>
            <validValue name="INVALID_K" description="k is zero or above the limit">66</validValue>
            <validValue name="BATCH_TOO_LARGE" description="The batch holds more points than the limit">67</validValue>
            <validValue name="EMPTY_BATCH" description="The batch holds no point">68</validValue>
            <validValue name="PAYLOAD_TOO_LARGE" description="A payload is above the limit">69</validValue>
            <validValue name="COLLECTION_LIMIT" description="The cluster holds as many collections as it may">70</validValue>
            <validValue name="VERSION_MISMATCH" description="A point does not have the version that the write expects; nothing was done">71</validValue>
            <validValue name="INVALID_EF" description="ef is negative or above the limit">72</validValue>
            <validValue name="INVALID_FILTER" description="The ids of a search contradict their kind, or are more than the limit">73</validValue>
            <validValue name="COMPACTED" description="What was asked for is no longer kept: the log begins after the position, or the moment of the scroll is over">74</validValue>
            <validValue name="MEMORY_LIMIT" description="The node's budget for vectors is used up">80</validValue>
            <validValue name="STORAGE_FULL" description="Not enough free disk space to accept the write">81</validValue>
            <validValue name="PORT_IN_USE" description="An address that the node must listen on is taken">100</validValue>
            <validValue name="DATA_OWNED_BY_OTHER_NODE" description="The data directory belongs to another node id or cluster">101</validValue>
            <validValue name="DATA_FORMAT_UNSUPPORTED" description="The data directory was written by a newer format">102</validValue>
            <validValue name="DATA_LOCKED" description="Another process uses the data directory">103</validValue>
            <validValue name="DISK_SPACE" description="Not enough disk space to start">104</validValue>
            <validValue name="DATA_CORRUPT" description="A file is damaged; the text names file and offset">105</validValue>
            <validValue name="INVALID_CONFIGURATION" description="The configuration is not acceptable; the text names the key">106</validValue>
            <validValue name="IO_FAILURE" description="The disk or the driver failed">107</validValue>
            <validValue name="NODE_NOT_EMPTY" description="The node holds replicas, or a group that was made for it owns shards">108</validValue>
            <validValue name="TIMED_OUT" description="No answer within the deadline; the outcome is unknown">120</validValue>
            <validValue name="CLIENT_CLOSED" description="The client was closed while the request was in flight">121</validValue>
            <validValue name="INTERNAL" description="A defect in Grape; please report it with the text">200</validValue>
        </enum>

        <composite name="pointId" description="128-bit point id; an unsigned 64-bit id has most = 0">
            <type name="most" primitiveType="uint64" description="Upper 64 bits; zero for numeric ids"/>
            <type name="least" primitiveType="uint64" description="Lower 64 bits"/>
        </composite>

        <composite name="journalSegmentHeader" description="First 64 bytes of a journal segment file">
            <type name="magic" primitiveType="uint64" description="ASCII GRAPEJNL"/>
            <type name="formatVersion" primitiveType="uint32" description="2; version 1 is read, too"/>
            <type name="salt" primitiveType="uint32" description="Generation; differs each time the file is recycled"/>
            <type name="sequence" primitiveType="int64" description="Place of the segment in the journal: 0, 1, 2 ...; -1 while the file is free"/>
            <type name="segmentLength" primitiveType="int64" description="Bytes of the file"/>
            <type name="nodeId" primitiveType="int32" description="Owner"/>
            <type name="pipelineId" primitiveType="int32" description="Owner within the node"/>
            <type name="basePosition" primitiveType="int64" description="Journal position of the segment's first byte"/>
            <type name="firstOrdinal" primitiveType="int64" description="Ordinal of the segment's first batch"/>
            <type name="headerCrc" primitiveType="uint32" description="CRC32C of the bytes before this field"/>
            <type name="reserved2" primitiveType="uint32" description="Zero"/>
        </composite>
        <composite name="journalRecordHeader" description="Stands before every journal record; records are 8-byte aligned">
            <type name="length" primitiveType="int32" description="Bytes of header and payload, padding not counted"/>
            <type name="crc" primitiveType="uint32" description="CRC32C of the segment's salt, of length, and of the rest of the record"/>
            <ref name="recordType" type="JournalRecordType" description="Kind of record"/>
            <ref name="entryType" type="EntryType" description="Kind of entry, for ENTRY records"/>
            <type name="reserved" primitiveType="uint16" description="Zero"/>
            <type name="groupId" primitiveType="int32" description="Raft group"/>
            <type name="term" primitiveType="int64" description="Term of the entry, mark or hard state; of the new last entry in truncations; ordinal of the batch in batch records"/>
            <type name="index" primitiveType="int64" description="Index of the entry; commit index in hard states; record count in batch records"/>
        </composite>
        <composite name="journalBatchHeader" description="Payload of a BATCH_HEADER record">
            <type name="frameLength" primitiveType="int32" description="Bytes from the batch header to the end of the trailer"/>
            <type name="acknowledged" primitiveType="int32" description="What a reply waited for: 1 = a force, 0 = the write alone"/>
            <type name="forcedPosition" primitiveType="int64" description="Every byte of the journal before this position was forced when the batch was written"/>
            <type name="reserved" primitiveType="int32" description="Zero"/>
            <type name="opening" primitiveType="int32" description="Drawn at random each time the journal is opened, so that sectors of two openings never make up one batch"/>
        </composite>
        <composite name="journalBatchTrailer" description="Payload of a BATCH_TRAILER record">
            <type name="frameCrc" primitiveType="uint32" description="CRC32C of the segment's salt, of frameLength, and of what coverage says"/>
            <type name="coverage" primitiveType="uint32" description="0: every byte of the frame before the trailer (segments of version 1). 1: the CRCs of the batch's header and of its records, in their order"/>
        </composite>
        <composite name="journalHardState" description="Payload of a HARD_STATE record">
            <type name="votedFor" primitiveType="int32" description="Node voted for in the term, or -1"/>
            <type name="reserved" primitiveType="int32" description="Zero"/>
        </composite>
        <composite name="journalSnapshotMark" description="Payload of a SNAPSHOT_MARK record">
            <type name="lastIndex" primitiveType="int64" description="Last index of the log after the mark; the mark's own index if the snapshot replaced the log"/>
        </composite>
        <composite name="journalLife" description="Payload of a LIFE record, whose header holds the incarnation as term and the node as index">
            <type name="diskId" primitiveType="int64" description="Disk of the node, or of this node"/>
            <type name="state" primitiveType="int32" description="KNOWN 0, FORMED 1 (this node: it may vote), EXCLUDED 2 (the disk holds less than it acknowledged), FORGOTTEN 3"/>
            <type name="reserved" primitiveType="int32" description="0"/>
        </composite>
        <composite name="journalGroupState" description="Payload of a GROUP_STATE record, whose header holds term and commit index">
            <type name="votedFor" primitiveType="int32" description="Node voted for in the term, or -1"/>
            <type name="repair" primitiveType="int32" description="0 = whole, 1 = damaged and under repair, 2 = the repair is over"/>
            <type name="markIndex" primitiveType="int64" description="The log begins after this index"/>
            <type name="markTerm" primitiveType="int64" description="Term at markIndex"/>
            <type name="lastIndex" primitiveType="int64" description="Last index of the log"/>
            <type name="lastTerm" primitiveType="int64" description="Term at lastIndex"/>
            <type name="repairThrough" primitiveType="int64" description="Under repair: highest index that may have been acknowledged"/>
        </composite>
    </types>

    <!-- sessions ................................................................................................. -->
    <sbe:message name="SessionConnect" id="1" description="Client to node: opens a session">
        <field name="correlationId" id="1" type="int64" description="Echoed in SessionEvent"/>
        <field name="clientId" id="2" type="int64" description="Chosen by the client, unique for ever, kept over reconnects"/>
        <field name="protocolVersion" id="3" type="int32" description="Schema version that the client speaks"/>
        <field name="responseStreamId" id="4" type="int32" description="Stream of the client's subscription"/>
        <data name="responseChannel" id="5" type="varStringEncoding" description="Aeron channel of the client's subscription"/>
        <data name="credentials" id="6" type="varDataEncoding" description="Opaque to the protocol"/>
    </sbe:message>
    <sbe:message name="SessionEvent" id="2" description="Node to client: state of the session and of the cluster">
        <field name="correlationId" id="1" type="int64" description="Of SessionConnect, or -1"/>
        <field name="sessionId" id="2" type="int64" description="Goes into every request"/>
        <field name="status" id="3" type="SessionStatus" description="What happened"/>
        <field name="code" id="4" type="ErrorCode" description="Why, when refused or closed"/>
        <field name="nodeId" id="5" type="int32" description="The node that answers"/>
        <field name="leaderNodeId" id="6" type="int32" description="Leader of the group as this node knows it, or -1"/>
        <field name="leaderTerm" id="7" type="int64" description="Term in which it leads"/>
        <field name="maxMessageLength" id="8" type="int32" description="Longest request that is accepted, bytes"/>
        <field name="maxBatchPoints" id="9" type="int32" description="Most points in one upsert or delete"/>
        <field name="commitIndex" id="14" type="int64" sinceVersion="2" description="Last entry that this node knows to be committed: what a client has heard of before its first write"/>
        <field name="groupId" id="15" type="int32" sinceVersion="3" description="Group that leaderNodeId, leaderTerm and commitIndex are of"/>
        <group name="members" id="10" dimensionType="groupSizeEncoding" description="The nodes of the cluster">
            <field name="nodeId" id="11" type="int32" description="Node"/>
            <data name="ingressEndpoint" id="12" type="varStringEncoding" description="host:port for clients"/>
        </group>
        <data name="text" id="13" type="varStringEncoding" description="For people"/>
    </sbe:message>
    <sbe:message name="SessionKeepAlive" id="3" description="Client to node: the session is still wanted">
        <field name="sessionId" id="1" type="int64" description="Session"/>
    </sbe:message>
    <sbe:message name="SessionClose" id="4" description="Client to node: the session is over">
        <field name="sessionId" id="1" type="int64" description="Session"/>
    </sbe:message>

    <!-- requests; the writes among them are also the commands of the log ............................................ -->
    <sbe:message name="CreateCollection" id="20" description="Write: makes a collection; the same again is a success">
        <field name="sessionId" id="1" type="int64" description="Session at the node that proposed it"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="With sequence: exactly-once identity"/>
        <field name="sequence" id="4" type="int64" description="1, 2, 3 ... for each client"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="Every sequence up to this one was answered to the client"/>
        <field name="dimension" id="6" type="int32" description="1 to 4096"/>
        <field name="metric" id="7" type="Metric" description="Comparison"/>
        <field name="elementType" id="8" type="ElementType" description="Component type"/>
        <field name="knownIndex" id="10" type="int64" sinceVersion="2" description="Highest log index that the client had heard of when it sent this write for the first time; kept when it is sent again"/>
        <data name="name" id="9" type="varStringEncoding" description="1 to 128 characters of a-z, 0-9, _ and -"/>
    </sbe:message>
    <sbe:message name="DropCollection" id="21" description="Write: removes a collection and its points">
        <field name="sessionId" id="1" type="int64" description="Session at the node that proposed it"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="With sequence: exactly-once identity"/>
        <field name="sequence" id="4" type="int64" description="1, 2, 3 ... for each client"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="Every sequence up to this one was answered to the client"/>
        <field name="collectionId" id="6" type="int32" description="Collection"/>
        <field name="knownIndex" id="7" type="int64" sinceVersion="2" description="Highest log index that the client had heard of when it sent this write for the first time; kept when it is sent again"/>
    </sbe:message>
    <sbe:message name="Upsert" id="22" description="Write: inserts or replaces points; one batch is applied as a whole or not at all">
        <field name="sessionId" id="1" type="int64" description="Session at the node that proposed it"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="With sequence: exactly-once identity"/>
        <field name="sequence" id="4" type="int64" description="1, 2, 3 ... for each client"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="Every sequence up to this one was answered to the client"/>
        <field name="tableEpoch" id="6" type="int64" description="Epoch of the shard table that routed it"/>
        <field name="collectionId" id="7" type="int32" description="Collection"/>
        <field name="dimension" id="8" type="int32" description="Components of each vector"/>
        <field name="knownIndex" id="14" type="int64" sinceVersion="2" description="Highest log index that the client had heard of when it sent this write for the first time; kept when it is sent again"/>
        <field name="groupId" id="16" type="int32" sinceVersion="3" description="Group that the request is for; the null value = the one that owns its first point by the table of the node"/>
        <group name="points" id="9" dimensionType="groupSizeEncoding" description="One for each vector, in the order of vectors">
            <field name="id" id="10" type="pointId" description="Point"/>
            <field name="payloadLength" id="11" type="int32" description="Bytes of this point's payload in payloads; 0 for none"/>
            <field name="expectedVersion" id="15" type="int64" sinceVersion="2" description="Version that the point must have: a log index; -1 = it must not exist; the null value = any"/>
        </group>
        <data name="vectors" id="12" type="varDataEncoding" description="points x dimension float32, row after row"/>
        <data name="payloads" id="13" type="varDataEncoding" description="The payloads, one after the other"/>
    </sbe:message>
    <sbe:message name="Delete" id="23" description="Write: removes points; an absent one is not an error">
        <field name="sessionId" id="1" type="int64" description="Session at the node that proposed it"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="With sequence: exactly-once identity"/>
        <field name="sequence" id="4" type="int64" description="1, 2, 3 ... for each client"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="Every sequence up to this one was answered to the client"/>
        <field name="tableEpoch" id="6" type="int64" description="Epoch of the shard table that routed it"/>
        <field name="collectionId" id="7" type="int32" description="Collection"/>
        <field name="knownIndex" id="10" type="int64" sinceVersion="2" description="Highest log index that the client had heard of when it sent this write for the first time; kept when it is sent again"/>
        <field name="groupId" id="12" type="int32" sinceVersion="3" description="Group that the request is for; the null value = the one that owns its first point by the table of the node"/>
        <group name="points" id="8" dimensionType="groupSizeEncoding" description="One for each point">
            <field name="id" id="9" type="pointId" description="Point"/>
            <field name="expectedVersion" id="11" type="int64" sinceVersion="2" description="Version that the point must have: a log index; -1 = it must not exist; the null value = any"/>
        </group>
    </sbe:message>
    <sbe:message name="Get" id="24" description="Read: points by id">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="For AT_LEAST_POSITION"/>
        <field name="collectionId" id="4" type="int32" description="Collection"/>
        <field name="consistency" id="5" type="Consistency" description="How new the answer must be"/>
        <field name="withVectors" id="6" type="BooleanType" description="Return vectors and payloads too"/>
        <field name="groupId" id="9" type="int32" sinceVersion="3" description="Group that the request is for; the null value = the one that owns its first point by the table of the node"/>
        <group name="points" id="7" dimensionType="groupSizeEncoding" description="One for each point">
            <field name="id" id="8" type="pointId" description="Point"/>
        </group>
    </sbe:message>
    <sbe:message name="Search" id="25" description="Read: the k nearest points">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="For AT_LEAST_POSITION"/>
        <field name="collectionId" id="4" type="int32" description="Collection"/>
        <field name="k" id="5" type="int32" description="1 to the node's limit"/>
        <field name="consistency" id="6" type="Consistency" description="How new the answer must be"/>
        <field name="groupId" id="8" type="int32" sinceVersion="3" description="Group that is searched; the null value = the only one of a cluster with one, else the request is refused"/>
        <field name="exact" id="13" type="BooleanType" sinceVersion="3" description="Compare every point, also where a graph would answer faster"/>
        <field name="filter" id="9" type="IdFilter" sinceVersion="3" description="What filterIds mean"/>
        <field name="ef" id="10" type="int32" sinceVersion="3" description="Candidates that a search of the graph keeps: more is slower and finds more of the true neighbours; 0 for the node's choice"/>
        <field name="scoreLimit" id="11" type="float" sinceVersion="3" description="Worst score to return: least inner product or cosine, largest distance; NaN for none"/>
        <data name="vector" id="7" type="varDataEncoding" description="dimension x float32"/>
        <data name="filterIds" id="12" type="varDataEncoding" sinceVersion="3" description="16 bytes an id: upper 64 bits, then lower"/>
    </sbe:message>
    <sbe:message name="ListCollections" id="26" description="Read: the collections">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="For AT_LEAST_POSITION"/>
        <field name="consistency" id="4" type="Consistency" description="How new the answer must be"/>
        <field name="groupId" id="5" type="int32" sinceVersion="3" description="Group whose collections are listed; the null value = group 0, which holds names but no points"/>
    </sbe:message>
    <sbe:message name="Status" id="27" description="Read: what this node knows of its group and of itself; always local">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="groupId" id="3" type="int32" sinceVersion="3" description="Group that is asked about; the null value = group 0"/>
    </sbe:message>
    <sbe:message name="RouteQuery" id="28" description="Read: the shard table if it is newer than the one held">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="heldEpoch" id="3" type="int64" description="Epoch of the table that the client holds, or -1"/>
        <field name="takesChanges" id="4" type="BooleanType" sinceVersion="3" description="Whether what changed since that epoch is enough"/>
    </sbe:message>
    <sbe:message name="TimeAdvance" id="29" sinceVersion="2" description="A command that only a leader proposes, never a request: time has passed; clients that wrote nothing for long are forgotten">
        <field name="elapsedMs" id="1" type="int64" description="Milliseconds of the leader's monotonic clock since its previous TimeAdvance"/>
        <field name="expiryMs" id="2" type="int64" description="Clients that wrote nothing for so much replicated time are forgotten"/>
    </sbe:message>

    <sbe:message name="ChangeNode" id="75" sinceVersion="3" description="Write to group 0: a node joins the cluster or leaves it; the same again is a success">
        <field name="sessionId" id="1" type="int64" description="Session at the node that proposed it"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="With sequence: exactly-once identity"/>
        <field name="sequence" id="4" type="int64" description="1, 2, 3 ... for each client"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="Every sequence up to this one was answered to the client"/>
        <field name="knownIndex" id="6" type="int64" description="Highest log index that the client had heard of when it sent this write for the first time; kept when it is sent again"/>
        <field name="nodeId" id="7" type="int32" description="Node, 0 to 32,767"/>
        <field name="isForced" id="9" type="BooleanType" description="Of a node that leaves: whatever it holds, because it does not come back; else it is refused with NODE_NOT_EMPTY while it holds replicas"/>
        <data name="endpoint" id="8" type="varStringEncoding" description="host:port of a node that joins; empty for one that leaves"/>
    </sbe:message>
    <sbe:message name="FormCluster" id="71" sinceVersion="3" description="A command that only the leader of group 0 proposes: what the cluster was formed with">
        <field name="shardCount" id="1" type="int32" description="Number of shards, a power of two; fixed for ever"/>
        <field name="groupCount" id="2" type="int32" description="Number of data groups, with the ids from 1"/>
        <field name="hashVersion" id="3" type="int32" description="Version of the hash that maps ids to shards"/>
    </sbe:message>
    <sbe:message name="SetLimits" id="73" sinceVersion="3" description="A command that only a leader proposes: the limits by which the entries behind it are applied">
        <field name="maxClients" id="1" type="int32" description="Clients whose writes the group remembers; 4,096 in a new log"/>
        <field name="maxCollections" id="2" type="int32" description="Collections that may live at once; 64 in a new log"/>
    </sbe:message>
    <sbe:message name="SetCatalog" id="72" sinceVersion="3" description="A command that only the leader of a data group proposes: the collections as group 0 has them">
        <field name="revision" id="1" type="int64" description="Index of the entry of group 0 that changed the collections last; an older one changes nothing"/>
        <field name="nextCollectionId" id="2" type="int32" description="No collection had this id or a later one"/>
        <group name="collections" id="3" dimensionType="groupSizeEncoding" description="All that there are, by ascending id">
            <field name="collectionId" id="4" type="int32" description="Collection"/>
            <field name="dimension" id="5" type="int32" description="Components of each vector"/>
            <field name="metric" id="6" type="Metric" description="Comparison"/>
            <field name="elementType" id="7" type="ElementType" description="Component type"/>
            <data name="name" id="8" type="varStringEncoding" description="Name"/>
        </group>
    </sbe:message>

    <!-- replies .................................................................................................. -->
    <sbe:message name="WriteReply" id="40" description="The write is committed and applied">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Of the request"/>
        <field name="groupId" id="3" type="int32" description="Group that committed it"/>
        <field name="index" id="4" type="int64" description="With groupId: the position to ask for when reading one's own write"/>
        <field name="changed" id="5" type="int32" description="Points stored or removed; the collection id after CreateCollection"/>
        <field name="duplicate" id="6" type="BooleanType" description="It had been applied before; this is the earlier outcome"/>
    </sbe:message>
    <sbe:message name="ErrorReply" id="41" description="The request was refused; nothing was done unless the code says that the outcome is unknown">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Of the request"/>
        <field name="code" id="3" type="ErrorCode" description="Why"/>
        <field name="retryAfterMs" id="4" type="int32" description="Milliseconds to wait before a retry; -1 if a retry cannot help"/>
        <field name="leaderNodeId" id="5" type="int32" description="For NOT_LEADER; -1 if unknown"/>
        <field name="tableEpoch" id="6" type="int64" description="For NOT_OWNER: the newer epoch"/>
        <field name="point" id="8" type="int32" sinceVersion="2" description="For VERSION_MISMATCH: place in the request of the first point with another version, from 0; else -1"/>
        <field name="currentVersion" id="9" type="int64" sinceVersion="2" description="For VERSION_MISMATCH: the version of that point, -1 if there is none; else the null value"/>
        <data name="text" id="7" type="varStringEncoding" description="For people: what was wrong and what to do"/>
    </sbe:message>
    <sbe:message name="GetReply" id="42" description="Points by id, in the order asked">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Of the request"/>
        <field name="groupId" id="3" type="int32" description="Group that answered"/>
        <field name="index" id="4" type="int64" description="Position that the answer saw"/>
        <field name="dimension" id="5" type="int32" description="Components of each vector; 0 if none were asked for"/>
        <field name="moment" id="12" type="int64" sinceVersion="3" description="Answer to Scroll: what the next page asks for, to be of the same moment; the null value otherwise"/>
        <field name="more" id="13" type="int32" sinceVersion="3" description="Answer to Scroll: 1 if points follow, 0 if not; the null value otherwise"/>
        <field name="shardCount" id="14" type="int32" sinceVersion="3" description="Answer to the first page of a Scroll: Number of shards that the answer covers"/>
        <field name="shardsHash" id="15" type="int64" sinceVersion="3" description="Answer to the first page of a Scroll: Order-free hash of them: with shardCount it shows that groups answered for all shards, and each for once"/>
        <group name="points" id="6" dimensionType="groupSizeEncoding" description="One for each id asked, or for each point of the page">
            <field name="id" id="7" type="pointId" description="Point"/>
            <field name="version" id="8" type="int64" description="Log index of the write that stored it, or -1 if absent"/>
            <field name="payloadLength" id="9" type="int32" description="Bytes of this point's payload in payloads"/>
        </group>
        <data name="vectors" id="10" type="varDataEncoding" description="For each present point: dimension x float32"/>
        <data name="payloads" id="11" type="varDataEncoding" description="The payloads, one after the other"/>
    </sbe:message>
    <sbe:message name="SearchReply" id="43" description="The nearest points, nearest first">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Of the request"/>
        <field name="groupId" id="3" type="int32" description="Group that answered"/>
        <field name="index" id="4" type="int64" description="Position that the answer saw"/>
        <field name="tableEpoch" id="5" type="int64" description="Epoch of the table that the answer covers"/>
        <field name="shardCount" id="6" type="int32" description="Number of shards that the answer covers"/>
        <field name="scanned" id="7" type="int64" description="Points compared"/>
        <field name="shardsHash" id="12" type="int64" sinceVersion="3" description="Order-free hash of the shards that the answer covers: with shardCount it shows that groups answered for all shards, and each for once"/>
        <field name="exact" id="14" type="BooleanType" sinceVersion="3" description="No live point that the request asked for is nearer than those returned"/>
        <field name="ef" id="13" type="int32" sinceVersion="3" description="Candidates that the search of the graph kept; 0 if it was not asked"/>
        <group name="hits" id="8" dimensionType="groupSizeEncoding" description="At most k">
            <field name="id" id="9" type="pointId" description="Point"/>
            <field name="score" id="10" type="float" description="Inner product, cosine or distance, by the metric"/>
            <field name="version" id="11" type="int64" description="Log index of the write that stored it"/>
        </group>
        <data name="sealedShards" id="15" type="varDataEncoding" sinceVersion="3" description="Numbers of those of the shards that are being handed over and that nobody writes to now, 2 bytes each: one that another group names too was answered for twice, with the same points"/>
    </sbe:message>
    <sbe:message name="CollectionsReply" id="44" description="The collections">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Of the request"/>
        <field name="groupId" id="3" type="int32" description="Group that answered"/>
        <field name="index" id="4" type="int64" description="Position that the answer saw"/>
        <group name="collections" id="5" dimensionType="groupSizeEncoding" description="By ascending id">
            <field name="collectionId" id="6" type="int32" description="Collection"/>
            <field name="dimension" id="7" type="int32" description="Components of each vector"/>
            <field name="metric" id="8" type="Metric" description="Comparison"/>
            <field name="elementType" id="9" type="ElementType" description="Component type"/>
            <field name="points" id="10" type="int64" description="Live points"/>
            <data name="name" id="11" type="varStringEncoding" description="Name"/>
        </group>
    </sbe:message>
    <sbe:message name="StatusReply" id="45" description="What this node knows of its group and of itself">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Of the request"/>
        <field name="nodeId" id="3" type="int32" description="This node"/>
        <field name="groupId" id="4" type="int32" description="Group"/>
        <field name="leaderNodeId" id="5" type="int32" description="Leader as known here, or -1"/>
        <field name="term" id="6" type="int64" description="Current term"/>
        <field name="lastIndex" id="7" type="int64" description="Last entry of the log here"/>
        <field name="durableIndex" id="8" type="int64" description="Last entry that is on disk here by the sync policy"/>
        <field name="commitIndex" id="9" type="int64" description="Last entry known to be committed"/>
        <field name="appliedIndex" id="10" type="int64" description="Last entry applied"/>
        <field name="stateHash" id="11" type="int64" description="Hash of the applied state; equal on replicas at equal appliedIndex"/>
        <field name="points" id="12" type="int64" description="Live points of all collections"/>
        <field name="processId" id="13" type="int64" description="Process id of the node"/>
        <data name="syncPolicy" id="14" type="varStringEncoding" description="force, async or none"/>
        <data name="dataDirectory" id="15" type="varStringEncoding" description="Where its data lies"/>
        <data name="version" id="16" type="varStringEncoding" description="Version of Grape"/>
    </sbe:message>
    <sbe:message name="RouteReply" id="46" description="The shard table">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Of the request"/>
        <field name="epoch" id="3" type="int64" description="Of the table; the data are empty if it is not newer than the one held"/>
        <field name="hashVersion" id="4" type="int32" description="Version of the hash that maps ids to shards"/>
        <field name="shardCount" id="5" type="int32" description="Power of two"/>
        <field name="baseEpoch" id="13" type="int64" sinceVersion="3" description="Epoch of the table that the changes are of; -1 if the reply holds the whole table, or none"/>
        <group name="groups" id="6" dimensionType="groupSizeEncoding" description="The groups">
            <field name="groupId" id="7" type="int32" description="Group"/>
            <field name="leaderNodeId" id="8" type="int32" description="Leader, or -1"/>
            <field name="leaderTerm" id="12" type="int64" sinceVersion="3" description="Term in which it leads"/>
            <field name="commitIndex" id="13" type="int64" sinceVersion="3" description="Last entry of the group that this node knows to be committed; 0 if it holds no replica"/>
            <data name="members" id="10" type="varDataEncoding" description="Node ids of the group's replicas, int32 each"/>
        </group>
        <data name="shardToGroup" id="9" type="varDataEncoding" description="shardCount x int16: owner of each shard"/>
        <data name="shardEpochs" id="11" type="varDataEncoding" description="shardCount x int64: rises by one with each change of a shard's owner"/>
        <data name="changes" id="14" type="varDataEncoding" sinceVersion="3" description="14 bytes for each shard that changed since baseEpoch: int32 shard, int16 owner, int64 epoch"/>
    </sbe:message>

    <!-- Raft; Ongaro and Ousterhout, extended version, and Ongaro's thesis ........................................... -->
    <sbe:message name="VoteRequest" id="60" description="Asks for a vote, or for the promise of one (pre-vote)">
        <field name="groupId" id="1" type="int32" description="Group"/>
        <field name="sourceNodeId" id="2" type="int32" description="Candidate"/>
        <field name="incarnation" id="3" type="int64" description="Of the candidate's process and data"/>
        <field name="term" id="4" type="int64" description="Term of the election; for a pre-vote the term that would follow"/>
        <field name="lastLogIndex" id="5" type="int64" description="Of the candidate"/>
        <field name="lastLogTerm" id="6" type="int64" description="Of the candidate"/>
        <field name="preVote" id="7" type="BooleanType" description="Promise only; changes no state"/>
        <field name="leadershipTransfer" id="8" type="BooleanType" description="The leader asked for this election; stickiness does not apply"/>
        <field name="diskId" id="9" type="int64" sinceVersion="2" description="Of the sender's data directory, drawn at random when it was made; 0 if it has none"/>
    </sbe:message>
    <sbe:message name="VoteReply" id="61" description="Answers VoteRequest">
        <field name="groupId" id="1" type="int32" description="Group"/>
        <field name="sourceNodeId" id="2" type="int32" description="Voter"/>
        <field name="incarnation" id="3" type="int64" description="Of the voter"/>
        <field name="term" id="4" type="int64" description="Of the voter, or the asked term when a pre-vote is granted"/>
        <field name="granted" id="5" type="BooleanType" description="The vote is given and durable"/>
        <field name="preVote" id="6" type="BooleanType" description="As in the request"/>
        <field name="diskId" id="7" type="int64" sinceVersion="2" description="Of the sender's data directory, drawn at random when it was made; 0 if it has none"/>
    </sbe:message>
    <sbe:message name="AppendEntries" id="62" description="Replicates entries; without entries it probes or is a heartbeat">
        <field name="groupId" id="1" type="int32" description="Group"/>
        <field name="sourceNodeId" id="2" type="int32" description="Leader"/>
        <field name="incarnation" id="3" type="int64" description="Of the leader"/>
        <field name="term" id="4" type="int64" description="Of the leader"/>
        <field name="prevLogIndex" id="5" type="int64" description="Index before the first entry"/>
        <field name="prevLogTerm" id="6" type="int64" description="Term of that entry"/>
        <field name="leaderCommit" id="7" type="int64" description="Commit index of the leader"/>
        <field name="requestId" id="8" type="int64" description="Rises by one with every append to this peer in this term"/>
        <field name="readId" id="9" type="int64" description="Confirmation round of linearizable reads; echoed"/>
        <field name="diskId" id="15" type="int64" sinceVersion="2" description="Of the sender's data directory, drawn at random when it was made; 0 if it has none"/>
        <group name="entries" id="10" dimensionType="groupSizeEncoding" description="In index order, contiguous from prevLogIndex + 1">
            <field name="term" id="11" type="int64" description="Term of the entry"/>
            <field name="entryType" id="12" type="EntryType" description="Kind"/>
            <field name="length" id="13" type="int32" description="Bytes of the entry in payloads"/>
        </group>
        <data name="payloads" id="14" type="varDataEncoding" description="The entries' bytes, one after the other"/>
    </sbe:message>
    <sbe:message name="AppendReply" id="63" description="Answers AppendEntries, once what it claims is durable">
        <field name="groupId" id="1" type="int32" description="Group"/>
        <field name="sourceNodeId" id="2" type="int32" description="Follower"/>
        <field name="incarnation" id="3" type="int64" description="Of the follower"/>
        <field name="term" id="4" type="int64" description="Of the follower"/>
        <field name="outcome" id="5" type="AppendOutcome" description="What happened"/>
        <field name="matchIndex" id="6" type="int64" description="prevLogIndex + number of entries, when accepted"/>
        <field name="requestId" id="7" type="int64" description="Of the append"/>
        <field name="readId" id="8" type="int64" description="Of the append"/>
        <field name="hintTerm" id="9" type="int64" description="On conflict: term of the follower's entry at prevLogIndex, or -1"/>
        <field name="hintIndex" id="10" type="int64" description="On conflict: first index of that term, or last index + 1"/>
        <field name="diskId" id="11" type="int64" sinceVersion="2" description="Of the sender's data directory, drawn at random when it was made; 0 if it has none"/>
        <field name="lossKnown" id="12" type="int32" sinceVersion="2" description="1 if the follower knows that it may hold less than it once acknowledged: it is under repair, or its sync policy promises less"/>
        <field name="isBehind" id="13" type="int32" sinceVersion="3" description="1 if the follower does not apply in time what is committed, or has only just begun to: if it led, clients would wait for it"/>
        <field name="promiseNs" id="14" type="int64" sinceVersion="4" description="For so long after it has heard its leader the follower helps to elect no other, even across a restart; 0 if it promises nothing. Leases rest on it"/>
    </sbe:message>
    <sbe:message name="TimeoutNow" id="64" description="The leader asks a caught-up voter to stand for election at once (leadership transfer)">
        <field name="groupId" id="1" type="int32" description="Group"/>
        <field name="sourceNodeId" id="2" type="int32" description="Leader"/>
        <field name="incarnation" id="3" type="int64" description="Of the leader"/>
        <field name="term" id="4" type="int64" description="Of the leader"/>
        <field name="diskId" id="5" type="int64" sinceVersion="2" description="Of the sender's data directory, drawn at random when it was made; 0 if it has none"/>
    </sbe:message>
    <sbe:message name="InstallSnapshot" id="65" description="One chunk of a snapshot, for a follower whose entries the leader no longer holds">
        <field name="groupId" id="1" type="int32" description="Group"/>
        <field name="sourceNodeId" id="2" type="int32" description="Leader"/>
        <field name="incarnation" id="3" type="int64" description="Of the leader"/>
        <field name="term" id="4" type="int64" description="Of the leader"/>
        <field name="requestId" id="5" type="int64" description="As in AppendEntries, from the same sequence"/>
        <field name="readId" id="6" type="int64" description="As in AppendEntries"/>
        <field name="snapshotIndex" id="7" type="int64" description="Last index that the snapshot covers"/>
        <field name="snapshotTerm" id="8" type="int64" description="Term of that entry"/>
        <field name="totalLength" id="9" type="int64" description="Bytes of the whole snapshot"/>
        <field name="chunkOffset" id="10" type="int64" description="Where this chunk begins in it"/>
        <field name="diskId" id="13" type="int64" sinceVersion="2" description="Of the sender's data directory, drawn at random when it was made; 0 if it has none"/>
        <data name="configuration" id="11" type="varDataEncoding" description="Members as of snapshotIndex: a GroupConfiguration, header included"/>
        <data name="chunk" id="12" type="varDataEncoding" description="The bytes; empty asks how far the follower is"/>
    </sbe:message>
    <sbe:message name="InstallSnapshotReply" id="66" description="Answers InstallSnapshot">
        <field name="groupId" id="1" type="int32" description="Group"/>
        <field name="sourceNodeId" id="2" type="int32" description="Follower"/>
        <field name="incarnation" id="3" type="int64" description="Of the follower"/>
        <field name="term" id="4" type="int64" description="Of the follower"/>
        <field name="requestId" id="5" type="int64" description="Of the chunk"/>
        <field name="readId" id="6" type="int64" description="Of the chunk"/>
        <field name="snapshotIndex" id="7" type="int64" description="Of the chunk"/>
        <field name="nextOffset" id="8" type="int64" description="Where the next chunk must begin"/>
        <field name="installed" id="9" type="BooleanType" description="The snapshot, or newer state, is durable here"/>
        <field name="diskId" id="10" type="int64" sinceVersion="2" description="Of the sender's data directory, drawn at random when it was made; 0 if it has none"/>
    </sbe:message>
    <sbe:message name="Introduction" id="69" sinceVersion="2" description="A node says which life of which disk it is, and is told what the receiver knows of it">
        <field name="groupId" id="1" type="int32" description="Group"/>
        <field name="sourceNodeId" id="2" type="int32" description="Sender"/>
        <field name="incarnation" id="3" type="int64" description="Of the sender"/>
        <field name="diskId" id="4" type="int64" description="Of the sender"/>
        <field name="verdict" id="5" type="LifeVerdict" description="ASKED, or what the sender knows of the receiver"/>
        <field name="subjectDiskId" id="6" type="int64" description="The disk that the verdict is about; 0 when ASKED"/>
        <field name="subjectIncarnation" id="7" type="int64" description="The life that the verdict is about; 0 when ASKED"/>
    </sbe:message>
    <sbe:message name="NodeHeartbeat" id="67" sinceVersion="2" description="The heartbeats of all groups that one node leads, to one peer; without groups it says that the node lives">
        <field name="sourceNodeId" id="1" type="int32" description="Leader of every group named"/>
        <field name="incarnation" id="2" type="int64" description="Of the sender"/>
        <field name="diskId" id="11" type="int64" description="Of the sender's data directory; 0 if it has none"/>
        <group name="groups" id="3" dimensionType="groupSizeEncoding" description="Only those whose heartbeat is due and that have nothing else to send">
            <field name="groupId" id="4" type="int32" description="Group"/>
            <field name="term" id="5" type="int64" description="Of the leader"/>
            <field name="index" id="6" type="int64" description="The lesser of the leader's commit index and what it knows to be durable at the peer"/>
            <field name="indexTerm" id="7" type="int64" description="Term of the leader's entry at index; the peer commits up to index only if its own entry has it too"/>
            <field name="requestId" id="8" type="int64" description="As in AppendEntries, from the same sequence; echoed"/>
            <field name="readId" id="9" type="int64" description="As in AppendEntries; echoed"/>
            <field name="state" id="10" type="BeatState" description="AWAKE, or HIBERNATING to ask the peer to rest at index"/>
        </group>
    </sbe:message>
    <sbe:message name="NodeHeartbeatReply" id="68" sinceVersion="2" description="Answers NodeHeartbeat; claims nothing about the sender's disk">
        <field name="sourceNodeId" id="1" type="int32" description="Follower of every group named"/>
        <field name="incarnation" id="2" type="int64" description="Of the sender"/>
        <field name="diskId" id="9" type="int64" description="Of the sender's data directory; 0 if it has none"/>
        <group name="groups" id="3" dimensionType="groupSizeEncoding" description="The groups of the heartbeat that are known here and of the sender's term">
            <field name="groupId" id="4" type="int32" description="Group"/>
            <field name="term" id="5" type="int64" description="Of the follower"/>
            <field name="requestId" id="6" type="int64" description="Of the heartbeat; 0 for WOKEN"/>
            <field name="readId" id="7" type="int64" description="Of the heartbeat; 0 for WOKEN"/>
            <field name="state" id="8" type="BeatState" description="Whether the follower rests"/>
        </group>
    </sbe:message>
    <sbe:message name="GroupConfiguration" id="70" description="Members of a group: payload of a CONFIGURATION entry; in force from the moment it is in the log">
        <group name="voters" id="1" dimensionType="groupSizeEncoding" description="Voters, or the new voters during a change">
            <field name="nodeId" id="2" type="int32" description="Node"/>
            <field name="diskId" id="7" type="int64" sinceVersion="2" description="The one disk that is this member; 0 until the leader has heard from it"/>
        </group>
        <group name="outgoing" id="3" dimensionType="groupSizeEncoding" description="The old voters during a change; else none">
            <field name="nodeId" id="4" type="int32" description="Node"/>
            <field name="diskId" id="8" type="int64" sinceVersion="2" description="The one disk that is this member; 0 until the leader has heard from it"/>
        </group>
        <group name="learners" id="5" dimensionType="groupSizeEncoding" description="Nodes that receive the log and do not vote">
            <field name="nodeId" id="6" type="int32" description="Node"/>
            <field name="diskId" id="9" type="int64" sinceVersion="2" description="The one disk that is this member; 0 until the leader has heard from it"/>
        </group>
    </sbe:message>

    <!-- hand-off of shards ....................................................................................... -->
    <sbe:message name="MigrationCommand" id="90" sinceVersion="3" description="A command that only the leader of group 0 proposes: a step of a migration, which changes nothing where it does not apply any more">
        <field name="action" id="1" type="MigrationAction" description="Which step"/>
        <field name="shard" id="2" type="int32" description="That moves"/>
        <field name="migrationId" id="3" type="int64" description="1, 2, 3 ... for each shard"/>
        <field name="source" id="4" type="int32" description="START: group that hands it over"/>
        <field name="destination" id="5" type="int32" description="START: group that takes it"/>
    </sbe:message>
    <sbe:message name="HandoffCommand" id="91" sinceVersion="3" description="A command that only the leader of a data group proposes: its part of a migration">
        <field name="action" id="1" type="HandoffAction" description="Which part"/>
        <field name="shard" id="2" type="int32" description="That moves"/>
        <field name="migrationId" id="3" type="int64" description="Of group 0"/>
        <field name="otherGroup" id="4" type="int32" description="Source for a destination, destination for a source"/>
        <field name="shardEpoch" id="5" type="int64" description="OWN and DROP: epoch of the shard after the commit"/>
        <field name="sealedIndex" id="6" type="int64" description="VERIFY: index at which the source was sealed"/>
        <field name="rows" id="7" type="int64" description="VERIFY: rows of the shard then"/>
        <field name="digestHigh" id="8" type="int64" description="VERIFY: upper half of the order-free digest of these rows"/>
        <field name="digestLow" id="9" type="int64" description="VERIFY: lower half"/>
    </sbe:message>
    <sbe:message name="ImportChunk" id="92" sinceVersion="3" description="A command that only the leader of a destination proposes: rows of a shard that comes in; sent to it by the leader of the source where it has no replica of that">
        <field name="shard" id="1" type="int32" description="That moves"/>
        <field name="migrationId" id="2" type="int64" description="Of group 0"/>
        <field name="from" id="3" type="int64" description="Index at the source up to which the destination must hold all"/>
        <field name="to" id="4" type="int64" description="Index at the source up to which it does after the round's end"/>
        <field name="attempt" id="5" type="int64" description="Rises with each try of a round"/>
        <field name="number" id="6" type="int32" description="Of the chunk in the attempt: 0, 1, 2 ..."/>
        <field name="rowCount" id="7" type="int32" description="Rows and deletions in it; 0 is allowed and ends nothing"/>
        <field name="crc" id="8" type="uint32" description="CRC32C of the rows' bytes"/>
        <field name="isEnd" id="9" type="BooleanType" description="The explicit end mark of the round"/>
        <data name="rowBytes" id="10" type="varDataEncoding" description="Rows, deletions and clients' windows, see docs/shards.md"/>
    </sbe:message>
    <sbe:message name="HandoffView" id="200" sinceVersion="3" description="Node to node: the leader of a group tells a node without a replica of it how far a shard's hand-off is there">
        <field name="sourceNodeId" id="1" type="int32" description="Sender, which leads the group"/>
        <field name="groupId" id="2" type="int32" description="Source or destination of the hand-off"/>
        <field name="shard" id="3" type="int32" description="That moves"/>
        <field name="migrationId" id="4" type="int64" description="Of group 0"/>
        <field name="term" id="5" type="int64" description="Of the group: of two leaders the one with the higher term is one still"/>
        <field name="appliedIndex" id="6" type="int64" description="Of the group at the sender; an older view than the one that is known is dropped"/>
        <field name="catalogRevision" id="7" type="int64" description="Of the collections that the group knows"/>
        <data name="view" id="8" type="varDataEncoding" description="Holding, digest, rounds and cursor of the shard, as ShardViews draws them"/>
    </sbe:message>
    <sbe:message name="ShardLoads" id="201" sinceVersion="3" description="Node to node: what shards work on the sender, told to the leader of group 0 as far as it changed; what is lost is told again within half a minute">
        <field name="sourceNodeId" id="1" type="int32" description="Sender"/>
        <group name="shards" id="2" dimensionType="groupSizeEncoding" description="At most 64">
            <field name="shard" id="3" type="int32" description="Shard"/>
            <field name="groupId" id="4" type="int32" description="Group that it was counted in"/>
            <field name="reads" id="5" type="float" description="Reads a second over ten seconds"/>
            <field name="writes" id="6" type="float" description="Writes a second over ten seconds"/>
            <field name="bytes" id="7" type="float" description="Bytes written a second over ten seconds"/>
            <field name="cpuNs" id="8" type="float" description="Nanoseconds of CPU time a second over ten seconds"/>
            <field name="longReads" id="9" type="float" description="Reads a second over five minutes"/>
            <field name="longWrites" id="10" type="float" description="Writes a second over five minutes"/>
            <field name="longBytes" id="11" type="float" description="Bytes written a second over five minutes"/>
            <field name="longCpuNs" id="12" type="float" description="Nanoseconds of CPU time a second over five minutes"/>
            <field name="rows" id="13" type="int64" description="Live points when the sender last counted them"/>
            <field name="deletedRows" id="14" type="int64" description="Rows of deleted or replaced points that still take room, counted with them"/>
            <field name="heldBytes" id="15" type="int64" description="Bytes of vectors and payloads when replicas were last compared"/>
        </group>
    </sbe:message>
    <sbe:message name="NodeAddresses" id="202" sinceVersion="3" description="Node to node, on the bulk stream: where nodes are; without any it is the question of one that cannot answer whoever leads group 0">
        <field name="sourceNodeId" id="1" type="int32" description="Sender"/>
        <group name="nodes" id="2" dimensionType="groupSizeEncoding" description="All that the sender knows; none in a question">
            <field name="nodeId" id="3" type="int32" description="Node"/>
            <data name="endpoint" id="4" type="varStringEncoding" description="host:port where it listens"/>
        </group>
    </sbe:message>
    <sbe:message name="MoveShard" id="93" sinceVersion="3" description="Admin: the leader of group 0 begins to hand a shard over, or gives a migration up">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="shard" id="3" type="int32" description="That is to move"/>
        <field name="destination" id="4" type="int32" description="Group that takes it; -1 gives the shard's migration up"/>
    </sbe:message>
    <sbe:message name="RebalanceCommand" id="165" sinceVersion="3" description="A command that only the leader of group 0 proposes: a plan is carried out, paused or ended; changes nothing where it does not apply any more">
        <field name="action" id="1" type="RebalanceAction" description="What"/>
        <field name="runId" id="2" type="int64" description="RUN: one more than the last; END: the one that runs"/>
        <group name="moves" id="3" dimensionType="groupSizeEncoding" description="RUN: the plan, in the order in which shards move">
            <field name="shard" id="4" type="int32" description="That moves"/>
            <field name="source" id="5" type="int32" description="Group that owns it"/>
            <field name="destination" id="6" type="int32" description="Group that is to own it"/>
            <field name="reason" id="7" type="int32" description="1 zone, 2 count, 3 load"/>
            <field name="bytes" id="8" type="int64" description="Of the shard; 0 if nobody has counted yet"/>
            <field name="migrationId" id="9" type="int64" description="That the move will have in group 0"/>
        </group>
    </sbe:message>
    <sbe:message name="RebalanceRequest" id="166" sinceVersion="3" description="Admin: asks the leader of group 0 about rebalancing, or for it">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="wish" id="3" type="RebalanceWish" description="What is wanted"/>
    </sbe:message>
    <sbe:message name="RebalanceReply" id="167" sinceVersion="3" description="A plan, or how it is doing, as the leader of group 0 sees it">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Of the request"/>
        <field name="runId" id="3" type="int64" description="Of the plan that runs or ran last; 0 before the first"/>
        <field name="running" id="4" type="int32" description="1 if a plan runs, else 0"/>
        <field name="paused" id="5" type="int32" description="1 if it is paused, else 0"/>
        <field name="automatic" id="6" type="int32" description="1 if the leader begins plans by itself, else 0"/>
        <field name="underReplicated" id="7" type="int32" description="Groups that lack a replica now: no shard begins to move while there is one"/>
        <field name="atATime" id="8" type="int32" description="Shards that may be moving at a time"/>
        <field name="etaMs" id="9" type="int64" description="Milliseconds until the plan is done, at the pace so far; -1 if nobody can say"/>
        <group name="moves" id="10" dimensionType="groupSizeEncoding" description="The plan, in the order in which shards move">
            <field name="shard" id="11" type="int32" description="That moves"/>
            <field name="source" id="12" type="int32" description="Group that owned it when the plan was made"/>
            <field name="destination" id="13" type="int32" description="Group that is to own it"/>
            <field name="reason" id="14" type="int32" description="1 zone, 2 count, 3 load"/>
            <field name="state" id="15" type="int32" description="0 waits, 1 moves, 2 done, 3 given up"/>
            <field name="bytes" id="16" type="int64" description="Of the shard; 0 if nobody has counted yet"/>
            <field name="bytesDone" id="17" type="int64" description="Of those that the destination holds"/>
        </group>
        <data name="text" id="18" type="varStringEncoding" description="PLAN and RUN: the plan for people, with deviations before and after and the bound"/>
    </sbe:message>
    <sbe:message name="DigestMark" id="168" sinceVersion="3" description="A command that only the leader of a data group proposes: every replica digests its shards as they are at this entry">
        <field name="checkId" id="1" type="int64" description="For people; nothing depends on it"/>
    </sbe:message>
    <sbe:message name="DigestResult" id="169" sinceVersion="3" description="A command that only the leader of a data group proposes: its own digests at a DigestMark, which every replica compares with its own">
        <field name="markIndex" id="1" type="int64" description="Index of that entry"/>
        <group name="shards" id="2" dimensionType="groupSizeEncoding" description="Shards that the group owned there, some of them in each entry">
            <field name="shard" id="3" type="int32" description="Shard"/>
            <field name="rows" id="4" type="int64" description="Its points"/>
            <field name="digestHigh" id="5" type="int64" description="Upper half of their order-free digest"/>
            <field name="digestLow" id="6" type="int64" description="Lower half"/>
        </group>
    </sbe:message>

    <!-- more requests and their replies ........................................................................... -->
    <sbe:message name="Count" id="130" sinceVersion="3" description="Read: how many live points a collection has">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="For AT_LEAST_POSITION"/>
        <field name="collectionId" id="4" type="int32" description="Collection"/>
        <field name="groupId" id="5" type="int32" description="Group that is asked; the null value = the only one that holds points"/>
        <field name="consistency" id="6" type="Consistency" description="How new the answer must be"/>
    </sbe:message>
    <sbe:message name="CountReply" id="131" sinceVersion="3" description="How many live points a collection has">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Of the request"/>
        <field name="groupId" id="3" type="int32" description="Group that answered"/>
        <field name="index" id="4" type="int64" description="Position that the answer saw"/>
        <field name="points" id="5" type="int64" description="Live points in this group"/>
        <field name="shardCount" id="6" type="int32" description="Number of shards that the answer covers"/>
        <field name="shardsHash" id="7" type="int64" description="Order-free hash of them: with shardCount it shows that groups answered for all shards, and each for once"/>
    </sbe:message>
    <sbe:message name="Scroll" id="132" sinceVersion="3" description="Read: a page of points by ascending unsigned id, all pages of one moment; answered by GetReply">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="For AT_LEAST_POSITION: of every page but the first, the index of the first page's answer"/>
        <field name="moment" id="4" type="int64" description="-1 for the first page; then what the page before said"/>
        <field name="collectionId" id="5" type="int32" description="Collection"/>
        <field name="groupId" id="6" type="int32" description="Group that is asked; the null value = the only one that holds points"/>
        <field name="pageSize" id="7" type="int32" description="Most points of the page; the node may give fewer"/>
        <field name="after" id="8" type="pointId" description="The page begins with the first id above this one; meaningless when fromStart"/>
        <field name="fromStart" id="9" type="BooleanType" description="The page begins with the lowest id"/>
        <field name="consistency" id="10" type="Consistency" description="How new the answer must be"/>
        <field name="withVectors" id="11" type="BooleanType" description="Return vectors and payloads too"/>
    </sbe:message>
    <sbe:message name="SearchBatch" id="134" sinceVersion="3" description="Read: the k nearest points to each of several queries, all of one position">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="For AT_LEAST_POSITION"/>
        <field name="collectionId" id="4" type="int32" description="Collection"/>
        <field name="groupId" id="5" type="int32" description="Group that is asked; the null value = the only one that holds points"/>
        <field name="k" id="6" type="int32" description="1 to the node's limit"/>
        <field name="dimension" id="7" type="int32" description="Components of each query"/>
        <field name="consistency" id="8" type="Consistency" description="How new the answer must be"/>
        <field name="exact" id="10" type="BooleanType" description="Compare every point instead of asking the graph"/>
        <field name="ef" id="11" type="int32" description="Candidates that each search keeps in the graph; 0 = the node's choice"/>
        <field name="filter" id="12" type="IdFilter" description="What filterIds mean, for every query"/>
        <field name="scoreLimit" id="13" type="float" description="Worst score to return: least inner product or cosine, largest distance; NaN for none"/>
        <data name="vectors" id="9" type="varDataEncoding" description="queries x dimension float32, one after the other"/>
        <data name="filterIds" id="14" type="varDataEncoding" description="16 bytes an id: upper 64 bits, then lower"/>
    </sbe:message>
    <sbe:message name="SearchBatchReply" id="135" sinceVersion="3" description="The nearest points to each query">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Of the request"/>
        <field name="groupId" id="3" type="int32" description="Group that answered"/>
        <field name="index" id="4" type="int64" description="Position that the answer saw"/>
        <field name="shardCount" id="14" type="int32" description="Number of shards that the answer covers"/>
        <field name="shardsHash" id="15" type="int64" description="Order-free hash of them: with shardCount it shows that groups answered for all shards, and each for once"/>
        <group name="queries" id="5" dimensionType="groupSizeEncoding" description="One for each query, in order">
            <field name="hitCount" id="6" type="int32" description="How many of the hits are this query's"/>
            <field name="scanned" id="7" type="int64" description="Points compared"/>
            <field name="exact" id="12" type="int32" description="1 if these are certain to be the nearest, else 0"/>
            <field name="ef" id="13" type="int32" description="Candidates that the search kept in the graph, 0 if it did not use one"/>
        </group>
        <group name="hits" id="8" dimensionType="groupSizeEncoding" description="Those of the first query, nearest first, then those of the second ...">
            <field name="id" id="9" type="pointId" description="Point"/>
            <field name="score" id="10" type="float" description="Inner product, cosine or distance, by the metric"/>
            <field name="version" id="11" type="int64" description="Log index of the write that stored it"/>
        </group>
    </sbe:message>
    <sbe:message name="RenameCollection" id="136" sinceVersion="3" description="Write: gives a collection another name; its id and points stay">
        <field name="sessionId" id="1" type="int64" description="Session at the node that proposed it"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="With sequence: exactly-once identity"/>
        <field name="sequence" id="4" type="int64" description="1, 2, 3 ... for each client"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="Every sequence up to this one was answered to the client"/>
        <field name="collectionId" id="6" type="int32" description="Collection"/>
        <field name="knownIndex" id="7" type="int64" description="Highest log index that the client had heard of when it sent this write for the first time; kept when it is sent again"/>
        <data name="name" id="8" type="varStringEncoding" description="1 to 128 characters of a-z, 0-9, _ and -"/>
    </sbe:message>
    <sbe:message name="ReadChanges" id="137" sinceVersion="3" description="Read: what was written from a position of a group on, out of its log">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="groupId" id="3" type="int32" description="Group whose log is read; the null value = the only one that holds points"/>
        <field name="fromIndex" id="4" type="int64" description="First index wanted, at least 1"/>
        <field name="maxBytes" id="5" type="int32" description="Most bytes of changes; the node gives at least one change and at most 64 KiB above it"/>
    </sbe:message>
    <sbe:message name="ChangesReply" id="138" sinceVersion="3" description="What was written, in the order of the log; entries that changed nothing are left out">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Of the request"/>
        <field name="groupId" id="3" type="int32" description="Group whose log was read"/>
        <field name="index" id="4" type="int64" description="Last applied entry here"/>
        <field name="nextIndex" id="5" type="int64" description="What to ask for next; index + 1 when all was read"/>
        <group name="changes" id="6" dimensionType="groupSizeEncoding" description="One for each entry">
            <field name="index" id="7" type="int64" description="Of the entry: the version of the points that it stored"/>
            <field name="length" id="8" type="int32" description="Bytes of its frame"/>
        </group>
        <data name="frames" id="9" type="varDataEncoding" description="The write requests as they were sent, header included, one after the other: Upsert, Delete, CreateCollection, DropCollection, RenameCollection; and the HandoffCommand by which a shard came (OWN) or left (DROP)"/>
    </sbe:message>

    <!-- replicas of groups ....................................................................................... -->
    <sbe:message name="PlacementCommand" id="155" sinceVersion="3" description="A command of group 0, proposed by its leader or sent to it by the leader of a data group; it changes nothing where it does not apply any more">
        <field name="action" id="1" type="PlacementAction" description="What is said"/>
        <field name="isPinned" id="2" type="BooleanType" description="WANT: whether a person chose the nodes; DRAIN: whether it began because the node was not heard; CANCEL_DRAIN: whether only such a one ends"/>
        <field name="groupId" id="3" type="int32" description="Data group; 0 for DRAIN and CANCEL_DRAIN"/>
        <field name="nodeId" id="4" type="int32" description="DRAIN and CANCEL_DRAIN: the node; CREATE_GROUP: the node it is made for; else -1"/>
        <field name="toNodeId" id="5" type="int32" description="DRAIN: node that takes the replicas, or -1"/>
        <field name="configurationIndex" id="6" type="int64" description="Version of the group's members. WANT: the one that was looked at; REPORT: the one that is reported"/>
        <group name="nodes" id="7" dimensionType="groupSizeEncoding" description="WANT and CREATE_GROUP: nodes that should vote; REPORT: members">
            <field name="nodeId" id="8" type="int32" description="Node"/>
            <field name="role" id="9" type="ReplicaRole" description="REPORT: VOTER or LEARNER; else WANTED. A WANT that a plan proposes also names as VOTER where the group should stand when the plan was made, and is void if that has changed"/>
        </group>
    </sbe:message>
    <sbe:message name="ChangePlacement" id="156" sinceVersion="3" description="Admin: the leader of group 0 takes up a wish; answered by WriteReply before anything has moved">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="wish" id="3" type="PlacementWish" description="What is wanted"/>
        <field name="groupId" id="4" type="int32" description="MOVE_REPLICA: the group; else 0"/>
        <field name="fromNodeId" id="5" type="int32" description="Node that is left"/>
        <field name="toNodeId" id="6" type="int32" description="Node that takes, or -1"/>
    </sbe:message>
    <sbe:message name="PlacementQuery" id="157" sinceVersion="3" description="Admin: where the replicas stand, and where they should">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
    </sbe:message>
    <sbe:message name="PlacementReply" id="158" sinceVersion="3" description="Where the replicas stand, as group 0 is applied on its leader">
        <field name="sessionId" id="1" type="int64" description="Session"/>
        <field name="correlationId" id="2" type="int64" description="Of the request"/>
        <group name="nodes" id="3" dimensionType="groupSizeEncoding" description="The nodes of the cluster, and those that were removed and have yet to leave group 0">
            <field name="nodeId" id="4" type="int32" description="Node"/>
            <field name="isDraining" id="5" type="BooleanType" description="Whether its replicas are to go elsewhere, or it leaves"/>
        </group>
        <group name="groups" id="6" dimensionType="groupSizeEncoding" description="The data groups">
            <field name="groupId" id="7" type="int32" description="Group"/>
            <field name="home" id="8" type="int32" description="Node that it was made for"/>
            <field name="phase" id="9" type="uint8" description="0 forming, 1 serving, 2 retiring, 3 parked, 4 lost"/>
            <field name="isPinned" id="10" type="BooleanType" description="Whether a person chose its nodes"/>
            <field name="shards" id="11" type="int32" description="Shards that it owns"/>
            <field name="configurationIndex" id="12" type="int64" description="Version of its members; -1 if no leader has named them yet"/>
        </group>
        <group name="replicas" id="13" dimensionType="groupSizeEncoding" description="Each node of each group, of group 0 too">
            <field name="groupId" id="14" type="int32" description="Group"/>
            <field name="nodeId" id="15" type="int32" description="Node"/>
            <field name="role" id="16" type="ReplicaRole" description="What it is"/>
        </group>
    </sbe:message>

    <!-- nodes that show each other that they know the cluster's secret ............................................. -->
    <sbe:message name="PeerHello" id="175" sinceVersion="3" description="Node to node, on the stream that is to be believed: asks to be challenged; sent again and again">
        <field name="sourceNodeId" id="1" type="int32" description="Sender"/>
        <field name="destinationNodeId" id="2" type="int32" description="Receiver"/>
        <field name="streamId" id="3" type="int32" description="Stream that this message is on"/>
    </sbe:message>
    <sbe:message name="PeerChallenge" id="176" sinceVersion="3" description="Node to node, on the Raft stream: answers PeerHello with a number that was never used before">
        <field name="sourceNodeId" id="1" type="int32" description="Sender, which wants a proof"/>
        <field name="destinationNodeId" id="2" type="int32" description="Receiver, which is to give it"/>
        <field name="streamId" id="3" type="int32" description="Stream that the hello was on"/>
        <field name="aeronSessionId" id="4" type="int32" description="Aeron session that the hello was on"/>
        <field name="nonceHigh" id="5" type="int64" description="128 random bits: upper half"/>
        <field name="nonceLow" id="6" type="int64" description="Lower half"/>
    </sbe:message>
    <sbe:message name="PeerProof" id="177" sinceVersion="3" description="Node to node, on the stream that is to be believed: answers PeerChallenge">
        <field name="sourceNodeId" id="1" type="int32" description="Sender, which gives the proof"/>
        <field name="destinationNodeId" id="2" type="int32" description="Receiver, which wanted it"/>
        <field name="streamId" id="3" type="int32" description="Of the challenge, and of this message"/>
        <field name="aeronSessionId" id="4" type="int32" description="Of the challenge, and of this message"/>
        <field name="nonceHigh" id="5" type="int64" description="Of the challenge"/>
        <field name="nonceLow" id="6" type="int64" description="Of the challenge"/>
        <data name="mac" id="7" type="varDataEncoding" description="HMAC-SHA-256 under the cluster's secret, see docs/security.md"/>
    </sbe:message>
</sbe:messageSchema>
