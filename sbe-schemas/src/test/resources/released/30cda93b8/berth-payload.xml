<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Payload stream between client and worker. Ids are never reused; a released message only grows, by fields that are appended with sinceVersion. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.berth.schemas.payload" id="7302" version="5" semanticVersion="1.0.0"
                   description="Payload and result, direct between client and worker" byteOrder="littleEndian">
  <types>
    <composite name="messageHeader" description="Template id and length of the root block">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="varData" description="Opaque bytes, at most 65,536">
      <type name="length" primitiveType="uint32" maxValue="65536"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <type name="Mac" primitiveType="uint8" length="16" description="HMAC-SHA256 cut to 128 bits over the placement (rule 39)"/>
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
    <enum name="RunEnd" encodingType="uint8" description="How a run ended">
      <validValue name="NONE" description="not ended">0</validValue>
      <validValue name="COMPLETED" description="returned">1</validValue>
      <validValue name="FAILED" description="function error; the payload is its text">2</validValue>
      <validValue name="TIMED_OUT" description="ended at the time limit">3</validValue>
      <validValue name="CANCELLED" description="ended by a cancel">4</validValue>
    </enum>
    <enum name="RunState" encodingType="uint8" description="Where a run stands">
      <validValue name="NONE" description="not known">0</validValue>
      <validValue name="RECEIVING" description="payload incomplete">1</validValue>
      <validValue name="RUNNING" description="begun">2</validValue>
      <validValue name="RETURNED" sinceVersion="4" description="never begins, but its booking continues (rule 65)">3</validValue>
    </enum>
    <composite name="varMessage" description="A whole message of this schema with its header">
      <type name="length" primitiveType="uint32" maxValue="66048"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="varChunk" description="Opaque bytes, at most 16,384">
      <type name="length" primitiveType="uint16" maxValue="16384"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="varAttribute" description="Text, at most 4,096 bytes">
      <type name="length" primitiveType="uint16" maxValue="4096"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <enum name="BooleanType" encodingType="uint8" description="Yes or no">
      <validValue name="FALSE" description="no">0</validValue>
      <validValue name="TRUE" description="yes">1</validValue>
    </enum>
  </types>

  <sbe:message name="Run" id="1" description="A placement as the balancer made it, with its payload">
    <field name="invocationId" id="1" type="uint64" description="invocation id"/>
    <field name="token" id="2" type="uint64" description="fencing token; 0: none"/>
    <field name="sandboxId" id="3" type="uint64" description="sandbox id"/>
    <field name="workerId" id="4" type="uint64" description="worker id issued by the log"/>
    <field name="incarnation" id="5" type="uint64" description="incarnation of the worker"/>
    <field name="clientId" id="6" type="uint64" description="client id issued by the log"/>
    <field name="functionId" id="7" type="uint64" description="function id"/>
    <field name="sequence" id="8" type="uint64" description="request number in its slot; under a booking the run number. From 1, only grows"/>
    <field name="timeoutNs" id="9" type="int64" description="function time limit"/>
    <field name="mac" id="10" type="Mac" description="from Placed"/>
    <field name="payloadLength" id="11" type="uint32" description="as in the placement: bytes, or that it is a booking"/>
    <field name="functionVersion" id="12" type="uint32" description="from Placed"/>
    <field name="cellEpoch" id="13" type="uint32" description="raised by a restore from backup"/>
    <field name="keyId" id="14" type="uint32" description="from Placed"/>
    <field name="checksum" id="15" type="uint32" description="CRC-32C of the payload"/>
    <field name="requestSlot" id="16" type="uint16" description="request slot of the client, from 0"/>
    <field name="sandboxSlot" id="17" type="uint16" description="slot inside the sandbox, from 0"/>
    <field name="isPipelined" id="19" type="BooleanType" sinceVersion="4" description="sent before the result of the previous run, which it waits for (rule 65)"/>
    <data name="body" id="18" type="varData" description="at most 65,536 bytes here"/>
  </sbe:message>
  <sbe:message name="RunStatus" id="2" description="Answers a repeated Run that is not finished">
    <field name="invocationId" id="1" type="uint64" description="invocation id"/>
    <field name="token" id="2" type="uint64" description="fencing token; 0: none"/>
    <field name="sequence" id="3" type="uint64" description="request number in its slot, from 1, only grows"/>
    <field name="requestSlot" id="4" type="uint16" description="request slot of the client, from 0"/>
    <field name="state" id="5" type="RunState" description="where it stands"/>
  </sbe:message>
  <sbe:message name="Result" id="3" description="The result of a run; kept until acknowledged">
    <field name="invocationId" id="1" type="uint64" description="invocation id"/>
    <field name="token" id="2" type="uint64" description="fencing token; 0: none"/>
    <field name="sequence" id="3" type="uint64" description="request number in its slot, from 1, only grows"/>
    <field name="durationNs" id="4" type="int64" description="run time"/>
    <field name="checksum" id="5" type="uint32" description="CRC-32C of the payload"/>
    <field name="requestSlot" id="6" type="uint16" description="request slot of the client, from 0"/>
    <field name="end" id="7" type="RunEnd" description="how it ended"/>
    <field name="cpuShare" id="9" type="uint16" sinceVersion="3" description="millicores that one call of the function needs"/>
    <field name="availableCpu" id="10" type="uint32" sinceVersion="3" description="millicores that other programs leave on the worker; 0: not measured"/>
    <field name="cpuDemand" id="11" type="uint32" sinceVersion="3" description="millicores that the calls and starts on the worker need"/>
    <data name="body" id="8" type="varData" description="at most 65,536 bytes here"/>
  </sbe:message>
  <sbe:message name="RunRefused" id="4" description="The worker refused the payload for good">
    <field name="invocationId" id="1" type="uint64" description="invocation id"/>
    <field name="token" id="2" type="uint64" description="fencing token; 0: none"/>
    <field name="sequence" id="3" type="uint64" description="request number in its slot, from 1, only grows"/>
    <field name="requestSlot" id="4" type="uint16" description="request slot of the client, from 0"/>
    <field name="reason" id="5" type="RefuseReason" description="why"/>
  </sbe:message>
  <sbe:message name="ResultAck" id="5" description="The client has the result">
    <field name="invocationId" id="1" type="uint64" description="invocation id"/>
    <field name="token" id="2" type="uint64" description="fencing token; 0: none"/>
    <field name="sandboxId" id="3" type="uint64" description="sandbox id"/>
    <field name="sandboxSlot" id="4" type="uint16" description="slot inside the sandbox, from 0"/>
  </sbe:message>
  <sbe:message name="BookingRefused" id="6" sinceVersion="2" description="The worker has ended the booking for good; this run, above the last one, never begins">
    <field name="invocationId" id="1" type="uint64" description="invocation id"/>
    <field name="token" id="2" type="uint64" description="fencing token of the booking"/>
    <field name="sequence" id="3" type="uint64" description="run number that is refused"/>
    <field name="lastRun" id="4" type="uint64" description="last run number that began; 0: none"/>
    <field name="requestSlot" id="5" type="uint16" description="request slot of the client, from 0"/>
    <field name="reason" id="6" type="RefuseReason" description="why"/>
  </sbe:message>
  <sbe:message name="Ping" id="7" sinceVersion="5" description="Asks whether the worker still responds (rule 75); answered with Pong if it has this id">
    <field name="workerId" id="1" type="uint64" description="worker id issued by the log"/>
  </sbe:message>
  <sbe:message name="Pong" id="8" sinceVersion="5" description="Answers Ping">
    <field name="workerId" id="1" type="uint64" description="as in Ping"/>
  </sbe:message>
  <sbe:message name="OpenRun" id="260" sinceVersion="2" description="A Run with attributes, or whose payload follows in chunks">
    <field name="identity" id="1" type="uint64" description="names a request that its maker may repeat"/>
    <field name="roster" id="2" type="uint64" description="the newest roster that the caller knew when the attempt reached it"/>
    <field name="payloadId" id="3" type="uint64" description="of one client id, the same for the same bytes under any placement"/>
    <field name="transferLength" id="4" type="uint32" description="bytes of the payload that follows; 0: it is the body of the Run"/>
    <field name="attempt" id="5" type="int32" description="at the request with this identity, from 1"/>
    <field name="wantsLogTail" id="6" type="BooleanType" description="the result is to bring the end of the log"/>
    <field name="wantsStream" id="7" type="BooleanType" description="the caller reads the result as it comes"/>
    <data name="run" id="8" type="varMessage" description="the Run"/>
    <data name="requestId" id="9" type="varAttribute" description="at most 128 bytes; empty: none"/>
    <data name="invokedArn" id="10" type="varAttribute" description="at most 512 bytes; empty: none"/>
    <data name="traceId" id="11" type="varAttribute" description="at most 1,024 bytes; empty: none"/>
    <data name="clientContext" id="12" type="varAttribute" description="empty: none"/>
    <data name="tenantId" id="13" type="varAttribute" sinceVersion="5" description="at most 256 bytes; empty: none"/>
  </sbe:message>
  <sbe:message name="PayloadWanted" id="261" sinceVersion="2" description="Answers an OpenRun whose payload is not whole yet">
    <field name="transferId" id="1" type="uint64" description="random, chosen by the worker; who knows it may take part"/>
    <field name="token" id="2" type="uint64" description="fencing token"/>
    <field name="sequence" id="3" type="uint64" description="as in Run"/>
    <field name="received" id="4" type="uint32" description="bytes that the worker has"/>
    <field name="upTo" id="5" type="uint32" description="bytes that may have been sent in all"/>
    <field name="requestSlot" id="6" type="uint16" description="request slot of the client, from 0"/>
  </sbe:message>
  <sbe:message name="ResultOffer" id="262" sinceVersion="2" description="The result of a run is to be fetched in chunks">
    <field name="transferId" id="1" type="uint64" description="random, chosen by the worker; who knows it may take part"/>
    <field name="token" id="2" type="uint64" description="fencing token"/>
    <field name="sequence" id="3" type="uint64" description="as in Run"/>
    <field name="wholeLength" id="4" type="uint32" description="bytes; 0 for a caller that wants a stream"/>
    <field name="requestSlot" id="5" type="uint16" description="request slot of the client, from 0"/>
    <data name="contentType" id="6" type="varAttribute" description="empty: none"/>
  </sbe:message>
  <sbe:message name="Chunk" id="263" sinceVersion="2" description="Bytes of a transfer, either way; an empty one asks for a Credit">
    <field name="transferId" id="1" type="uint64" description="random, chosen by the worker; who knows it may take part"/>
    <field name="position" id="2" type="uint32" description="bytes before these"/>
    <field name="checksum" id="3" type="uint32" description="CRC-32C of the body, exclusive-or position"/>
    <data name="body" id="4" type="varChunk" description="the bytes"/>
  </sbe:message>
  <sbe:message name="Credit" id="264" sinceVersion="2" description="What the receiver of a transfer has, and has room for">
    <field name="transferId" id="1" type="uint64" description="random, chosen by the worker; who knows it may take part"/>
    <field name="received" id="2" type="uint32" description="bytes without a gap"/>
    <field name="upTo" id="3" type="uint32" description="bytes that may have been sent in all"/>
    <field name="hasGap" id="4" type="BooleanType" description="a chunk is missing: go on from received"/>
  </sbe:message>
  <sbe:message name="CloseRun" id="265" sinceVersion="2" description="A Result with attributes, or after chunks">
    <field name="transferLength" id="1" type="uint32" description="bytes that the caller must have got in chunks"/>
    <data name="result" id="2" type="varMessage" description="the Result"/>
    <data name="contentType" id="3" type="varAttribute" description="empty: none"/>
    <data name="errorType" id="4" type="varAttribute" description="empty: none"/>
    <data name="logTail" id="5" type="varChunk" description="at most 4,096 bytes"/>
  </sbe:message>
</sbe:messageSchema>
