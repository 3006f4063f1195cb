<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Snapshot of the placement state machine. Sections in the order of their template ids; a SnapshotEnd closes it. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.berth.schemas.snapshot" id="7303" version="6" semanticVersion="1.0.0"
                   description="Snapshot records" byteOrder="littleEndian">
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
    <composite name="varString" description="UTF-8 text of at most 512 bytes">
      <type name="length" primitiveType="uint16" maxValue="512"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <composite name="varData" description="Opaque bytes">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <type name="idleBins" primitiveType="uint16" length="240" description="counts"/>
    <type name="ServerSeats" primitiveType="int32" length="256" description="for each slot of a server, the index of its sandbox plus 1, or 0"/>
    <type name="ZoneTimes" primitiveType="int64" length="64" description="a time for each zone"/>
    <type name="Sha256Words" primitiveType="int64" length="4" description="a SHA-256 digest, 16 hex digits in each word"/>
  </types>

  <sbe:message name="SnapshotHeader" id="1" description="Opens a snapshot">
    <field name="logPosition" id="1" type="int64" description="position of the log; 0 where there is none"/>
    <field name="entries" id="2" type="uint64" description="log entries applied"/>
    <field name="rollingDigest" id="3" type="int64" description="over every entry and output"/>
    <field name="digestBefore" id="4" type="int64" description="that digest before the last entry"/>
  </sbe:message>
  <sbe:message name="Settings" id="2" description="Settings of the cell; not there while it has none">
    <field name="seed" id="1" type="int64" description="as in InitialiseCell"/>
    <field name="secretKeyHigh" id="2" type="int64" description="as in InitialiseCell"/>
    <field name="secretKeyLow" id="3" type="int64" description="as in InitialiseCell"/>
    <field name="clientGraceNs" id="4" type="int64" description="as in InitialiseCell"/>
    <field name="workerShortGraceNs" id="5" type="int64" description="as in InitialiseCell"/>
    <field name="workerLongGraceNs" id="6" type="int64" description="as in InitialiseCell"/>
    <field name="workerSilenceNs" id="7" type="int64" description="as in InitialiseCell"/>
    <field name="leaseNs" id="8" type="int64" description="as in InitialiseCell"/>
    <field name="placementExpiryNs" id="9" type="int64" description="as in InitialiseCell"/>
    <field name="timeoutMarginNs" id="10" type="int64" description="as in InitialiseCell"/>
    <field name="startTimeoutNs" id="11" type="int64" description="as in InitialiseCell"/>
    <field name="tickNs" id="12" type="int64" description="as in InitialiseCell"/>
    <field name="fastTickNs" id="13" type="int64" description="as in InitialiseCell"/>
    <field name="tenantConcurrency" id="14" type="int32" description="as in InitialiseCell"/>
    <field name="maxClients" id="15" type="int32" description="as in InitialiseCell"/>
    <field name="maxRequestSlots" id="16" type="int32" description="as in InitialiseCell"/>
    <field name="maxTenants" id="17" type="int32" description="as in InitialiseCell"/>
    <field name="maxFunctions" id="18" type="int32" description="as in InitialiseCell"/>
    <field name="maxWorkers" id="19" type="int32" description="as in InitialiseCell"/>
    <field name="maxSandboxes" id="20" type="int32" description="as in InitialiseCell"/>
    <field name="maxInvocations" id="21" type="int32" description="as in InitialiseCell"/>
    <field name="maxStartsPerWorker" id="22" type="int32" description="as in InitialiseCell"/>
    <field name="maxPayloadLength" id="23" type="int32" description="as in InitialiseCell"/>
    <field name="featureLevel" id="24" type="int32" description="as in InitialiseCell"/>
    <field name="bestOf" id="25" type="int32" description="as in InitialiseCell"/>
    <field name="coldPolicy" id="26" type="int32" description="as in InitialiseCell"/>
  </sbe:message>
  <sbe:message name="Cell" id="3" description="The one record of counters, cursors and heads of lists that belong to the cell as a whole">
    <field name="clusterTimeNs" id="1" type="int64" description="cluster time (rule 7)"/>
    <field name="lastTimestampNs" id="2" type="int64" description="timestamp of the entry before"/>
    <field name="leadershipTermId" id="3" type="int64" description="current term"/>
    <field name="tokenCounter" id="4" type="int64" description="last fencing token issued, without the cell epoch"/>
    <field name="registrationEpoch" id="5" type="int64" description="last registration epoch issued"/>
    <field name="timerId" id="6" type="int64" description="id of the newest cluster timer"/>
    <field name="armedAtNs" id="7" type="int64" description="cluster time for which the newest timer is armed"/>
    <field name="randomState" id="9" type="int64" description="state of the generator"/>
    <field name="totalMb" id="10" type="int64" description="memory of ACTIVE workers"/>
    <field name="usedMb" id="11" type="int64" description="memory held by sandboxes on ACTIVE workers"/>
    <field name="warmPlacements" id="12" type="int64" description="so far"/>
    <field name="coldPlacements" id="13" type="int64" description="so far"/>
    <field name="queuedPlacements" id="14" type="int64" description="so far"/>
    <field name="rejected" id="15" type="int64" description="so far"/>
    <field name="completed" id="16" type="int64" description="so far"/>
    <field name="lost" id="17" type="int64" description="so far"/>
    <field name="repairs" id="18" type="int64" description="so far"/>
    <field name="ignored" id="19" type="int64" description="so far"/>
    <field name="undecodable" id="20" type="int64" description="so far"/>
    <field name="cellEpoch" id="21" type="int32" description="cell epoch (rule 2)"/>
    <field name="timerArmed" id="22" type="int32" description="1: a timer is armed"/>
    <field name="tenantWorkHead" id="25" type="int32" description="tenants with freed slots, first"/>
    <field name="tenantWorkTail" id="26" type="int32" description="tenants with freed slots, last"/>
    <field name="capacityWaiters" id="29" type="int32" description="length of that list"/>
    <field name="sweepHead" id="31" type="int32" description="workers with a sweep under way, first"/>
    <field name="sweepTail" id="32" type="int32" description="workers with a sweep under way, last"/>
    <field name="clientSweepHead" id="33" type="int32" description="clients with a sweep under way, first"/>
    <field name="clientSweepTail" id="34" type="int32" description="clients with a sweep under way, last"/>
    <field name="queued" id="36" type="int32" description="invocations that wait"/>
    <field name="inFlight" id="37" type="int32" description="slots held"/>
    <field name="evacuatedZones" id="38" type="int64" description="bit z: zone z is evacuated"/>
    <field name="arrivalCounter" id="39" type="int64" description="last number given to an invocation that entered a queue"/>
    <field name="provisionHead" id="40" type="int32" description="functions that miss provisioned sandboxes, first"/>
    <field name="provisionTail" id="41" type="int32" description="functions that miss provisioned sandboxes, last"/>
    <field name="provisionWaitHead" id="42" type="int32" description="functions whose provisioned sandboxes wait for room, first"/>
    <field name="provisionWaitTail" id="43" type="int32" description="functions whose provisioned sandboxes wait for room, last"/>
    <field name="provisionCredits" id="44" type="int32" description="how many of them are still to be looked at"/>
    <field name="provisionWaiters" id="45" type="int32" description="length of that list"/>
    <field name="zoneCursor" id="46" type="int32" description="next worker that is brought in line with the evacuated zones; -1: all are"/>
    <field name="policyCursor" id="47" type="int32" description="next function whose queue is looked at again under the new policy; -1: all are"/>
    <field name="evacuatedUntilNs" id="48" type="ZoneTimes" description="deadline of the evacuation of each zone; 0: none"/>
    <field name="round" id="49" type="int64" description="round of deficit round robin"/>
    <field name="roomStamp" id="50" type="int64" description="times that room came free or idle sandboxes appeared"/>
    <field name="holders" id="51" type="int32" description="tenants that gather room by their turn"/>
    <field name="lookCut" id="52" type="int32" description="1: a look at who waits for room goes on in the next entry, 2: and room has come free meanwhile"/>
    <field name="markPart" id="53" type="int32" description="part of the state that a walk of a digest mark is in, from 1; 0: no walk"/>
    <field name="markAt" id="54" type="int32" description="record of the part that the walk comes to next"/>
    <field name="markHash" id="55" type="int64" description="digest of what the walk has seen"/>
    <field name="markSession" id="56" type="int64" description="session that is told the digest of the walk"/>
    <field name="markCorrelation" id="57" type="int64" description="correlation of the newest mark"/>
    <field name="gatherBaseNs" id="58" type="int64" description="since when room is gathered and let go in turn"/>
    <field name="gatherSeenNs" id="59" type="int64" description="when room was last gathered"/>
    <field name="highestTokenShown" id="60" type="int64" description="highest token that a refused Hello showed since the last raise of the cell epoch"/>
    <field name="workerProofs" id="61" type="int64" description="Hellos of workers since then that showed numbers never issued"/>
    <field name="clientProofs" id="62" type="int64" description="Hellos of clients since then that showed numbers never issued"/>
    <field name="givenUpInvocations" id="63" type="int64" description="open invocations that raises have ended so far"/>
    <field name="givenUpSandboxes" id="64" type="int64" description="sandboxes that raises have given up so far"/>
    <field name="settledAtNs" id="65" type="int64" description="cluster time from which workers are let in after a raise"/>
    <field name="heldEpoch" id="66" type="int32" description="nothing is issued below this epoch; at most the current one: not held"/>
    <field name="highestEpochShown" id="67" type="int32" description="highest epoch that a refused Hello showed since the last raise"/>
    <field name="raises" id="68" type="int32" description="times that the epoch was raised"/>
    <field name="raiseCursor" id="69" type="int32" description="next client and worker of a former epoch to be let go; -1: all are"/>
  </sbe:message>
  <sbe:message name="Tenant" id="4" description="Tenants and their concurrency">
    <field name="recordIndex" id="1" type="int32" description="index of the record"/>
    <field name="generation" id="2" type="int64" description="generation of the index"/>
    <field name="concurrencyLimit" id="3" type="int32" description="most slots held"/>
    <field name="inFlight" id="4" type="int32" description="slots held"/>
    <field name="workPrevious" id="7" type="int32" description="list of tenants with freed slots"/>
    <field name="workNext" id="8" type="int32" description="list of tenants with freed slots"/>
    <field name="inWork" id="9" type="int32" description="not 0: in that list; above 1: 2 plus the function that ends the round"/>
    <field name="weight" id="11" type="int32" description="share of freed capacity against other tenants"/>
    <field name="maxQueued" id="12" type="int32" description="bound of what waits over all its functions"/>
    <field name="reserved" id="13" type="int64" description="sum of what its functions reserve"/>
    <field name="reservedInFlight" id="14" type="int32" description="slots held by functions with a reservation"/>
    <field name="queued" id="15" type="int32" description="waiting over all its functions"/>
    <field name="deficitMb" id="16" type="int64" description="what it may still take in this round of deficit round robin"/>
    <field name="round" id="22" type="int64" description="round of deficit round robin in which its deficit was last brought up to date"/>
    <field name="turn" id="23" type="int64" description="first round in which it has deficit left"/>
    <field name="turnKey" id="24" type="int64" description="place among the tenants that wait for room: the turn, 0 where room is being made for it"/>
    <field name="servedMb" id="25" type="int64" description="memory given to it while someone waited for room"/>
    <field name="slotStamp" id="26" type="int64" description="times that slots came free for its other functions"/>
    <field name="roomWaiters" id="27" type="int32" description="functions that wait for room"/>
    <field name="passedAt" id="28" type="int64" description="room event at which all that waits for room was looked at in vain; -1: not yet"/>
    <field name="holdsAt" id="29" type="int64" description="room event at which it gathers room by its turn; -1: it does not"/>
    <field name="gathersSinceNs" id="30" type="int64" description="cluster time since it gathers room without having got any; 0: it does not"/>
    <field name="triedStamp" id="31" type="int64" description="room event at which its waiters were looked at in vain; -2: none was"/>
    <field name="looksAgain" id="32" type="int32" description="1: some of what waits for room was looked at before its turn"/>
    <data name="name" id="10" type="varString" description="text"/>
  </sbe:message>
  <sbe:message name="Function" id="5" description="Functions, their settings, counts, queue and sandboxes">
    <field name="recordIndex" id="1" type="int32" description="index of the record"/>
    <field name="generation" id="2" type="int64" description="generation of the index"/>
    <field name="timeoutNs" id="3" type="int64" description="time limit of a run"/>
    <field name="keepAliveNs" id="4" type="int64" description="an idle sandbox is stopped after this"/>
    <field name="expectedStartUpNs" id="5" type="int64" description="first estimate of a start"/>
    <field name="reservedConcurrency" id="6" type="int64" description="most slots held; 4294967295: none reserved"/>
    <field name="averageRunNs" id="7" type="int64" description="moving average of run times; -1: none seen"/>
    <field name="averageStartNs" id="8" type="int64" description="moving average of start-up times"/>
    <field name="backoffNs" id="9" type="int64" description="pause after the last failed start; 0: none"/>
    <field name="backoffUntilNs" id="10" type="int64" description="no start before"/>
    <field name="tenant" id="11" type="int32" description="index of its tenant"/>
    <field name="kind" id="12" type="int32" description="what runs"/>
    <field name="memoryMb" id="13" type="int32" description="memory of a sandbox"/>
    <field name="maxQueued" id="14" type="int32" description="bound of the waiting queue"/>
    <field name="version" id="15" type="int32" description="current version"/>
    <field name="deleted" id="16" type="int32" description="1: deleted, kept until nothing remains"/>
    <field name="inFlight" id="17" type="int32" description="slots held"/>
    <field name="queued" id="18" type="int32" description="waiting"/>
    <field name="idle" id="19" type="int32" description="idle sandboxes"/>
    <field name="busy" id="20" type="int32" description="sandboxes with a held slot, but lost ones"/>
    <field name="starting" id="21" type="int32" description="starting sandboxes"/>
    <field name="sandboxes" id="22" type="int32" description="sandboxes in any state"/>
    <field name="queueHead0" id="23" type="int32" description="first of priority class 0"/>
    <field name="queueTail0" id="24" type="int32" description="last of priority class 0"/>
    <field name="queueHead1" id="25" type="int32" description="first of priority class 1"/>
    <field name="queueTail1" id="26" type="int32" description="last of priority class 1"/>
    <field name="queueHead2" id="27" type="int32" description="first of priority class 2"/>
    <field name="queueTail2" id="28" type="int32" description="last of priority class 2"/>
    <field name="poolHead" id="29" type="int32" description="most recently used sandbox of the warm pool"/>
    <field name="poolTail" id="30" type="int32" description="least recently used sandbox of the warm pool"/>
    <field name="busyHead" id="31" type="int32" description="busy sandbox with the oldest grant"/>
    <field name="busyTail" id="32" type="int32" description="busy sandbox with the newest grant"/>
    <field name="labels" id="44" type="int64" description="labels that a worker must carry, a bit each"/>
    <field name="provisioned" id="45" type="int32" description="sandboxes kept started"/>
    <field name="scaleUpSize" id="46" type="int32" description="own size of its scale-up rate; 0: as the policy says"/>
    <field name="spillOvers" id="47" type="int64" description="grants so far beyond the provisioned sandboxes"/>
    <field name="standing" id="48" type="int32" description="1: what waits is served newest first, until nothing does"/>
    <field name="scaleUpLevel" id="49" type="int64" description="level of its scale-up bucket in sandbox-nanoseconds"/>
    <field name="scaleUpAtNs" id="50" type="int64" description="cluster time of that level"/>
    <field name="lastFailedWorker" id="51" type="int32" description="worker of its last failed start since a good one"/>
    <field name="failedStarts" id="52" type="int32" description="failed starts in a row"/>
    <field name="provisionLevel" id="53" type="int64" description="level of its provisioning bucket in sandbox-nanoseconds"/>
    <field name="provisionAtNs" id="54" type="int64" description="cluster time of that level"/>
    <field name="idleSinceNs" id="55" type="int64" description="when its last slot was given back; -1: never"/>
    <field name="prewarmAtNs" id="56" type="int64" description="when a sandbox is started ahead by the histogram; 0: never"/>
    <field name="kept" id="57" type="int32" description="sandboxes that count as provisioned"/>
    <field name="histogram" id="59" type="int32" description="its histogram of idle times"/>
    <field name="failedElsewhere" id="60" type="int32" description="1: it has failed to start on two workers since its last good start"/>
    <field name="keptStarting" id="61" type="int32" description="of those, still starting"/>
    <field name="provisionPrevious" id="62" type="int32" description="list of functions that miss provisioned sandboxes"/>
    <field name="provisionNext" id="63" type="int32" description="list of functions that miss provisioned sandboxes"/>
    <field name="inProvision" id="64" type="int32" description="1: to be looked at, 2: waits for room"/>
    <field name="leavingHead" id="65" type="int32" description="idle sandboxes on draining workers that wait for their replacements, first"/>
    <field name="leavingTail" id="66" type="int32" description="idle sandboxes on draining workers that wait for their replacements, last"/>
    <field name="waits" id="67" type="int32" description="what the function waits for: 0 nothing, 1 to be looked at, 2 a slot of its tenant, 3 room"/>
    <field name="waitStamp" id="68" type="int64" description="room or slot events that there had been when it was last looked at; -1: to be looked at"/>
    <field name="claims" id="69" type="int32" description="starts that are paid for and for which room is being made"/>
    <field name="claimedMb" id="70" type="int64" description="what was paid for them"/>
    <field name="evictions" id="71" type="int32" description="stops under way of sandboxes that make room for it"/>
    <field name="blamed" id="72" type="int32" description="failed starts counted against the worker of the last one"/>
    <field name="blamedAt" id="73" type="int32" description="clearings of that worker when they were counted"/>
    <data name="name" id="42" type="varString" description="text"/>
    <data name="code" id="43" type="varString" description="text"/>
  </sbe:message>
  <sbe:message name="Worker" id="6" description="Workers, their sessions, numbers, memory and lists">
    <field name="recordIndex" id="1" type="int32" description="index of the record"/>
    <field name="generation" id="2" type="int64" description="generation of the index"/>
    <field name="incarnation" id="3" type="int64" description="random, compared for equality only"/>
    <field name="registrationEpoch" id="4" type="int64" description="of the last accepted Hello"/>
    <field name="firstEpoch" id="5" type="int64" description="of the Hello that made it"/>
    <field name="sessionId" id="6" type="int64" description="current session"/>
    <field name="nonceHigh" id="7" type="int64" description="of the last accepted Hello"/>
    <field name="nonceLow" id="8" type="int64" description="of the last accepted Hello"/>
    <field name="lastHeardNs" id="9" type="int64" description="cluster time"/>
    <field name="lastHeardTerm" id="10" type="int64" description="leadership term"/>
    <field name="lastCommandIssued" id="11" type="int64" description="number"/>
    <field name="lastCommandConfirmed" id="12" type="int64" description="number"/>
    <field name="lastEventApplied" id="13" type="int64" description="number"/>
    <field name="reportId" id="14" type="int64" description="of the report under way or last judged"/>
    <field name="reportLastCommand" id="15" type="int64" description="as that report says"/>
    <field name="reportLastEvent" id="16" type="int64" description="as that report says"/>
    <field name="state" id="17" type="int32" description="as WorkerState"/>
    <field name="zone" id="18" type="int32" description="zone"/>
    <field name="memoryMb" id="19" type="int32" description="capacity"/>
    <field name="usedMb" id="20" type="int32" description="held by sandboxes"/>
    <field name="idleMb" id="21" type="int32" description="held by idle sandboxes"/>
    <field name="stoppingMb" id="22" type="int32" description="held by stopping sandboxes"/>
    <field name="maxSandboxes" id="23" type="int32" description="most sandboxes"/>
    <field name="sandboxes" id="24" type="int32" description="all records of this worker"/>
    <field name="busy" id="25" type="int32" description="sandboxes with a held slot"/>
    <field name="starting" id="26" type="int32" description="starting"/>
    <field name="stopping" id="27" type="int32" description="stopping"/>
    <field name="commandHead" id="28" type="int32" description="oldest unconfirmed command"/>
    <field name="commandTail" id="29" type="int32" description="newest unconfirmed command"/>
    <field name="commands" id="30" type="int32" description="unconfirmed commands"/>
    <field name="sandboxHead" id="31" type="int32" description="first sandbox"/>
    <field name="sandboxTail" id="32" type="int32" description="last sandbox"/>
    <field name="idleRoot" id="33" type="int32" description="root of the tree of its idle sandboxes"/>
    <field name="idle" id="34" type="int32" description="idle sandboxes"/>
    <field name="reportNextChunk" id="35" type="int32" description="expected next; -1: no report under way"/>
    <field name="sweepPrevious" id="36" type="int32" description="list of workers with a sweep"/>
    <field name="sweepNext" id="37" type="int32" description="list of workers with a sweep"/>
    <field name="sweep" id="38" type="int32" description="what is swept, bits"/>
    <field name="sweepCursor" id="39" type="int32" description="next sandbox of the sweep"/>
    <field name="releaseAtOnce" id="40" type="int32" description="1: nothing can still run there"/>
    <field name="draining" id="41" type="int32" description="1: it said that it takes nothing new; 2: drained by name; 4: its zone is evacuated"/>
    <field name="candidate" id="42" type="int32" description="position among the workers that may take starts; -1: none"/>
    <field name="labels" id="45" type="int64" description="labels that it carries, a bit each"/>
    <field name="startFailures" id="46" type="int32" description="failed starts in a row that count against it"/>
    <field name="suspectUntilNs" id="47" type="int64" description="avoided for starts until then; 0: not suspect"/>
    <field name="evictionClock" id="48" type="int64" description="greedy-dual clock"/>
    <field name="drainUntilNs" id="49" type="int64" description="deadline of its drain by name; 0: none"/>
    <field name="makingRoom" id="50" type="int32" description="stops under way of sandboxes that make room for a start"/>
    <field name="reportStamp" id="51" type="int32" description="number of its newest report, 1 to 1023 and again, for its sandboxes; 0: none yet"/>
    <field name="clearings" id="52" type="int32" description="times that a good start has ended a row of failed ones"/>
    <data name="name" id="43" type="varString" description="text"/>
    <data name="endpoint" id="44" type="varString" description="text"/>
  </sbe:message>
  <sbe:message name="Sandboxes" id="7" description="Sandboxes, each with one slot">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the record"/>
      <field name="generation" id="3" type="int64" description="generation of the index"/>
      <field name="token" id="4" type="int64" description="last fencing token granted on the slot; 0: none"/>
      <field name="sinceNs" id="5" type="int64" description="idle since, or granted at"/>
      <field name="timeoutNs" id="7" type="int64" description="time limit of a run, of its version"/>
      <field name="function" id="12" type="int32" description="index"/>
      <field name="functionVersion" id="13" type="int32" description="version that it runs"/>
      <field name="worker" id="14" type="int32" description="index"/>
      <field name="state" id="15" type="uint8" description="as SandboxState"/>
      <field name="memoryMb" id="16" type="int32" description="memory held"/>
      <field name="held" id="17" type="uint8" description="1: the slot is held"/>
      <field name="invocation" id="18" type="int32" description="holder; -1: none, or told LOST; IDLE: left in the tree of idle sandboxes of its worker"/>
      <field name="pooled" id="20" type="uint8" description="1: in the warm pool; 2: waits on a draining worker for its replacement"/>
      <field name="listPrevious" id="21" type="int32" description="warm pool or busy list of the function"/>
      <field name="listNext" id="22" type="int32" description="warm pool or busy list of the function"/>
      <field name="workerPrevious" id="23" type="int32" description="list of its worker"/>
      <field name="workerNext" id="24" type="int32" description="list of its worker"/>
      <field name="worth" id="27" type="int64" description="greedy-dual worth when it became idle; of one that has not started, number of its start command"/>
      <field name="kept" id="28" type="uint8" description="1: counts as provisioned, 2: and is still starting"/>
      <field name="idleParent" id="29" type="int32" description="tree of idle sandboxes of its worker"/>
      <field name="uses" id="30" type="int32" description="runs that it was granted, for the worth of eviction"/>
      <field name="evictedFor" id="31" type="int32" description="function for which it makes way, -1: none; IDLE: right in the tree of idle sandboxes of its worker"/>
      <field name="hasStarted" id="32" type="uint8" description="1: its start is done"/>
      <field name="reportedRun" id="33" type="uint8" description="1: the report that listed it last says that a run is under way that was not the holder's then"/>
      <field name="reportedLoss" id="34" type="uint8" description="1: that report says that the holder's run is known and not under way"/>
      <field name="reportStamp" id="35" type="uint16" description="number of that report, by reportStamp of its worker; 0: none"/>
      <field name="recentPlace" id="36" type="uint8" description="place among the at most 30 of its worker that have become idle last and are not in the tree yet, from 1; 0: not there"/>
    </group>
  </sbe:message>
  <sbe:message name="Clients" id="8" description="Clients and their sessions">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the record"/>
      <field name="generation" id="3" type="int64" description="generation of the index"/>
      <field name="sessionId" id="4" type="int64" description="current session"/>
      <field name="principalHash" id="5" type="int64" description="principal that it is bound to"/>
      <field name="nonceHigh" id="6" type="int64" description="of the Hello that made it"/>
      <field name="nonceLow" id="7" type="int64" description="of the Hello that made it"/>
      <field name="slotBase" id="8" type="int32" description="first request slot"/>
      <field name="slotCount" id="9" type="int32" description="request slots granted"/>
      <field name="open" id="10" type="int32" description="invocations open"/>
      <field name="leaving" id="11" type="int32" description="0: no, 1: grace over, 2: said goodbye"/>
      <field name="sweepPrevious" id="12" type="int32" description="list of clients with a sweep"/>
      <field name="sweepNext" id="13" type="int32" description="list of clients with a sweep"/>
      <field name="sweeping" id="14" type="int32" description="1: in that list"/>
      <field name="sweepCursor" id="15" type="int32" description="next request slot of the sweep"/>
    </group>
  </sbe:message>
  <sbe:message name="Invocations" id="9" description="Open invocations">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the record"/>
      <field name="generation" id="3" type="int64" description="generation of the index"/>
      <field name="token" id="4" type="int64" description="fencing token of its placement; 0: none"/>
      <field name="deadlineAtNs" id="5" type="int64" description="cluster time until which it must have begun"/>
      <field name="queuedAtNs" id="6" type="int64" description="first arrival"/>
      <field name="grantedAtNs" id="7" type="int64" description="of its placement"/>
      <field name="payloadLength" id="8" type="int64" description="bytes"/>
      <field name="client" id="9" type="int32" description="index; -1: detached"/>
      <field name="requestSlot" id="10" type="int32" description="index; -1: detached"/>
      <field name="function" id="11" type="int32" description="index"/>
      <field name="sandbox" id="12" type="int32" description="index; -1: none"/>
      <field name="state" id="13" type="int32" description="as InvocationState"/>
      <field name="revoking" id="14" type="int32" description="1: a Revoke was sent"/>
      <field name="cancelling" id="15" type="int32" description="1: the caller wants it ended, 2: a CancelRun was sent"/>
      <field name="flags" id="16" type="int32" description="of its Invoke"/>
      <field name="priority" id="17" type="int32" description="class"/>
      <field name="zone" id="18" type="int32" description="preferred; 255: any"/>
      <field name="kind" id="19" type="int32" description="as PlacementKind"/>
      <field name="queuePrevious" id="20" type="int32" description="queue of its function"/>
      <field name="queueNext" id="21" type="int32" description="queue of its function"/>
      <field name="arrivalNumber" id="22" type="int64" description="number of its first entering of a queue"/>
    </group>
  </sbe:message>
  <sbe:message name="Commands" id="10" description="Commands to workers, kept until confirmed">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the record"/>
      <field name="generation" id="3" type="int64" description="generation of the index"/>
      <field name="number" id="4" type="int64" description="of the incarnation, from 1"/>
      <field name="sandboxId" id="5" type="int64" description="id"/>
      <field name="token" id="6" type="int64" description="fencing token; 0: none"/>
      <field name="sentAtNs" id="7" type="int64" description="last sent"/>
      <field name="kind" id="8" type="int32" description="1: start, 2: stop, 3: revoke, 4: cancel"/>
      <field name="worker" id="9" type="int32" description="index"/>
      <field name="listPrevious" id="10" type="int32" description="list of its worker"/>
      <field name="listNext" id="11" type="int32" description="list of its worker"/>
    </group>
  </sbe:message>
  <sbe:message name="RequestSlots" id="11" description="Request slots of clients; the index is the first slot of the client + slot">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the record"/>
      <field name="sequence" id="3" type="int64" description="last; 0: none"/>
      <field name="functionId" id="4" type="int64" description="fingerprint"/>
      <field name="fingerprint" id="5" type="int64" description="flags in the upper, payload length in the lower half"/>
      <field name="answerId" id="6" type="int64" description="invocation id, or owner of the limit"/>
      <field name="answerToken" id="7" type="int64" description="fencing token, or current and allowed"/>
      <field name="retryAfterNs" id="8" type="int64" description="with REJECTED"/>
      <field name="state" id="9" type="int32" description="0: empty, 1: open, 2: tombstone, else as InvocationState"/>
      <field name="reason" id="10" type="int32" description="as RejectReason"/>
      <field name="invocation" id="11" type="int32" description="index while open"/>
    </group>
  </sbe:message>
  <sbe:message name="FreeRecords" id="12" description="Free records of one table, the next to be used first">
    <field name="tableTemplateId" id="1" type="uint16" description="template id of the records of that table"/>
    <group name="records" id="2" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="3" type="int32" description="index of the record"/>
      <field name="generation" id="4" type="int64" description="last generation of the index"/>
    </group>
  </sbe:message>
  <sbe:message name="Deadlines" id="13" description="Pending deadlines by kind; those of a kind in the order of a heap, four below one, by key and owner">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="keyDeadlineNs" id="2" type="int64" description="key in the heap, at most the deadline"/>
      <field name="deadlineNs" id="4" type="int64" description="cluster time"/>
      <field name="kind" id="6" type="int32" description="1: invocation, 2: sandbox, 3: function, 4: worker, 5: resend of commands, 6: client, 7: end of a suspicion of a worker, 8: drain deadline of a worker"/>
      <field name="owner" id="7" type="int32" description="index in the table of that kind"/>
    </group>
  </sbe:message>
  <sbe:message name="Policy" id="14" description="The policy in force; not there while the cell has no settings">
    <field name="scaleUpPeriodNs" id="1" type="int64" description="as in SetPolicy"/>
    <field name="provisionPeriodNs" id="2" type="int64" description="as in SetPolicy"/>
    <field name="standingQueueNs" id="3" type="int64" description="as in SetPolicy"/>
    <field name="suspectNs" id="4" type="int64" description="as in SetPolicy"/>
    <field name="unreservedFloor" id="5" type="int32" description="as in SetPolicy"/>
    <field name="scaleUpSize" id="6" type="int32" description="as in SetPolicy"/>
    <field name="provisionSize" id="7" type="int32" description="as in SetPolicy"/>
    <field name="quantumMb" id="8" type="int32" description="as in SetPolicy"/>
    <field name="highLoadPermille" id="9" type="int32" description="as in SetPolicy"/>
    <field name="bestOf" id="10" type="int32" description="as in SetPolicy"/>
    <field name="suspectFailures" id="11" type="int32" description="as in SetPolicy"/>
    <field name="placement" id="12" type="int32" description="as in SetPolicy"/>
    <field name="keepAlive" id="13" type="int32" description="as in SetPolicy"/>
  </sbe:message>
  <sbe:message name="Label" id="15" description="A label by its bit; in the order of the bits">
    <field name="bit" id="1" type="int32" description="0 to 63"/>
    <data name="name" id="2" type="varString" description="text"/>
  </sbe:message>
  <sbe:message name="Histogram" id="16" description="Idle times of a function">
    <field name="recordIndex" id="1" type="int32" description="index of the record"/>
    <field name="generation" id="2" type="int64" description="generation of the index"/>
    <field name="function" id="3" type="int32" description="index of its function"/>
    <field name="inBounds" id="4" type="int32" description="sum of the bins"/>
    <field name="outOfBounds" id="5" type="int32" description="idle times above the last bin"/>
    <field name="windows" id="6" type="int32" description="bins of the head and the tail, 0: not representative"/>
    <field name="bins" id="7" type="idleBins" description="idle times by minutes"/>
  </sbe:message>
  <sbe:message name="Level" id="17" sinceVersion="2" description="Feature level of the cell; not there at level 1">
    <field name="featureLevel" id="1" type="int32" description="from 2"/>
  </sbe:message>
  <sbe:message name="BookingFunctions" id="18" sinceVersion="2" description="What the records of functions lack">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the function"/>
      <field name="bookingMode" id="3" type="int32" description="as BookingMode"/>
      <field name="moreSlots" id="4" type="uint8" description="slots of a sandbox beyond the first"/>
      <field name="deployedAtNs" id="5" type="int64" description="timestamp of the entry that deployed what it runs"/>
    </group>
  </sbe:message>
  <sbe:message name="BookingWorkers" id="19" sinceVersion="2" description="What the records of workers lack: those that take bookings">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the worker"/>
      <field name="takesBookings" id="3" type="int32" description="1: it has sent BookingUse in this registration"/>
      <field name="laterRuns" id="4" type="int64" description="as in its newest BookingUse"/>
      <field name="bookedCompleted" id="5" type="int64" description="as in its newest BookingUse"/>
      <field name="bookedFailed" id="6" type="int64" description="as in its newest BookingUse"/>
      <field name="leasedUntilNs" id="7" type="int64" description="cluster time at which every LongLease that it got is surely over; 0: it got none"/>
      <field name="moreSlots" id="8" type="uint8" description="most slots beyond the first that any of its sandboxes has had"/>
    </group>
  </sbe:message>
  <sbe:message name="BookingClients" id="20" sinceVersion="2" description="What the records of clients lack: those that hold calls back">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the client"/>
      <field name="heldCalls" id="3" type="int32" description="as in its newest HeldCalls"/>
      <field name="heldUntilNs" id="4" type="int64" description="cluster time until which that is shown"/>
    </group>
  </sbe:message>
  <sbe:message name="Bookings" id="21" sinceVersion="2" description="What the records of invocations lack: bookings, and for whom they are recalled">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the invocation"/>
      <field name="booking" id="3" type="int32" description="1: its worker has not told of it yet, 2: it has"/>
      <field name="recall" id="4" type="int32" description="of a booking 1: recalled, 2: and ends with the run that goes on; of a waiting call 1: it waits for a recall only"/>
      <field name="recallPeer" id="5" type="int32" description="index of the call for which the booking is recalled, or of the booking recalled last for the call; -1: none"/>
      <field name="nextRecall" id="6" type="int32" description="index of the booking recalled before for the same call; -1: none"/>
      <field name="lastRun" id="7" type="int32" description="last run number of which its worker has told"/>
      <field name="running" id="8" type="int32" description="1: it was running most of the time when its worker last told"/>
      <field name="spilled" id="9" type="int32" description="1: granted beyond the provisioned sandboxes"/>
      <field name="sandboxSlot" id="10" type="uint8" description="number of its slot in its sandbox"/>
    </group>
  </sbe:message>
  <sbe:message name="BookingCell" id="22" sinceVersion="2" description="What the record of the cell lacks">
    <field name="laterRuns" id="1" type="int64" description="sum of what workers have told by BookingUse"/>
    <field name="bookedCompleted" id="2" type="int64" description="the same"/>
    <field name="bookedFailed" id="3" type="int64" description="the same"/>
    <field name="leaseExtraNs" id="4" type="int64" description="by so much SetLease has raised the lease"/>
  </sbe:message>
  <sbe:message name="Deployment" id="23" sinceVersion="2" description="What is kept of a function or version beside its settings">
    <field name="recordIndex" id="1" type="int32" description="index of the record"/>
    <field name="generation" id="2" type="int64" description="generation of the index"/>
    <field name="function" id="3" type="int32" description="index of the function or published version"/>
    <field name="versionOf" id="4" type="int32" description="of a version: index of its function"/>
    <field name="number" id="5" type="int32" description="of a version: its number; of a function: the last number given"/>
    <field name="provisioned" id="6" type="int32" description="of a version: sandboxes kept started, without those of aliases"/>
    <field name="revision" id="7" type="int64" description="changes of the function, its versions and aliases"/>
    <field name="lastChange" id="8" type="int64" description="correlation id of the last change that named a revision"/>
    <field name="formerKind" id="10" type="int32" description="what it ran before that, as SandboxKind; 0: nothing"/>
    <field name="formerMemoryMb" id="11" type="int32" description="memory of a sandbox then"/>
    <field name="formerTimeoutNs" id="12" type="int64" description="time limit then"/>
    <field name="formerStartUpNs" id="13" type="int64" description="first estimate of a start then"/>
    <field name="formerLabels" id="14" type="int64" description="labels required then, a bit each"/>
    <field name="formerMoreSlots" id="30" type="uint8" description="slots of a sandbox beyond the first then"/>
    <data name="formerCode" id="15" type="varString" description="code then"/>
    <data name="document" id="16" type="varString" description="SHA-256 of what front ends keep of the function; empty: nothing"/>
  </sbe:message>
  <sbe:message name="Alias" id="24" sinceVersion="2" description="Names that lead to versions of a function">
    <field name="recordIndex" id="1" type="int32" description="index of the record"/>
    <field name="generation" id="2" type="int64" description="generation of the index"/>
    <field name="function" id="3" type="int32" description="index of its function"/>
    <field name="version" id="4" type="int32" description="where its calls go; 0: to the function itself"/>
    <field name="secondVersion" id="5" type="int32" description="where a share of them goes; 0: nowhere"/>
    <field name="secondWeight" id="6" type="int32" description="that share in millionths"/>
    <field name="formerVersion" id="7" type="int32" description="the version that last had all its calls; -1: none"/>
    <field name="provisioned" id="10" type="int32" description="sandboxes kept started over its versions"/>
    <field name="changedAtNs" id="11" type="int64" description="timestamp of the entry that set it"/>
    <field name="madeAtRevision" id="13" type="int64" description="revision of its function just before it was made"/>
    <data name="name" id="12" type="varString" description="its name"/>
  </sbe:message>
  <sbe:message name="SharedSandboxes" id="40" sinceVersion="2" description="What the records of sandboxes lack: those with several slots. While any is held, worth has a bit for each that is, and pooled is 3 if it takes further calls">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the sandbox"/>
      <field name="shared" id="3" type="uint8" description="1"/>
      <field name="retiring" id="4" type="uint8" description="1: it takes nothing new, and is stopped when its last slot is free"/>
    </group>
  </sbe:message>
  <sbe:message name="SharedCommands" id="41" sinceVersion="2" description="What the records of commands lack: those for another slot than the first">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the command"/>
      <field name="sandboxSlot" id="3" type="uint8" description="number of the slot in the sandbox"/>
    </group>
  </sbe:message>
  <sbe:message name="SharedSlots" id="42" sinceVersion="2" description="The held slots of one shared sandbox">
    <field name="sandbox" id="1" type="int32" description="index"/>
    <group name="slots" id="2" dimensionType="groupSizeEncoding" description="in the order of their numbers">
      <field name="token" id="3" type="int64" description="fencing token, negated if the slot is standing"/>
      <field name="invocation" id="4" type="int32" description="holder; -1: told LOST"/>
      <field name="reportedLoss" id="5" type="uint8" description="1: the last report says that its run is known and not under way"/>
    </group>
  </sbe:message>
  <sbe:message name="FunctionLoads" id="50" sinceVersion="3" description="CPU columns of the functions that have any">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the function"/>
      <field name="cpuShare" id="3" type="int32" description="millicores that a call needs"/>
      <field name="heldForCpu" id="4" type="int32" description="1: its queue waits for CPU"/>
      <field name="soloRunNs" id="5" type="int64" description="duration of a call that never waits for a CPU; 0: not measured"/>
      <field name="cpuWaitSinceNs" id="6" type="int64" description="when its queue first waited for CPU; 0: it has not"/>
      <field name="progressNs" id="7" type="int64" description="when a run or start last ended since then"/>
      <field name="moveAtNs" id="8" type="int64" description="it is not moved before this cluster time"/>
      <field name="idlePrevious" id="9" type="int32" description="list of the functions with idle sandboxes of a tenant with a memory quota"/>
      <field name="idleNext" id="10" type="int32" description="the same list"/>
    </group>
  </sbe:message>
  <sbe:message name="WorkerLoads" id="51" sinceVersion="3" description="CPU columns of the workers that have any">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the worker"/>
      <field name="cores" id="3" type="int32" description="millicores that it may use; 0: it has reported no load"/>
      <field name="availableCpu" id="4" type="int32" description="millicores that other programs leave"/>
      <field name="idleCpu" id="5" type="int32" description="millicores that nothing uses"/>
      <field name="speed" id="6" type="int32" description="speed of one core; 0: not known"/>
      <field name="faulty" id="7" type="int32" description="1: it reports a fault of its host"/>
      <field name="startDemand" id="8" type="int64" description="millicores that its starts need"/>
      <field name="bookedDemand" id="9" type="int64" description="millicores that its bookings need"/>
      <field name="chargedDemand" id="10" type="int64" description="sum of the charges of the invocations placed there"/>
    </group>
  </sbe:message>
  <sbe:message name="InvocationLoads" id="52" sinceVersion="3" description="CPU charges and renewals of the invocations that have any">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the invocation"/>
      <field name="cpuCharge" id="3" type="int32" description="millicores that it adds to the demand on its worker"/>
      <field name="renewals" id="4" type="uint8" description="how often its booking has been renewed"/>
    </group>
  </sbe:message>
  <sbe:message name="FairShares" id="53" sinceVersion="3" description="What the record of the cluster lacks about the fair shares of tenants">
    <field name="turnsUntilNs" id="1" type="int64" description="until this cluster time, tenants within their shares also wait for their turns"/>
  </sbe:message>
  <sbe:message name="TenantSettings" id="54" sinceVersion="3" description="Quotas and documents of the tenants that have any">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the tenant"/>
      <field name="memoryQuotaMb" id="3" type="int32" description="most memory of all its sandboxes; 0: no quota"/>
      <field name="codeQuotaMb" id="4" type="int32" description="most stored code; 0: no quota"/>
      <field name="idleHead" id="5" type="int32" description="list of its functions with idle sandboxes, while it has a memory quota"/>
      <field name="idleTail" id="6" type="int32" description="the same list"/>
      <field name="document" id="7" type="Sha256Words" description="digest of its document; all 0: none"/>
    </group>
  </sbe:message>
  <sbe:message name="FunctionHandovers" id="55" sinceVersion="4" description="The functions that are in a handover">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the function"/>
      <field name="inHandover" id="3" type="int32" description="1: a handover lasts until moveAtNs in FunctionLoads"/>
    </group>
  </sbe:message>
  <sbe:message name="Outages" id="56" sinceVersion="4" description="What the record of the cluster lacks about outages">
    <field name="outageNs" id="1" type="int64" description="as in SetOutage"/>
    <field name="earlierLeasesUntilNs" id="2" type="int64" description="cluster time at which the leases of earlier outage policies have expired"/>
    <field name="hiddenUntilNs" id="3" type="int64" description="until this cluster time, standing bookings of a lost history may run calls"/>
    <field name="halved" id="4" type="int32" description="1: that time has not come yet"/>
    <field name="silenceUntilNs" id="5" type="int64" description="until this cluster time, no worker is declared dead"/>
    <field name="silenceLimitNs" id="6" type="int64" description="the latest value of silenceUntilNs; 0: no mass silence"/>
    <field name="clientsHeldUntilNs" id="7" type="int64" description="until this cluster time, no grace period of a client ends"/>
  </sbe:message>
  <sbe:message name="StandingSandboxes" id="57" sinceVersion="4" description="The sandboxes whose only slot is standing">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the sandbox"/>
      <field name="standing" id="3" type="uint8" description="1"/>
    </group>
  </sbe:message>
  <sbe:message name="StandingBookings" id="58" sinceVersion="4" description="The invocations that are standing bookings">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the invocation"/>
      <field name="standing" id="3" type="uint8" description="1: ends when idle; 2: lasting; 3: lasting, and granted without a call"/>
      <field name="usedAtNs" id="4" type="int64" description="cluster time of its last known use"/>
      <field name="resting" id="5" type="uint8" description="1: it has not been used for 2 s"/>
    </group>
  </sbe:message>
  <sbe:message name="TenantLabels" id="59" sinceVersion="4" description="The tenants that require micro-VMs">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the tenant"/>
      <field name="labels" id="3" type="int64" description="labels that all its functions require, one bit each"/>
    </group>
  </sbe:message>
  <sbe:message name="WorkerGuests" id="60" sinceVersion="4" description="The workers that run micro-VMs">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the worker"/>
      <field name="guestOverheadMb" id="3" type="int32" description="as in WorkerHello"/>
    </group>
  </sbe:message>
  <sbe:message name="ClientWorkers" id="61" sinceVersion="5" description="What the records of clients lack: those that share a process with a worker">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the client"/>
      <field name="ownWorkerId" id="3" type="uint64" description="as in its newest OwnWorker"/>
    </group>
  </sbe:message>
  <sbe:message name="ForwardingWorkers" id="62" sinceVersion="5" description="The workers that forward calls to attached servers">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the worker"/>
      <field name="forwards" id="3" type="uint8" description="1"/>
    </group>
  </sbe:message>
  <sbe:message name="FunctionTenancies" id="63" sinceVersion="5" description="The functions that isolate tenant IDs, and their partitions">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the function"/>
      <field name="tenancy" id="3" type="uint8" description="1: it isolates tenant IDs; 2: it is the partition of one tenant ID"/>
    </group>
  </sbe:message>
  <sbe:message name="DeploymentParts" id="64" sinceVersion="5" description="What the records of deployments lack about servers and partitions">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the deployment"/>
      <field name="serverHead" id="3" type="int32" description="list of the function's servers"/>
      <field name="serverTail" id="4" type="int32" description="the same list"/>
      <field name="partitionHead" id="5" type="int32" description="list of the deployments of its partitions, least recently called first"/>
      <field name="partitionTail" id="6" type="int32" description="the same list"/>
      <field name="partitionPrevious" id="7" type="int32" description="link in that list"/>
      <field name="partitionNext" id="8" type="int32" description="link in that list"/>
      <field name="partitionOf" id="9" type="int32" description="of a partition, the index of its function or version"/>
      <field name="changes" id="10" type="int32" description="changes that its partitions must adopt, or that the partition has adopted"/>
      <field name="tenantIdHigh" id="11" type="uint64" description="as in InvokeWith"/>
      <field name="tenantIdLow" id="12" type="uint64" description="as in InvokeWith"/>
      <field name="bookedPrevious" id="13" type="int32" description="link in the list of partitions that have bookings, or that list's tail"/>
      <field name="bookedNext" id="14" type="int32" description="link in that list, or its head"/>
    </group>
  </sbe:message>
  <sbe:message name="Server" id="65" sinceVersion="5" description="A server of a function">
    <field name="recordIndex" id="1" type="int32" description="index of the record"/>
    <field name="generation" id="2" type="int64" description="generation of the index"/>
    <field name="function" id="3" type="int32" description="index of its function"/>
    <field name="previous" id="4" type="int32" description="link in the function's list"/>
    <field name="next" id="5" type="int32" description="link in the function's list"/>
    <field name="slots" id="6" type="int32" description="calls that it takes at once"/>
    <field name="offered" id="7" type="uint8" description="1: a worker has offered it"/>
    <field name="drained" id="8" type="uint8" description="1: an operator has drained it"/>
    <field name="detached" id="9" type="uint8" description="1: it is forgotten once it has no seat"/>
    <field name="failing" id="10" type="uint8" description="1: the last start of a seat has failed"/>
    <field name="due" id="11" type="uint8" description="1: its seats may differ from what it should have"/>
    <field name="workerId" id="12" type="uint64" description="the worker that has offered it, or that is preferred for its seats; 0: none"/>
    <field name="failedAtNs" id="13" type="int64" description="cluster time of the last failed start; 0: none"/>
    <field name="lastToken" id="14" type="int64" description="token of its latest grant"/>
    <field name="seats" id="15" type="ServerSeats" description="its sandboxes"/>
    <data name="address" id="16" type="varString" description="as in ChangeServer"/>
    <data name="check" id="17" type="varString" description="as in ChangeServer, followed by a space and its options if it has any"/>
  </sbe:message>
  <sbe:message name="ServerParts" id="66" sinceVersion="6" description="What the record of a server lacks: its rests, its health, large numbers of slots and its place in a pool">
    <field name="recordIndex" id="1" type="int32" description="index of the server"/>
    <field name="restsUntilNs" id="2" type="int64" description="cluster time until which it has no seats; 0: it does not rest"/>
    <field name="errorReports" id="3" type="uint8" description="events SERVER_ERRS without a good response between them, up to 4"/>
    <field name="moreSlots" id="4" type="int32" description="its slots beyond 256"/>
    <field name="isChecked" id="5" type="uint8" description="1: a seat has started since the last doubt of its health"/>
    <field name="checkPauseNs" id="6" type="int64" description="how long it may be without a seat while it is lent"/>
    <field name="seatDueNs" id="7" type="int64" description="cluster time from which it needs a seat again"/>
    <field name="weight" id="8" type="uint8" description="as in ApplyPool; 0: it has none, which counts as 1"/>
    <field name="turn" id="9" type="int64" description="orders equally busy servers of a pool, the lowest first"/>
    <data name="models" id="10" type="varString" description="as in ApplyPool"/>
    <data name="dnsName" id="11" type="varString" description="URL of the name that it is an address of, its own if it is a name, or empty"/>
  </sbe:message>
  <sbe:message name="Tickets" id="67" sinceVersion="6" description="What the records of invocations lack: those that are tickets">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the invocation"/>
      <field name="borrower" id="3" type="int32" description="index of its borrower"/>
      <field name="ticketPrevious" id="4" type="int32" description="link in the borrower's list"/>
      <field name="ticketNext" id="5" type="int32" description="link in the borrower's list"/>
    </group>
  </sbe:message>
  <sbe:message name="Pools" id="68" sinceVersion="6" description="What the records of deployments lack: those of functions that have had ApplyPool">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the deployment"/>
      <field name="isPool" id="3" type="uint8" description="always 1"/>
      <field name="modelsDiffer" id="4" type="uint8" description="1: not all its servers have the same models"/>
      <field name="teamHead" id="5" type="int32" description="its oldest team"/>
      <field name="teamTail" id="6" type="int32" description="its newest team"/>
      <field name="serverTurn" id="7" type="int64" description="the highest turn that a server has taken"/>
    </group>
  </sbe:message>
  <sbe:message name="Borrower" id="69" sinceVersion="6" description="A front end that borrows a function's slots for one team and model">
    <field name="recordIndex" id="1" type="int32" description="index of the record"/>
    <field name="generation" id="2" type="int64" description="generation of the index"/>
    <field name="function" id="3" type="int32" description="index of its function"/>
    <field name="clientId" id="4" type="uint64" description="client id"/>
    <field name="principalHash" id="5" type="int64" description="hash of the client's principal"/>
    <field name="handle" id="6" type="uint64" description="as in Borrow"/>
    <field name="stamp" id="7" type="int64" description="as in its newest Borrow"/>
    <field name="heardAtNs" id="8" type="int64" description="cluster time of its newest Borrow"/>
    <field name="expiresAtNs" id="9" type="int64" description="cluster time at which its slots are free"/>
    <field name="recalledUntilNs" id="10" type="int64" description="cluster time until which it may not keep slots"/>
    <field name="ticketsGranted" id="11" type="int64" description="as in Loan"/>
    <field name="passed" id="12" type="int64" description="as in Borrow"/>
    <field name="failed" id="13" type="int64" description="as in Borrow"/>
    <field name="busyNs" id="14" type="int64" description="as in Borrow"/>
    <field name="keeps" id="15" type="uint8" description="1: as in its newest Loan"/>
    <field name="mayIdle" id="16" type="uint8" description="1: it may hold idle slots that it has not returned yet"/>
    <field name="ticketHead" id="17" type="int32" description="its oldest ticket"/>
    <field name="ticketTail" id="18" type="int32" description="its newest ticket"/>
    <field name="loanHead" id="19" type="int32" description="its oldest loan"/>
    <field name="loanTail" id="20" type="int32" description="its newest loan"/>
    <field name="team" id="21" type="int32" description="index of its team; -1: the pool has none of that name"/>
    <field name="overtaken" id="22" type="uint8" description="slots in a row that have gone to a higher priority instead"/>
    <data name="teamName" id="23" type="varString" description="as in Borrow"/>
    <data name="model" id="24" type="varString" description="as in Borrow"/>
  </sbe:message>
  <sbe:message name="Loans" id="70" sinceVersion="6" description="The slots of one server that one borrower holds">
    <group name="records" id="1" dimensionType="groupSizeEncoding" description="as many as fit in 8 KiB">
      <field name="recordIndex" id="2" type="int32" description="index of the record"/>
      <field name="generation" id="3" type="int64" description="generation of the index"/>
      <field name="borrower" id="4" type="int32" description="index of its borrower"/>
      <field name="server" id="5" type="int32" description="index of its server"/>
      <field name="loanPrevious" id="6" type="int32" description="link in the borrower's list"/>
      <field name="loanNext" id="7" type="int32" description="link in the borrower's list"/>
      <field name="granted" id="8" type="int64" description="as in Loan"/>
      <field name="returned" id="9" type="int64" description="as in Borrow"/>
      <field name="due" id="10" type="int64" description="as in Loan"/>
      <field name="requests" id="11" type="int64" description="as in Borrow"/>
      <field name="busy" id="12" type="int32" description="as in Borrow"/>
      <field name="toldSlots" id="13" type="int32" description="slots in its newest Loan"/>
      <field name="awaitedUpTo" id="14" type="int64" description="as in Borrow"/>
    </group>
  </sbe:message>
  <sbe:message name="Team" id="71" sinceVersion="6" description="A team of a pool">
    <field name="recordIndex" id="1" type="int32" description="index of the record"/>
    <field name="generation" id="2" type="int64" description="generation of the index"/>
    <field name="previous" id="3" type="int32" description="link in the pool's list"/>
    <field name="next" id="4" type="int32" description="link in the pool's list"/>
    <field name="slots" id="5" type="int32" description="as in ApplyPool"/>
    <field name="weight" id="6" type="uint8" description="as in ApplyPool"/>
    <field name="priority" id="7" type="uint8" description="as in ApplyPool"/>
    <field name="usedNs" id="8" type="int64" description="the time of its slots, divided by its weight; only differences count"/>
    <field name="countedAtNs" id="9" type="int64" description="cluster time up to which usedNs counts"/>
    <data name="name" id="10" type="varString" description="as in ApplyPool"/>
  </sbe:message>
  <sbe:message name="SnapshotEnd" id="99" description="Closes a snapshot; without it the snapshot is refused">
    <field name="records" id="1" type="uint64" description="records before this one"/>
    <field name="structuralDigest" id="2" type="uint64" description="over the state"/>
    <field name="recordsDigest" id="3" type="uint64" description="over the records before this one, by the hash of the state: each as words of 8 bytes, what is left as signed bytes, then its length"/>
  </sbe:message>
</sbe:messageSchema>
