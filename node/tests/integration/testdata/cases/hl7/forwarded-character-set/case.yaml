about: A forwarded message retains its empty MSH-18, unless the target adds text that is not ASCII.
runs:
  - input: "MSH|^~\\&|||||||ADT^A01|1|P|2.5\nPID|1||||Müller\n"
    counts: {written: 1}
    messages: ["MSH|^~\\&|||LAB||||ADT^A01|1|P|2.5\nPID|1||||Müller\n"]
  - integration: ward.yaml
    input: "MSH|^~\\&|||||||ADT^A01|2|P|2.5\nPID|1||||Miller\n"
    counts: {written: 1}
    messages: ["MSH|^~\\&|||SÜD||||ADT^A01|2|P|2.5||||||UNICODE UTF-8\nPID|1||||Miller\n"]
