<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Grape's wire protocol and journal record layouts. See codecs/src/main/sbe/wire-protocol.md.

  Add fields only at the end of a block, with sinceVersion, and never reuse an id. Older decoders skip new fields
  using the block length in the frame. Integers are little-endian, and "null" is the SBE null value of the type.

  Requests and log commands are never extended, because nodes refuse them if they have unknown fields. Add a message
  instead, and require a new feature version for it.

  A log command is proposed by a group's leader and is never accepted from a client. Metadata log commands belong to
  the metadata group (group 0), data log commands to the data groups. Admin requests go to the metadata leader.

  Template ids:
    1-19   sessions    71-89    cluster and catalog     165-169  rebalancing and consistency checks
    20-39  requests    90-99    shard migration         175-177  peer authentication
    40-59  replies     130-154  requests and replies    200-219  peer reports
    60-70  Raft        155-164  replica placement
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.grape.codecs.sbe"
                   id="7"
                   version="8"
                   semanticVersion="0.1"
                   description="Grape wire protocol and journal records"
                   byteOrder="littleEndian">
    <types>
        <composite name="messageHeader" description="Header of every message">
            <type name="blockLength" primitiveType="uint16" description="Length of the fixed block, in bytes"/>
            <type name="templateId" primitiveType="uint16" description="Message type"/>
            <type name="schemaId" primitiveType="uint16" description="7 for this schema"/>
            <type name="version" primitiveType="uint16" description="Schema version of the sender"/>
        </composite>
        <composite name="groupSizeEncoding" description="Header of every repeating group">
            <type name="blockLength" primitiveType="uint16" description="Length of one element's fixed block, in bytes"/>
            <type name="numInGroup" primitiveType="uint16" description="Number of elements"/>
        </composite>
        <composite name="varDataEncoding" description="Opaque bytes">
            <type name="length" primitiveType="uint32" maxValue="1073741824" description="Length in bytes"/>
            <type name="varData" primitiveType="uint8" length="0" description="Content"/>
        </composite>
        <composite name="varStringEncoding" description="UTF-8 text">
            <type name="length" primitiveType="uint32" maxValue="1073741824" description="Length in bytes"/>
            <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8" description="Content"/>
        </composite>

        <enum name="MigrationAction" encodingType="uint8" description="Migration step recorded by the metadata group">
            <validValue name="START" description="Start migrating the shard">0</validValue>
            <validValue name="READY" description="The destination has verified its copy of the sealed shard">1</validValue>
            <validValue name="COMMIT" description="Transfer ownership to the destination; irreversible">2</validValue>
            <validValue name="ABORT" description="Leave ownership with the source; irreversible">3</validValue>
            <validValue name="FINISH" description="Both groups have completed their steps">4</validValue>
        </enum>
        <enum name="GroupMigrationAction" encodingType="uint8" description="Migration step applied by the source or destination group">
            <validValue name="IMPORT_BEGIN" description="Destination: start a copy that is invisible to reads">0</validValue>
            <validValue name="EXPORT_BEGIN" description="Source: start tracking changes to the shard">1</validValue>
            <validValue name="SEAL" description="Source: stop accepting writes to the shard">2</validValue>
            <validValue name="VERIFY" description="Destination: compare the copy with the digest of the sealed shard">3</validValue>
            <validValue name="OWN" description="Destination, after COMMIT: take ownership and serve reads, but not yet writes">4</validValue>
            <validValue name="DROP" description="Source, after COMMIT: release ownership">5</validValue>
            <validValue name="PURGE" description="Either group: forget a shard whose rows have been deleted">6</validValue>
            <validValue name="CLEAN" description="Either group, after ABORT: discard the migration state">7</validValue>
            <validValue name="OPEN" description="Destination, after DROP: start accepting writes">8</validValue>
        </enum>
        <enum name="PlacementAction" encodingType="uint8" description="Placement change recorded by the metadata group">
            <validValue name="ASSIGN" description="Set the nodes that should host the group">0</validValue>
            <validValue name="REPORT" description="Record the membership reported by the group's leader">1</validValue>
            <validValue name="DRAIN" description="Mark the node as draining">2</validValue>
            <validValue name="CANCEL_DRAIN" description="Allow the node to host replicas again">3</validValue>
            <validValue name="CREATE_GROUP" description="Create a data group for a node">4</validValue>
            <validValue name="RETIRE_GROUP" description="Start moving the group's shards to other groups">5</validValue>
            <validValue name="RESUME_GROUP" description="Cancel the group's retirement">6</validValue>
            <validValue name="PARK_GROUP" description="Remove a group that owns no shards from the shard table">7</validValue>
            <validValue name="ABANDON_GROUP" description="Abandon a group that owns no shards and has lost its quorum">8</validValue>
            <validValue name="ADOPT_GROUP" description="Make the node the home of a group whose home node has another group">9</validValue>
            <validValue name="ASSIGN_NON_VOTERS" description="Set the nodes that should hold a copy of the group without a vote">10</validValue>
            <validValue name="USE_AUTOMATIC_LAYOUT" description="Add groups once the nodes outnumber the replicas">11</validValue>
            <validValue name="USE_FULL_COPIES" description="Keep one data group, and copy it to every node">12</validValue>
            <validValue name="USE_PARTITIONS" description="Give every node a data group">13</validValue>
            <validValue name="USE_FIXED_GROUPS" description="Keep the data groups of the bootstrap; from feature version 6">14</validValue>
        </enum>
        <enum name="PlacementOperation" encodingType="uint8" description="Placement change requested by an operator">
            <validValue name="MOVE_REPLICA" description="Move one replica between nodes; a node id of -1 only adds or only removes a replica">0</validValue>
            <validValue name="DRAIN_NODE" description="Move all replicas off a node">1</validValue>
            <validValue name="CANCEL_DRAIN" description="Allow the node to host replicas again">2</validValue>
            <validValue name="REPLACE_NODE" description="Move all replicas of a node, which may be down, to one other node">3</validValue>
            <validValue name="PARTITION" description="Give every node a data group">4</validValue>
            <validValue name="UNPARTITION" description="Merge the data groups, and copy the result to every node">5</validValue>
        </enum>
        <enum name="ReplicaRole" encodingType="uint8" description="Role of a node in a group">
            <validValue name="VOTER" description="Voting member">0</validValue>
            <validValue name="LEARNER" description="Member that receives the log but does not vote">1</validValue>
            <validValue name="WANTED" description="Planned replica that is not yet a member">2</validValue>
            <validValue name="LEAVING" description="Voter scheduled for removal">3</validValue>
            <validValue name="NON_VOTER" description="Permanent learner that has caught up and serves reads">4</validValue>
        </enum>
        <enum name="RebalanceAction" encodingType="uint8" description="Rebalancing step recorded by the metadata group">
            <validValue name="PAUSE" description="Stop starting planned migrations">0</validValue>
            <validValue name="RESUME" description="Resume the plan">1</validValue>
            <validValue name="RUN" description="Start a plan">2</validValue>
            <validValue name="END" description="End the plan; no executable moves remain">3</validValue>
        </enum>
        <enum name="PinAction" encodingType="uint8" description="Step in the life of a backup's pin">
            <validValue name="HOLD" description="Pin the group's state, and delay its writes for up to two seconds">0</validValue>
            <validValue name="END_HOLD" description="End the hold, and report whether the group has changed since it began">1</validValue>
            <validValue name="RENEW" description="Keep the pin for another minute">2</validValue>
            <validValue name="UNPIN" description="End the hold and discard the pin">3</validValue>
        </enum>
        <enum name="RebalanceOperation" encodingType="uint8" description="Rebalancing operation requested by an operator">
            <validValue name="STATUS" description="Report the progress of the current plan">0</validValue>
            <validValue name="PLAN" description="Compute a plan without running it">1</validValue>
            <validValue name="RUN" description="Compute a plan and run it">2</validValue>
            <validValue name="PAUSE" description="Finish running migrations and start no new ones">3</validValue>
            <validValue name="RESUME" description="Resume a paused plan">4</validValue>
        </enum>
        <enum name="BooleanType" encodingType="uint8" description="Boolean value">
            <validValue name="FALSE" description="False">0</validValue>
            <validValue name="TRUE" description="True">1</validValue>
        </enum>
        <enum name="Consistency" encodingType="uint8" description="Consistency level of a read">
            <validValue name="LINEARIZABLE" description="Sees every write acknowledged before the read started; served by the leader or by a follower">0</validValue>
            <validValue name="AT_LEAST_POSITION" description="The replica waits until it has applied minPosition">1</validValue>
            <validValue name="LOCAL" description="Sees whatever the replica has applied">2</validValue>
        </enum>
        <enum name="SessionStatus" encodingType="uint8" description="State change of a session">
            <validValue name="OPEN" description="The session is open">0</validValue>
            <validValue name="REJECTED" description="The connection was rejected; see code and text">1</validValue>
            <validValue name="CLOSED" description="Closed by either side, or timed out">2</validValue>
            <validValue name="LEADER_CHANGED" description="The session is still open and leaderNodeId has changed">3</validValue>
        </enum>
        <enum name="HeartbeatState" encodingType="uint8" description="Hibernation state carried by a group's heartbeat or its reply">
            <validValue name="AWAKE" description="Raft timers are running">0</validValue>
            <validValue name="HIBERNATING" description="Leader: requests hibernation. Follower: hibernates while the leader's node is reachable">1</validValue>
            <validValue name="WOKEN" description="Follower, unsolicited: has left hibernation and requests a heartbeat">2</validValue>
            <validValue name="BEHIND" description="Follower: awake but lagging; see AppendReply.isBehind">3</validValue>
        </enum>
        <enum name="EntryType" encodingType="uint8" description="Type of a Raft log entry">
            <validValue name="NO_OP" description="First entry of a leader's term">0</validValue>
            <validValue name="COMMAND" description="A command encoded as a message of this schema, including its header">1</validValue>
            <validValue name="CONFIGURATION" description="Group membership">2</validValue>
        </enum>
        <enum name="IdentityVerdict" encodingType="uint8" description="Result of checking a node's storage id and incarnation">
            <validValue name="REQUEST" description="No verdict: the sender requests a check of its own identity">0</validValue>
            <validValue name="KNOWN" description="The receiver's storage id is durably recorded, and no other is known for its node id">1</validValue>
            <validValue name="STORAGE_MISMATCH" description="Another storage id is recorded: the receiver's data directory was wiped or replaced. Remove the node and add it again">2</validValue>
            <validValue name="STALE_INCARNATION" description="A later incarnation is recorded: the receiver is running on an old copy of its data">3</validValue>
            <validValue name="LOST_ACKNOWLEDGED" description="The receiver has lost entries that an earlier incarnation acknowledged">4</validValue>
            <validValue name="NOT_A_MEMBER" description="The receiver is not a member and must be added by a membership change">5</validValue>
        </enum>
        <enum name="AppendOutcome" encodingType="uint8" description="Result of AppendEntries on a follower">
            <validValue name="ACCEPTED" description="The log is durable up to matchIndex">0</validValue>
            <validValue name="CONFLICT" description="The previous entry is missing or has a different term; see hintTerm and hintIndex">1</validValue>
            <validValue name="STALE_TERM" description="The leader's term is out of date">2</validValue>
        </enum>
        <enum name="JournalRecordType" encodingType="uint8" description="Type of a journal record">
            <validValue name="FILLER" description="Padding">0</validValue>
            <validValue name="ENTRY" description="Raft log entry">1</validValue>
            <validValue name="HARD_STATE" description="Term, vote and commit index of a group">2</validValue>
            <validValue name="TRUNCATION" description="Removes the group's entries from index onwards">3</validValue>
            <validValue name="SNAPSHOT_MARK" description="The group's log starts after (index, term)">4</validValue>
            <validValue name="BATCH_HEADER" description="First record of a batch frame">5</validValue>
            <validValue name="BATCH_TRAILER" description="Last record of a batch frame">6</validValue>
            <validValue name="GROUP_STATE" description="Full state of a group at the start of a segment, so that older segments can be recycled">7</validValue>
            <validValue name="INCARNATION" description="Storage id and incarnation of the local node or a peer">8</validValue>
        </enum>
        <enum name="ErrorReason" encodingType="uint16" description="Tells apart the errors that share a code">
            <validValue name="UNSPECIFIED" description="The code needs no reason, or the reason is not known">0</validValue>
            <validValue name="NAME_IS_COLLECTION" description="COLLECTION_EXISTS: a collection has the name">1</validValue>
            <validValue name="NAME_IS_ALIAS" description="COLLECTION_EXISTS: an alias has the name">2</validValue>
            <validValue name="QUERY_INPUT" description="UNKNOWN_POINT: a query names the point as an input">3</validValue>
            <validValue name="NO_FALLBACK" description="UNKNOWN_SHARD_KEY: the fallback key does not exist either">4</validValue>
            <validValue name="DAMAGED_POINT" description="DATA_CORRUPT: the only replica of a point is damaged">5</validValue>
            <validValue name="UNFINISHED_RECOVERY" description="DATA_CORRUPT: a recovery into the data directory was interrupted">6</validValue>
            <validValue name="OVERLOAD" description="BACK_PRESSURE: the node has too many requests in flight">100</validValue>
            <validValue name="MIGRATION" description="BACK_PRESSURE: writes are throttled for a shard migration">101</validValue>
            <validValue name="DISK_SPACE" description="BACK_PRESSURE: disk space is too low for the writes in flight">102</validValue>
            <validValue name="INDEXING" description="BACK_PRESSURE: writes are throttled by the indexing backlog">103</validValue>
            <validValue name="NEW_LEADER" description="BACK_PRESSURE: a new leader is taking over the group">104</validValue>
            <validValue name="BACKUP" description="BACK_PRESSURE: a backup is pinning the group's state">105</validValue>
            <validValue name="CATALOG_CHANGE" description="BACK_PRESSURE: a change to the collection is still reaching this group">106</validValue>
            <validValue name="CLUSTER_CHANGE" description="BACK_PRESSURE: a change to the cluster is still in progress">107</validValue>
            <validValue name="REPLICA_BUSY" description="BACK_PRESSURE: the replica is updating its state">108</validValue>
            <validValue name="RATE_LIMIT" description="BACK_PRESSURE: the rest of the update waits for the write rate limit">109</validValue>
            <validValue name="SLOW_CLIENT" description="BACK_PRESSURE: the client receives its replies too slowly">110</validValue>
            <validValue name="CANCELLED" description="BACK_PRESSURE: the client cancelled the read">111</validValue>
        </enum>
        <enum name="ErrorCode" encodingType="uint16" description="Reason for a failure; see docs/reference/errors.md">
            <validValue name="OK" description="No error">0</validValue>
            <validValue name="NOT_LEADER" description="The node is not the group's leader">1</validValue>
            <validValue name="NOT_OWNER" description="Another group owns the shard in a newer shard table">2</validValue>
            <validValue name="MIGRATING" description="The shard is sealed for migration">3</validValue>
            <validValue name="BACK_PRESSURE" description="The node cannot take the request yet; the message names the cause">4</validValue>
            <validValue name="NODE_STOPPING" description="The node is shutting down">5</validValue>
            <validValue name="POSITION_NOT_REACHED" description="The replica did not apply the requested position in time">6</validValue>
            <validValue name="LEADERSHIP_LOST" description="Leadership was lost before the commit; the outcome is unknown">7</validValue>
            <validValue name="QUARANTINED" description="The replica has found corruption and no longer serves requests">8</validValue>
            <validValue name="SESSION_UNKNOWN" description="The session is not open on this node">20</validValue>
            <validValue name="SESSION_LIMIT" description="The node has reached its session limit">21</validValue>
            <validValue name="AUTHENTICATION_FAILED" description="The credentials are missing or invalid">22</validValue>
            <validValue name="SEQUENCE_OUT_OF_WINDOW" description="The sequence number is outside the deduplication window">23</validValue>
            <validValue name="SESSION_EXPIRED" description="The client's deduplication state has expired; the outcome is unknown">24</validValue>
            <validValue name="FORBIDDEN" description="The API key's role does not permit the operation">25</validValue>
            <validValue name="UNSUPPORTED_VERSION" description="The schema or feature version is not supported">40</validValue>
            <validValue name="MALFORMED_MESSAGE" description="The message is truncated or inconsistent">41</validValue>
            <validValue name="MESSAGE_TOO_LARGE" description="The message exceeds the node's size limit">42</validValue>
            <validValue name="MALFORMED_REQUEST" description="The request body or a value in it does not parse">50</validValue>
            <validValue name="VALIDATION_FAILED" description="A value is outside its permitted range">51</validValue>
            <validValue name="BAD_REQUEST" description="Values contradict each other or the schema, or a feature is unsupported">52</validValue>
            <validValue name="UNKNOWN_VECTOR" description="The collection has no vector with this name">53</validValue>
            <validValue name="STALE_CATALOG" description="The name or alias no longer refers to the collection that the client looked up">54</validValue>
            <validValue name="WRITE_TOO_EXPENSIVE" description="Applying the write would take too much time or heap">55</validValue>
            <validValue name="FILTER_TOO_WIDE" description="Under the collection's schema, a part of the write's filter would be ignored">57</validValue>
            <validValue name="STRICT_MODE_VIOLATION" description="The collection's strict mode forbids the request">58</validValue>
            <validValue name="RATE_LIMITED" description="The collection's read or write rate limit is exceeded">59</validValue>
            <validValue name="UNKNOWN_COLLECTION" description="No collection has this name or id">60</validValue>
            <validValue name="COLLECTION_EXISTS" description="A collection with this name exists with different parameters">61</validValue>
            <validValue name="DIMENSION_MISMATCH" description="The vector's dimension differs from the collection's">63</validValue>
            <validValue name="NOT_FINITE" description="A vector component is NaN or infinite">64</validValue>
            <validValue name="INVALID_K" description="k is less than 1 or exceeds the limit">66</validValue>
            <validValue name="BATCH_TOO_LARGE" description="The batch has too many points">67</validValue>
            <validValue name="EMPTY_BATCH" description="The batch has no points">68</validValue>
            <validValue name="PAYLOAD_TOO_LARGE" description="A payload exceeds the size limit">69</validValue>
            <validValue name="COLLECTION_LIMIT" description="The number of collections or the size of their definitions is at its limit">70</validValue>
            <validValue name="VERSION_MISMATCH" description="A point does not have the expected version; nothing was written">71</validValue>
            <validValue name="INVALID_EF" description="ef is negative or exceeds the limit">72</validValue>
            <validValue name="COMPACTED" description="The requested log position is no longer retained">74</validValue>
            <validValue name="UNKNOWN_POINT" description="A listed point does not exist">85</validValue>
            <validValue name="PAYLOAD_CONFLICT" description="A stored value cannot be incremented or appended to">86</validValue>
            <validValue name="UNKNOWN_SHARD_KEY" description="The collection has no such shard key">87</validValue>
            <validValue name="SHARD_KEY_EXISTS" description="The shard key already exists">88</validValue>
            <validValue name="MEMORY_LIMIT" description="The node's memory budget for vectors is exhausted">80</validValue>
            <validValue name="STORAGE_FULL" description="Not enough disk space for the write">81</validValue>
            <validValue name="PORT_IN_USE" description="A listen address is already in use">100</validValue>
            <validValue name="DATA_OWNED_BY_OTHER_NODE" description="The data directory belongs to another node id or cluster">101</validValue>
            <validValue name="DATA_FORMAT_UNSUPPORTED" description="The data directory has a newer format">102</validValue>
            <validValue name="DATA_LOCKED" description="Another process has locked the data directory">103</validValue>
            <validValue name="DISK_SPACE" description="Not enough disk space to start">104</validValue>
            <validValue name="DATA_CORRUPT" description="A file is corrupt">105</validValue>
            <validValue name="INVALID_CONFIGURATION" description="The configuration is invalid">106</validValue>
            <validValue name="IO_FAILURE" description="The disk or the Aeron media driver failed">107</validValue>
            <validValue name="NODE_NOT_EMPTY" description="The node still hosts replicas, or a group created for it still owns shards">108</validValue>
            <validValue name="TIMED_OUT" description="No reply before the deadline; the outcome is unknown">120</validValue>
            <validValue name="CLIENT_CLOSED" description="The client was closed while the request was in flight">121</validValue>
            <validValue name="OUTCOME_UNKNOWN" description="A write may have been applied, but its resend or confirmation failed">122</validValue>
            <validValue name="NO_QUORUM" description="The gateway's node has reached no quorum of the group for five seconds">123</validValue>
            <validValue name="INTERNAL" description="A bug in Grape">200</validValue>
        </enum>

        <composite name="pointId" description="128-bit point id: a UUID or an unsigned 64-bit integer">
            <type name="high" primitiveType="uint64" description="Upper 64 bits; zero for numeric ids"/>
            <type name="low" primitiveType="uint64" description="Lower 64 bits"/>
        </composite>

        <composite name="journalSegmentHeader" description="First 64 bytes of a journal segment file">
            <type name="magic" primitiveType="uint64" description="ASCII GRAPEJNL"/>
            <type name="formatVersion" primitiveType="uint32" description="Currently 3"/>
            <type name="salt" primitiveType="uint32" description="Checksum salt; changes each time the file is recycled"/>
            <type name="sequence" primitiveType="int64" description="Segment number, starting at 0; -1 while the file is unused"/>
            <type name="segmentLength" primitiveType="int64" description="File length in bytes"/>
            <type name="nodeId" primitiveType="int32" description="Node that owns the journal"/>
            <type name="pipelineId" primitiveType="int32" description="Pipeline that owns the journal"/>
            <type name="basePosition" primitiveType="int64" description="Journal position of the segment's first byte"/>
            <type name="firstOrdinal" primitiveType="int64" description="Ordinal of the segment's first batch"/>
            <type name="headerCrc" primitiveType="uint32" description="CRC32C of the bytes before this field"/>
            <type name="reserved2" primitiveType="uint32" description="Zero"/>
        </composite>
        <composite name="journalRecordHeader" description="Header of every journal record; records are 8-byte aligned">
            <type name="length" primitiveType="int32" description="Length of header and payload in bytes, excluding padding"/>
            <type name="crc" primitiveType="uint32" description="CRC32C of the segment's salt, length and the rest of the record"/>
            <ref name="recordType" type="JournalRecordType" description="Record type"/>
            <ref name="entryType" type="EntryType" description="Entry type, for ENTRY records"/>
            <type name="reserved" primitiveType="uint16" description="Zero"/>
            <type name="groupId" primitiveType="int32" description="Raft group id"/>
            <type name="term" primitiveType="int64" description="Raft term. TRUNCATION: term of the new last entry. Batch records: batch ordinal"/>
            <type name="index" primitiveType="int64" description="Log index. HARD_STATE: commit index. Batch records: record count"/>
        </composite>
        <composite name="journalBatchHeader" description="Payload of a BATCH_HEADER record">
            <type name="frameLength" primitiveType="int32" description="Bytes from the batch header to the end of the trailer"/>
            <type name="acknowledged" primitiveType="int32" description="1 if acknowledgements waited for fsync, 0 if only for the write"/>
            <type name="syncedPosition" primitiveType="int64" description="The journal was synced up to this position when the batch was written"/>
            <type name="reserved" primitiveType="int32" description="Zero"/>
            <type name="openId" primitiveType="int32" description="Random id generated each time the journal is opened, so that sectors from different runs cannot form a valid batch"/>
        </composite>
        <composite name="journalBatchTrailer" description="Payload of a BATCH_TRAILER record">
            <type name="frameCrc" primitiveType="uint32" description="CRC32C of the segment's salt, frameLength and the CRCs of the batch header and records, in order"/>
            <type name="reserved" primitiveType="uint32" description="Zero"/>
        </composite>
        <composite name="journalHardState" description="Payload of a HARD_STATE record">
            <type name="votedFor" primitiveType="int32" description="Node voted for in the term, or -1"/>
            <type name="reserved" primitiveType="int32" description="Zero"/>
        </composite>
        <composite name="journalSnapshotMark" description="Payload of a SNAPSHOT_MARK record">
            <type name="lastIndex" primitiveType="int64" description="Last log index after the mark is applied; the mark's index if the snapshot replaced the log"/>
        </composite>
        <composite name="journalIncarnation" description="Payload of an INCARNATION record; the header stores the incarnation in term and the node id in index">
            <type name="storageId" primitiveType="int64" description="Storage id of the node"/>
            <type name="state" primitiveType="int32" description="0 = known, 1 = the local node may vote, 2 = excluded after losing acknowledged entries, 3 = removed"/>
            <type name="reserved" primitiveType="int32" description="Zero"/>
        </composite>
        <composite name="journalGroupState" description="Payload of a GROUP_STATE record; the header stores the term and commit index">
            <type name="votedFor" primitiveType="int32" description="Node voted for in the term, or -1"/>
            <type name="repair" primitiveType="int32" description="0 = intact, 1 = corrupt and under repair, 2 = repair complete"/>
            <type name="markIndex" primitiveType="int64" description="The log starts after this index"/>
            <type name="markTerm" primitiveType="int64" description="Term at markIndex"/>
            <type name="lastIndex" primitiveType="int64" description="Last log index"/>
            <type name="lastTerm" primitiveType="int64" description="Term at lastIndex"/>
            <type name="repairThrough" primitiveType="int64" description="During repair: highest index that may have been acknowledged"/>
        </composite>
    </types>

    <!-- Sessions -->
    <sbe:message name="SessionConnect" id="1" description="Opens a session">
        <field name="correlationId" id="1" type="int64" description="Echoed in SessionEvent"/>
        <field name="clientId" id="2" type="int64" description="Unique id chosen by the client and kept across reconnects"/>
        <field name="protocolVersion" id="3" type="int32" description="Client's schema version"/>
        <field name="isShared" id="7" type="BooleanType" description="Asks for a session without rights, on which each request has its own API key"/>
        <field name="unorderedWrites" id="8" type="BooleanType" description="Lets later writes overtake a write by filter during a long scan"/>
        <data name="credentials" id="6" type="varDataEncoding" description="API key; empty if there is none"/>
    </sbe:message>
    <sbe:message name="SessionEvent" id="2" description="Reports a session state change and the cluster's members">
        <field name="correlationId" id="1" type="int64" description="Copied from SessionConnect, or -1"/>
        <field name="sessionId" id="2" type="int64" description="Id to send with every request"/>
        <field name="status" id="3" type="SessionStatus" description="State change"/>
        <field name="code" id="4" type="ErrorCode" description="Reason for rejection or closure"/>
        <field name="nodeId" id="5" type="int32" description="Responding node"/>
        <field name="leaderNodeId" id="6" type="int32" description="Last known leader, or -1"/>
        <field name="leaderTerm" id="7" type="int64" description="Leader's term"/>
        <field name="maxMessageLength" id="8" type="int32" description="Maximum request size in bytes"/>
        <field name="maxBatchPoints" id="9" type="int32" description="Maximum points per message. An upsert or delete that must be atomic may have more"/>
        <field name="commitIndex" id="14" type="int64" description="Node's commit index; the client's initial knownIndex"/>
        <field name="groupId" id="15" type="int32" description="Group described by leaderNodeId, leaderTerm and commitIndex"/>
        <field name="clusterId" id="18" type="int64" description="Identifies the node's cluster; 0 until the node knows it, or if the session was rejected"/>
        <group name="members" id="10" dimensionType="groupSizeEncoding" description="Cluster members">
            <field name="nodeId" id="11" type="int32" description="Node id"/>
            <data name="ingressEndpoint" id="12" type="varStringEncoding" description="host:port for clients"/>
        </group>
        <data name="text" id="13" type="varStringEncoding" description="Human-readable details"/>
    </sbe:message>
    <sbe:message name="SessionKeepAlive" id="3" description="Keeps an idle session open">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
    </sbe:message>
    <sbe:message name="SessionClose" id="4" description="Closes a session">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
    </sbe:message>
    <sbe:message name="SessionCancel" id="10" description="Stops a read that the client no longer needs; an unfinished read fails with BACK_PRESSURE">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Correlation id of the read"/>
    </sbe:message>
    <sbe:message name="SessionCredentials" id="490" description="Gives the API key of the next request or SessionCancel on a shared session">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Correlation id of the request"/>
        <data name="credentials" id="3" type="varDataEncoding" description="API key"/>
    </sbe:message>
    <sbe:message name="Fragment" id="215" description="Part of a message that exceeds the stream's maximum length. A stream carries the fragments of one message at a time, in order; whole messages may come between them">
        <field name="sessionId" id="1" type="int64" description="Session id of the message; ignored between nodes"/>
        <field name="correlationId" id="2" type="int64" description="Correlation id of the message; ignored between nodes"/>
        <field name="totalLength" id="3" type="int32" description="Length of the whole message in bytes, including its header"/>
        <field name="dataOffset" id="4" type="int32" description="Offset of this part in the message"/>
        <data name="data" id="5" type="varDataEncoding" description="Bytes of the message"/>
    </sbe:message>

    <!-- Requests and log commands. Write requests are also the commands stored in the Raft log. -->
    <sbe:message name="CreateCollection" id="20" description="Creates a collection; succeeds if a matching one exists">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="mustBeNew" id="6" type="BooleanType" description="Whether to fail even if a matching collection exists"/>
        <field name="knownIndex" id="10" type="int64" description="Highest log index seen before the first attempt"/>
        <data name="name" id="9" type="varStringEncoding" description="Collection name of 1 to 255 characters"/>
        <data name="schema" id="11" type="varStringEncoding" description="JSON body that creates a collection in the Qdrant REST API"/>
    </sbe:message>
    <sbe:message name="DropCollection" id="21" description="Drops a collection, or removes a dropped one">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="collectionId" id="6" type="int32" description="Collection id"/>
        <field name="knownIndex" id="7" type="int64" description="Highest log index seen before the first attempt"/>
        <field name="droppedAtMs" id="20" type="int64" description="Set by the leader: its clock, in ms since the epoch"/>
        <field name="retentionMs" id="21" type="int64" description="Set by the leader: how long a dropped collection is kept"/>
        <field name="droppedRevision" id="8" type="int64" description="Revision of the dropped collection to remove; 0 = the collection is live"/>
        <field name="isPermanent" id="9" type="BooleanType" description="Whether to delete the points at once"/>
    </sbe:message>
    <sbe:message name="UndropCollection" id="580" description="Brings a dropped collection back under a name">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="collectionId" id="6" type="int32" description="Collection id"/>
        <field name="knownIndex" id="7" type="int64" description="Highest log index seen before the first attempt"/>
        <data name="name" id="8" type="varStringEncoding" description="Collection name of 1 to 255 characters"/>
    </sbe:message>
    <sbe:message name="RemoveDropped" id="581" description="Log command: deletes a dropped collection for good">
        <field name="droppedRevision" id="1" type="int64" description="Revision of its definition; the command has no effect on another"/>
        <field name="collectionId" id="2" type="int32" description="Collection id"/>
    </sbe:message>
    <sbe:message name="Upsert" id="22" description="Inserts or replaces a batch of points atomically">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="tableEpoch" id="6" type="int64" description="Epoch of the shard table used for routing; in the log, the time by which points expire"/>
        <field name="collectionId" id="7" type="int32" description="Collection id"/>
        <field name="dimension" id="8" type="int32" description="Vector dimension"/>
        <field name="knownIndex" id="14" type="int64" description="Highest log index seen before the first attempt"/>
        <field name="groupId" id="16" type="int32" description="Target group; null = owner of the first point, or with a shard key the only data group"/>
        <field name="isBulk" id="17" type="BooleanType" description="Whether the write is exempt from indexing back-pressure"/>
        <field name="nameHash" id="30" type="int64" description="Hash of a name or alias that the collection must still have; 0 = any"/>
        <field name="isChecked" id="31" type="BooleanType" description="Whether the client checked the request against its cached schema, and repeats it after STALE_CATALOG"/>
        <group name="points" id="9" dimensionType="groupSizeEncoding" description="Points, in the same order as vectors">
            <field name="id" id="10" type="pointId" description="Point id"/>
            <field name="expectedVersion" id="15" type="int64" description="Required version; -1 = must not exist; null = any"/>
            <field name="payloadLength" id="11" type="int32" description="Payload length in bytes; 0 if none"/>
        </group>
        <data name="shardKey" id="32" type="varDataEncoding" description="Byte 0 and a big-endian uint64, or byte 1 and UTF-8 text; empty without custom sharding"/>
        <data name="vectorName" id="33" type="varStringEncoding" description="Name of a dense vector; empty for the default vector"/>
        <data name="vectors" id="12" type="varDataEncoding" description="dimension float32 values per point"/>
        <data name="payloads" id="13" type="varDataEncoding" description="Concatenated payloads"/>
    </sbe:message>
    <sbe:message name="Delete" id="23" description="Deletes points; missing points are ignored">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="tableEpoch" id="6" type="int64" description="Epoch of the shard table used for routing; in the log, the time by which points expire"/>
        <field name="collectionId" id="7" type="int32" description="Collection id"/>
        <field name="knownIndex" id="10" type="int64" description="Highest log index seen before the first attempt"/>
        <field name="groupId" id="12" type="int32" description="Target group; null = owner of the first point, or with a shard key the only data group"/>
        <field name="nameHash" id="30" type="int64" description="Hash of a name or alias that the collection must still have; 0 = any"/>
        <field name="isChecked" id="31" type="BooleanType" description="Whether the client checked the request against its cached schema, and repeats it after STALE_CATALOG"/>
        <group name="points" id="8" dimensionType="groupSizeEncoding" description="Points to delete">
            <field name="id" id="9" type="pointId" description="Point id"/>
            <field name="expectedVersion" id="11" type="int64" description="Required version; -1 = must not exist; null = any"/>
        </group>
        <data name="shardKey" id="32" type="varDataEncoding" description="Byte 0 and a big-endian uint64, or byte 1 and UTF-8 text; empty without custom sharding"/>
    </sbe:message>
    <sbe:message name="Get" id="24" description="Reads points by id">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="Log index for AT_LEAST_POSITION"/>
        <field name="collectionId" id="4" type="int32" description="Collection id"/>
        <field name="consistency" id="5" type="Consistency" description="Consistency level"/>
        <field name="withVectors" id="6" type="BooleanType" description="Whether to return the vector that vectorName names"/>
        <field name="groupId" id="9" type="int32" description="Target group; null = owner of the first point, or with a shard key the only data group"/>
        <field name="timeoutMs" id="20" type="int32" description="Time after which the node stops the read; 0 = 60 seconds"/>
        <field name="nameHash" id="30" type="int64" description="Hash of a name or alias that the collection must still have; 0 = any"/>
        <field name="isChecked" id="31" type="BooleanType" description="Whether the client checked the request against its cached schema, and repeats it after STALE_CATALOG"/>
        <field name="withPayload" id="34" type="BooleanType" description="Whether to return payloads"/>
        <field name="isOnlyVector" id="35" type="BooleanType" description="Whether the collection must have no other vector"/>
        <field name="maxBytes" id="36" type="int32" description="Limit on the vectors and payloads of the reply; 0 = the maximum message length"/>
        <group name="points" id="7" dimensionType="groupSizeEncoding" description="Points to read">
            <field name="id" id="8" type="pointId" description="Point id"/>
        </group>
        <data name="shardKey" id="32" type="varDataEncoding" description="Byte 0 and a big-endian uint64, or byte 1 and UTF-8 text; empty without custom sharding"/>
        <data name="vectorName" id="33" type="varStringEncoding" description="Name of a dense vector; empty for the default vector"/>
    </sbe:message>
    <sbe:message name="Search" id="25" description="Finds the k nearest points">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="Log index for AT_LEAST_POSITION"/>
        <field name="collectionId" id="4" type="int32" description="Collection id"/>
        <field name="k" id="5" type="int32" description="Maximum number of results, at least 1"/>
        <field name="consistency" id="6" type="Consistency" description="Consistency level"/>
        <field name="groupId" id="8" type="int32" description="Target group; may be null if there is one data group"/>
        <field name="exact" id="13" type="BooleanType" description="Whether to scan all points instead of using the graph"/>
        <field name="ef" id="10" type="int32" description="Candidate list size; larger is slower with higher recall; 0 = default"/>
        <field name="scoreLimit" id="11" type="float" description="Minimum similarity or maximum distance; NaN = no limit"/>
        <field name="timeoutMs" id="20" type="int32" description="Time after which the node stops the read; 0 = 60 seconds"/>
        <field name="nameHash" id="30" type="int64" description="Hash of a name or alias that the collection must still have; 0 = any"/>
        <field name="isChecked" id="31" type="BooleanType" description="Whether the client checked the request against its cached schema, and repeats it after STALE_CATALOG"/>
        <field name="withPayload" id="34" type="BooleanType" description="Whether to return payloads"/>
        <data name="shardKey" id="32" type="varDataEncoding" description="Byte 0 and a big-endian uint64, or byte 1 and UTF-8 text; empty without custom sharding"/>
        <data name="vectorName" id="33" type="varStringEncoding" description="Name of a dense vector; empty for the default vector"/>
        <data name="filter" id="35" type="varDataEncoding" description="A filter as in the body of an Update, of at most 64 KiB; empty for all points"/>
        <data name="vector" id="7" type="varDataEncoding" description="Query: dimension float32 values"/>
    </sbe:message>
    <sbe:message name="ListCollections" id="26" description="Lists the collections">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="Log index for AT_LEAST_POSITION"/>
        <field name="consistency" id="4" type="Consistency" description="Consistency level"/>
        <field name="groupId" id="5" type="int32" description="Target group; null = the metadata group, which stores no points"/>
        <field name="timeoutMs" id="20" type="int32" description="Time after which the node stops the read; 0 = 60 seconds"/>
        <field name="listsDropped" id="7" type="BooleanType" description="Whether to list the dropped collections instead of the live ones"/>
        <data name="name" id="6" type="varStringEncoding" description="Name or alias of the one collection to list; empty = all; ignored by data groups"/>
    </sbe:message>
    <sbe:message name="Status" id="27" description="Reads the local status of a node and one of its replicas">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="groupId" id="3" type="int32" description="Target group; null = the metadata group"/>
    </sbe:message>
    <sbe:message name="RouteQuery" id="28" description="Requests the shard table if it is newer than the client's">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="knownEpoch" id="3" type="int64" description="Epoch of the client's table, or -1"/>
        <field name="acceptsDelta" id="4" type="BooleanType" description="Whether the reply may contain only the changes since knownEpoch"/>
    </sbe:message>
    <sbe:message name="TimeAdvance" id="29" description="Log command: advances the replicated clock and expires idle clients">
        <field name="elapsedMs" id="1" type="int64" description="Time on the leader's monotonic clock since its previous TimeAdvance"/>
        <field name="expiryMs" id="2" type="int64" description="Replicated time without writes after which a client's deduplication state expires"/>
    </sbe:message>

    <sbe:message name="ChangeNode" id="75" description="Admin request: adds or removes a node; idempotent">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="knownIndex" id="6" type="int64" description="Highest log index seen before the first attempt"/>
        <field name="nodeId" id="7" type="int32" description="Node id, 0 to 32,767"/>
        <field name="isForced" id="9" type="BooleanType" description="Remove the node even if it hosts replicas, instead of failing with NODE_NOT_EMPTY"/>
        <data name="endpoint" id="8" type="varStringEncoding" description="host:port of the node to add; empty to remove the node"/>
    </sbe:message>
    <sbe:message name="BootstrapCluster" id="71" description="Metadata log command: records the cluster's bootstrap parameters">
        <field name="shardCount" id="1" type="int32" description="Number of shards, a power of two; immutable"/>
        <field name="groupCount" id="2" type="int32" description="Number of data groups; their ids start at 1"/>
        <field name="hashVersion" id="3" type="int32" description="Version of the shard hash function"/>
        <field name="ownersHash" id="4" type="int32" description="Hash of the initial assignment of shards to groups"/>
    </sbe:message>
    <sbe:message name="ActivateFeatureVersion" id="380" description="Log command: raises the group's feature version; the metadata group ignores it unless every member supports that version">
        <field name="featureVersion" id="1" type="int32" description="Feature version of subsequent entries"/>
    </sbe:message>
    <sbe:message name="SetLimits" id="73" description="Log command: sets the limits for subsequent entries">
        <field name="maxClients" id="1" type="int32" description="Maximum clients in the deduplication table; initially 4,096"/>
        <field name="maxCollections" id="2" type="int32" description="Maximum number of collections; initially 65534"/>
    </sbe:message>
    <sbe:message name="SetCatalog" id="72" description="Data log command: copies the collection catalog from the metadata group">
        <field name="revision" id="1" type="int64" description="Metadata log index of the last catalog change; older revisions are ignored"/>
        <field name="nextCollectionId" id="2" type="int32" description="Next unassigned collection id"/>
        <group name="changed" id="3" dimensionType="groupSizeEncoding" description="Collections that changed after a revision that the group has applied">
            <data name="definition" id="4" type="varStringEncoding" description="JSON definition; see CatalogCodec"/>
        </group>
        <group name="unchanged" id="5" dimensionType="groupSizeEncoding" description="The remaining collections; unlisted ones are dropped">
            <field name="collectionId" id="6" type="int32" description="Collection id"/>
        </group>
    </sbe:message>

    <!-- Replies -->
    <sbe:message name="Update" id="230" description="Applies a list of write operations to some shards, in order and atomically">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="knownIndex" id="6" type="int64" description="Highest log index seen before the first attempt"/>
        <field name="tableEpoch" id="7" type="int64" description="Epoch of the shard table used for routing; in the log, the time by which points expire"/>
        <field name="storageLimit" id="8" type="int64" description="Set by the leader: limit on the total bytes written by the group's updates"/>
        <field name="groupId" id="9" type="int32" description="Target group; may be null if there is one data group"/>
        <field name="collectionId" id="10" type="int32" description="Collection id"/>
        <field name="vectorPoints" id="11" type="int32" description="Number of points that carry vectors, for indexing back-pressure; 0 in a bulk load"/>
        <field name="isDiskLimit" id="12" type="BooleanType" description="Set by the leader: whether storageLimit comes from free disk space instead of a budget"/>
        <field name="nameHash" id="30" type="int64" description="Hash of a name or alias that the collection must still have; 0 = any"/>
        <data name="shards" id="13" type="varDataEncoding" description="Bit set of the target shards, lowest bit first; the group must own them all"/>
        <data name="operations" id="14" type="varDataEncoding" description="Update body; see docs/reference/storage-formats.md"/>
        <data name="candidates" id="15" type="varDataEncoding" description="Set by the leader: the points that matched the filters; must be empty in a request"/>
    </sbe:message>

    <sbe:message name="UpdateReply" id="231" description="Confirms that an Update is committed and applied">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="groupId" id="3" type="int32" description="Group that committed the write"/>
        <field name="index" id="4" type="int64" description="Log index; pass it as minPosition to read this write"/>
        <field name="changed" id="5" type="int32" description="Points written or deleted, counted once per operation"/>
        <field name="inserted" id="6" type="int32" description="Upserted points that did not exist"/>
        <field name="replaced" id="7" type="int32" description="Upserted points that existed"/>
    </sbe:message>

    <sbe:message name="WriteReply" id="40" description="Confirms that a write is committed and applied">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="groupId" id="3" type="int32" description="Group that committed the write"/>
        <field name="index" id="4" type="int64" description="Log index; pass it as minPosition to read this write"/>
        <field name="changed" id="5" type="int32" description="Points written or deleted; for CreateCollection, the collection id"/>
        <field name="duplicate" id="6" type="BooleanType" description="Whether this is the stored outcome of an earlier attempt"/>
        <field name="replaced" id="7" type="int32" description="Upserted points that existed; 0 for other writes"/>
    </sbe:message>
    <sbe:message name="ErrorReply" id="41" description="Reports a failed request, which had no effect unless the code indicates an unknown outcome">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="code" id="3" type="ErrorCode" description="Kind of failure"/>
        <field name="retryAfterMs" id="4" type="int32" description="Delay before retrying; -1 if not retryable"/>
        <field name="leaderNodeId" id="5" type="int32" description="NOT_LEADER: the leader, or -1 if unknown"/>
        <field name="tableEpoch" id="6" type="int64" description="NOT_OWNER: epoch of the newer shard table"/>
        <field name="point" id="8" type="int32" description="VERSION_MISMATCH: zero-based index of the first mismatching point; otherwise -1"/>
        <field name="currentVersion" id="9" type="int64" description="VERSION_MISMATCH: that point's version, or -1 if missing; otherwise null"/>
        <field name="reason" id="10" type="ErrorReason" sinceVersion="7" description="Tells apart the errors that share a code"/>
        <field name="expected" id="11" type="int64" sinceVersion="7" description="Required value or limit, or null"/>
        <field name="actual" id="12" type="int64" sinceVersion="7" description="Value found instead, or null"/>
        <data name="text" id="7" type="varStringEncoding" description="Human-readable details"/>
        <data name="subject" id="13" type="varStringEncoding" sinceVersion="7" description="Name, id or setting that the error is about; may be empty"/>
        <data name="hint" id="14" type="varStringEncoding" sinceVersion="7" description="Remedy with which the text ends; may be empty"/>
    </sbe:message>
    <sbe:message name="GetReply" id="42" description="Returns points for Get, in request order">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="groupId" id="3" type="int32" description="Responding group"/>
        <field name="index" id="4" type="int64" description="Log index that the read observed"/>
        <field name="dimension" id="5" type="int32" description="Vector dimension; 0 if vectors were not requested"/>
        <group name="points" id="6" dimensionType="groupSizeEncoding" description="One element per requested id">
            <field name="id" id="7" type="pointId" description="Point id"/>
            <field name="version" id="8" type="int64" description="Log index of the point's last write; -1 if missing"/>
            <field name="payloadLength" id="9" type="int32" description="Payload length in bytes"/>
            <field name="hasVector" id="12" type="BooleanType" description="Whether the reply has a vector for the point"/>
        </group>
        <data name="vectors" id="10" type="varDataEncoding" description="dimension float32 values per point that has a vector"/>
        <data name="payloads" id="11" type="varDataEncoding" description="Concatenated payloads"/>
    </sbe:message>
    <sbe:message name="SearchReply" id="43" description="Returns the results of Search">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="groupId" id="3" type="int32" description="Responding group"/>
        <field name="index" id="4" type="int64" description="Log index that the read observed"/>
        <field name="tableEpoch" id="5" type="int64" description="Epoch of the shard table used"/>
        <field name="shardCount" id="6" type="int32" description="Number of shards covered"/>
        <field name="scanned" id="7" type="int64" description="Number of points compared"/>
        <field name="shardsHash" id="12" type="int64" description="Order-independent hash of the shards covered"/>
        <field name="exact" id="14" type="BooleanType" description="Whether the results are exact"/>
        <field name="ef" id="13" type="int32" description="Candidate list size; 0 if the graph was not used"/>
        <field name="visited" id="16" type="int64" description="Number of points considered"/>
        <field name="matches" id="17" type="int64" description="Estimated number of points that match the shard key and the filter"/>
        <group name="hits" id="8" dimensionType="groupSizeEncoding" description="Up to k results, nearest first">
            <field name="id" id="9" type="pointId" description="Point id"/>
            <field name="score" id="10" type="float" description="Similarity or distance, depending on the metric"/>
            <field name="version" id="11" type="int64" description="Log index of the point's last write"/>
            <field name="payloadLength" id="18" type="int32" description="Payload length in bytes; 0 if there is none or it was not requested"/>
        </group>
        <group name="indexes" id="19" dimensionType="groupSizeEncoding" description="Payload indexes that the filter used">
            <data name="path" id="20" type="varStringEncoding" description="Indexed field"/>
        </group>
        <data name="sealedShards" id="15" type="varDataEncoding" description="Covered shards that are sealed for migration, 2 bytes each"/>
        <data name="payloads" id="21" type="varDataEncoding" description="Concatenated payloads"/>
        <data name="metric" id="22" type="varStringEncoding" description="Metric of the scores, such as COSINE"/>
        <data name="strategy" id="23" type="varStringEncoding" description="Access path, such as graph"/>
    </sbe:message>
    <sbe:message name="CollectionsReply" id="44" description="Returns the results of ListCollections">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="groupId" id="3" type="int32" description="Responding group"/>
        <field name="index" id="4" type="int64" description="Log index that the read observed"/>
        <field name="revision" id="12" type="int64" description="Catalog revision of the listed collections"/>
        <field name="minRevision" id="13" type="int64" description="Lowest revision of the groups counted; equals revision unless replies are merged"/>
        <group name="collections" id="5" dimensionType="groupSizeEncoding" description="Collections, by ascending id">
            <field name="collectionId" id="6" type="int32" description="Collection id"/>
            <field name="points" id="10" type="int64" description="Number of live points"/>
            <field name="unindexedVectors" id="7" type="int64" description="Vectors not yet in a graph"/>
            <field name="unindexedPayloads" id="8" type="int64" description="Rows not yet in the payload indexes"/>
            <field name="bytes" id="9" type="int64" description="Stored size of the points, without indexes"/>
            <data name="definition" id="11" type="varStringEncoding" description="JSON definition; empty from a data group"/>
        </group>
        <data name="automaticIndexes" id="14" type="varStringEncoding" description="JSON object with the paths of the automatic payload indexes by collection id; empty if there are none"/>
        <data name="recall" id="15" type="varStringEncoding" sinceVersion="8" description="JSON object with the measured recall by collection id; empty if no search was audited"/>
        <data name="callerKeys" id="16" type="varStringEncoding" sinceVersion="8" description="JSON object with the shard keys to which the caller is limited, by collection id; empty if it has all"/>
    </sbe:message>
    <sbe:message name="StatusReply" id="45" description="Returns the status of a node and one of its replicas">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="nodeId" id="3" type="int32" description="Responding node"/>
        <field name="groupId" id="4" type="int32" description="Raft group id"/>
        <field name="leaderNodeId" id="5" type="int32" description="Last known leader, or -1"/>
        <field name="term" id="6" type="int64" description="Current term"/>
        <field name="lastIndex" id="7" type="int64" description="Last index in the local log"/>
        <field name="durableIndex" id="8" type="int64" description="Last index that is durable under the sync policy"/>
        <field name="commitIndex" id="9" type="int64" description="Last index known to be committed"/>
        <field name="appliedIndex" id="10" type="int64" description="Last applied index"/>
        <field name="stateHash" id="11" type="int64" description="Hash of the applied state; equal on replicas with the same appliedIndex"/>
        <field name="points" id="12" type="int64" description="Number of live points in all collections"/>
        <field name="processId" id="13" type="int64" description="Node's process id"/>
        <field name="isParticipating" id="17" type="BooleanType" description="False if the replica's storage is new, rolled back or under repair, so that it has no vote"/>
        <field name="desiredReplicas" id="19" type="int32" description="Number of voters that the placement assigns to a data group, or 0"/>
        <field name="activeFeatureVersion" id="20" type="int32" description="Feature version that the replica has activated"/>
        <field name="supportedFeatureVersion" id="21" type="int32" description="Highest feature version that the node supports"/>
        <field name="clusterUid" id="40" type="int64" description="Random identifier of the cluster, or 0 until it has been assigned"/>
        <field name="lastBackupMs" id="60" type="int64" description="When the last backup succeeded, in ms since the epoch, or 0"/>
        <field name="layout" id="61" type="uint8" sinceVersion="7" description="How the data is divided: 0 = automatic, 1 = full copies, 2 = partitioned, 3 = fixed"/>
        <field name="diskBytes" id="62" type="int64" sinceVersion="7" description="Size of the replica's stores; for the metadata group, of all stores on the node"/>
        <field name="diskLimitBytes" id="63" type="int64" sinceVersion="7" description="Size that all stores on the node may reach"/>
        <field name="memoryBytes" id="64" type="int64" sinceVersion="7" description="Estimate of the memory that those stores need for fast searches"/>
        <field name="memoryLimitBytes" id="65" type="int64" sinceVersion="7" description="Memory available to all stores on the node"/>
        <data name="syncPolicy" id="14" type="varStringEncoding" description="Name of the journal sync policy"/>
        <data name="dataDirectory" id="15" type="varStringEncoding" description="Path of the data directory"/>
        <data name="version" id="16" type="varStringEncoding" description="Grape version"/>
        <data name="corruption" id="18" type="varStringEncoding" description="Why the replica is quarantined; empty if it is not"/>
        <data name="problems" id="22" type="varDataEncoding" description="In the metadata group's status, the health problems that the node observes in any group; see ProblemCodec"/>
    </sbe:message>
    <sbe:message name="RouteReply" id="46" description="Returns the shard table and each group's leader">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="epoch" id="3" type="int64" description="Table epoch; the table is omitted unless newer than knownEpoch"/>
        <field name="hashVersion" id="4" type="int32" description="Version of the shard hash function"/>
        <field name="shardCount" id="5" type="int32" description="Number of shards, a power of two"/>
        <field name="baseEpoch" id="13" type="int64" description="Epoch that changes applies to; -1 if the reply is not a delta"/>
        <group name="groups" id="6" dimensionType="groupSizeEncoding" description="Raft groups">
            <field name="groupId" id="7" type="int32" description="Raft group id"/>
            <field name="leaderNodeId" id="8" type="int32" description="Leader, or -1"/>
            <field name="leaderTerm" id="12" type="int64" description="Leader's term"/>
            <field name="commitIndex" id="13" type="int64" description="Node's commit index; 0 if it hosts no replica"/>
            <field name="nonVoters" id="15" type="int32" sinceVersion="7" description="Number of the last members that have no vote"/>
            <data name="members" id="10" type="varDataEncoding" description="Node id of each replica, as int32"/>
        </group>
        <data name="shardToGroup" id="9" type="varDataEncoding" description="Owner of each shard, as int16"/>
        <data name="shardEpochs" id="11" type="varDataEncoding" description="Epoch of each shard, as int64; incremented when its owner changes"/>
        <data name="changes" id="14" type="varDataEncoding" description="Per shard changed since baseEpoch: int32 shard, int16 owner, int64 epoch"/>
    </sbe:message>

    <!-- Raft; see Ongaro and Ousterhout (2014) and Ongaro's dissertation -->
    <sbe:message name="VoteRequest" id="60" description="Raft: requests a vote or pre-vote">
        <field name="groupId" id="1" type="int32" description="Raft group id"/>
        <field name="sourceNodeId" id="2" type="int32" description="Candidate"/>
        <field name="incarnation" id="3" type="int64" description="Sender's incarnation"/>
        <field name="term" id="4" type="int64" description="Election term; for a pre-vote, the proposed next term"/>
        <field name="lastLogIndex" id="5" type="int64" description="Index of the candidate's last entry"/>
        <field name="lastLogTerm" id="6" type="int64" description="Term of the candidate's last entry"/>
        <field name="preVote" id="7" type="BooleanType" description="Whether this is a pre-vote, which changes no state"/>
        <field name="leadershipTransfer" id="8" type="BooleanType" description="Whether the leader requested this election, which overrides leader stickiness"/>
        <field name="storageId" id="9" type="int64" description="Random id of the sender's data directory; 0 if it has none"/>
    </sbe:message>
    <sbe:message name="VoteReply" id="61" description="Raft: reply to VoteRequest">
        <field name="groupId" id="1" type="int32" description="Raft group id"/>
        <field name="sourceNodeId" id="2" type="int32" description="Voter"/>
        <field name="incarnation" id="3" type="int64" description="Sender's incarnation"/>
        <field name="term" id="4" type="int64" description="Voter's term, or the requested term if a pre-vote is granted"/>
        <field name="granted" id="5" type="BooleanType" description="Whether the vote is granted; a real vote is persisted first"/>
        <field name="preVote" id="6" type="BooleanType" description="Copied from the request"/>
        <field name="storageId" id="7" type="int64" description="Random id of the sender's data directory; 0 if it has none"/>
    </sbe:message>
    <sbe:message name="AppendEntries" id="62" description="Raft: replicates entries; a probe or heartbeat if empty">
        <field name="groupId" id="1" type="int32" description="Raft group id"/>
        <field name="sourceNodeId" id="2" type="int32" description="Leader"/>
        <field name="incarnation" id="3" type="int64" description="Sender's incarnation"/>
        <field name="term" id="4" type="int64" description="Leader's term"/>
        <field name="prevLogIndex" id="5" type="int64" description="Index of the entry preceding the new ones"/>
        <field name="prevLogTerm" id="6" type="int64" description="Term at prevLogIndex"/>
        <field name="leaderCommit" id="7" type="int64" description="Leader's commit index"/>
        <field name="requestId" id="8" type="int64" description="Incremented for each append to this peer in this term"/>
        <field name="readId" id="9" type="int64" description="ReadIndex confirmation round; echoed in the reply"/>
        <field name="storageId" id="15" type="int64" description="Random id of the sender's data directory; 0 if it has none"/>
        <field name="replicatedIndex" id="16" type="int64" description="Last entry of the member that lags most and needs no snapshot; 0 if unknown"/>
        <group name="entries" id="10" dimensionType="groupSizeEncoding" description="Consecutive entries starting at prevLogIndex + 1">
            <field name="term" id="11" type="int64" description="Term of the entry"/>
            <field name="entryType" id="12" type="EntryType" description="Entry type"/>
            <field name="length" id="13" type="int32" description="Length of the entry's payload in bytes"/>
        </group>
        <data name="payloads" id="14" type="varDataEncoding" description="Concatenated entry payloads"/>
    </sbe:message>
    <sbe:message name="AppendReply" id="63" description="Raft: reply to AppendEntries, sent once the acknowledged state is durable">
        <field name="groupId" id="1" type="int32" description="Raft group id"/>
        <field name="sourceNodeId" id="2" type="int32" description="Follower"/>
        <field name="incarnation" id="3" type="int64" description="Sender's incarnation"/>
        <field name="term" id="4" type="int64" description="Follower's term"/>
        <field name="outcome" id="5" type="AppendOutcome" description="Result of the append"/>
        <field name="matchIndex" id="6" type="int64" description="If accepted: prevLogIndex plus the number of entries"/>
        <field name="requestId" id="7" type="int64" description="Copied from the request"/>
        <field name="readId" id="8" type="int64" description="Copied from the request"/>
        <field name="hintTerm" id="9" type="int64" description="On conflict: term of the follower's entry at prevLogIndex, or -1"/>
        <field name="hintIndex" id="10" type="int64" description="On conflict: first index of that term, or last index + 1"/>
        <field name="storageId" id="11" type="int64" description="Random id of the sender's data directory; 0 if it has none"/>
        <field name="mayHaveLostEntries" id="12" type="int32" description="1 if the follower may have lost acknowledged entries because it is under repair or uses a relaxed sync policy"/>
        <field name="isBehind" id="13" type="int32" description="1 if the follower's state machine is lagging or has just started, so that clients would wait if it became leader"/>
        <field name="promiseNs" id="14" type="int64" description="Time after leader contact during which the follower votes for no other node, even across a restart; 0 if none. Leader leases depend on it"/>
        <field name="isUnderRepair" id="15" type="int32" description="1 if the follower cannot vote until it has recovered a log that was corrupt or discarded"/>
    </sbe:message>
    <sbe:message name="TimeoutNow" id="64" description="Raft: transfers leadership by making an up-to-date voter start an election">
        <field name="groupId" id="1" type="int32" description="Raft group id"/>
        <field name="sourceNodeId" id="2" type="int32" description="Leader"/>
        <field name="incarnation" id="3" type="int64" description="Sender's incarnation"/>
        <field name="term" id="4" type="int64" description="Leader's term"/>
        <field name="storageId" id="5" type="int64" description="Random id of the sender's data directory; 0 if it has none"/>
    </sbe:message>
    <sbe:message name="ReadIndexRequest" id="520" description="Raft: asks the leader which index a follower must apply before it serves its pending linearizable reads">
        <field name="groupId" id="1" type="int32" description="Raft group id"/>
        <field name="sourceNodeId" id="2" type="int32" description="Follower"/>
        <field name="incarnation" id="3" type="int64" description="Sender's incarnation"/>
        <field name="storageId" id="4" type="int64" description="Random id of the sender's data directory; 0 if it has none"/>
        <field name="requestId" id="5" type="int64" description="Increases from a random origin that the replica chooses when it is opened"/>
        <field name="term" id="6" type="int64" description="Follower's term"/>
        <field name="commitIndex" id="7" type="int64" description="Follower's commit index; the leader sends a later one without delay"/>
    </sbe:message>
    <sbe:message name="ReadIndexResponse" id="521" description="Raft: answers a ReadIndexRequest once leadership is confirmed">
        <field name="groupId" id="1" type="int32" description="Raft group id"/>
        <field name="sourceNodeId" id="2" type="int32" description="Leader"/>
        <field name="incarnation" id="3" type="int64" description="Sender's incarnation"/>
        <field name="storageId" id="4" type="int64" description="Random id of the sender's data directory; 0 if it has none"/>
        <field name="requestId" id="5" type="int64" description="Copied from the request"/>
        <field name="readIndex" id="6" type="int64" description="Index to apply, or -1 if the follower must reject the reads"/>
    </sbe:message>
    <sbe:message name="InstallSnapshot" id="65" description="Raft: sends a snapshot chunk to a follower that needs compacted entries">
        <field name="groupId" id="1" type="int32" description="Raft group id"/>
        <field name="sourceNodeId" id="2" type="int32" description="Leader"/>
        <field name="incarnation" id="3" type="int64" description="Sender's incarnation"/>
        <field name="term" id="4" type="int64" description="Leader's term"/>
        <field name="requestId" id="5" type="int64" description="Shares the counter of AppendEntries.requestId"/>
        <field name="readId" id="6" type="int64" description="See AppendEntries.readId"/>
        <field name="snapshotIndex" id="7" type="int64" description="Last index included in the snapshot"/>
        <field name="snapshotTerm" id="8" type="int64" description="Term at snapshotIndex"/>
        <field name="totalLength" id="9" type="int64" description="Snapshot length in bytes"/>
        <field name="chunkOffset" id="10" type="int64" description="Offset of this chunk in the snapshot"/>
        <field name="storageId" id="13" type="int64" description="Random id of the sender's data directory; 0 if it has none"/>
        <data name="configuration" id="11" type="varDataEncoding" description="Membership at snapshotIndex: a GroupConfiguration, including its header"/>
        <data name="chunk" id="12" type="varDataEncoding" description="Snapshot bytes; empty to query the follower's progress"/>
    </sbe:message>
    <sbe:message name="InstallSnapshotReply" id="66" description="Raft: reply to InstallSnapshot">
        <field name="groupId" id="1" type="int32" description="Raft group id"/>
        <field name="sourceNodeId" id="2" type="int32" description="Follower"/>
        <field name="incarnation" id="3" type="int64" description="Sender's incarnation"/>
        <field name="term" id="4" type="int64" description="Follower's term"/>
        <field name="requestId" id="5" type="int64" description="Copied from the request"/>
        <field name="readId" id="6" type="int64" description="Copied from the request"/>
        <field name="snapshotIndex" id="7" type="int64" description="Copied from the request"/>
        <field name="nextOffset" id="8" type="int64" description="Offset of the next expected chunk"/>
        <field name="installed" id="9" type="BooleanType" description="Whether the snapshot, or newer state, is durable on the follower"/>
        <field name="storageId" id="10" type="int64" description="Random id of the sender's data directory; 0 if it has none"/>
    </sbe:message>
    <sbe:message name="IdentityExchange" id="69" description="Raft: announces a node's storage id and incarnation, or returns a verdict on them">
        <field name="groupId" id="1" type="int32" description="Raft group id"/>
        <field name="sourceNodeId" id="2" type="int32" description="Sender"/>
        <field name="incarnation" id="3" type="int64" description="Sender's incarnation"/>
        <field name="storageId" id="4" type="int64" description="Sender's storage id"/>
        <field name="verdict" id="5" type="IdentityVerdict" description="REQUEST, or the result of checking the receiver's identity"/>
        <field name="subjectStorageId" id="6" type="int64" description="Storage id that was checked; 0 for REQUEST"/>
        <field name="subjectIncarnation" id="7" type="int64" description="Incarnation that was checked; 0 for REQUEST"/>
    </sbe:message>
    <sbe:message name="NodeHeartbeat" id="67" description="Raft: batches the heartbeats of all groups for one peer; signals liveness if empty">
        <field name="sourceNodeId" id="1" type="int32" description="Leader of the listed groups"/>
        <field name="incarnation" id="2" type="int64" description="Sender's incarnation"/>
        <field name="storageId" id="11" type="int64" description="Random id of the sender's data directory; 0 if it has none"/>
        <group name="groups" id="3" dimensionType="groupSizeEncoding" description="Groups with a heartbeat due and nothing else to send">
            <field name="groupId" id="4" type="int32" description="Raft group id"/>
            <field name="term" id="5" type="int64" description="Leader's term"/>
            <field name="index" id="6" type="int64" description="Minimum of the leader's commit index and the peer's match index"/>
            <field name="indexTerm" id="7" type="int64" description="Term of the leader's entry at index; the peer commits up to index only if its own entry matches"/>
            <field name="requestId" id="8" type="int64" description="Shares the counter of AppendEntries.requestId"/>
            <field name="readId" id="9" type="int64" description="See AppendEntries.readId"/>
            <field name="state" id="10" type="HeartbeatState" description="AWAKE, or HIBERNATING to request hibernation at index"/>
        </group>
    </sbe:message>
    <sbe:message name="NodeHeartbeatReply" id="68" description="Raft: reply to NodeHeartbeat; acknowledges no entries">
        <field name="sourceNodeId" id="1" type="int32" description="Follower in the listed groups"/>
        <field name="incarnation" id="2" type="int64" description="Sender's incarnation"/>
        <field name="storageId" id="9" type="int64" description="Random id of the sender's data directory; 0 if it has none"/>
        <group name="groups" id="3" dimensionType="groupSizeEncoding" description="Groups from the heartbeat that the follower hosts and whose term matches">
            <field name="groupId" id="4" type="int32" description="Raft group id"/>
            <field name="term" id="5" type="int64" description="Follower's term"/>
            <field name="requestId" id="6" type="int64" description="Copied from the heartbeat; 0 for WOKEN"/>
            <field name="readId" id="7" type="int64" description="Copied from the heartbeat; 0 for WOKEN"/>
            <field name="state" id="8" type="HeartbeatState" description="Follower's hibernation state"/>
        </group>
    </sbe:message>
    <sbe:message name="GroupConfiguration" id="70" description="Raft: group membership in a CONFIGURATION entry; effective once appended">
        <group name="voters" id="1" dimensionType="groupSizeEncoding" description="Voters; during joint consensus, the new voters">
            <field name="nodeId" id="2" type="int32" description="Node id"/>
            <field name="storageId" id="7" type="int64" description="Member's storage id; 0 until the leader has received it"/>
        </group>
        <group name="outgoing" id="3" dimensionType="groupSizeEncoding" description="Old voters during joint consensus; otherwise empty">
            <field name="nodeId" id="4" type="int32" description="Node id"/>
            <field name="storageId" id="8" type="int64" description="Member's storage id; 0 until the leader has received it"/>
        </group>
        <group name="learners" id="5" dimensionType="groupSizeEncoding" description="Members that receive the log but do not vote">
            <field name="nodeId" id="6" type="int32" description="Node id"/>
            <field name="storageId" id="9" type="int64" description="Member's storage id; 0 until the leader has received it"/>
        </group>
    </sbe:message>

    <!-- Shard migration, rebalancing and consistency checks -->
    <sbe:message name="MigrationCommand" id="90" description="Metadata log command: advances a shard migration; ignored if stale">
        <field name="action" id="1" type="MigrationAction" description="Migration step"/>
        <field name="shard" id="2" type="int32" description="Shard to migrate"/>
        <field name="migrationId" id="3" type="int64" description="Per-shard migration number, starting at 1"/>
        <field name="source" id="4" type="int32" description="START: source group"/>
        <field name="destination" id="5" type="int32" description="START: destination group"/>
    </sbe:message>
    <sbe:message name="GroupMigrationCommand" id="91" description="Data log command: applies a migration step in the source or destination group">
        <field name="action" id="1" type="GroupMigrationAction" description="Migration step"/>
        <field name="shard" id="2" type="int32" description="Shard to migrate"/>
        <field name="migrationId" id="3" type="int64" description="Migration number assigned by the metadata group"/>
        <field name="otherGroup" id="4" type="int32" description="The other group in the migration"/>
        <field name="shardEpoch" id="5" type="int64" description="OWN and DROP: shard epoch after the commit"/>
        <field name="sealedIndex" id="6" type="int64" description="VERIFY: source log index at which the shard was sealed; SEAL in place: index up to which it has been copied"/>
        <field name="rows" id="7" type="int64" description="VERIFY: row count at sealedIndex; SEAL in place: maximum number of changes after sealedIndex"/>
        <field name="digestHigh" id="8" type="int64" description="VERIFY: upper 64 bits of the order-independent row digest"/>
        <field name="digestLow" id="9" type="int64" description="VERIFY: lower 64 bits of the digest"/>
    </sbe:message>
    <sbe:message name="ImportChunk" id="92" description="Data log command: imports rows of a migrating shard; also sent from the source leader to the destination leader">
        <field name="shard" id="1" type="int32" description="Shard to migrate"/>
        <field name="migrationId" id="2" type="int64" description="Migration number assigned by the metadata group"/>
        <field name="from" id="3" type="int64" description="Source log index up to which the destination must already be complete"/>
        <field name="to" id="4" type="int64" description="Source log index up to which the destination is complete after this round"/>
        <field name="attempt" id="5" type="int64" description="Increases with each attempt at a round"/>
        <field name="number" id="6" type="int32" description="Chunk number within the attempt, starting at 0"/>
        <field name="rowCount" id="7" type="int32" description="Number of rows and deletions; 0 is valid and does not end the round"/>
        <field name="crc" id="8" type="uint32" description="CRC32C of rowBytes"/>
        <field name="isEnd" id="9" type="BooleanType" description="Whether this chunk ends the round"/>
        <data name="rowBytes" id="10" type="varDataEncoding" description="Rows, deletions and deduplication windows; see docs/design/sharding.md"/>
    </sbe:message>
    <sbe:message name="ExpirePoints" id="570" description="Data log command: deletes those of the listed points that are still expired">
        <field name="collectionId" id="1" type="int32" description="Collection id"/>
        <field name="collectionVersion" id="2" type="int64" description="Version that the collection's schema must still have"/>
        <field name="nowMs" id="3" type="int64" description="The leader's wall clock, since the epoch"/>
        <group name="rows" id="4" dimensionType="groupSizeEncoding" description="Points that the leader found expired">
            <field name="idHigh" id="5" type="int64" description="Upper 64 bits of the stored id"/>
            <field name="idLow" id="6" type="int64" description="Lower 64 bits of the stored id"/>
            <field name="pointVersion" id="7" type="int64" description="Version that the leader read"/>
            <field name="identityLength" id="8" type="int32" description="Bytes of this point in identities; 0 without shard keys"/>
        </group>
        <data name="identities" id="9" type="varDataEncoding" description="Id and shard key of each point, for the change feed; see KeyedId"/>
    </sbe:message>

    <sbe:message name="PurgeRows" id="530" description="Data log command: deletes hidden rows that a migration left behind; ignored if stale">
        <field name="shard" id="1" type="int32" description="Shard that was dropped, or whose import was aborted"/>
        <field name="migrationId" id="2" type="int64" description="Migration number assigned by the metadata group"/>
        <field name="collectionId" id="3" type="int32" description="Collection of the rows"/>
        <group name="rows" id="4" dimensionType="groupSizeEncoding" description="Rows to delete">
            <field name="idHigh" id="5" type="int64" description="Upper 64 bits of the stored id"/>
            <field name="idLow" id="6" type="int64" description="Lower 64 bits of the stored id"/>
        </group>
    </sbe:message>
    <sbe:message name="MigrationReport" id="200" description="Peer message: reports a group's migration state to a node that does not host the group">
        <field name="sourceNodeId" id="1" type="int32" description="Group's leader"/>
        <field name="groupId" id="2" type="int32" description="Source or destination group"/>
        <field name="shard" id="3" type="int32" description="Shard to migrate"/>
        <field name="migrationId" id="4" type="int64" description="Migration number assigned by the metadata group"/>
        <field name="term" id="5" type="int64" description="Sender's term, used to detect a deposed leader"/>
        <field name="appliedIndex" id="6" type="int64" description="Sender's applied index, used to discard stale reports"/>
        <field name="catalogRevision" id="7" type="int64" description="Group's catalog revision"/>
        <data name="view" id="8" type="varDataEncoding" description="Encoded ownership state, digest, copy rounds and cursor of the shard"/>
    </sbe:message>
    <sbe:message name="ShardLoads" id="201" description="Peer message: reports changed shard loads to the metadata leader; repeated within 30 seconds">
        <field name="sourceNodeId" id="1" type="int32" description="Sender"/>
        <group name="shards" id="2" dimensionType="groupSizeEncoding" description="Up to 64 shards">
            <field name="shard" id="3" type="int32" description="Shard number"/>
            <field name="groupId" id="4" type="int32" description="Group in which the load was measured"/>
            <field name="reads" id="5" type="float" description="Reads per second, 10-second average"/>
            <field name="writes" id="6" type="float" description="Writes per second, 10-second average"/>
            <field name="bytes" id="7" type="float" description="Bytes written per second, 10-second average"/>
            <field name="cpuNs" id="8" type="float" description="CPU nanoseconds per second, 10-second average"/>
            <field name="longReads" id="9" type="float" description="Reads per second, 5-minute average"/>
            <field name="longWrites" id="10" type="float" description="Writes per second, 5-minute average"/>
            <field name="longBytes" id="11" type="float" description="Bytes written per second, 5-minute average"/>
            <field name="longCpuNs" id="12" type="float" description="CPU nanoseconds per second, 5-minute average"/>
            <field name="rows" id="13" type="int64" description="Live points at the last count"/>
            <field name="deletedRows" id="14" type="int64" description="Deleted or overwritten rows awaiting compaction at the last count"/>
            <field name="storedBytes" id="15" type="int64" description="Size of vectors and payloads at the last consistency check"/>
        </group>
    </sbe:message>
    <sbe:message name="ReplicaHealth" id="210" description="Peer message: repeated while a replica is quarantined or its digest is disputed">
        <field name="markIndex" id="1" type="int64" description="Log index of the last completed consistency check, or 0"/>
        <field name="digest" id="2" type="int64" description="Combined digest of all shards at markIndex"/>
        <field name="sourceNodeId" id="3" type="int32" description="Sender"/>
        <field name="groupId" id="4" type="int32" description="Raft group id"/>
        <field name="isQuarantined" id="5" type="BooleanType" description="Whether the replica has found corruption"/>
    </sbe:message>
    <sbe:message name="HealthReport" id="450" description="Peer message: sent every second, and more often while the sender observes health problems">
        <field name="sourceNodeId" id="1" type="int32" description="Sender"/>
        <field name="keysDigest" id="3" type="int64" description="Digest of the keys in the sender's key file, or 0 if it has none"/>
        <field name="jdk" id="4" type="int32" sinceVersion="7" description="Major version of the sender's JDK"/>
        <data name="problems" id="2" type="varDataEncoding" description="Replaces the sender's previous report; see ProblemCodec"/>
    </sbe:message>
    <sbe:message name="AutomaticIndexReport" id="451" description="Peer message: a leader's automatic payload indexes of a collection, or those that a follower's reads need">
        <field name="sourceNodeId" id="1" type="int32" description="Sender"/>
        <field name="groupId" id="2" type="int32" description="Group that the sender leads"/>
        <field name="collectionId" id="3" type="int32" description="Collection id"/>
        <data name="fields" id="4" type="varDataEncoding" description="Paths and types; see FieldListCodec"/>
    </sbe:message>
    <sbe:message name="LinkReport" id="452" description="Peer message: the sender's speed and clock, and the nodes from which it receives messages; sent up to four times per second">
        <field name="sourceNodeId" id="1" type="int32" description="Sender"/>
        <field name="wallClockMs" id="8" type="int64" sinceVersion="7" description="The sender's wall clock, in milliseconds since the epoch"/>
        <field name="waitNs" id="9" type="int64" sinceVersion="7" description="Recent peak of the mean time that a request waits for the sender's process or disk"/>
        <field name="isSlow" id="10" type="BooleanType" sinceVersion="7" description="Whether the sender is so much slower than its peers that it should not lead"/>
        <group name="peers" id="2" dimensionType="groupSizeEncoding" description="Replaces the sender's previous report">
            <field name="nodeId" id="3" type="int32" description="Node id"/>
            <field name="isHeard" id="4" type="BooleanType" description="Whether a message from it arrived within the last four report intervals"/>
        </group>
        <group name="brokenLinks" id="5" dimensionType="groupSizeEncoding" description="The links that the sender itself has found broken">
            <field name="firstNodeId" id="6" type="int32" description="One end"/>
            <field name="secondNodeId" id="7" type="int32" description="The other end"/>
        </group>
        <data name="padding" id="11" type="varDataEncoding" sinceVersion="7" description="Zeros that occasionally fill a datagram, to test the path's MTU"/>
    </sbe:message>
    <sbe:message name="NodeAddresses" id="202" description="Peer message: lists node addresses, or requests them if empty; uses the bulk stream">
        <field name="sourceNodeId" id="1" type="int32" description="Sender"/>
        <group name="nodes" id="2" dimensionType="groupSizeEncoding" description="All nodes known to the sender; empty if it needs the metadata leader's address">
            <field name="nodeId" id="3" type="int32" description="Node id"/>
            <data name="endpoint" id="4" type="varStringEncoding" description="Listen address, as host:port"/>
        </group>
    </sbe:message>
    <sbe:message name="MoveShard" id="93" description="Admin request: starts or aborts a shard migration">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="shard" id="3" type="int32" description="Shard to migrate"/>
        <field name="destination" id="4" type="int32" description="Destination group; -1 aborts the shard's migration"/>
    </sbe:message>
    <sbe:message name="RebalanceCommand" id="165" description="Metadata log command: starts, pauses, resumes or ends a rebalancing plan; ignored if stale">
        <field name="action" id="1" type="RebalanceAction" description="Rebalancing step"/>
        <field name="runId" id="2" type="int64" description="RUN: previous run id plus 1. END: current run id"/>
        <group name="moves" id="3" dimensionType="groupSizeEncoding" description="RUN: planned moves, in execution order">
            <field name="shard" id="4" type="int32" description="Shard to migrate"/>
            <field name="source" id="5" type="int32" description="Source group"/>
            <field name="destination" id="6" type="int32" description="Destination group"/>
            <field name="reason" id="7" type="int32" description="1 = zone, 2 = shard count, 3 = load"/>
            <field name="bytes" id="8" type="int64" description="Shard size; 0 if not yet measured"/>
            <field name="migrationId" id="9" type="int64" description="Migration number that the move will be assigned"/>
        </group>
    </sbe:message>
    <sbe:message name="RebalanceRequest" id="166" description="Admin request: queries or controls rebalancing">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="operation" id="3" type="RebalanceOperation" description="Requested operation"/>
    </sbe:message>
    <sbe:message name="RebalanceReply" id="167" description="Admin reply: a rebalancing plan and its progress">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="runId" id="3" type="int64" description="Id of the current or last run; 0 if there has been none"/>
        <field name="running" id="4" type="int32" description="1 if a plan is running, otherwise 0"/>
        <field name="paused" id="5" type="int32" description="1 if rebalancing is paused, otherwise 0"/>
        <field name="automatic" id="6" type="int32" description="1 if automatic rebalancing is enabled, otherwise 0"/>
        <field name="underReplicated" id="7" type="int32" description="Number of under-replicated groups; migrations start only when it is 0"/>
        <field name="maxConcurrent" id="8" type="int32" description="Maximum concurrent migrations"/>
        <field name="etaMs" id="9" type="int64" description="Estimated time remaining; -1 if unknown"/>
        <group name="moves" id="10" dimensionType="groupSizeEncoding" description="Planned moves, in execution order">
            <field name="shard" id="11" type="int32" description="Shard to migrate"/>
            <field name="source" id="12" type="int32" description="Owner when the plan was computed"/>
            <field name="destination" id="13" type="int32" description="Destination group"/>
            <field name="reason" id="14" type="int32" description="1 = zone, 2 = shard count, 3 = load"/>
            <field name="state" id="15" type="int32" description="0 = pending, 1 = running, 2 = done, 3 = aborted"/>
            <field name="bytes" id="16" type="int64" description="Shard size; 0 if not yet measured"/>
            <field name="bytesDone" id="17" type="int64" description="Bytes copied to the destination"/>
        </group>
        <data name="text" id="18" type="varStringEncoding" description="PLAN and RUN: human-readable plan, with the imbalance before and after and its limit. Also describes oversized shards"/>
        <data name="oversizedShards" id="19" type="varDataEncoding" description="Bitmap of the shards that are too large or busy to balance"/>
    </sbe:message>
    <sbe:message name="DigestMark" id="168" description="Data log command: makes every replica compute shard digests at this index">
        <field name="checkId" id="1" type="int64" description="Id for diagnostics only"/>
    </sbe:message>
    <sbe:message name="DigestResult" id="169" description="Data log command: publishes the leader's digests for replicas to compare">
        <field name="markIndex" id="1" type="int64" description="Log index of the DigestMark"/>
        <group name="shards" id="2" dimensionType="groupSizeEncoding" description="Shards owned at markIndex; the list may span several entries">
            <field name="shard" id="3" type="int32" description="Shard number"/>
            <field name="rows" id="4" type="int64" description="Number of points"/>
            <field name="digestHigh" id="5" type="int64" description="Upper 64 bits of the order-independent row digest"/>
            <field name="digestLow" id="6" type="int64" description="Lower 64 bits of the digest"/>
        </group>
    </sbe:message>

    <!-- Additional requests and replies -->
    <sbe:message name="Query" id="235" description="Runs query stages on one read snapshot of a group">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="Log index for AT_LEAST_POSITION"/>
        <field name="collectionId" id="4" type="int32" description="Collection id"/>
        <field name="groupId" id="5" type="int32" description="Target group; may be null if there is one data group"/>
        <field name="consistency" id="6" type="Consistency" description="Consistency level"/>
        <field name="timeoutMs" id="8" type="int32" description="Time after which the node stops the read; 0 = 60 seconds"/>
        <field name="nameHash" id="30" type="int64" description="Hash of a name or alias that the collection must still have; 0 = any"/>
        <data name="body" id="7" type="varDataEncoding" description="CBOR array of stages; see docs/design/transport.md#message-bodies"/>
    </sbe:message>
    <sbe:message name="QueryReply" id="236" description="Returns the results of Query">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="groupId" id="3" type="int32" description="Responding group"/>
        <field name="index" id="4" type="int64" description="Log index that the read observed"/>
        <field name="shardCount" id="5" type="int32" description="Number of shards covered"/>
        <field name="shardsHash" id="6" type="int64" description="Order-independent hash of the shards covered"/>
        <data name="sealedShards" id="7" type="varDataEncoding" description="Covered shards that are sealed for migration, 2 bytes each; empty if a result contains counts"/>
        <data name="body" id="8" type="varDataEncoding" description="CBOR array with one result per stage"/>
    </sbe:message>
    <sbe:message name="RenameCollection" id="136" description="Renames a collection, keeping its id and points">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="collectionId" id="6" type="int32" description="Collection id"/>
        <field name="knownIndex" id="7" type="int64" description="Highest log index seen before the first attempt"/>
        <data name="name" id="8" type="varStringEncoding" description="Collection name of 1 to 255 characters"/>
    </sbe:message>

    <sbe:message name="Embed" id="640" description="Converts texts to vectors with a model that is configured on the receiving node">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="collectionId" id="3" type="int32" description="Collection for which the vectors are meant; 0 lets an administrator try the model"/>
        <field name="timeoutMs" id="4" type="int32" description="Time within which the node answers; 0 = the limit of the model"/>
        <field name="dimension" id="5" type="int32" description="Required number of dimensions; 0 = any"/>
        <field name="isStored" id="6" type="BooleanType" description="Whether the texts are documents, which need write access, rather than queries"/>
        <group name="texts" id="7" dimensionType="groupSizeEncoding" description="The texts, without a prefix">
            <data name="text" id="8" type="varStringEncoding" description="One text"/>
        </group>
        <data name="model" id="9" type="varStringEncoding" description="Name of the model"/>
        <data name="recorded" id="10" type="varStringEncoding" description="The option embedding_model of the vector, or empty"/>
    </sbe:message>
    <sbe:message name="EmbedReply" id="641" description="The vectors of an Embed request">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="dimension" id="3" type="int32" description="Number of dimensions of each vector"/>
        <data name="identity" id="4" type="varStringEncoding" description="What a collection records about the model"/>
        <data name="vectors" id="5" type="varDataEncoding" description="The float32 components, in the order of the texts"/>
    </sbe:message>
    <sbe:message name="RecordModel" id="642" description="Records the embedding model of a vector, unless it has another">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="collectionId" id="6" type="int32" description="Collection id"/>
        <field name="knownIndex" id="7" type="int64" description="Highest log index seen before the first attempt"/>
        <data name="vector" id="8" type="varStringEncoding" description="Name of the vector"/>
        <data name="identity" id="9" type="varStringEncoding" description="From an EmbedReply"/>
    </sbe:message>

    <sbe:message name="PublishCollection" id="455" description="Gives a collection a name and aliases in one step, optionally in place of another">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="collectionId" id="6" type="int32" description="Collection id"/>
        <field name="knownIndex" id="7" type="int64" description="Highest log index seen before the first attempt"/>
        <field name="mayReplace" id="9" type="BooleanType" description="Whether to drop the collection that has the name, inherit its aliases, and take the listed aliases from other collections"/>
        <field name="droppedAtMs" id="20" type="int64" description="Set by the leader: its clock, in ms since the epoch"/>
        <field name="retentionMs" id="21" type="int64" description="Set by the leader: how long a dropped collection is kept"/>
        <field name="emptyCollectionId" id="22" type="int32" description="A collection that is not kept if it is the replaced one; 0 = none"/>
        <group name="aliases" id="10" dimensionType="groupSizeEncoding" description="Aliases to add">
            <data name="alias" id="11" type="varStringEncoding" description="Alias of 1 to 255 characters"/>
        </group>
        <data name="name" id="8" type="varStringEncoding" description="Collection name of 1 to 255 characters"/>
    </sbe:message>

    <sbe:message name="AlterCollection" id="220" description="Changes the schema of a collection in one step">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="collectionId" id="6" type="int32" description="Collection id"/>
        <field name="knownIndex" id="7" type="int64" description="Highest log index seen before the first attempt"/>
        <data name="changes" id="8" type="varStringEncoding" description="JSON array of changes; see CatalogCodec"/>
    </sbe:message>

    <sbe:message name="ExportRows" id="360" description="Reads a range of ids in their stored form, from one read snapshot">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="Log index for AT_LEAST_POSITION"/>
        <field name="from" id="4" type="pointId" description="First id of the range"/>
        <field name="until" id="5" type="pointId" description="First id after the range; 0 = no end"/>
        <field name="collectionId" id="6" type="int32" description="Collection id"/>
        <field name="groupId" id="7" type="int32" description="Target group; may be null if there is one data group"/>
        <field name="timeoutMs" id="8" type="int32" description="Time after which the node stops the read; 0 = 60 seconds"/>
        <field name="pageBytes" id="9" type="int32" description="Approximate size of the rows of all groups together, up to 16 MiB"/>
        <field name="consistency" id="10" type="Consistency" description="Consistency level"/>
        <field name="withRows" id="11" type="BooleanType" description="Whether to return the rows as well as their count and digest"/>
    </sbe:message>
    <sbe:message name="ChangePin" id="540" description="Creates, renews or discards a backup's pin through a group's log; idempotent">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="pinId" id="3" type="int64" description="Random number that identifies one attempt of a backup"/>
        <field name="groupId" id="4" type="int32" description="Target group; null = the metadata group"/>
        <field name="action" id="5" type="PinAction" description="The step"/>
    </sbe:message>
    <sbe:message name="RecordBackup" id="582" description="Records in the metadata log that a backup has succeeded">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="timeMs" id="3" type="int64" description="Set by the leader: its clock, in ms since the epoch"/>
    </sbe:message>
    <sbe:message name="PinReply" id="541" description="Describes the pin after a ChangePin; a missing pin is reported as COMPACTED">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="pinIndex" id="3" type="int64" description="Log index of the pinned state"/>
        <field name="catalogRevision" id="4" type="int64" description="Catalog revision at that index"/>
        <field name="isConfirmed" id="5" type="BooleanType" description="Whether the log has no change between the pin and either an END_HOLD or this RENEW"/>
        <data name="shards" id="6" type="varDataEncoding" description="Bitmap of the readable shards at that index, lowest bit first"/>
    </sbe:message>
    <sbe:message name="ExportPinnedRows" id="542" description="An ExportRows that reads a pinned state">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="Log index for AT_LEAST_POSITION"/>
        <field name="from" id="4" type="pointId" description="First id of the range"/>
        <field name="until" id="5" type="pointId" description="First id after the range; 0 = no end"/>
        <field name="collectionId" id="6" type="int32" description="Collection id"/>
        <field name="groupId" id="7" type="int32" description="Target group; may be null if there is one data group"/>
        <field name="timeoutMs" id="8" type="int32" description="Time after which the node stops the read; 0 = 60 seconds"/>
        <field name="pageBytes" id="9" type="int32" description="Approximate size of the rows of all groups together, up to 16 MiB"/>
        <field name="consistency" id="10" type="Consistency" description="Consistency level"/>
        <field name="withRows" id="11" type="BooleanType" description="Whether to return the rows as well as their count and digest"/>
        <field name="pinId" id="12" type="int64" description="As in ChangePin"/>
        <field name="pinIndex" id="13" type="int64" description="As in PinReply"/>
        <data name="omittedShards" id="14" type="varDataEncoding" description="Bitmap of the shards that are read from another group"/>
    </sbe:message>
    <sbe:message name="ExportPastRows" id="653" description="An ExportRows that reads an earlier time; fails with COMPACTED if the replica does not have it">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="Log index for AT_LEAST_POSITION"/>
        <field name="from" id="4" type="pointId" description="First id of the range"/>
        <field name="until" id="5" type="pointId" description="First id after the range; 0 = no end"/>
        <field name="collectionId" id="6" type="int32" description="Collection id"/>
        <field name="groupId" id="7" type="int32" description="Target group; may be null if there is one data group"/>
        <field name="timeoutMs" id="8" type="int32" description="Time after which the node stops the read; 0 = 60 seconds"/>
        <field name="pageBytes" id="9" type="int32" description="Approximate size of the rows of all groups together, up to 16 MiB"/>
        <field name="consistency" id="10" type="Consistency" description="Consistency level"/>
        <field name="withRows" id="11" type="BooleanType" description="Whether to return the rows as well as their count and digest"/>
        <field name="second" id="12" type="int64" description="The time, in seconds since the epoch"/>
        <field name="needsAllVectors" id="14" type="BooleanType" description="Whether to fail with BAD_REQUEST if a vector of that time has been dropped, instead of leaving it out"/>
        <data name="omittedShards" id="13" type="varDataEncoding" description="Bitmap of the shards that are read from another group"/>
    </sbe:message>
    <sbe:message name="MarkTime" id="650" description="Logs the leader's time in a data group, which makes its history final up to that time">
        <field name="sessionId" id="1" type="int64" description="Session id; -1 if the leader proposes it before a change of the catalog or the shards"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="timeMs" id="3" type="int64" description="Set by the leader: its time, in ms since the epoch"/>
        <field name="groupId" id="4" type="int32" description="Target group; may be null if there is one data group"/>
    </sbe:message>
    <sbe:message name="ReadHistory" id="651" description="Asks a replica which earlier times of a collection it has">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="minPosition" id="3" type="int64" description="Log index for AT_LEAST_POSITION, usually that of a MarkTime"/>
        <field name="second" id="4" type="int64" description="The time whose definition to return, in seconds since the epoch; 0 returns the changes instead"/>
        <field name="collectionId" id="5" type="int32" description="Collection id"/>
        <field name="groupId" id="6" type="int32" description="Target group; may be null if there is one data group"/>
        <field name="timeoutMs" id="7" type="int32" description="Time after which the node stops the read; 0 = 60 seconds"/>
        <field name="consistency" id="8" type="Consistency" description="Consistency level"/>
    </sbe:message>
    <sbe:message name="HistoryReply" id="652" description="A replica's history of one collection; times are in seconds since the epoch">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="untilSecond" id="3" type="int64" description="The latest time that can be read"/>
        <field name="isComplete" id="4" type="BooleanType" description="Whether no other replica can have an earlier time"/>
        <group name="ownership" id="5" dimensionType="groupSizeEncoding" description="The group's shards from the earliest time that can be read; empty if history is off">
            <field name="fromSecond" id="6" type="int64" description="The first time at which the group had these shards"/>
            <data name="shards" id="7" type="varDataEncoding" description="Their bitmap, lowest bit first"/>
        </group>
        <data name="changes" id="8" type="varDataEncoding" description="Three int64 for each period with changes: its first second, and the points written and deleted"/>
        <data name="definition" id="9" type="varDataEncoding" description="The catalog entry at the requested time as JSON, or nothing"/>
    </sbe:message>
    <sbe:message name="ExportedRows" id="361" description="The body of the QueryReply to ExportRows">
        <field name="next" id="1" type="pointId" description="First id in the range that did not fit; 0 = none"/>
        <field name="digest" id="2" type="int64" description="Sum of the digests of the rows"/>
        <field name="rowCount" id="3" type="int32" description="Number of rows"/>
        <data name="rows" id="4" type="varDataEncoding" description="Rows in id order; see docs/design/durability.md#backup-format"/>
    </sbe:message>
    <sbe:message name="ImportRows" id="362" description="Inserts or replaces points in their stored form, atomically, and assigns new versions">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="knownIndex" id="6" type="int64" description="Highest log index seen before the first attempt"/>
        <field name="tableEpoch" id="7" type="int64" description="Epoch of the shard table used for routing"/>
        <field name="collectionId" id="8" type="int32" description="Collection id"/>
        <field name="groupId" id="9" type="int32" description="Target group; may be null if there is one data group"/>
        <field name="rowCount" id="10" type="int32" description="Number of rows"/>
        <data name="rows" id="11" type="varDataEncoding" description="Rows that the group owns; see docs/design/durability.md#backup-format"/>
    </sbe:message>
    <sbe:message name="CompactCollection" id="300" description="Admin request: compacts a collection in one replica; repeat it until the reply says that it is done">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="groupId" id="3" type="int32" description="Target group; may be null if there is one data group"/>
        <field name="collectionId" id="4" type="int32" description="Collection id"/>
        <field name="requestId" id="5" type="int64" description="Random number that identifies the repetitions of one request"/>
        <field name="afterIndex" id="6" type="int64" description="Log index that the replica must apply first"/>
    </sbe:message>
    <sbe:message name="RebuildCollection" id="302" description="Admin request: a CompactCollection that builds the graphs again instead of remapping them">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="groupId" id="3" type="int32" description="Target group; may be null if there is one data group"/>
        <field name="collectionId" id="4" type="int32" description="Collection id"/>
        <field name="requestId" id="5" type="int64" description="Random number that identifies the repetitions of one request"/>
        <field name="afterIndex" id="6" type="int64" description="Log index that the replica must apply first"/>
    </sbe:message>
    <sbe:message name="PurgeCollection" id="600" description="Admin request: erases deleted data from the files of one node; each repetition advances it">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="requestId" id="3" type="int64" description="Random number that identifies the repetitions of one request"/>
        <field name="collectionId" id="4" type="int32" description="The live collection, or 0 if there is none"/>
        <group name="positions" id="5" dimensionType="groupSizeEncoding" description="What the replicas must apply first">
            <field name="index" id="6" type="int64" description="Log index"/>
            <field name="groupId" id="7" type="int32" description="Group id"/>
        </group>
        <data name="name" id="8" type="varStringEncoding" description="Collection name, for authorization and the audit log"/>
    </sbe:message>
    <sbe:message name="PurgeReply" id="601" description="Reports the state of a PurgeCollection request">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="isWorking" id="3" type="BooleanType" description="Whether the node is writing files"/>
        <group name="nodes" id="4" dimensionType="groupSizeEncoding" description="The cluster's nodes">
            <field name="nodeId" id="5" type="int32" description="Node id"/>
        </group>
        <data name="remaining" id="6" type="varStringEncoding" description="What is not erased yet; empty when done"/>
    </sbe:message>
    <sbe:message name="CompactionReply" id="301" description="Reports the state of a CompactCollection or RebuildCollection request">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="bytesBefore" id="3" type="int64" description="Size of the replica's points and indexes when the request arrived"/>
        <field name="bytesAfter" id="4" type="int64" description="Their size now that the old files are deleted, or -1 if not done"/>
    </sbe:message>

    <sbe:message name="UpdateAliases" id="221" description="Creates, switches, renames and deletes aliases in one step">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="clientId" id="3" type="int64" description="Client id, for deduplication"/>
        <field name="sequence" id="4" type="int64" description="Per-client write number, from 1"/>
        <field name="acknowledgedThrough" id="5" type="int64" description="All replies up to this sequence were received"/>
        <field name="knownIndex" id="7" type="int64" description="Highest log index seen before the first attempt"/>
        <data name="actions" id="8" type="varStringEncoding" description="JSON body that updates aliases in the Qdrant REST API"/>
    </sbe:message>
    <sbe:message name="ReadChanges" id="137" description="Reads applied writes from a group's log">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="groupId" id="3" type="int32" description="Target group; may be null if there is one data group"/>
        <field name="fromIndex" id="4" type="int64" description="First log index to read, at least 1"/>
        <field name="maxBytes" id="5" type="int32" description="Size limit, capped at 64 KiB; the first change is returned even if larger"/>
    </sbe:message>
    <sbe:message name="ChangesReply" id="138" description="Returns writes in log order, omitting entries that changed nothing">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="groupId" id="3" type="int32" description="Responding group"/>
        <field name="index" id="4" type="int64" description="Replica's last applied index"/>
        <field name="nextIndex" id="5" type="int64" description="Next fromIndex; index + 1 when caught up"/>
        <group name="changes" id="6" dimensionType="groupSizeEncoding" description="One element per log entry">
            <field name="index" id="7" type="int64" description="Log index"/>
            <field name="length" id="8" type="int32" description="Frame length in bytes"/>
        </group>
        <data name="frames" id="9" type="varDataEncoding" description="Concatenated frames with headers: Upsert (with the assigned version in expectedVersion), Delete, Update, CreateCollection, DropCollection, RenameCollection, PublishCollection, and GroupMigrationCommand when a shard is gained (OWN) or lost (DROP)"/>
    </sbe:message>

    <!-- Replica placement -->
    <sbe:message name="PlacementCommand" id="155" description="Metadata log command: updates replica placement, ignored if stale; also sent by data group leaders">
        <field name="action" id="1" type="PlacementAction" description="Placement change"/>
        <field name="isPinned" id="2" type="BooleanType" description="ASSIGN: an operator chose the nodes. DRAIN: triggered by an unreachable node. CANCEL_DRAIN: cancel only such an automatic drain"/>
        <field name="groupId" id="3" type="int32" description="Data group; 0 for DRAIN and CANCEL_DRAIN"/>
        <field name="nodeId" id="4" type="int32" description="DRAIN and CANCEL_DRAIN: the drained node. CREATE_GROUP and ADOPT_GROUP: the group's home node. Otherwise -1"/>
        <field name="toNodeId" id="5" type="int32" description="DRAIN: node that receives the replicas, or -1"/>
        <field name="configurationIndex" id="6" type="int64" description="Membership version that ASSIGN is based on, or that REPORT describes"/>
        <group name="nodes" id="7" dimensionType="groupSizeEncoding" description="ASSIGN and CREATE_GROUP: desired voters. ASSIGN_NON_VOTERS: desired non-voters. REPORT: current members">
            <field name="nodeId" id="8" type="int32" description="Node id"/>
            <field name="role" id="9" type="ReplicaRole" description="REPORT: VOTER, LEARNER or NON_VOTER. Otherwise WANTED. A planned ASSIGN also lists the previous desired nodes as VOTER, and is ignored if they have changed"/>
        </group>
    </sbe:message>
    <sbe:message name="RegisterNode" id="340" description="Metadata log command: adds a node unless its id or endpoint is taken, or updates its zone, weight and feature version">
        <field name="weight" id="1" type="double" description="Relative capacity"/>
        <field name="nodeId" id="2" type="int32" description="Node id"/>
        <field name="featureVersion" id="5" type="int32" description="Highest feature version that the node supports, or 0 if unknown"/>
        <data name="endpoint" id="3" type="varStringEncoding" description="host:port of the node to add; empty to update a member"/>
        <data name="zone" id="4" type="varStringEncoding" description="Failure domain, or empty"/>
    </sbe:message>
    <sbe:message name="SetClusterUid" id="440" description="Metadata log command: sets the cluster UID unless there is one">
        <field name="clusterUid" id="1" type="int64" description="Random and positive"/>
    </sbe:message>

    <sbe:message name="NodeEndpoint" id="441" description="Peer message on the bulk stream, and metadata log command: a member's endpoint, which replaces one with fewer moves">
        <field name="clusterUid" id="1" type="int64" description="UID of the member's cluster"/>
        <field name="nodeId" id="2" type="int32" description="Node id"/>
        <field name="moves" id="3" type="int32" description="Number of times that the member has changed its endpoint"/>
        <data name="endpoint" id="4" type="varStringEncoding" description="host:port at which other nodes reach the member"/>
    </sbe:message>

    <sbe:message name="JoinCluster" id="341" description="Admin request: assigns an id to the node at an endpoint and adds it; idempotent">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="weight" id="3" type="double" description="Relative capacity"/>
        <field name="featureVersion" id="6" type="int32" description="Highest feature version that the node supports"/>
        <data name="endpoint" id="4" type="varStringEncoding" description="host:port at which other nodes reach the node"/>
        <data name="zone" id="5" type="varStringEncoding" description="Failure domain, or empty"/>
    </sbe:message>
    <sbe:message name="JoinReply" id="342" description="Admin reply: the configuration of a node that has joined">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <data name="configuration" id="3" type="varStringEncoding" description="YAML with the node id, the members and the cluster-wide settings"/>
    </sbe:message>
    <sbe:message name="ChangePlacement" id="156" description="Admin request: moves replicas; WriteReply confirms acceptance, not completion">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
        <field name="operation" id="3" type="PlacementOperation" description="Requested operation"/>
        <field name="groupId" id="4" type="int32" description="MOVE_REPLICA: the group; otherwise 0"/>
        <field name="fromNodeId" id="5" type="int32" description="Source node"/>
        <field name="toNodeId" id="6" type="int32" description="Destination node, or -1"/>
    </sbe:message>
    <sbe:message name="PlacementQuery" id="157" description="Admin request: reads the current and desired replica placement">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Echoed in the reply"/>
    </sbe:message>
    <sbe:message name="PlacementReply" id="158" description="Admin reply: replica placement as applied on the metadata leader">
        <field name="sessionId" id="1" type="int64" description="Session id"/>
        <field name="correlationId" id="2" type="int64" description="Copied from the request"/>
        <field name="layout" id="17" type="uint8" sinceVersion="7" description="As in StatusReply"/>
        <group name="nodes" id="3" dimensionType="groupSizeEncoding" description="Cluster members, and removed nodes that are still in the metadata group">
            <field name="nodeId" id="4" type="int32" description="Node id"/>
            <field name="isDraining" id="5" type="BooleanType" description="Whether the node is being drained or removed"/>
        </group>
        <group name="groups" id="6" dimensionType="groupSizeEncoding" description="Data groups">
            <field name="groupId" id="7" type="int32" description="Raft group id"/>
            <field name="home" id="8" type="int32" description="Node for which the group was created"/>
            <field name="phase" id="9" type="uint8" description="0 = forming, 1 = serving, 2 = retiring, 3 = parked, 4 = lost"/>
            <field name="isPinned" id="10" type="BooleanType" description="Whether an operator chose the group's nodes"/>
            <field name="shards" id="11" type="int32" description="Number of shards owned"/>
            <field name="configurationIndex" id="12" type="int64" description="Membership version; -1 until a leader reports it"/>
        </group>
        <group name="replicas" id="13" dimensionType="groupSizeEncoding" description="Replicas of all groups, including the metadata group">
            <field name="groupId" id="14" type="int32" description="Raft group id"/>
            <field name="nodeId" id="15" type="int32" description="Node id"/>
            <field name="role" id="16" type="ReplicaRole" description="Node's role in the group"/>
        </group>
    </sbe:message>
</sbe:messageSchema>
