about: A target retries after AE if its connection says that the receiver reports outages that way.
connections:
  lab: {tcp: {final_ae: false}}
runs:
  - input: "MSH|^~\\&|||||||ADT^A01|1|P|2.5\nPID|1\nMSH|^~\\&|||||||ADT^A01|2|P|2.5\nPID|1\n"
    replies: [{ack: AE, body: database is down}]
    error: [AE, database is down]
    messages: ["MSH|^~\\&|||||||ADT^A01|1|P|2.5\nPID|1\n"]
