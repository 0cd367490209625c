about: CE fails the attempt like AR, so no later message overtakes. CR rejects only its message.
runs:
  - input: "MSH|^~\\&|||||||ADT^A01|1|P|2.5|||AL|AL\nPID|1\nMSH|^~\\&|||||||ADT^A01|2|P|2.5|||AL|AL\nPID|1\n"
    replies: [{ack: CE, body: storage is down}]
    error: [CE, storage is down]
    messages: ["MSH|^~\\&|||||||ADT^A01|1|P|2.5|||AL|AL\nPID|1\n"]
  - action: resend
    replies: [{ack: CA}]
    messages: ["MSH|^~\\&|||||||ADT^A01|1|P|2.5|||AL|AL\nPID|1\n", "MSH|^~\\&|||||||ADT^A01|2|P|2.5|||AL|AL\nPID|1\n"]
  - input: "MSH|^~\\&|||||||ADT^A01|3|P|2.5|||AL|AL\nPID|1\nMSH|^~\\&|||||||ADT^A01|4|P|2.5|||AL|AL\nPID|1\n"
    replies: [{ack: CA}, {ack: CR, body: unknown version}]
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: "CR: unknown version"}]
    messages: ["MSH|^~\\&|||||||ADT^A01|3|P|2.5|||AL|AL\nPID|1\n", "MSH|^~\\&|||||||ADT^A01|4|P|2.5|||AL|AL\nPID|1\n"]
