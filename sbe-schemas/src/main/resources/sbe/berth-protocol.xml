<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Client, worker and admin protocol. Ids are never reused; a released message only grows, by fields and groups that are appended with sinceVersion; see docs/internals/protocol/. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.berth.schemas.protocol" id="7301" version="6" semanticVersion="1.0.0"
                   description="Messages between clients, workers, operators and the balancer" byteOrder="littleEndian">
  <types>
    <composite name="messageHeader" description="Template id and length of the root block">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding" description="Repeating group dimensions">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="groupOfAtMost24" description="A group of 0 to 24 entries">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16" maxValue="24"/>
    </composite>
    <composite name="groupOfAtMost64" description="A group of 0 to 64 entries">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16" maxValue="64"/>
    </composite>
    <composite name="groupOfAtMost128" description="A group of 0 to 128 entries">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16" maxValue="128"/>
    </composite>
    <composite name="groupOf1To64" description="A group of 1 to 64 entries">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16" minValue="1" maxValue="64"/>
    </composite>
    <composite name="varString" description="UTF-8 text of at most 512 bytes">
      <type name="length" primitiveType="uint16" maxValue="512"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <type name="Mac" primitiveType="uint8" length="16" description="HMAC-SHA256 cut to 128 bits over the placement (rule 39)"/>
    <enum name="BooleanType" encodingType="uint8" description="A truth value">
      <validValue name="FALSE" description="false">0</validValue>
      <validValue name="TRUE" description="true">1</validValue>
    </enum>
    <set name="InvokeFlags" encodingType="uint16" description="What the caller allows">
      <choice name="mayWait" description="may wait for a sandbox until the deadline">0</choice>
      <choice name="safeToRepeat" description="may run more than once">1</choice>
      <choice name="previousEnded" description="the request before in this slot has ended for the caller">2</choice>
      <choice name="mayBook" description="the placement may last: a booking; from feature level 2 on">3</choice>
      <choice name="outlivesClient" description="a run that has begun goes on when the grace of its client ends; from feature level 2 on">4</choice>
      <choice name="holdsCalls" description="the client keeps no more requests open than it has had calls waiting; from feature level 3 on">5</choice>
      <choice name="followsAdvice" description="the client holds no more slots than SlotAdvice names, so the request never waits for CPU; from feature level 4 on">6</choice>
      <choice name="mayStand" description="the placement may be a standing booking, even without mayBook; from feature level 4 on">7</choice>
      <choice name="inBackground" description="no call waits: the request only replaces a standing booking, and deadlineNs is the time since the last call; from feature level 4 on">8</choice>
    </set>
    <enum name="RejectReason" encodingType="uint8" description="Why the balancer said no; part of the contract">
      <validValue name="NONE" description="no rejection">0</validValue>
      <validValue name="UNKNOWN_FUNCTION" description="no such function">1</validValue>
      <validValue name="FUNCTION_DISABLED" description="the function is switched off">2</validValue>
      <validValue name="NOT_ALLOWED" description="the principal may not do this">3</validValue>
      <validValue name="DEADLINE" description="the deadline passed before a slot was granted and begun">4</validValue>
      <validValue name="TENANT_CONCURRENCY" description="the tenant is at its concurrency limit">5</validValue>
      <validValue name="FUNCTION_CONCURRENCY" description="the function is at its reserved concurrency">6</validValue>
      <validValue name="QUEUE_FULL" description="the waiting queue of the function is full">7</validValue>
      <validValue name="NO_CAPACITY" description="no worker can take another sandbox">8</validValue>
      <validValue name="TOO_MANY_INVOCATIONS" description="table of invocations full">9</validValue>
      <validValue name="TOO_MANY_CLIENTS" description="table of clients or request slots full">10</validValue>
      <validValue name="TOO_MANY_WORKERS" description="table of workers full">11</validValue>
      <validValue name="TOO_MANY_SANDBOXES" description="table of sandboxes full">12</validValue>
      <validValue name="TOO_MANY_FUNCTIONS" description="table of functions full">13</validValue>
      <validValue name="TOO_MANY_TENANTS" description="table of tenants full">14</validValue>
      <validValue name="ID_REUSED" description="same sequence, other request">15</validValue>
      <validValue name="STALE_SEQUENCE" description="sequence below the last of its slot">16</validValue>
      <validValue name="UNKNOWN_CLIENT" description="no such client id: say Hello as a new one">17</validValue>
      <validValue name="BAD_SECRET" description="resume secret or principal do not match the client id">18</validValue>
      <validValue name="BAD_SLOT" description="request slot outside what was granted">19</validValue>
      <validValue name="WORKER_ID_IN_USE" description="another live incarnation holds this worker name">20</validValue>
      <validValue name="INCARNATION_DEAD" description="this incarnation was declared dead: stop everything, come back as a new one">21</validValue>
      <validValue name="UNKNOWN_WORKER" description="no such registration: say Hello">22</validValue>
      <validValue name="NOT_INITIALISED" description="the cell has no settings yet">23</validValue>
      <validValue name="MALFORMED" description="message or field out of range">24</validValue>
      <validValue name="UNSUPPORTED_VERSION" description="schema version not accepted">25</validValue>
      <validValue name="INTERNAL" description="refused before anything changed; see the counters of the node">26</validValue>
      <validValue name="START_FAILED" description="starts of its sandboxes fail and it has none">27</validValue>
      <validValue name="PAYLOAD_TOO_LARGE" description="payload above the limit of the cell">28</validValue>
      <validValue name="ALREADY_EXISTS" description="exists with other settings">29</validValue>
      <validValue name="INVALID_ARGUMENT" description="a value is out of its range">30</validValue>
      <validValue name="CELL_EPOCH_BEHIND" description="the peer has seen numbers that this state never issued">31</validValue>
      <validValue name="UNKNOWN_TENANT" description="no such tenant">32</validValue>
      <validValue name="CANCELLED" description="cancelled by the caller">33</validValue>
      <validValue name="UNRESERVED_CONCURRENCY" description="what the functions of the tenant have not reserved is in use">34</validValue>
      <validValue name="SCALE_UP_RATE" description="the function has started as many sandboxes as its rate allows">35</validValue>
      <validValue name="TENANT_QUEUE_FULL" description="as many invocations of the tenant wait as may">36</validValue>
      <validValue name="RESERVED_TOO_HIGH" description="reservations would leave the tenant less than its unreserved floor">37</validValue>
      <validValue name="PROVISIONED_TOO_HIGH" description="more sandboxes provisioned than invocations may be in flight">38</validValue>
      <validValue name="NO_LABELLED_WORKER" description="no worker carries the labels that the function requires">39</validValue>
      <validValue name="TOO_MANY_LABELS" description="table of labels full">40</validValue>
      <validValue name="UNKNOWN_INVOCATION" description="not open: it has ended, or never was">41</validValue>
      <validValue name="FAIR_SHARE" description="as a cause: it is the turn of other tenants">42</validValue>
      <validValue name="SANDBOX_EXPECTED" description="as a cause: a sandbox that starts or is busy is expected to serve it">43</validValue>
      <validValue name="CELL_HELD" description="restored from a backup or its epoch just raised: nothing is issued yet">44</validValue>
      <validValue name="CELL_EPOCH_REFUSED" description="not above every cell epoch that was used or shown, or above 127">45</validValue>
      <validValue name="DISK_LOW" description="the leader has little space left on its disk">46</validValue>
      <validValue name="NO_CPU" sinceVersion="3" description="as a cause: the CPUs of all eligible workers are saturated">47</validValue>
      <validValue name="NO_START_SLOT" sinceVersion="3" description="as a cause: the workers that have memory for it are busy with other starts">48</validValue>
      <validValue name="TENANT_MEMORY" sinceVersion="3" description="another sandbox would exceed the memory quota of the tenant">49</validValue>
      <validValue name="NO_SERVER" sinceVersion="5" description="no server of the function has a free slot; limitCurrent counts the slots that serve">50</validValue>
      <validValue name="TENANT_ID" sinceVersion="5" description="the function isolates tenant IDs and the call has none (limitAllowed is 1), or the reverse (0)">51</validValue>
      <validValue name="TEAM_CONCURRENCY" sinceVersion="6" description="as a cause: the team holds as many slots of the pool as it may">52</validValue>
      <validValue name="POOL_IS_SHARED" sinceVersion="6" description="the pool has teams, or servers with different models, and the request names no team of it, or no model">53</validValue>
    </enum>
    <enum name="ServerAction" encodingType="uint8" description="What an operator does to a server">
      <validValue name="NONE" description="not set">0</validValue>
      <validValue name="ATTACH" description="adds the server, or changes its slots and its health check">1</validValue>
      <validValue name="DRAIN" description="sends it no further calls">2</validValue>
      <validValue name="UNDRAIN" description="cancels a drain">3</validValue>
      <validValue name="DETACH" description="drains it and then forgets it">4</validValue>
      <validValue name="ATTACH_ADDRESS" sinceVersion="6" description="adds the server as an address of the DNS name in options, with that name's settings">5</validValue>
      <validValue name="RELEASE" sinceVersion="6" description="frees the slots that dead workers and silent front ends hold of all the function's servers">6</validValue>
    </enum>
    <enum name="ServerReport" encodingType="uint8" description="What a front end has noticed of a server">
      <validValue name="NONE" description="nothing">0</validValue>
      <validValue name="UNREACHABLE" description="a connection failed">1</validValue>
      <validValue name="ERRS" description="it returns only errors, after a good response">2</validValue>
      <validValue name="STILL_ERRS" description="it has returned no good response since the previous report">3</validValue>
    </enum>
    <enum name="PlacementKind" encodingType="uint8" description="How an invocation came to its sandbox">
      <validValue name="NONE" description="not placed">0</validValue>
      <validValue name="WARM" description="an idle sandbox was there">1</validValue>
      <validValue name="COLD" description="waited for a sandbox started for it">2</validValue>
      <validValue name="QUEUED" description="waited and took a sandbox that others had used">3</validValue>
    </enum>
    <enum name="InvocationState" encodingType="uint8" description="Where the log has an invocation">
      <validValue name="NONE" description="not known">0</validValue>
      <validValue name="QUEUED" description="waits for a sandbox">1</validValue>
      <validValue name="PLACED" description="holds a slot">2</validValue>
      <validValue name="COMPLETED" description="the function returned">3</validValue>
      <validValue name="FAILED" description="the function threw: a function error">4</validValue>
      <validValue name="TIMED_OUT" description="stopped at the function time limit">5</validValue>
      <validValue name="CANCELLED" description="cancelled before or while it ran">6</validValue>
      <validValue name="LOST" description="its worker was lost">7</validValue>
      <validValue name="REJECTED" description="never placed, with a reason">8</validValue>
    </enum>
    <enum name="WorkerEventKind" encodingType="uint8" description="What a worker reports, in the order of its event numbers">
      <validValue name="NONE" description="not set">0</validValue>
      <validValue name="STARTED" description="the sandbox is ready">1</validValue>
      <validValue name="START_FAILED" description="the sandbox could not be started and holds nothing">2</validValue>
      <validValue name="STOPPED" description="the sandbox is gone, its memory is free">3</validValue>
      <validValue name="COMPLETED" description="the run ended: the function returned">4</validValue>
      <validValue name="FAILED" description="the run ended: function error">5</validValue>
      <validValue name="TIMED_OUT" description="the run was ended at the time limit">6</validValue>
      <validValue name="CANCELLED" description="the run was ended by a cancel">7</validValue>
      <validValue name="REFUSED" description="the token was refused; see refuseReason">8</validValue>
      <validValue name="REVOKED" description="the token was revoked before it began">9</validValue>
      <validValue name="STUCK" description="the run does not end; slot and memory stay held">10</validValue>
      <validValue name="DRAINING" description="the worker takes nothing new">11</validValue>
      <validValue name="BOOKING_ENDED" description="the booking is over, and its slot free; durationNs is the last run number that began">12</validValue>
      <validValue name="BOOKING_TIMED_OUT" description="the same, as its last run was ended at the time limit">13</validValue>
      <validValue name="BOOKING_RUNS" description="the booking is recalled and ends with the run that goes on">14</validValue>
      <validValue name="RETIRING" description="the run in a shared sandbox is given up: nothing more begins there, and its slot stays held">15</validValue>
      <validValue name="LEAVING" sinceVersion="4" description="the sandbox has traffic and its worker is about to drain, so it needs a replacement">16</validValue>
      <validValue name="SERVER_ERRS" sinceVersion="6" description="the seat's server returns only errors; durationNs is 1 if it has responded well since the last such event, else 0">17</validValue>
    </enum>
    <enum name="RefuseReason" encodingType="uint8" description="Why a worker refused a payload">
      <validValue name="NONE" description="not refused">0</validValue>
      <validValue name="MALFORMED" description="the message does not decode, or length or checksum differ">1</validValue>
      <validValue name="BAD_MAC" description="the placement is not certified by a balancer">2</validValue>
      <validValue name="WRONG_WORKER" description="meant for another worker or another incarnation">3</validValue>
      <validValue name="LEASE_OVER" description="the worker lost its lease">4</validValue>
      <validValue name="UNKNOWN_SANDBOX" description="no such sandbox here">5</validValue>
      <validValue name="REVOKED" description="the token was revoked">6</validValue>
      <validValue name="STALE" description="a newer token has reached the slot">7</validValue>
      <validValue name="BUSY" description="an older token still holds the slot: never legal">8</validValue>
      <validValue name="DRAINING" description="the worker is stopping">9</validValue>
    </enum>
    <enum name="WorkerState" encodingType="uint8" description="Where the log has a worker">
      <validValue name="NONE" description="not known">0</validValue>
      <validValue name="ACTIVE" description="takes placements">1</validValue>
      <validValue name="DISCONNECTED" description="grace runs">2</validValue>
      <validValue name="DEAD" description="declared dead; what it held stays counted">3</validValue>
      <validValue name="DRAINING" description="finishes what it has">4</validValue>
    </enum>
    <enum name="StartCause" encodingType="uint8" sinceVersion="2" description="Why a sandbox was started">
      <validValue name="NONE" description="not known">0</validValue>
      <validValue name="DEMAND" description="a call waited">1</validValue>
      <validValue name="PROVISIONED" description="its function keeps so many">2</validValue>
      <validValue name="EXPECTED" description="the keep-alive policy expected a call">3</validValue>
      <validValue name="REBALANCE" sinceVersion="3" description="its function ran on an overloaded or slow worker">4</validValue>
    </enum>
    <enum name="HandoverStep" encodingType="uint8" sinceVersion="4" description="A step of a handover">
      <validValue name="BEGIN" description="bookings outlast a deployment or drain, for at most 15 s">0</validValue>
      <validValue name="PREPARE" description="start sandboxes of the current deployment">1</validValue>
      <validValue name="END" description="revoke the bookings that have outlasted a deployment or drain">2</validValue>
    </enum>
    <enum name="StopCause" encodingType="uint8" sinceVersion="2" description="Why a sandbox went">
      <validValue name="NONE" description="not known">0</validValue>
      <validValue name="IDLE" description="its keep-alive was over">1</validValue>
      <validValue name="EVICTED" description="it made room for another">2</validValue>
      <validValue name="NEW_VERSION" description="its function was changed">3</validValue>
      <validValue name="WORKER" description="its worker was lost, drained or relabelled">4</validValue>
      <validValue name="START_FAILED" description="it did not start">5</validValue>
      <validValue name="AFTER_RUN" description="its run timed out or broke it, or no call was expected soon">6</validValue>
    </enum>
    <enum name="SandboxState" encodingType="uint8" description="Where a sandbox stands">
      <validValue name="NONE" description="not known">0</validValue>
      <validValue name="STARTING" description="start commanded">1</validValue>
      <validValue name="IDLE" description="warm and free">2</validValue>
      <validValue name="BUSY" description="holds an invocation">3</validValue>
      <validValue name="STOPPING" description="stop commanded">4</validValue>
      <validValue name="LOST" description="its worker is lost, its slot still counted">5</validValue>
      <validValue name="STUCK" description="a run does not end">6</validValue>
    </enum>
    <enum name="PlacementPolicy" encodingType="uint8" description="How a worker is chosen for a new sandbox">
      <validValue name="HYBRID" description="best of k in the zone with the fewest of the function: packs at low load, least loaded at high">0</validValue>
      <validValue name="LEAST_LOADED" description="the worker with the most free memory, always">1</validValue>
    </enum>
    <enum name="KeepAlivePolicy" encodingType="uint8" description="How long an idle sandbox is kept">
      <validValue name="FIXED" description="the keep-alive of its function">0</validValue>
      <validValue name="HISTOGRAM" description="windows from the idle times of its function (Shahrad et al., ATC 2020)">1</validValue>
      <validValue name="GREEDY_DUAL" description="until memory is short (Fuerst and Sharma, ASPLOS 2021)">2</validValue>
    </enum>
    <enum name="BookingMode" encodingType="uint8" description="Whether placements of a function may be bookings">
      <validValue name="AUTO" description="if its time limit is at most 60 s">0</validValue>
      <validValue name="ON" description="whatever its time limit">1</validValue>
      <validValue name="OFF" description="never">2</validValue>
    </enum>
    <enum name="KeyRole" encodingType="uint8" sinceVersion="2" description="What the holder of a key may do">
      <validValue name="CALLER" description="calls the functions of its tenants">0</validValue>
      <validValue name="OWNER" description="also changes them">1</validValue>
      <validValue name="WORKER" description="is the worker of its name">2</validValue>
      <validValue name="OPERATOR" description="everything">3</validValue>
      <validValue name="NODE" description="everything; nodes enrol by themselves">4</validValue>
    </enum>
    <enum name="KeyState" encodingType="uint8" sinceVersion="2" description="Whether a key counts">
      <validValue name="CURRENT" description="it does">0</validValue>
      <validValue name="REPLACED" description="it does, and its holder has a newer one">1</validValue>
      <validValue name="WITHDRAWN" description="it does not">2</validValue>
    </enum>
    <enum name="KeyChange" encodingType="uint8" sinceVersion="2" description="What ChangeKeys does">
      <validValue name="ADD" description="gives name and key this role">0</validValue>
      <validValue name="ROTATE" description="gives the name a newer key">1</validValue>
      <validValue name="WITHDRAW" description="ends all keys of the name">2</validValue>
      <validValue name="WITHDRAW_REPLACED" description="ends its replaced keys">3</validValue>
      <validValue name="REQUIRE" description="no session without a key">4</validValue>
      <validValue name="UNDO_REQUIRE" description="sessions without a key may do everything">5</validValue>
    </enum>
    <enum name="FunctionAction" encodingType="uint8" sinceVersion="2" description="What ChangeFunction does">
      <validValue name="DOCUMENT" description="sets the document alone">0</validValue>
      <validValue name="PUBLISH" description="makes a version, unless the newest one runs the same">1</validValue>
      <validValue name="SET_ALIAS" description="makes the alias or points it elsewhere">2</validValue>
      <validValue name="PROVISION" description="sets the provisioned sandboxes of the alias or version">3</validValue>
      <validValue name="ROLL_BACK" description="brings the alias or the function back to what it was, or the function to the version">4</validValue>
      <validValue name="DELETE" description="deletes the alias or version">5</validValue>
    </enum>
    <enum name="KeyFinding" encodingType="uint8" description="Whether the leader certifies with a key that a worker has">
      <validValue name="SAME" description="it has that key">0</validValue>
      <validValue name="MISSING" description="the leader has no key for the worker">1</validValue>
      <validValue name="DIFFERENT" description="the leader has another key for the worker">2</validValue>
    </enum>
    <enum name="SandboxKind" encodingType="uint8" description="What runs inside a sandbox">
      <validValue name="NONE" description="not set">0</validValue>
      <validValue name="HANDLER" description="a Java function loaded from a jar">1</validValue>
      <validValue name="SYNTHETIC" description="holds its slot for a given time">2</validValue>
      <validValue name="PROCESS" description="a process that speaks the Runtime API; its code is the SHA-256 of a manifest, 64 hex digits; from feature level 2 on">3</validValue>
      <validValue name="SERVER" sinceVersion="5" description="one slot of a server that an operator has attached or a worker has offered (rule 72); its code is empty, or http if routes pass HTTP through">4</validValue>
    </enum>
  </types>

  <!-- client to balancer: 1 to 19 -->
  <sbe:message name="ClientHello" id="1" description="Opens or resumes a client id; idempotent by its nonce">
    <field name="nonceHigh" id="1" type="uint64" description="first half of the 128-bit nonce that makes this Hello idempotent"/>
    <field name="nonceLow" id="2" type="uint64" description="second half of the nonce"/>
    <field name="clientId" id="3" type="uint64" description="0: a new client"/>
    <field name="secretHigh" id="4" type="uint64" description="first half of the resume secret"/>
    <field name="secretLow" id="5" type="uint64" description="second half of the resume secret"/>
    <field name="highestTokenSeen" id="6" type="uint64" description="proves a state that went back (rule 2); 0: none"/>
    <field name="cellEpochSeen" id="7" type="uint32" description="highest cell epoch seen; 0: none"/>
    <field name="slotsWanted" id="8" type="uint16" description="1 to 4096"/>
  </sbe:message>
  <sbe:message name="Invoke" id="2" description="Asks for a sandbox; the fingerprint is functionId, flags and payloadLength">
    <field name="clientId" id="1" type="uint64" description="client id issued by the log"/>
    <field name="sequence" id="2" type="uint64" description="request number in its slot, from 1, only grows"/>
    <field name="functionId" id="3" type="uint64" description="function id"/>
    <field name="deadlineNs" id="4" type="int64" description="time from the first arrival in the log until the invocation must have begun, 1 ms to 24 h"/>
    <field name="payloadLength" id="5" type="uint32" description="bytes"/>
    <field name="requestSlot" id="6" type="uint16" description="request slot of the client, from 0"/>
    <field name="flags" id="7" type="InvokeFlags" description="what the caller allows"/>
    <field name="priority" id="8" type="uint8" description="class 0 (first) to 2"/>
    <field name="zone" id="9" type="uint8" description="preferred zone; 255: any"/>
  </sbe:message>
  <sbe:message name="Cancel" id="3" description="Ends a request in any state; above the last sequence it leaves a tombstone">
    <field name="clientId" id="1" type="uint64" description="client id issued by the log"/>
    <field name="sequence" id="2" type="uint64" description="request number in its slot, from 1, only grows"/>
    <field name="requestSlot" id="3" type="uint16" description="request slot of the client, from 0"/>
  </sbe:message>
  <sbe:message name="Release" id="4" description="Gives back a placement that is no longer wanted">
    <field name="clientId" id="1" type="uint64" description="client id issued by the log"/>
    <field name="sequence" id="2" type="uint64" description="request number in its slot, from 1, only grows"/>
    <field name="token" id="3" type="uint64" description="fencing token; 0: none"/>
    <field name="requestSlot" id="4" type="uint16" description="request slot of the client, from 0"/>
  </sbe:message>
  <sbe:message name="ClientResync" id="5" description="Asks for the current answer of open requests; each gets Placed, Waiting, Rejected, Ended or NotKnown">
    <field name="clientId" id="1" type="uint64" description="client id issued by the log"/>
    <group name="requests" id="2" dimensionType="groupOfAtMost64" description="at most 64">
      <field name="sequence" id="3" type="uint64" description="request number in its slot, from 1, only grows"/>
      <field name="requestSlot" id="4" type="uint16" description="request slot of the client, from 0"/>
    </group>
  </sbe:message>
  <sbe:message name="ResolveFunction" id="6" description="Turns a name into a function id">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <data name="tenant" id="2" type="varString" description="name of the tenant, 1 to 64 bytes"/>
    <data name="name" id="3" type="varString" description="name of the function, 1 to 64 bytes"/>
  </sbe:message>
  <sbe:message name="ClientGoodbye" id="7" description="The client leaves: what waits is dropped, what is placed is cancelled, the id expires at once">
    <field name="clientId" id="1" type="uint64" description="client id issued by the log"/>
  </sbe:message>
  <sbe:message name="PeerVersion" id="8" sinceVersion="2" description="From clients and workers, on each session and to each new leader; who does not say it reads version 1">
    <field name="version" id="1" type="uint16" description="newest version of this schema that the peer reads"/>
  </sbe:message>
  <sbe:message name="HeldCalls" id="9" sinceVersion="2" description="Calls that wait in the client for one of its bookings: once a second while there are any, and once when there are none left; not answered">
    <field name="clientId" id="1" type="uint64" description="client id issued by the log"/>
    <field name="calls" id="2" type="uint32" description="how many"/>
  </sbe:message>
  <sbe:message name="Demand" id="10" sinceVersion="4" description="The work that a client has for some functions; answered with one SlotAdvice each">
    <group name="functions" id="1" dimensionType="groupOfAtMost24" description="one entry for each function">
      <field name="functionId" id="2" type="uint64" description="function id"/>
      <field name="callsPerSecond" id="3" type="uint32" description="arrival rate"/>
      <field name="running" id="4" type="uint32" description="calls that have a slot"/>
      <field name="backlog" id="5" type="uint32" description="calls that wait for a slot"/>
      <field name="backlogWithoutMayWait" id="6" type="uint32" description="the part of the backlog that counts against concurrency limits"/>
      <field name="throttled" id="7" type="uint32" description="calls that the client has rejected at a limit since its previous report"/>
      <field name="meanRunUs" id="8" type="uint32" description="mean duration in recent results; 0: there is none"/>
      <field name="shortestRunUs" id="9" type="uint32" description="shortest duration in recent results"/>
      <field name="transitUs" id="10" type="uint32" description="mean time from a Run to its Result, without the duration"/>
      <field name="stalledUs" id="11" type="uint32" description="time since a call last began or ended, if any is running"/>
      <field name="queues" id="12" type="BooleanType" sinceVersion="5" description="several of its calls may wait behind each slot's run (rule 65)"/>
    </group>
  </sbe:message>
  <sbe:message name="OwnWorker" id="11" sinceVersion="5" description="Names the worker in the client's process, which the balancer prefers for its calls (rule 71); not answered">
    <field name="clientId" id="1" type="uint64" description="client id issued by the log"/>
    <field name="workerId" id="2" type="uint64" description="worker id issued by the log"/>
  </sbe:message>

  <!-- balancer to client: 21 to 39 -->
  <sbe:message name="ClientWelcome" id="21" description="Answers ClientHello">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="nonceHigh" id="3" type="uint64" description="first half of the 128-bit nonce that makes this Hello idempotent"/>
    <field name="nonceLow" id="4" type="uint64" description="second half of the nonce"/>
    <field name="clientId" id="5" type="uint64" description="client id issued by the log"/>
    <field name="secretHigh" id="6" type="uint64" description="first half of the resume secret"/>
    <field name="secretLow" id="7" type="uint64" description="second half of the resume secret"/>
    <field name="clientGraceNs" id="8" type="int64" description="how long the id and its requests outlive its session"/>
    <field name="cellEpoch" id="9" type="uint32" description="raised by a restore from backup"/>
    <field name="slotsGranted" id="10" type="uint16" description="request slots 0 to slotsGranted - 1 may be used"/>
    <field name="featureLevel" id="11" type="uint16" description="logged feature level"/>
  </sbe:message>
  <sbe:message name="HelloRejected" id="22" description="Refuses a ClientHello or WorkerHello">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="nonceHigh" id="3" type="uint64" description="first half of the 128-bit nonce that makes this Hello idempotent"/>
    <field name="nonceLow" id="4" type="uint64" description="second half of the nonce"/>
    <field name="retryAfterNs" id="5" type="int64" description="0: waiting does not help"/>
    <field name="reason" id="6" type="RejectReason" description="why"/>
  </sbe:message>
  <sbe:message name="Placed" id="23" description="The placement of one invocation; certifies itself by its MAC">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="clientId" id="3" type="uint64" description="client id issued by the log"/>
    <field name="sequence" id="4" type="uint64" description="request number in its slot, from 1, only grows"/>
    <field name="invocationId" id="5" type="uint64" description="invocation id"/>
    <field name="token" id="6" type="uint64" description="fencing token; 0: none"/>
    <field name="sandboxId" id="7" type="uint64" description="sandbox id"/>
    <field name="workerId" id="8" type="uint64" description="worker id issued by the log"/>
    <field name="incarnation" id="9" type="uint64" description="incarnation of the worker"/>
    <field name="functionId" id="10" type="uint64" description="function id"/>
    <field name="timeoutNs" id="11" type="int64" description="the function time limit, enforced by the worker"/>
    <field name="mac" id="12" type="Mac" description="certificate for the worker"/>
    <field name="payloadLength" id="13" type="uint32" description="bytes that the worker will accept; of a booking 2147483648 and the most milliseconds that it lasts, with bit 30 if it is standing and bit 29 if it is lasting"/>
    <field name="functionVersion" id="14" type="uint32" description="version that runs"/>
    <field name="cellEpoch" id="15" type="uint32" description="raised by a restore from backup"/>
    <field name="keyId" id="16" type="uint32" description="key that made the MAC"/>
    <field name="requestSlot" id="17" type="uint16" description="request slot of the client, from 0"/>
    <field name="sandboxSlot" id="18" type="uint16" description="slot inside the sandbox, from 0"/>
    <field name="kind" id="19" type="PlacementKind" description="how it was placed"/>
    <field name="featureLevel" id="21" type="uint16" sinceVersion="3" description="feature level in force"/>
    <field name="cpuShare" id="22" type="uint16" sinceVersion="3" description="millicores that one call of the function needs"/>
    <field name="availableCpu" id="23" type="uint32" sinceVersion="3" description="millicores that other programs leave on the worker; 0: the worker reports no load"/>
    <field name="cpuDemand" id="24" type="uint32" sinceVersion="3" description="millicores that other calls and starts need on the worker"/>
    <data name="endpoint" id="20" type="varString" description="IP literal and port of the payload stream of the worker"/>
    <data name="workerName" id="25" type="varString" sinceVersion="5" description="the name that the certificate of the worker must have on a link"/>
  </sbe:message>
  <sbe:message name="Waiting" id="24" description="The invocation is queued">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="clientId" id="3" type="uint64" description="client id issued by the log"/>
    <field name="sequence" id="4" type="uint64" description="request number in its slot, from 1, only grows"/>
    <field name="invocationId" id="5" type="uint64" description="invocation id"/>
    <field name="remainingNs" id="6" type="int64" description="until its deadline"/>
    <field name="position" id="7" type="uint32" description="how many wait before it in its function queue"/>
    <field name="requestSlot" id="8" type="uint16" description="request slot of the client, from 0"/>
  </sbe:message>
  <sbe:message name="Rejected" id="25" description="The invocation will not run; final">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="clientId" id="3" type="uint64" description="client id issued by the log"/>
    <field name="sequence" id="4" type="uint64" description="request number in its slot, from 1, only grows"/>
    <field name="retryAfterNs" id="5" type="int64" description="earliest sensible retry; 0: no retry helps"/>
    <field name="limitOwnerId" id="6" type="uint64" description="function id or tenant index that the limit belongs to; 0: none"/>
    <field name="limitCurrent" id="7" type="uint32" description="what was in use"/>
    <field name="limitAllowed" id="8" type="uint32" description="the limit"/>
    <field name="requestSlot" id="9" type="uint16" description="request slot of the client, from 0"/>
    <field name="reason" id="10" type="RejectReason" description="which limit"/>
    <field name="cause" id="11" type="RejectReason" description="with DEADLINE and START_FAILED: what it waited for at the end; else NONE"/>
  </sbe:message>
  <sbe:message name="Ended" id="26" description="The invocation has ended in the log; final">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="clientId" id="3" type="uint64" description="client id issued by the log"/>
    <field name="sequence" id="4" type="uint64" description="request number in its slot, from 1, only grows"/>
    <field name="invocationId" id="5" type="uint64" description="invocation id"/>
    <field name="token" id="6" type="uint64" description="fencing token; 0: none"/>
    <field name="requestSlot" id="7" type="uint16" description="request slot of the client, from 0"/>
    <field name="end" id="8" type="InvocationState" description="COMPLETED, FAILED, TIMED_OUT, CANCELLED or LOST"/>
  </sbe:message>
  <sbe:message name="NotKnown" id="27" description="Answers a resync of a request that never reached the log: send it again">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="clientId" id="3" type="uint64" description="client id issued by the log"/>
    <field name="sequence" id="4" type="uint64" description="request number in its slot, from 1, only grows"/>
    <field name="requestSlot" id="5" type="uint16" description="request slot of the client, from 0"/>
  </sbe:message>
  <sbe:message name="FunctionResolved" id="28" description="Answers ResolveFunction">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="functionId" id="4" type="uint64" description="function id"/>
    <field name="timeoutNs" id="5" type="int64" description="the function time limit"/>
    <field name="maxPayloadLength" id="6" type="uint32" description="bytes"/>
    <field name="reason" id="7" type="RejectReason" description="NONE: resolved"/>
  </sbe:message>
  <sbe:message name="ClientUnknown" id="29" description="The client id is not known here: say Hello as a new client">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="clientId" id="3" type="uint64" description="client id issued by the log"/>
    <field name="reason" id="4" type="RejectReason" description="UNKNOWN_CLIENT"/>
  </sbe:message>
  <sbe:message name="BookingOver" id="30" sinceVersion="2" description="The booking has ended in the log, in place of Ended; runs above the last one never began">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="clientId" id="3" type="uint64" description="client id issued by the log"/>
    <field name="sequence" id="4" type="uint64" description="request number in its slot, from 1, only grows"/>
    <field name="invocationId" id="5" type="uint64" description="invocation id"/>
    <field name="token" id="6" type="uint64" description="fencing token; 0: none"/>
    <field name="lastRun" id="7" type="int64" description="last run number that began; -1: not known"/>
    <field name="requestSlot" id="8" type="uint16" description="request slot of the client, from 0"/>
    <field name="end" id="9" type="InvocationState" description="COMPLETED, TIMED_OUT, CANCELLED or LOST"/>
  </sbe:message>
  <sbe:message name="Undecodable" id="35" sinceVersion="5" description="The session's last message could not be read and had no effect; not numbered">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="templateId" id="2" type="uint16" description="template id in that message's header; 0: it had no header"/>
    <field name="featureLevel" id="3" type="uint16" description="the newest schema version that the cluster reads"/>
    <data name="problem" id="4" type="varString" description="what is wrong with the message, for people"/>
  </sbe:message>
  <sbe:message name="HoldCalls" id="125" sinceVersion="2" description="The leader wants no new calls for a time; not numbered, so that who does not know it misses nothing">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="retryAfterNs" id="2" type="int64" description="after this one call may be tried"/>
    <field name="freeBytes" id="3" type="int64" description="on the leader's disk"/>
    <field name="reason" id="4" type="RejectReason" description="DISK_LOW"/>
  </sbe:message>
  <sbe:message name="SlotAdvice" id="33" sinceVersion="4" description="How many slots a client should hold for a function; not numbered, because the next Demand replaces a lost one">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="functionId" id="2" type="uint64" description="function id"/>
    <field name="limitOwnerId" id="3" type="uint64" description="tenant index or function id that owns the limit"/>
    <field name="slots" id="4" type="uint32" description="most placements and open requests together; 0: no advice, so send requests as at feature level 3"/>
    <field name="admitted" id="5" type="uint32" description="this client's part of the limit"/>
    <field name="limitAllowed" id="6" type="uint32" description="size of the limit"/>
    <field name="maxPayloadLength" id="7" type="uint32" description="longest payload that the cluster accepts"/>
    <field name="causeCurrent" id="8" type="uint32" description="use of what cause names"/>
    <field name="causeAllowed" id="9" type="uint32" description="maximum of what cause names"/>
    <field name="limitKind" id="10" type="RejectReason" description="the function's tightest concurrency limit"/>
    <field name="cause" id="11" type="RejectReason" description="what a backlog waits for"/>
  </sbe:message>
  <sbe:message name="LeaderPulse" id="34" sinceVersion="4" description="Answers a Demand without functions. Its sender also gets one after every change of the configuration in this term">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="lastChange" id="3" type="uint64" description="a log position after which the configuration has not changed"/>
    <field name="outageNs" id="4" type="int64" description="as in SetOutage"/>
    <field name="maxPayloadLength" id="5" type="int32" description="as in InitialiseCell, or the last SetMaxPayload"/>
  </sbe:message>
  <sbe:message name="SessionUse" id="32" sinceVersion="2" description="Who holds the sessions: answers QueryStatus, before the StatusReply; not numbered, so that who does not know it misses nothing">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="correlationId" id="2" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="open" id="3" type="uint32" description="sessions that there are"/>
    <field name="mostForCallers" id="4" type="uint32" description="a caller gets none while so many are open"/>
    <field name="most" id="5" type="uint32" description="workers and operators get none while so many are open"/>
    <group name="hosts" id="6" dimensionType="groupSizeEncoding" description="those with most sessions, at most 12">
      <field name="callers" id="7" type="uint32" description="sessions that call functions"/>
      <field name="workers" id="8" type="uint32" description="sessions of workers"/>
      <field name="operators" id="9" type="uint32" description="sessions of operators"/>
      <field name="unknown" id="10" type="uint32" description="sessions that have not said anything yet"/>
      <data name="host" id="11" type="varString" description="where its answers go, at most 64 bytes"/>
    </group>
  </sbe:message>

  <sbe:message name="FunctionProblem" id="71" sinceVersion="2" description="Before a Rejected for START_FAILED and before a FunctionPage: why the last start failed; not numbered, so that who does not know it misses nothing">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="functionId" id="2" type="uint64" description="function id"/>
    <field name="functionVersion" id="3" type="uint32" description="its version"/>
    <data name="text" id="4" type="varString" description="one line for people"/>
  </sbe:message>

  <!-- worker to balancer: 41 to 59 -->
  <sbe:message name="WorkerHello" id="41" description="Registers an incarnation of a worker on this session; idempotent by its nonce">
    <field name="nonceHigh" id="1" type="uint64" description="first half of the 128-bit nonce that makes this Hello idempotent"/>
    <field name="nonceLow" id="2" type="uint64" description="second half of the nonce"/>
    <field name="incarnation" id="3" type="uint64" description="random, compared for equality only"/>
    <field name="highestTokenSeen" id="4" type="uint64" description="0: none"/>
    <field name="lastCommandApplied" id="5" type="uint64" description="number of the last command that this worker applied; 0: none"/>
    <field name="lastEventSent" id="6" type="uint64" description="number of the last event that this worker sent; 0: none"/>
    <field name="cellEpochSeen" id="7" type="uint32" description="0: none"/>
    <field name="memoryMb" id="8" type="uint32" description="capacity for sandboxes, in MB"/>
    <field name="maxSandboxes" id="9" type="uint32" description="most sandboxes at a time"/>
    <field name="zone" id="10" type="uint8" description="zone 0 to 63"/>
    <field name="guestOverheadMb" id="14" type="uint16" sinceVersion="4" description="memory that each sandbox takes besides that of its function; above 0 only if its processes run in micro-VMs"/>
    <data name="name" id="11" type="varString" description="name of the worker, unique in the cell, 1 to 64 bytes"/>
    <data name="endpoint" id="12" type="varString" description="IP literal and port of its payload stream"/>
    <data name="labels" id="13" type="varString" description="labels that it carries, separated by commas; at most 16 of 1 to 32 bytes; empty: none"/>
  </sbe:message>
  <sbe:message name="WorkerPulse" id="42" description="Renews the lease when nothing else does">
    <field name="workerId" id="1" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="2" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="lastCommandApplied" id="3" type="uint64" description="number of the last command that this worker applied; 0: none"/>
    <field name="lastEventSent" id="4" type="uint64" description="number of the last event that this worker sent; 0: none"/>
    <field name="pulseNumber" id="5" type="uint64" description="number of this worker message, echoed by its acknowledgement; renews the lease from its send time"/>
    <field name="cores" id="6" type="uint32" sinceVersion="3" description="millicores that the worker may use; 0: this pulse reports no load"/>
    <field name="availableCpu" id="7" type="uint32" sinceVersion="3" description="millicores of these that other programs leave"/>
    <field name="idleCpu" id="8" type="uint32" sinceVersion="3" description="millicores of these that nothing uses"/>
    <field name="bookedDemand" id="9" type="uint32" sinceVersion="3" description="millicores that runs under bookings need"/>
    <field name="startDemand" id="10" type="uint32" sinceVersion="3" description="millicores that starting sandboxes need"/>
    <field name="speed" id="11" type="uint16" sinceVersion="3" description="speed of one core, on a linear scale; 0: not known"/>
    <field name="faulty" id="12" type="BooleanType" sinceVersion="3" description="TRUE: a fault of the host would fail any start"/>
    <group name="functions" id="13" dimensionType="groupOfAtMost24" sinceVersion="3" description="new measurements of functions">
      <field name="functionId" id="14" type="uint64" description="function id"/>
      <field name="cpuNs" id="15" type="int64" description="CPU time of a call"/>
      <field name="runNs" id="16" type="int64" description="duration of a call that never waits for a CPU"/>
      <field name="functionVersion" id="17" type="uint32" description="version that was measured"/>
    </group>
  </sbe:message>
  <sbe:message name="WorkerEvents" id="43" description="The word of the worker, in number order">
    <field name="workerId" id="1" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="2" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="lastCommandApplied" id="3" type="uint64" description="number of the last command that this worker applied; 0: none"/>
    <field name="firstEventNumber" id="4" type="uint64" description="number of the first event in the group"/>
    <field name="pulseNumber" id="5" type="uint64" description="number of this worker message, echoed by its acknowledgement; renews the lease from its send time"/>
    <group name="events" id="6" dimensionType="groupOf1To64" description="1 to 64">
      <field name="sandboxId" id="7" type="uint64" description="sandbox id"/>
      <field name="token" id="8" type="uint64" description="fencing token; 0: none"/>
      <field name="durationNs" id="9" type="uint64" description="run time or start-up time; of a booking that ended its last run number"/>
      <field name="sandboxSlot" id="10" type="uint16" description="slot inside the sandbox, from 0"/>
      <field name="kind" id="11" type="WorkerEventKind" description="what happened"/>
      <field name="refuseReason" id="12" type="RefuseReason" description="with REFUSED"/>
    </group>
  </sbe:message>
  <sbe:message name="WorkerResync" id="44" description="Asks for every command after the last one applied">
    <field name="workerId" id="1" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="2" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="lastCommandApplied" id="3" type="uint64" description="number of the last command that this worker applied; 0: none"/>
    <field name="lastEventSent" id="4" type="uint64" description="number of the last event that this worker sent; 0: none"/>
    <field name="pulseNumber" id="5" type="uint64" description="number of this worker message, echoed by its acknowledgement; renews the lease from its send time"/>
  </sbe:message>
  <sbe:message name="WorkerReport" id="45" description="A chunk of everything that the worker holds; judged when whole">
    <field name="workerId" id="1" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="2" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="reportId" id="3" type="uint64" description="only grows in an incarnation"/>
    <field name="lastCommandApplied" id="4" type="uint64" description="number of the last command that this worker applied; 0: none"/>
    <field name="lastEventSent" id="5" type="uint64" description="number of the last event that this worker sent; 0: none"/>
    <field name="chunk" id="6" type="uint16" description="from 0"/>
    <field name="last" id="7" type="BooleanType" description="TRUE in the last chunk"/>
    <group name="slots" id="8" dimensionType="groupOfAtMost24" description="at most 24, one an entry for each slot of each sandbox">
      <field name="sandboxId" id="9" type="uint64" description="sandbox id"/>
      <field name="lastToken" id="10" type="uint64" description="highest token that the slot has begun, refused or revoked"/>
      <field name="runningToken" id="11" type="uint64" description="0: nothing runs, and no booking is open"/>
      <field name="sandboxSlot" id="12" type="uint16" description="slot inside the sandbox, from 0"/>
      <field name="state" id="13" type="SandboxState" description="as the worker sees it"/>
    </group>
  </sbe:message>
  <sbe:message name="WorkerGoodbye" id="46" description="Everything is stopped, the worker leaves for good">
    <field name="workerId" id="1" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="2" type="uint64" description="assigned by the balancer at Hello, only grows"/>
  </sbe:message>

  <sbe:message name="WorkerKeys" id="48" sinceVersion="2" description="On each session before the Hello: proves which keys the worker has; the leader answers with WorkerKeyAnswer">
    <field name="nonce" id="1" type="uint64" description="chosen by the worker, returned as it is"/>
    <group name="keys" id="2" dimensionType="groupOfAtMost64" description="its newest keys">
      <field name="keyId" id="3" type="uint32" description="id of the key"/>
      <field name="proof" id="4" type="Mac" description="certificate under this key of a placement that is all zeroes but for the nonce as its incarnation"/>
    </group>
    <data name="name" id="5" type="varString" description="name of the worker"/>
  </sbe:message>
  <sbe:message name="StartProblem" id="49" sinceVersion="2" description="Beside the event START_FAILED: why a sandbox did not start">
    <field name="functionId" id="1" type="uint64" description="function id"/>
    <field name="functionVersion" id="2" type="uint32" description="its version"/>
    <field name="isFinal" id="3" type="BooleanType" description="TRUE: it cannot mend itself, as code that is not there"/>
    <data name="text" id="4" type="varString" description="one line for people"/>
  </sbe:message>
  <sbe:message name="BookingUse" id="47" sinceVersion="2" description="What ran under bookings, once a second; after each WorkerWelcome and new term also without any: the worker takes bookings">
    <field name="workerId" id="1" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="2" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="laterRuns" id="3" type="uint64" description="runs of this incarnation that began under a booking after its first"/>
    <field name="completed" id="4" type="uint64" description="runs of this incarnation under bookings that ended COMPLETED"/>
    <field name="failed" id="5" type="uint64" description="those that ended otherwise"/>
    <group name="bookings" id="6" dimensionType="groupOfAtMost24" description="at most 24 in a message">
      <field name="sandboxId" id="7" type="uint64" description="sandbox id"/>
      <field name="token" id="8" type="uint64" description="fencing token of the booking"/>
      <field name="busyNs" id="9" type="uint64" description="run time of the runs that ended since the message before"/>
      <field name="lastRun" id="10" type="uint64" description="last run number that began"/>
      <field name="runs" id="11" type="uint32" description="runs that ended since the message before"/>
      <field name="running" id="12" type="BooleanType" description="TRUE: runs took at least half of its last second"/>
    </group>
  </sbe:message>

  <!-- balancer to worker: 61 to 79 -->
  <sbe:message name="WorkerKeyAnswer" id="70" sinceVersion="2" description="Answers WorkerKeys; not numbered, so that who does not know it misses nothing">
    <field name="nonce" id="1" type="uint64" description="chosen by the worker, returned as it is"/>
    <field name="finding" id="2" type="KeyFinding" description="SAME: the worker may say Hello"/>
  </sbe:message>
  <sbe:message name="WorkerWelcome" id="61" description="Answers WorkerHello">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="nonceHigh" id="3" type="uint64" description="first half of the 128-bit nonce that makes this Hello idempotent"/>
    <field name="nonceLow" id="4" type="uint64" description="second half of the nonce"/>
    <field name="workerId" id="5" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="6" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="lastEventApplied" id="7" type="uint64" description="events up to this one are applied"/>
    <field name="lastCommandIssued" id="8" type="uint64" description="commands up to this one were issued"/>
    <field name="leaseNs" id="9" type="int64" description="lease, from the send time of an answered message"/>
    <field name="cellEpoch" id="10" type="uint32" description="raised by a restore from backup"/>
    <field name="resumed" id="11" type="BooleanType" description="TRUE: same incarnation, send a report"/>
  </sbe:message>
  <sbe:message name="WorkerAck" id="62" description="Acknowledges events, pulse or resync">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="workerId" id="3" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="4" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="lastEventApplied" id="5" type="uint64" description="events up to this one are applied"/>
    <field name="pulseNumber" id="6" type="uint64" description="number of this worker message, echoed by its acknowledgement; renews the lease from its send time"/>
    <field name="featureLevel" id="7" type="uint16" sinceVersion="3" description="feature level in force"/>
    <field name="outageNs" id="8" type="int64" sinceVersion="4" description="the lease of standing bookings, from the send time of that message"/>
  </sbe:message>
  <sbe:message name="StartSandbox" id="63" description="Command: start a sandbox">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="workerId" id="3" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="4" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="commandNumber" id="5" type="uint64" description="number of this command for the incarnation, from 1"/>
    <field name="sandboxId" id="6" type="uint64" description="sandbox id"/>
    <field name="functionId" id="7" type="uint64" description="function id"/>
    <field name="timeoutNs" id="8" type="int64" description="time limit of a run"/>
    <field name="startUpNs" id="9" type="int64" description="SYNTHETIC: how long the start takes"/>
    <field name="functionVersion" id="10" type="uint32" description="version to run"/>
    <field name="memoryMb" id="11" type="uint32" description="memory of the sandbox"/>
    <field name="sandboxSlots" id="12" type="uint16" description="slots in the sandbox"/>
    <field name="kind" id="13" type="SandboxKind" description="what to start"/>
    <field name="provisioned" id="16" type="uint8" sinceVersion="3" description="1: the sandbox counts towards provisioned concurrency, or a seat must pass a health check whatever earlier ones found"/>
    <field name="startTimeoutNs" id="17" type="int64" sinceVersion="3" description="time after which the balancer gives up on the start"/>
    <field name="parentId" id="19" type="uint64" sinceVersion="5" description="if functionId is a partition, its function or version (rule 74); otherwise 0"/>
    <data name="name" id="14" type="varString" description="name of the function, 1 to 64 bytes"/>
    <data name="code" id="15" type="varString" description="HANDLER: path of the jar, #, class name. SYNTHETIC: empty. At most 256 bytes"/>
    <data name="tenant" id="18" type="varString" sinceVersion="3" description="name of the function's tenant, for metering"/>
  </sbe:message>
  <sbe:message name="StopSandbox" id="64" description="Command: stop a sandbox; a run inside is ended as TIMED_OUT">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="workerId" id="3" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="4" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="commandNumber" id="5" type="uint64" description="number of this command for the incarnation, from 1"/>
    <field name="sandboxId" id="6" type="uint64" description="sandbox id"/>
  </sbe:message>
  <sbe:message name="RevokeToken" id="65" description="Command: refuse every token of the slot up to this one unless it has begun">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="workerId" id="3" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="4" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="commandNumber" id="5" type="uint64" description="number of this command for the incarnation, from 1"/>
    <field name="sandboxId" id="6" type="uint64" description="sandbox id"/>
    <field name="token" id="7" type="uint64" description="fencing token; 0: none"/>
    <field name="sandboxSlot" id="8" type="uint16" description="slot inside the sandbox, from 0"/>
  </sbe:message>
  <sbe:message name="CancelRun" id="66" description="Command: revoke, or end the run if it has begun">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="workerId" id="3" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="4" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="commandNumber" id="5" type="uint64" description="number of this command for the incarnation, from 1"/>
    <field name="sandboxId" id="6" type="uint64" description="sandbox id"/>
    <field name="token" id="7" type="uint64" description="fencing token; 0: none"/>
    <field name="sandboxSlot" id="8" type="uint16" description="slot inside the sandbox, from 0"/>
  </sbe:message>
  <sbe:message name="RecallBooking" id="69" sinceVersion="2" description="Command: end the booking once its turn is over, at once or with the run that goes on">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="workerId" id="3" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="4" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="commandNumber" id="5" type="uint64" description="number of this command for the incarnation, from 1"/>
    <field name="sandboxId" id="6" type="uint64" description="sandbox id"/>
    <field name="token" id="7" type="uint64" description="fencing token; 0: none"/>
    <field name="turnNs" id="9" type="int64" description="its turn lasts so long from its first run; negative: it ends without waiting for a first run"/>
    <field name="sandboxSlot" id="8" type="uint16" description="slot inside the sandbox, from 0"/>
  </sbe:message>
  <sbe:message name="KeepBooking" id="72" sinceVersion="2" description="Command: withdraws the recall of a booking, or renews it if it has none. A booking that has refused a run still ends">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="workerId" id="3" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="4" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="commandNumber" id="5" type="uint64" description="number of this command for the incarnation, from 1"/>
    <field name="sandboxId" id="6" type="uint64" description="sandbox id"/>
    <field name="token" id="7" type="uint64" description="fencing token; 0: none"/>
    <field name="sandboxSlot" id="8" type="uint16" description="slot inside the sandbox, from 0"/>
  </sbe:message>
  <sbe:message name="LongLease" id="73" sinceVersion="2" description="After a WorkerAck: the message that it answers has earned a longer lease than WorkerWelcome says">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="workerId" id="3" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="4" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="pulseNumber" id="5" type="uint64" description="as in the WorkerAck"/>
    <field name="leaseNs" id="6" type="int64" description="from the send time of that message"/>
  </sbe:message>
  <sbe:message name="ReportRequest" id="67" description="Asks for a report">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="workerId" id="3" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="4" type="uint64" description="assigned by the balancer at Hello, only grows"/>
  </sbe:message>
  <sbe:message name="WorkerUnknown" id="68" description="This registration does not stand: say Hello, or with INCARNATION_DEAD stop everything first">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="workerId" id="3" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="4" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="reason" id="5" type="RejectReason" description="UNKNOWN_WORKER or INCARNATION_DEAD"/>
  </sbe:message>

  <!-- operator to balancer: 81 to 99 -->
  <sbe:message name="InitialiseCell" id="81" description="Sets the initial settings; only the first one counts">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="seed" id="2" type="uint64" description="of the generator in the state"/>
    <field name="secretKeyHigh" id="3" type="uint64" description="key of the resume secrets"/>
    <field name="secretKeyLow" id="4" type="uint64" description="key of the resume secrets"/>
    <field name="clientGraceNs" id="5" type="int64" description="client grace"/>
    <field name="workerShortGraceNs" id="6" type="int64" description="grace of a worker heard in this term"/>
    <field name="workerLongGraceNs" id="7" type="int64" description="grace of any other worker"/>
    <field name="workerSilenceNs" id="8" type="int64" description="silence after which a worker is DISCONNECTED"/>
    <field name="leaseNs" id="9" type="int64" description="worker lease"/>
    <field name="placementExpiryNs" id="10" type="int64" description="a placement not ended by then is revoked unless begun"/>
    <field name="timeoutMarginNs" id="11" type="int64" description="added to the function time limit before the balancer acts"/>
    <field name="startTimeoutNs" id="12" type="int64" description="limit of a sandbox start"/>
    <field name="tickNs" id="13" type="int64" description="tick while a deadline is pending"/>
    <field name="fastTickNs" id="14" type="int64" description="tick while a peer has not acknowledged something"/>
    <field name="tenantConcurrency" id="15" type="uint32" description="limit of a tenant unless set"/>
    <field name="maxClients" id="16" type="uint32" description="bound of the table"/>
    <field name="maxRequestSlots" id="17" type="uint32" description="bound over all clients"/>
    <field name="maxTenants" id="18" type="uint32" description="bound of the table"/>
    <field name="maxFunctions" id="19" type="uint32" description="bound of the table"/>
    <field name="maxWorkers" id="20" type="uint32" description="bound of the table"/>
    <field name="maxSandboxes" id="21" type="uint32" description="bound of the table"/>
    <field name="maxInvocations" id="22" type="uint32" description="bound of the table"/>
    <field name="maxStartsPerWorker" id="23" type="uint32" description="concurrent starts"/>
    <field name="maxPayloadLength" id="24" type="uint32" description="bytes"/>
    <field name="featureLevel" id="25" type="uint16" description="what decoders accept"/>
    <field name="bestOf" id="26" type="uint8" description="k of best of k"/>
    <field name="coldPolicy" id="27" type="uint8" description="0: best of k, zones balanced"/>
  </sbe:message>
  <sbe:message name="CreateFunction" id="82" description="Creates a function, or changes its settings; a new version where a sandbox would differ">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="timeoutNs" id="2" type="int64" description="time limit of a run, 1 ms to 24 h"/>
    <field name="keepAliveNs" id="3" type="int64" description="an idle sandbox is stopped after this, 1 ms to 24 h"/>
    <field name="expectedStartUpNs" id="4" type="int64" description="first estimate of a start; SYNTHETIC: how long it takes"/>
    <field name="memoryMb" id="5" type="uint32" description="memory of a sandbox"/>
    <field name="reservedConcurrency" id="6" type="uint32" description="most invocations in flight; 4294967295: none reserved"/>
    <field name="maxQueued" id="7" type="uint32" description="bound of the waiting queue"/>
    <field name="kind" id="8" type="SandboxKind" description="what runs"/>
    <field name="provisionedConcurrency" id="12" type="uint32" description="sandboxes kept started; 0: none"/>
    <field name="scaleUpSize" id="13" type="uint32" description="sandboxes that may be started in a period of the cell; 0: as the cell's policy says"/>
    <data name="tenant" id="9" type="varString" description="name of the tenant, 1 to 64 bytes"/>
    <data name="name" id="10" type="varString" description="name of the function, 1 to 64 bytes"/>
    <data name="code" id="11" type="varString" description="HANDLER: path of the jar, #, class name. SYNTHETIC: empty. At most 256 bytes"/>
    <data name="labels" id="14" type="varString" description="labels that a worker must carry, separated by commas; at most 16 of 1 to 32 bytes; empty: none"/>
  </sbe:message>
  <sbe:message name="DeleteFunction" id="83" description="Deletes a function: idle sandboxes stop, what waits is rejected, what runs ends">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <data name="tenant" id="2" type="varString" description="name of the tenant, 1 to 64 bytes"/>
    <data name="name" id="3" type="varString" description="name of the function, 1 to 64 bytes"/>
  </sbe:message>
  <sbe:message name="ListFunctions" id="84" description="One page of functions">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="cursor" id="2" type="uint32" description="0 at first, then nextCursor"/>
  </sbe:message>
  <sbe:message name="DescribeFunction" id="85" description="One function">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <data name="tenant" id="2" type="varString" description="name of the tenant, 1 to 64 bytes"/>
    <data name="name" id="3" type="varString" description="name of the function, 1 to 64 bytes"/>
  </sbe:message>
  <sbe:message name="SetTenant" id="86" description="Creates a tenant or sets its limits and its weight">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="concurrencyLimit" id="2" type="uint32" description="most invocations in flight"/>
    <field name="weight" id="4" type="uint32" description="share of freed capacity against other tenants, 1 to 10000"/>
    <field name="maxQueued" id="5" type="uint32" description="bound of what waits over all its functions"/>
    <field name="memoryQuotaMb" id="6" type="uint32" sinceVersion="3" description="most memory of all its sandboxes; 0: no quota, 4294967295: unchanged"/>
    <field name="codeQuotaMb" id="7" type="uint32" sinceVersion="3" description="most stored code; 0: no quota, 4294967295: unchanged"/>
    <data name="tenant" id="3" type="varString" description="name of the tenant, 1 to 64 bytes"/>
  </sbe:message>
  <sbe:message name="ListWorkers" id="87" description="One page of workers">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="cursor" id="2" type="uint32" description="0 at first, then nextCursor"/>
  </sbe:message>
  <sbe:message name="QueryStatus" id="88" description="Asks for the counts of the state">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
  </sbe:message>
  <sbe:message name="MarkDigest" id="89" description="A log entry on which every node publishes position and both digests">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
  </sbe:message>
  <sbe:message name="ListTenants" id="90" description="One page of tenants">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="cursor" id="2" type="uint32" description="0 at first, then nextCursor"/>
  </sbe:message>
  <sbe:message name="SetPolicy" id="91" description="Sets what may change while the cell runs, on all nodes at this entry">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="scaleUpPeriodNs" id="2" type="int64" description="period of the scale-up rate, 1 ms to 1 h"/>
    <field name="provisionPeriodNs" id="3" type="int64" description="period of the provisioning rate, 1 ms to 1 h"/>
    <field name="standingQueueNs" id="4" type="int64" description="a queue in which one has waited for longer is served newest first; 1 ms to 24 h"/>
    <field name="suspectNs" id="5" type="int64" description="how long a suspect worker is avoided, 1 ms to 24 h"/>
    <field name="unreservedFloor" id="6" type="uint32" description="concurrency of a tenant that reservations may not eat"/>
    <field name="scaleUpSize" id="7" type="uint32" description="sandboxes that a function may start in a period, 1 to 1000000"/>
    <field name="provisionSize" id="8" type="uint32" description="sandboxes started ahead for a function in a period, 1 to 1000000"/>
    <field name="quantumMb" id="9" type="uint32" description="what a tenant of weight 1 may take of freed memory in a round, 1 to 1048576"/>
    <field name="highLoadPermille" id="10" type="uint16" description="HYBRID: from this load of the fleet on the least loaded worker is best, 0 to 1000"/>
    <field name="bestOf" id="11" type="uint8" description="k of best of k, 1 to 64"/>
    <field name="suspectFailures" id="12" type="uint8" description="failed starts in a row that make a worker suspect, 1 to 255"/>
    <field name="placement" id="13" type="PlacementPolicy" description="how a worker is chosen"/>
    <field name="keepAlive" id="14" type="KeepAlivePolicy" description="how long an idle sandbox is kept"/>
  </sbe:message>
  <sbe:message name="DescribePolicy" id="92" description="Asks for the policy in force">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
  </sbe:message>
  <sbe:message name="DrainWorker" id="93" description="Places nothing new there, stops what is idle, lets runs finish">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="deadlineNs" id="2" type="int64" description="what still runs then is stopped; 0: it may finish; else 1 ms to 24 h"/>
    <data name="worker" id="3" type="varString" description="name of the worker"/>
  </sbe:message>
  <sbe:message name="ForgetWorker" id="50" sinceVersion="2" description="The machine of a worker is gone: its slots come free at once; refused with WORKER_ID_IN_USE while it is heard of">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <data name="worker" id="2" type="varString" description="name of the worker, 1 to 64 bytes"/>
  </sbe:message>
  <sbe:message name="UndrainWorker" id="94" description="Takes a drain back">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <data name="worker" id="2" type="varString" description="name of the worker"/>
  </sbe:message>
  <sbe:message name="EvacuateZone" id="95" description="Drains every worker of a zone, and those that register there later">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="deadlineNs" id="2" type="int64" description="as in DrainWorker"/>
    <field name="zone" id="3" type="uint8" description="zone 0 to 63"/>
  </sbe:message>
  <sbe:message name="RestoreZone" id="96" description="Takes an evacuation back; workers drained by name stay drained">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="zone" id="2" type="uint8" description="zone 0 to 63"/>
  </sbe:message>
  <sbe:message name="DescribeInvocation" id="97" description="One open invocation">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="invocationId" id="2" type="uint64" description="invocation id"/>
  </sbe:message>
  <sbe:message name="CancelInvocation" id="98" description="Ends an open invocation as its client's Cancel would">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="invocationId" id="2" type="uint64" description="invocation id"/>
  </sbe:message>
  <sbe:message name="ListInvocations" id="99" description="One page of open invocations">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="cursor" id="2" type="uint32" description="0 at first, then nextCursor"/>
  </sbe:message>

  <sbe:message name="ChangeKeys" id="150" sinceVersion="2" description="Changes who may do what; a repeat changes nothing more">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="change" id="2" type="KeyChange" description="what is to be done"/>
    <field name="role" id="3" type="KeyRole" description="for ADD"/>
    <data name="name" id="4" type="varString" description="of who holds the key"/>
    <data name="key" id="5" type="varString" description="the public key as text"/>
    <data name="tenants" id="6" type="varString" description="of a caller or an owner, a line feed between two"/>
  </sbe:message>
  <sbe:message name="OnBehalfOf" id="159" sinceVersion="3" description="Names, for the audit log, who is behind the next change of this session; it has no response">
    <field name="correlationId" id="1" type="uint64" description="of that change"/>
    <data name="accessKey" id="2" type="varString" description="id of the access key, at most 128 characters"/>
  </sbe:message>
  <sbe:message name="KeysChanged" id="151" sinceVersion="2" description="Answers ChangeKeys">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <data name="problem" id="4" type="varString" description="why nothing was changed, for people; empty: done"/>
  </sbe:message>
  <sbe:message name="ListKeys" id="152" sinceVersion="2" description="Asks for a page of the keys">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="cursor" id="2" type="uint32" description="0: from the start"/>
  </sbe:message>
  <sbe:message name="KeyPage" id="153" sinceVersion="2" description="Answers ListKeys; also a record of snapshots">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="nextCursor" id="4" type="uint32" description="4294967295: no more"/>
    <field name="sessionsWithoutKey" id="5" type="uint32" description="open sessions that have proven no key"/>
    <field name="required" id="6" type="BooleanType" description="whether a session needs a key"/>
    <group name="keys" id="7" dimensionType="groupSizeEncoding" description="as many as fit in 1 KiB">
      <field name="role" id="8" type="KeyRole" description="what its holder may do"/>
      <field name="state" id="9" type="KeyState" description="whether it counts"/>
      <data name="name" id="10" type="varString" description="of who holds the key"/>
      <data name="key" id="11" type="varString" description="the public key as text"/>
      <data name="tenants" id="12" type="varString" description="of a caller or an owner, a line feed between two"/>
    </group>
  </sbe:message>
  <sbe:message name="NodeKeys" id="154" sinceVersion="2" description="Tells a worker with a key pair whom to agree keys with; not numbered">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <group name="nodes" id="2" dimensionType="groupOfAtMost24" description="the leader and the nodes that have enrolled">
      <data name="key" id="3" type="varString" description="the public key as text"/>
    </group>
  </sbe:message>
  <sbe:message name="ResumeSession" id="155" sinceVersion="2" description="First message to a new leader on a session with a key; never logged">
    <field name="ticketHigh" id="1" type="uint64" description="of the ticket whose hash was signed at the login"/>
    <field name="ticketLow" id="2" type="uint64" description="its lower half"/>
  </sbe:message>
  <sbe:message name="SetFeatureLevel" id="110" sinceVersion="2" description="Asks for a feature level from the next leadership term on; answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="featureLevel" id="2" type="uint16" description="from 1; a lower one than in force changes nothing"/>
  </sbe:message>
  <sbe:message name="RaiseCellEpoch" id="121" description="Ends every id and token of the cell epoch in force: all peers start anew under a higher one (rule 2)">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="settleNs" id="2" type="int64" description="no worker is let in for so long, so that runs unknown to the state are over; 0 to 24 h"/>
    <field name="cellEpoch" id="3" type="uint32" description="1 to 127; 0: the next above the current one, the one held for and every one shown"/>
    <field name="ignoreShown" id="4" type="BooleanType" description="TRUE: may be at or below epochs that peers have shown, which no cell ever had"/>
  </sbe:message>
  <sbe:message name="DescribeCellEpoch" id="122" description="Asks for the cell epoch and for what speaks against it">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
  </sbe:message>
  <sbe:message name="SetBookings" id="126" sinceVersion="2" description="Sets whether a function gets bookings; answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="mode" id="2" type="BookingMode" description="AUTO in a new function"/>
    <data name="tenant" id="3" type="varString" description="name of the tenant"/>
    <data name="name" id="4" type="varString" description="name of the function"/>
  </sbe:message>
  <sbe:message name="Handover" id="281" sinceVersion="4" description="Starts new sandboxes before traffic moves; answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="sandboxes" id="2" type="uint16" description="for PREPARE, how many sandboxes the function should have"/>
    <field name="step" id="3" type="HandoverStep" description="what to do"/>
    <data name="tenant" id="4" type="varString" description="name of the tenant"/>
    <data name="name" id="5" type="varString" description="name of the function or version, or of an alias for its rollback"/>
  </sbe:message>
  <sbe:message name="SetPerSandbox" id="280" sinceVersion="2" description="Sets how many calls a sandbox of a function takes at once; answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="perSandbox" id="2" type="uint16" description="1 to 64; 1 in a new function"/>
    <data name="tenant" id="3" type="varString" description="name of the tenant"/>
    <data name="name" id="4" type="varString" description="name of the function"/>
  </sbe:message>
  <sbe:message name="SetLease" id="127" sinceVersion="2" description="Sets the lease of workers that take bookings; answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="leaseNs" id="2" type="int64" description="from the lease of InitialiseCell to 30 s"/>
  </sbe:message>
  <sbe:message name="SetOutage" id="282" sinceVersion="4" description="Sets how long standing bookings serve without a leader; answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="outageNs" id="2" type="int64" description="0 (no standing bookings) to 1 hour"/>
  </sbe:message>
  <sbe:message name="SetIsolation" id="283" sinceVersion="4" description="Sets whether a tenant requires micro-VMs, and creates it if necessary; answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="requiresMicroVms" id="2" type="BooleanType" description="whether the code of the tenant runs only in micro-VMs"/>
    <data name="tenant" id="3" type="varString" description="name of the tenant, 1 to 64 bytes"/>
  </sbe:message>
  <sbe:message name="ChangeServer" id="285" sinceVersion="5" description="Attaches, drains or detaches a server of a function (rule 72); answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="slots" id="2" type="uint16" description="ATTACH: requests that the server takes at once, 1 to 10,000, or to 256 below feature level 6"/>
    <field name="action" id="3" type="ServerAction" description="what to do"/>
    <data name="tenant" id="4" type="varString" description="name of the tenant"/>
    <data name="name" id="5" type="varString" description="name of the function"/>
    <data name="address" id="6" type="varString" description="URL of the server, or the name of the worker that has offered it; at most 128 bytes"/>
    <data name="check" id="7" type="varString" description="ATTACH: path of the health check, at most 127 bytes; empty: it only connects"/>
    <data name="options" id="8" type="varString" sinceVersion="6" description="ATTACH: further settings as words, at most 255 bytes, which the balancer only passes on; ATTACH_ADDRESS, or DETACH of an address of a name: URL of that name"/>
  </sbe:message>
  <sbe:message name="ApplyPool" id="288" sinceVersion="6" description="Replaces the servers, teams and limits of a function, and its tenant's document (rule 77); answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="timeoutNs" id="2" type="int64" description="as in CreateFunction"/>
    <field name="reservedConcurrency" id="3" type="uint32" description="as in CreateFunction"/>
    <field name="maxQueued" id="4" type="uint32" description="as in CreateFunction; with teams, for each of them"/>
    <group name="servers" id="5" dimensionType="groupOfAtMost128" description="any other is detached">
      <field name="slots" id="6" type="uint16" description="as in ChangeServer"/>
      <field name="weight" id="7" type="uint8" description="1 to 100"/>
      <field name="isName" id="8" type="BooleanType" description="TRUE: each address of the host is a server with these settings"/>
      <field name="repeats" id="9" type="BooleanType" description="TRUE: check and models are those of the previous server, and empty here"/>
      <data name="address" id="10" type="varString" description="as in ChangeServer"/>
      <data name="check" id="11" type="varString" description="as in ChangeServer, followed by a space and its options if it has any"/>
      <data name="models" id="12" type="varString" description="names between spaces; empty: it has every model"/>
    </group>
    <group name="teams" id="13" dimensionType="groupOfAtMost64" description="any other is removed">
      <field name="slots" id="14" type="uint32" description="the most slots that it holds; 0: it has no limit"/>
      <field name="weight" id="15" type="uint8" description="1 to 100"/>
      <field name="priority" id="16" type="uint8" description="as in Invoke"/>
      <data name="name" id="17" type="varString" description="at most 64 bytes"/>
    </group>
    <data name="tenant" id="18" type="varString" description="name of the tenant"/>
    <data name="name" id="19" type="varString" description="name of the function"/>
    <data name="expected" id="20" type="varString" description="as in SetTenantDocument"/>
    <data name="document" id="21" type="varString" description="as in SetTenantDocument"/>
  </sbe:message>
  <sbe:message name="OfferServer" id="51" sinceVersion="5" description="Offers the worker as a server of a function or, without a name, to forward calls to attached servers (rule 72); not answered">
    <field name="workerId" id="1" type="uint64" description="worker id issued by the log"/>
    <field name="registrationEpoch" id="2" type="uint64" description="assigned by the balancer at Hello, only grows"/>
    <field name="slots" id="3" type="uint16" description="calls that it takes at once, 1 to 256"/>
    <data name="tenant" id="4" type="varString" description="name of the tenant, or empty"/>
    <data name="name" id="5" type="varString" description="name of the function, or empty"/>
  </sbe:message>
  <sbe:message name="InvokeWith" id="12" sinceVersion="5" description="An Invoke for one sandbox (rule 73) or with a tenant ID (rule 74); it begins with the fields of Invoke">
    <field name="clientId" id="1" type="uint64" description="as in Invoke"/>
    <field name="sequence" id="2" type="uint64" description="as in Invoke"/>
    <field name="functionId" id="3" type="uint64" description="as in Invoke"/>
    <field name="deadlineNs" id="4" type="int64" description="as in Invoke"/>
    <field name="payloadLength" id="5" type="uint32" description="as in Invoke"/>
    <field name="requestSlot" id="6" type="uint16" description="as in Invoke"/>
    <field name="flags" id="7" type="InvokeFlags" description="as in Invoke"/>
    <field name="priority" id="8" type="uint8" description="as in Invoke"/>
    <field name="zone" id="9" type="uint8" description="as in Invoke"/>
    <field name="homeId" id="10" type="uint64" description="id of the only sandbox, or of a seat of the only server, that the request accepts; 0: any"/>
    <field name="tenantIdHigh" id="11" type="uint64" description="bytes 0 to 7 of the SHA-256 of the tenant ID, little-endian; 0 in both halves: none"/>
    <field name="tenantIdLow" id="12" type="uint64" description="bytes 8 to 15 of it"/>
  </sbe:message>
  <sbe:message name="ListHomes" id="13" sinceVersion="5" description="Asks for the sandboxes among which a function's keys are spread (rule 73); answered with Homes">
    <field name="functionId" id="1" type="uint64" description="function id"/>
    <field name="correlationId" id="2" type="uint64" description="chosen by the asker, returned as it is"/>
  </sbe:message>
  <sbe:message name="Homes" id="36" sinceVersion="5" description="One part of the response to ListHomes; not numbered, because the next list replaces a lost one">
    <field name="functionId" id="1" type="uint64" description="function id"/>
    <field name="correlationId" id="2" type="uint64" description="as in ListHomes"/>
    <field name="first" id="3" type="uint16" description="sandboxes in the earlier parts"/>
    <field name="total" id="4" type="uint16" description="sandboxes in all parts, at most 1,024"/>
    <group name="sandboxes" id="5" dimensionType="groupOfAtMost64" description="at most 48">
      <field name="sandboxId" id="6" type="uint64" description="sandbox id"/>
      <field name="home" id="7" type="uint64" description="what keys are hashed with; the same for all seats of a server"/>
      <field name="slots" id="8" type="uint16" description="slots of the sandbox"/>
    </group>
  </sbe:message>
  <sbe:message name="QueryWorker" id="14" sinceVersion="5" description="Asks whether the leader misses this worker too (rule 75); answered with WorkerSilent only if it does">
    <field name="workerId" id="1" type="uint64" description="worker id issued by the log"/>
  </sbe:message>
  <sbe:message name="Borrow" id="15" sinceVersion="6" description="Asks for and returns slots of a function's servers, and renews their lease (rule 76)">
    <field name="clientId" id="1" type="uint64" description="client id issued by the log"/>
    <field name="handle" id="2" type="uint64" description="chosen by the client for one borrower, and never used again"/>
    <field name="borrowerId" id="3" type="uint64" description="as in Loan; 0: none is known yet"/>
    <field name="functionId" id="4" type="uint64" description="as in Loan; 0: none is known yet"/>
    <field name="stamp" id="5" type="int64" description="above that of the previous message; only the client interprets it"/>
    <field name="ticketsSeen" id="6" type="int64" description="the highest ticketsGranted of any Loan"/>
    <field name="passed" id="7" type="int64" description="waiting requests that have left from the head without a granted ticket, in total"/>
    <field name="failed" id="8" type="int64" description="requests that have ended without a whole response, in total"/>
    <field name="busyNs" id="9" type="int64" description="duration of the requests that have ended, in total"/>
    <field name="waiting" id="10" type="uint32" description="requests that wait for a slot"/>
    <field name="wantsResponse" id="11" type="BooleanType" description="TRUE: respond even if nothing is lent"/>
    <field name="lacksLoans" id="12" type="BooleanType" description="TRUE: send every loan again"/>
    <field name="mayWait" id="23" type="BooleanType" description="as in Invoke"/>
    <group name="loans" id="13" dimensionType="groupOfAtMost128" description="those that have changed since the last acknowledged message">
      <field name="serverId" id="14" type="uint64" description="as in Loan"/>
      <field name="returned" id="15" type="int64" description="slots returned, in total"/>
      <field name="requests" id="16" type="int64" description="requests that have ended, in total"/>
      <field name="busy" id="17" type="uint16" description="slots with a request"/>
      <field name="wanted" id="18" type="uint16" description="slots that the client would like to hold"/>
      <field name="isNeeded" id="19" type="BooleanType" description="TRUE: requests wait for these slots, and take no others"/>
      <field name="report" id="20" type="ServerReport" description="sent once"/>
      <field name="awaitedUpTo" id="24" type="int64" description="granted, as last seen, plus the waiting requests that take only this server; 0: there are none"/>
    </group>
    <data name="tenant" id="21" type="varString" description="name of the tenant; empty with a borrowerId"/>
    <data name="name" id="22" type="varString" description="name of the function; empty with a borrowerId"/>
    <data name="team" id="25" type="varString" description="the team of its requests, or empty; empty with a borrowerId"/>
    <data name="model" id="26" type="varString" description="the model that they need, * if any will do, or empty; empty with a borrowerId"/>
  </sbe:message>
  <sbe:message name="WorkerSilent" id="37" sinceVersion="5" description="Answers QueryWorker; not numbered, because the client asks again">
    <field name="workerId" id="1" type="uint64" description="as in QueryWorker"/>
  </sbe:message>
  <sbe:message name="Loan" id="38" sinceVersion="6" description="The state of a borrower and of one of its loans (rule 76)">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="handle" id="3" type="uint64" description="as in Borrow"/>
    <field name="borrowerId" id="4" type="uint64" description="borrower id issued by the log; 0: there is none, see reason"/>
    <field name="functionId" id="5" type="uint64" description="function id"/>
    <field name="stamp" id="6" type="int64" description="as in the newest Borrow that was applied"/>
    <field name="leaseNs" id="7" type="int64" description="requests may begin for this long after that Borrow was sent"/>
    <field name="timeoutNs" id="8" type="int64" description="timeout of the function; requests must end this long after the lease"/>
    <field name="ticketsGranted" id="9" type="int64" description="tickets that have got a slot, in total"/>
    <field name="serverId" id="10" type="uint64" description="server id issued by the log; 0: the message is about no loan"/>
    <field name="granted" id="11" type="int64" description="slots of the server that were lent, in total"/>
    <field name="due" id="12" type="int64" description="slots that must be returned, in total"/>
    <field name="tickets" id="13" type="uint32" description="tickets in the queue"/>
    <field name="limitCurrent" id="14" type="uint32" description="as in Rejected, for reason or else for cause"/>
    <field name="limitAllowed" id="15" type="uint32" description="as in Rejected, for reason or else for cause"/>
    <field name="slots" id="16" type="uint16" description="slots of the server; 0: it is not in service, or lacks the model"/>
    <field name="reason" id="17" type="RejectReason" description="why tickets were refused; NO_LABELLED_WORKER: the function is called through workers"/>
    <field name="cause" id="18" type="RejectReason" description="what the tickets wait for"/>
    <field name="keeps" id="19" type="BooleanType" description="TRUE: slots may be used again, and held while idle"/>
    <field name="mayRetry" id="20" type="BooleanType" description="TRUE: a needed slot is about to be free"/>
    <field name="isGone" id="22" type="BooleanType" description="TRUE: the server has been detached, and the loan has ended"/>
    <field name="weight" id="23" type="uint8" description="weight of the server"/>
    <data name="code" id="21" type="varString" description="the server as in StartSandbox; empty if it is unchanged"/>
  </sbe:message>
  <sbe:message name="SetMaxPayload" id="266" sinceVersion="2" description="Sets the longest payload that the cell admits; answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="maxPayloadLength" id="2" type="uint32" description="bytes, at most 6,291,556"/>
  </sbe:message>
  <sbe:message name="Explain" id="200" sinceVersion="2" description="What the leader remembers of a call or function; answered with ExplainedCall and AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="invocationId" id="2" type="uint64" description="the call, or 0"/>
    <field name="clientId" id="3" type="uint64" description="without an invocation: whose request, or 0"/>
    <field name="sequence" id="4" type="uint64" description="of that request"/>
    <field name="requestSlot" id="5" type="int32" description="of that request"/>
    <data name="tenant" id="6" type="varString" description="without either: name of the tenant"/>
    <data name="name" id="7" type="varString" description="and of the function"/>
  </sbe:message>
  <sbe:message name="ListHeldCalls" id="128" sinceVersion="2" description="One page of the clients that hold calls back; answered with HeldCallsPage">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="cursor" id="2" type="uint32" description="0 at first, then nextCursor"/>
  </sbe:message>

  <!-- versions and aliases: 230 to 259 -->
  <sbe:message name="ResolveRoute" id="230" sinceVersion="2" description="As ResolveFunction, for a name that may end with a colon and a version or alias">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <data name="tenant" id="2" type="varString" description="name of the tenant"/>
    <data name="name" id="3" type="varString" description="name of the function"/>
  </sbe:message>
  <sbe:message name="FunctionRoute" id="231" sinceVersion="2" description="Answers ResolveRoute">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="functionId" id="4" type="uint64" description="function id of the version"/>
    <field name="secondFunctionId" id="5" type="uint64" description="that of the second version; 0: none"/>
    <field name="aliasOf" id="6" type="uint64" description="id of the function whose alias the name is; 0: it is no alias"/>
    <field name="version" id="7" type="int32" description="published version; 0: the function itself"/>
    <field name="secondVersion" id="8" type="int32" description="the version that gets a share of the calls; 0: none"/>
    <field name="secondWeight" id="9" type="int32" description="that share in millionths"/>
    <field name="reason" id="10" type="RejectReason" description="NONE: resolved"/>
  </sbe:message>
  <sbe:message name="RoutesChanged" id="232" sinceVersion="2" description="To sessions that have resolved an alias of the function since the last one: ask again">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="functionId" id="3" type="uint64" description="as aliasOf in FunctionRoute"/>
  </sbe:message>
  <sbe:message name="ChangeFunction" id="233" sinceVersion="2" description="Changes versions or aliases, and the document, if the function is as last read; answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="functionId" id="2" type="uint64" description="as last read; 0: there was no such function"/>
    <field name="revision" id="3" type="int64" description="as last read"/>
    <field name="version" id="4" type="int32" description="published version; 0: the function itself"/>
    <field name="secondVersion" id="5" type="int32" description="the version that gets a share of the calls; 0: none"/>
    <field name="secondWeight" id="6" type="int32" description="that share in millionths"/>
    <field name="provisioned" id="7" type="int32" description="sandboxes kept started for the alias or version"/>
    <field name="action" id="8" type="FunctionAction" description="what is to be done"/>
    <data name="tenant" id="9" type="varString" description="name of the tenant"/>
    <data name="name" id="10" type="varString" description="name of the function"/>
    <data name="alias" id="11" type="varString" description="name of the alias; empty: none"/>
    <data name="document" id="12" type="varString" description="SHA-256 of what front ends keep of the function, 64 hex digits; empty: nothing"/>
  </sbe:message>
  <sbe:message name="DeployFunction" id="234" sinceVersion="2" description="CreateFunction with a document, if the function is as last read; answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="functionId" id="2" type="uint64" description="as last read; 0: there was no such function"/>
    <field name="revision" id="3" type="int64" description="as last read"/>
    <field name="timeoutNs" id="4" type="int64" description="as in CreateFunction"/>
    <field name="keepAliveNs" id="5" type="int64" description="as in CreateFunction"/>
    <field name="expectedStartUpNs" id="6" type="int64" description="as in CreateFunction"/>
    <field name="memoryMb" id="7" type="uint32" description="as in CreateFunction"/>
    <field name="reservedConcurrency" id="8" type="uint32" description="as in CreateFunction"/>
    <field name="maxQueued" id="9" type="uint32" description="as in CreateFunction"/>
    <field name="provisionedConcurrency" id="10" type="uint32" description="as in CreateFunction"/>
    <field name="scaleUpSize" id="11" type="uint32" description="as in CreateFunction"/>
    <field name="kind" id="12" type="SandboxKind" description="as in CreateFunction"/>
    <field name="perSandbox" id="18" type="uint16" sinceVersion="3" description="as in SetPerSandbox; 0: unchanged"/>
    <field name="setsBookings" id="19" type="BooleanType" sinceVersion="3" description="whether bookingMode applies"/>
    <field name="bookingMode" id="20" type="BookingMode" sinceVersion="3" description="as in SetBookings"/>
    <field name="publish" id="21" type="BooleanType" sinceVersion="3" description="TRUE: also publishes a version; if that is refused, nothing changes"/>
    <field name="isolatesTenantIds" id="22" type="BooleanType" sinceVersion="5" description="TRUE: a new function keeps the calls of different tenant IDs apart for good (rule 74)"/>
    <data name="tenant" id="13" type="varString" description="name of the tenant"/>
    <data name="name" id="14" type="varString" description="name of the function"/>
    <data name="code" id="15" type="varString" description="as in CreateFunction"/>
    <data name="labels" id="16" type="varString" description="as in CreateFunction"/>
    <data name="document" id="17" type="varString" description="SHA-256 of what front ends keep of the function, 64 hex digits; empty: nothing"/>
  </sbe:message>
  <sbe:message name="ListVersions" id="235" sinceVersion="2" description="One page of the versions and aliases of a function">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="cursor" id="2" type="uint32" description="0 at first, then nextCursor"/>
    <data name="tenant" id="3" type="varString" description="name of the tenant"/>
    <data name="name" id="4" type="varString" description="name of the function"/>
  </sbe:message>
  <sbe:message name="VersionPage" id="236" sinceVersion="2" description="Answers ListVersions">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="functionId" id="4" type="uint64" description="function id"/>
    <field name="revision" id="5" type="int64" description="grows with each change of the function, its versions and aliases"/>
    <field name="nextCursor" id="6" type="uint32" description="4294967295: no more"/>
    <field name="nextVersion" id="7" type="int32" description="number of the next version that is published"/>
    <field name="reason" id="8" type="RejectReason" description="NONE, or why there is nothing to list"/>
    <group name="qualifiers" id="9" dimensionType="groupSizeEncoding" description="the function itself, its versions, its aliases; as many as fit in 1 KiB">
      <field name="changedAtNs" id="10" type="int64" description="timestamp of the entry that deployed or set it; 0: not known"/>
      <field name="madeAtRevision" id="19" type="int64" description="of an alias: the revision that its first SET_ALIAS named; else 0"/>
      <field name="version" id="11" type="int32" description="published version; 0: the function itself"/>
      <field name="secondVersion" id="12" type="int32" description="the version that gets a share of the calls; 0: none"/>
      <field name="secondWeight" id="13" type="int32" description="that share in millionths"/>
      <field name="provisioned" id="14" type="int32" description="sandboxes kept started for it"/>
      <field name="hasFormer" id="15" type="BooleanType" description="TRUE: it can be rolled back"/>
      <data name="name" id="16" type="varString" description="$LATEST, the number, or the name of the alias"/>
    </group>
    <data name="formerCode" id="17" type="varString" description="code that a rollback of the function brings back"/>
    <data name="document" id="18" type="varString" description="SHA-256 of what front ends keep of the function, 64 hex digits; empty: nothing"/>
  </sbe:message>
  <sbe:message name="SetTenantDocument" id="237" sinceVersion="3" description="Replaces the document of a tenant, if it is as last read; answered with AdminResult">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <data name="tenant" id="2" type="varString" description="name of the tenant, which is created if necessary"/>
    <data name="expected" id="3" type="varString" description="the document as last read"/>
    <data name="document" id="4" type="varString" description="SHA-256 of the new document, 64 hex digits; empty: none"/>
    <data name="note" id="5" type="varString" description="what has changed, for the audit log"/>
  </sbe:message>
  <sbe:message name="DescribeTenantDocument" id="238" sinceVersion="3" description="Asks for the document of a tenant">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <data name="tenant" id="2" type="varString" description="name of the tenant"/>
  </sbe:message>
  <sbe:message name="TenantDocument" id="239" sinceVersion="3" description="Answers DescribeTenantDocument">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <data name="document" id="4" type="varString" description="SHA-256 of the document, 64 hex digits; empty: there is none, or no such tenant"/>
  </sbe:message>

  <!-- balancer to operator: 101 to 119 -->
  <sbe:message name="SetStoragePolicy" id="124" sinceVersion="2" description="Sets when snapshots are taken and what of the log is kept; also the first record of a snapshot where that is not the default">
    <field name="correlationId" id="1" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="snapshotLogBytes" id="2" type="int64" description="log since the last snapshot after which the next one is taken, 1 MiB to 1 TiB"/>
    <field name="snapshotIntervalNs" id="3" type="int64" description="time after which it is taken however short the log is, 1 min to 168 h"/>
    <field name="keptLogBytes" id="4" type="int64" description="newest part of the log that is kept while the disk has room, 0 to 1 TiB"/>
  </sbe:message>

  <sbe:message name="AdminResult" id="101" description="Answers a command">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="id" id="4" type="uint64" description="id of what was made or changed; 0: none"/>
    <field name="version" id="5" type="uint32" description="version of it"/>
    <field name="reason" id="6" type="RejectReason" description="NONE: done"/>
  </sbe:message>
  <sbe:message name="FunctionPage" id="102" description="Answers ListFunctions and DescribeFunction">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="nextCursor" id="4" type="uint32" description="4294967295: no more"/>
    <field name="reason" id="5" type="RejectReason" description="NONE, or UNKNOWN_FUNCTION"/>
    <group name="functions" id="6" dimensionType="groupSizeEncoding" description="as many as fit in 1 KiB">
      <field name="functionId" id="7" type="uint64" description="function id"/>
      <field name="timeoutNs" id="8" type="int64" description="time limit of a run, 1 ms to 24 h"/>
      <field name="keepAliveNs" id="9" type="int64" description="an idle sandbox is stopped after this, 1 ms to 24 h"/>
      <field name="expectedStartUpNs" id="10" type="int64" description="first estimate of a start; SYNTHETIC: how long it takes"/>
      <field name="memoryMb" id="11" type="uint32" description="memory of a sandbox"/>
      <field name="reservedConcurrency" id="12" type="uint32" description="most invocations in flight; 4294967295: none reserved"/>
      <field name="maxQueued" id="13" type="uint32" description="bound of the waiting queue"/>
      <field name="kind" id="14" type="SandboxKind" description="what runs"/>
      <field name="version" id="15" type="uint32" description="current version"/>
      <field name="inFlight" id="16" type="uint32" description="slots held"/>
      <field name="queued" id="17" type="uint32" description="waiting"/>
      <field name="idle" id="18" type="uint32" description="idle sandboxes"/>
      <field name="busy" id="19" type="uint32" description="busy sandboxes"/>
      <field name="starting" id="20" type="uint32" description="starting sandboxes"/>
      <field name="spillOvers" id="24" type="uint64" description="grants so far beyond the provisioned sandboxes"/>
      <field name="provisionedConcurrency" id="25" type="uint32" description="sandboxes to be kept started"/>
      <field name="provisionedAllocated" id="26" type="uint32" description="of these, started or starting"/>
      <field name="provisionedAvailable" id="27" type="uint32" description="of these, started"/>
      <field name="scaleUpSize" id="28" type="uint32" description="own size of its scale-up rate; 0: as the cell's policy says"/>
      <field name="scaleUpTokens" id="29" type="uint32" description="sandboxes that may be started now"/>
      <data name="tenant" id="21" type="varString" description="name of the tenant, 1 to 64 bytes"/>
      <data name="name" id="22" type="varString" description="name of the function, 1 to 64 bytes"/>
      <data name="code" id="23" type="varString" description="HANDLER: path of the jar, #, class name. SYNTHETIC: empty. At most 256 bytes"/>
      <data name="labels" id="30" type="varString" description="labels that a worker must carry"/>
    </group>
  </sbe:message>
  <sbe:message name="WorkerPage" id="103" description="Answers ListWorkers">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="nextCursor" id="4" type="uint32" description="4294967295: no more"/>
    <group name="workers" id="5" dimensionType="groupSizeEncoding" description="as many as fit in 1 KiB">
      <field name="workerId" id="6" type="uint64" description="worker id issued by the log"/>
      <field name="incarnation" id="7" type="uint64" description="current incarnation"/>
      <field name="registrationEpoch" id="8" type="uint64" description="assigned by the balancer at Hello, only grows"/>
      <field name="lastHeardAgeNs" id="9" type="int64" description="cluster time since it was last heard"/>
      <field name="memoryMb" id="10" type="uint32" description="capacity"/>
      <field name="usedMb" id="11" type="uint32" description="held by sandboxes"/>
      <field name="sandboxes" id="12" type="uint32" description="all but stopped ones"/>
      <field name="busy" id="13" type="uint32" description="sandboxes with a held slot"/>
      <field name="zone" id="14" type="uint8" description="zone"/>
      <field name="state" id="15" type="WorkerState" description="state"/>
      <field name="drainRemainingNs" id="18" type="int64" description="until its drain deadline; -1: none"/>
      <field name="starting" id="19" type="uint32" description="starting sandboxes"/>
      <field name="startFailures" id="20" type="uint32" description="failed starts in a row"/>
      <field name="suspect" id="21" type="BooleanType" description="TRUE: avoided, as starts failed there"/>
      <field name="drained" id="22" type="BooleanType" description="TRUE: by an operator, by name or by zone"/>
      <field name="cores" id="24" type="uint32" sinceVersion="3" description="millicores that it may use; 0: it reports no load"/>
      <field name="availableCpu" id="25" type="uint32" sinceVersion="3" description="millicores of these that other programs leave"/>
      <field name="idleCpu" id="26" type="uint32" sinceVersion="3" description="millicores of these that nothing uses"/>
      <field name="cpuDemand" id="27" type="uint32" sinceVersion="3" description="millicores that its calls and starts need"/>
      <field name="speed" id="28" type="uint16" sinceVersion="3" description="speed of one core; 0: not known"/>
      <field name="faulty" id="29" type="BooleanType" sinceVersion="3" description="TRUE: it reports a fault of its host"/>
      <data name="name" id="16" type="varString" description="name"/>
      <data name="endpoint" id="17" type="varString" description="payload endpoint"/>
      <data name="labels" id="23" type="varString" description="labels that it carries"/>
    </group>
  </sbe:message>
  <sbe:message name="StatusReply" id="104" description="Answers QueryStatus">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="clusterTimeNs" id="4" type="int64" description="cluster time"/>
    <field name="entries" id="5" type="uint64" description="log entries applied by the state machine"/>
    <field name="rollingDigest" id="6" type="uint64" description="after the entry before this one"/>
    <field name="functions" id="7" type="uint32" description="functions"/>
    <field name="tenants" id="8" type="uint32" description="tenants"/>
    <field name="clients" id="9" type="uint32" description="client ids"/>
    <field name="workersActive" id="10" type="uint32" description="ACTIVE"/>
    <field name="workersDisconnected" id="11" type="uint32" description="DISCONNECTED"/>
    <field name="workersDead" id="12" type="uint32" description="DEAD with counted slots"/>
    <field name="sandboxesStarting" id="13" type="uint32" description="STARTING"/>
    <field name="sandboxesIdle" id="14" type="uint32" description="IDLE"/>
    <field name="sandboxesBusy" id="15" type="uint32" description="BUSY"/>
    <field name="sandboxesStopping" id="16" type="uint32" description="STOPPING"/>
    <field name="sandboxesLost" id="17" type="uint32" description="LOST or STUCK, still counted"/>
    <field name="queued" id="18" type="uint32" description="invocations waiting"/>
    <field name="inFlight" id="19" type="uint32" description="slots held"/>
    <field name="warmPlacements" id="20" type="uint64" description="so far"/>
    <field name="coldPlacements" id="21" type="uint64" description="so far"/>
    <field name="queuedPlacements" id="22" type="uint64" description="so far"/>
    <field name="rejected" id="23" type="uint64" description="so far"/>
    <field name="completed" id="24" type="uint64" description="so far"/>
    <field name="lost" id="25" type="uint64" description="so far"/>
    <field name="repairs" id="26" type="uint64" description="differences repaired so far"/>
    <field name="ignored" id="27" type="uint64" description="messages ignored so far"/>
    <field name="initialised" id="28" type="BooleanType" description="TRUE: the cell has settings"/>
    <field name="featureLevel" id="29" type="uint16" sinceVersion="3" description="feature level in force"/>
  </sbe:message>
  <sbe:message name="DigestMark" id="105" description="Answers MarkDigest">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="entries" id="4" type="uint64" description="log entries applied"/>
    <field name="rollingDigest" id="5" type="uint64" description="over entries and outputs"/>
    <field name="structuralDigest" id="6" type="uint64" description="over the state"/>
  </sbe:message>
  <sbe:message name="TenantPage" id="106" description="Answers ListTenants">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="nextCursor" id="4" type="uint32" description="4294967295: no more"/>
    <field name="reason" id="5" type="RejectReason" description="NONE, or NOT_INITIALISED"/>
    <group name="tenants" id="6" dimensionType="groupSizeEncoding" description="as many as fit in 1 KiB">
      <field name="concurrencyLimit" id="7" type="uint32" description="most invocations in flight"/>
      <field name="weight" id="8" type="uint32" description="share of freed capacity"/>
      <field name="maxQueued" id="9" type="uint32" description="bound of what waits"/>
      <field name="inFlight" id="10" type="uint32" description="slots held"/>
      <field name="queued" id="11" type="uint32" description="waiting"/>
      <field name="reserved" id="12" type="uint32" description="reserved by its functions"/>
      <field name="unreservedInFlight" id="13" type="uint32" description="slots held by functions that have reserved nothing"/>
      <field name="memoryQuotaMb" id="15" type="uint32" sinceVersion="3" description="most memory of all its sandboxes; 0: no quota"/>
      <field name="codeQuotaMb" id="16" type="uint32" sinceVersion="3" description="most stored code; 0: no quota"/>
      <field name="usedMemoryMb" id="17" type="int64" sinceVersion="3" description="memory of all its sandboxes"/>
      <field name="requiresMicroVms" id="18" type="BooleanType" sinceVersion="4" description="as in SetIsolation"/>
      <data name="name" id="14" type="varString" description="name of the tenant"/>
    </group>
  </sbe:message>
  <sbe:message name="PageOfInvocations" id="107" description="Answers ListInvocations and DescribeInvocation">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="nextCursor" id="4" type="uint32" description="4294967295: no more"/>
    <field name="reason" id="5" type="RejectReason" description="NONE, NOT_INITIALISED or UNKNOWN_INVOCATION"/>
    <group name="invocations" id="6" dimensionType="groupSizeEncoding" description="as many as fit in 1 KiB">
      <field name="invocationId" id="7" type="uint64" description="invocation id"/>
      <field name="functionId" id="8" type="uint64" description="function id"/>
      <field name="clientId" id="9" type="uint64" description="0: no answer is owed any more"/>
      <field name="token" id="10" type="uint64" description="fencing token; 0: none"/>
      <field name="sandboxId" id="11" type="uint64" description="0: none"/>
      <field name="workerId" id="12" type="uint64" description="0: none"/>
      <field name="ageNs" id="13" type="int64" description="since its first arrival"/>
      <field name="remainingNs" id="14" type="int64" description="until its deadline, 0 once passed"/>
      <field name="placedNs" id="15" type="int64" description="since its placement; 0: not placed"/>
      <field name="position" id="16" type="uint32" description="how many wait before it in its function's queue"/>
      <field name="state" id="17" type="InvocationState" description="QUEUED or PLACED"/>
      <field name="cause" id="18" type="RejectReason" description="QUEUED: what it waits for"/>
      <field name="priority" id="19" type="uint8" description="class 0 (first) to 2"/>
      <field name="cancelling" id="20" type="BooleanType" description="TRUE: a cancel waits for the worker's word"/>
      <field name="kind" id="21" type="PlacementKind" description="PLACED: how"/>
      <data name="tenant" id="22" type="varString" description="name of the tenant"/>
      <data name="functionName" id="23" type="varString" description="name of the function"/>
      <data name="workerName" id="24" type="varString" description="name of the worker; empty: none"/>
    </group>
  </sbe:message>
  <sbe:message name="PolicyReply" id="108" description="Answers DescribePolicy">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="evacuatedZones" id="4" type="uint64" description="bit z: zone z is evacuated"/>
    <field name="scaleUpPeriodNs" id="5" type="int64" description="period of the scale-up rate, 1 ms to 1 h"/>
    <field name="provisionPeriodNs" id="6" type="int64" description="period of the provisioning rate, 1 ms to 1 h"/>
    <field name="standingQueueNs" id="7" type="int64" description="a queue in which one has waited for longer is served newest first; 1 ms to 24 h"/>
    <field name="suspectNs" id="8" type="int64" description="how long a suspect worker is avoided, 1 ms to 24 h"/>
    <field name="unreservedFloor" id="9" type="uint32" description="concurrency of a tenant that reservations may not eat"/>
    <field name="scaleUpSize" id="10" type="uint32" description="sandboxes that a function may start in a period, 1 to 1000000"/>
    <field name="provisionSize" id="11" type="uint32" description="sandboxes started ahead for a function in a period, 1 to 1000000"/>
    <field name="quantumMb" id="12" type="uint32" description="what a tenant of weight 1 may take of freed memory in a round, 1 to 1048576"/>
    <field name="highLoadPermille" id="13" type="uint16" description="HYBRID: from this load of the fleet on the least loaded worker is best, 0 to 1000"/>
    <field name="bestOf" id="14" type="uint8" description="k of best of k, 1 to 64"/>
    <field name="suspectFailures" id="15" type="uint8" description="failed starts in a row that make a worker suspect, 1 to 255"/>
    <field name="placement" id="16" type="PlacementPolicy" description="how a worker is chosen"/>
    <field name="keepAlive" id="17" type="KeepAlivePolicy" description="how long an idle sandbox is kept"/>
    <field name="reason" id="18" type="RejectReason" description="NONE, or NOT_INITIALISED"/>
  </sbe:message>
  <sbe:message name="CellEpochReply" id="109" description="Answers RaiseCellEpoch and DescribeCellEpoch">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="newestToken" id="4" type="uint64" description="last token issued"/>
    <field name="highestTokenShown" id="5" type="uint64" description="highest token that a refused Hello showed since the last raise; 0: none"/>
    <field name="workerProofs" id="6" type="uint64" description="Hellos of workers since the last raise that showed numbers never issued"/>
    <field name="clientProofs" id="7" type="uint64" description="Hellos of clients since the last raise that showed numbers never issued"/>
    <field name="givenUpInvocations" id="8" type="uint64" description="open invocations that raises have ended so far"/>
    <field name="givenUpSandboxes" id="9" type="uint64" description="sandboxes that raises have given up so far"/>
    <field name="settlingNs" id="10" type="int64" description="until workers are let in; 0: they are"/>
    <field name="cellEpoch" id="11" type="uint32" description="epoch in force; 0: the cell has no settings yet"/>
    <field name="heldFor" id="12" type="uint32" description="the state was restored and waits for an epoch of at least this; 0: it does not"/>
    <field name="highestEpochShown" id="13" type="uint32" description="highest epoch that a refused Hello showed since the last raise; 0: none"/>
    <field name="raises" id="14" type="uint32" description="times that the epoch was raised"/>
    <field name="raising" id="15" type="BooleanType" description="TRUE: a raise is under way"/>
    <field name="reason" id="16" type="RejectReason" description="NONE, or why the epoch was not raised"/>
  </sbe:message>
  <sbe:message name="StoragePolicyReply" id="111" sinceVersion="2" description="Answers DescribePolicy, before the PolicyReply">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="snapshotLogBytes" id="4" type="int64" description="as in SetStoragePolicy"/>
    <field name="snapshotIntervalNs" id="5" type="int64" description="as in SetStoragePolicy"/>
    <field name="keptLogBytes" id="6" type="int64" description="as in SetStoragePolicy"/>
  </sbe:message>
  <sbe:message name="CellBookings" id="112" sinceVersion="2" description="Answers QueryStatus, before the StatusReply; not numbered, so that who does not know it misses nothing">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="correlationId" id="2" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="laterRuns" id="3" type="uint64" description="runs so far that began under a booking after its first; they count as warm placements"/>
    <field name="completed" id="4" type="uint64" description="runs so far under bookings that ended COMPLETED"/>
    <field name="failed" id="5" type="uint64" description="those that ended otherwise"/>
    <field name="held" id="6" type="uint32" description="slots that bookings hold"/>
    <field name="running" id="7" type="uint32" description="those that were running most of the time when their workers last told"/>
  </sbe:message>
  <sbe:message name="FunctionBookings" id="113" sinceVersion="2" description="Before a FunctionPage: the bookings of its functions; not numbered, so that who does not know it misses nothing">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="correlationId" id="2" type="uint64" description="chosen by the asker, returned as it is"/>
    <group name="functions" id="3" dimensionType="groupOfAtMost24" description="those of the page">
      <field name="functionId" id="4" type="uint64" description="function id"/>
      <field name="held" id="5" type="uint32" description="slots that bookings hold"/>
      <field name="running" id="6" type="uint32" description="those that were running most of the time when their workers last told"/>
      <field name="mode" id="7" type="BookingMode" description="as in SetBookings"/>
      <field name="allowed" id="8" type="BooleanType" description="TRUE: mode and time limit allow bookings"/>
      <field name="perSandbox" id="9" type="uint16" description="as in SetPerSandbox"/>
    </group>
  </sbe:message>
  <sbe:message name="BookedInvocations" id="114" sinceVersion="2" description="Before a PageOfInvocations: which of its invocations are bookings; not numbered, so that who does not know it misses nothing">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="correlationId" id="2" type="uint64" description="chosen by the asker, returned as it is"/>
    <group name="bookings" id="3" dimensionType="groupOfAtMost24" description="those of the page">
      <field name="invocationId" id="4" type="uint64" description="invocation id"/>
      <field name="lastRun" id="5" type="uint64" description="last run number that had begun when its worker last told; 0: it has not told yet"/>
      <field name="running" id="6" type="BooleanType" description="TRUE: it was running most of the time then"/>
      <field name="ending" id="7" type="BooleanType" description="TRUE: its worker was told to end it"/>
    </group>
  </sbe:message>
  <sbe:message name="LeasePolicy" id="115" sinceVersion="2" description="Answers DescribePolicy, before the PolicyReply; not numbered, so that who does not know it misses nothing">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="correlationId" id="2" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="leaseNs" id="3" type="int64" description="as in SetLease"/>
    <field name="shortestNs" id="4" type="int64" description="the lease of InitialiseCell"/>
    <field name="maxPayloadLength" id="5" type="int32" description="as in InitialiseCell, or the last SetMaxPayload"/>
    <field name="outageNs" id="6" type="int64" sinceVersion="4" description="as in SetOutage"/>
  </sbe:message>
  <sbe:message name="ExplainedCall" id="201" sinceVersion="2" description="One call or booking, before the AdminResult that answers Explain">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="invocationId" id="4" type="uint64" description="0: it was refused on arrival"/>
    <field name="clientId" id="5" type="uint64" description="whose request it was, 0: not known"/>
    <field name="sequence" id="6" type="uint64" description="of that request"/>
    <field name="arrivedAgoNs" id="7" type="int64" description="since it came into the log"/>
    <field name="placedAgoNs" id="8" type="int64" description="since its placement, -1: none"/>
    <field name="endedAgoNs" id="9" type="int64" description="since its end, -1: it is open"/>
    <field name="runNs" id="10" type="int64" description="run time, of a booking the mean last told; -1: not known"/>
    <field name="lastRun" id="11" type="int64" description="of a booking the last run number told"/>
    <field name="limitCurrent" id="12" type="int64" description="as in Rejected"/>
    <field name="limitAllowed" id="13" type="int64" description="as in Rejected"/>
    <field name="stoppedAgoNs" id="14" type="int64" description="since the stop of stopCause, -1: none"/>
    <field name="startNs" id="15" type="int64" description="how long its sandbox took to start, -1: not known"/>
    <field name="requestSlot" id="16" type="int32" description="of its request"/>
    <field name="placements" id="17" type="int32" description="how often it was placed"/>
    <field name="askedZone" id="18" type="int32" description="as in Invoke"/>
    <field name="zone" id="19" type="int32" description="of its worker"/>
    <field name="idle" id="20" type="int32" description="idle sandboxes of the function at its arrival"/>
    <field name="busy" id="21" type="int32" description="busy ones"/>
    <field name="booked" id="22" type="int32" description="of these, booked ones"/>
    <field name="starting" id="23" type="int32" description="starting ones"/>
    <field name="ahead" id="24" type="int32" description="calls of the function that waited then; -1: nothing is known of its arrival"/>
    <field name="workers" id="25" type="int32" description="that took sandboxes when its sandbox was started"/>
    <field name="freeMb" id="26" type="int32" description="on its worker before that"/>
    <field name="onWorker" id="27" type="int32" description="sandboxes of the function on its worker before that"/>
    <field name="inZone" id="28" type="int32" description="the same in the zone"/>
    <field name="state" id="29" type="InvocationState" description="where it is, or how it ended"/>
    <field name="kind" id="30" type="PlacementKind" description="how it was placed"/>
    <field name="booking" id="31" type="BooleanType" description="whether it is a booking"/>
    <field name="reason" id="32" type="RejectReason" description="why it was refused"/>
    <field name="cause" id="33" type="RejectReason" description="what it waits or waited for"/>
    <field name="stopCause" id="34" type="StopCause" description="why the function last lost a sandbox before its arrival"/>
    <field name="startCause" id="35" type="StartCause" description="why its sandbox was started; NONE: nothing is known of that start"/>
    <field name="policy" id="36" type="PlacementPolicy" description="that chose the worker"/>
    <field name="highLoad" id="37" type="BooleanType" description="whether the fleet was at the high load of the policy"/>
    <field name="cpuWaitNs" id="41" type="int64" sinceVersion="3" description="how long it waited for CPU"/>
    <field name="startSlotWaitNs" id="42" type="int64" sinceVersion="3" description="how long it waited for a start slot"/>
    <field name="bookedCpuWaitNs" id="43" type="int64" sinceVersion="3" description="of a booking: how long the queue of its function waited for CPU while it was held"/>
    <field name="availableCpu" id="44" type="int32" sinceVersion="3" description="millicores that other programs left on its worker at its placement; 0: not known"/>
    <field name="cpuDemand" id="45" type="int32" sinceVersion="3" description="millicores that calls and starts needed there, this call included"/>
    <field name="amongBookings" id="46" type="BooleanType" sinceVersion="3" description="whether the request asked for a booking, and waited while its function had others"/>
    <field name="joined" id="47" type="BooleanType" sinceVersion="3" description="whether its sandbox was serving other calls"/>
    <field name="sandboxByLoad" id="48" type="BooleanType" sinceVersion="3" description="whether the preferred sandbox was passed over because of its worker's load"/>
    <field name="workerByLoad" id="49" type="BooleanType" sinceVersion="3" description="whether load overrode the policy when its sandbox was started"/>
    <field name="avoidedSuspects" id="50" type="BooleanType" sinceVersion="3" description="whether suspect or faulty workers were avoided for that start"/>
    <data name="tenant" id="38" type="varString" description="empty: the function did not exist"/>
    <data name="functionName" id="39" type="varString" description="name of the function"/>
    <data name="workerName" id="40" type="varString" description="empty: not placed"/>
    <data name="server" id="51" type="varString" sinceVersion="5" description="the server whose seat it got: the URL for an operator, else the name; empty: none"/>
  </sbe:message>
  <sbe:message name="HeldCallsPage" id="116" sinceVersion="2" description="Answers ListHeldCalls">
    <field name="term" id="1" type="int64" description="leadership term from the logged new-term event"/>
    <field name="egressNumber" id="2" type="uint64" description="number of this message in its session and term, from 1"/>
    <field name="correlationId" id="3" type="uint64" description="chosen by the asker, returned as it is"/>
    <field name="nextCursor" id="4" type="uint32" description="4294967295: no more"/>
    <field name="reason" id="5" type="RejectReason" description="NONE, or why there is nothing to list"/>
    <group name="clients" id="6" dimensionType="groupSizeEncoding" description="as many as fit in 1 KiB">
      <field name="clientId" id="7" type="uint64" description="client id issued by the log"/>
      <field name="calls" id="8" type="uint32" description="as in its newest HeldCalls"/>
    </group>
  </sbe:message>
</sbe:messageSchema>
