about: Each format writes the same records, also none or more than a batch. A resent record gets files of its own.
runs:
  - input: {name: a.csv, text: "text;amount\n1+2;-12,5\n+49 <ä>;0\n漢;1\n"}
    counts: {written: 2, rejected: 1}
    rejections: [{line: 4, reason: windows-1252}]
    files:
      a.csv: {text: "text;amount\n1+2;-12,5\n+49 <ä>;0\n", charset: windows-1252}
      a.json: |
        [{"n":-12.5},{"n":0}]
      a.jsonl: |
        {"text":"1+2"}
        {"text":"+49 <ä>"}
      a.xml: |
        <?xml version="1.0" encoding="UTF-8"?>
        <rows>
        <row><text>1+2</text></row>
        <row><text>+49 &lt;ä&gt;</text></row>
        </rows>
      a.txt: {text: "text,amount\n1+2,\"-12,5\"\n+49 <ä>,0\n", charset: utf-16}
  - input: {name: empty.csv, text: "text;amount\n"}
    files:
      empty.csv: "text;amount\n"
      empty.json: "[]\n"
      empty.jsonl: ""
      empty.xml: |
        <?xml version="1.0" encoding="UTF-8"?>
        <rows>
        </rows>
      empty.txt: ""
  - input: {name: long.csv, parts: &long ["text;amount\n", {text: "a text of more than thirty characters;{n}\n", repeat: 1001}]}
    counts: {written: 1001}
    files:
      long.csv: *long
      long.json: ["[", {text: '{"n":{n}}', repeat: 1001, separator: ","}, "]\n"]
      long.jsonl: {text: "{\"text\":\"a text of more than thirty characters\"}\n", repeat: 1001}
      long.xml:
        - "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<rows>\n"
        - {text: "<row><text>a text of more than thirty characters</text></row>\n", repeat: 1001}
        - "</rows>\n"
      long.txt: {parts: ["text,amount\n", {text: "a text of more than thirty characters,{n}\n", repeat: 1001}], charset: utf-16}
  - input: {name: a.csv, text: "text;amount\ntomorrow;1\n"}
    error: a.csv already exists
  - action: resend
    line: 4
    input: '{"text":"han","amount":"1"}'
    files:
      a-${any}.csv: "text;amount\nhan;1\n"
      a-${any}.json: |
        [{"n":1}]
      a-${any}.jsonl: |
        {"text":"han"}
      a-${any}.xml: |
        <?xml version="1.0" encoding="UTF-8"?>
        <rows>
        <row><text>han</text></row>
        </rows>
      a-${any}.txt: {text: "text,amount\nhan,1\n", charset: utf-16}
