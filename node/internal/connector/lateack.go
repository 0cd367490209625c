package connector

// TransportLateAck is the transport of a failed message that stands for an HL7 message which its receiver has rejected
// after the call had succeeded. Its source is the outgoing connection, and its input the parsed message.
const TransportLateAck = "late_ack"
