about: The text of an element is never delivered without that of its inner elements. Attributes and CDATA are no such elements.
runs:
  - input: |
      <items>
      <item><d lang="en">Brass <![CDATA[<b>M4</b>]]> nut</d><note>a</note></item>
      <item><d>Brass <b>M4</b> nut</d><note>a</note></item>
      <item><d><b>M4</b></d><note>a</note></item>
      <item><d>Nut</d><note>a</note><note>b<br/>c</note></item>
      </items>
    counts: {written: 1, rejected: 3}
    rejections:
      - {line: 3, reason: found the element b inside the text}
      - {line: 4, reason: found the element b inside the text}
      - {line: 5, reason: found the element br inside the text}
    requests: ['POST /values {"text":"Brass <b>M4</b> nut","notes":1}']
