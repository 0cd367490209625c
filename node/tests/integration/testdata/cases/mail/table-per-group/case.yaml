about: A table escapes its values in HTML and aligns them in text. A group with too many rows is rejected.
runs:
  - input:
      - "owner,task,hours\nada@example.com,\"<img src=x>\n\"\"&lt;\",1.5\n"
      - {text: "bob@example.com,x,1\n", repeat: 1001}
      - "ada@example.com,Öl,\n"
    counts: {written: 2, rejected: 1001}
    rejections: [{line: 4, reason: "at most 1,000 rows"}]
    mails:
      - to: ada@example.com
        subject: 2 tasks
        text: |
          Hello <b>ada@example.com

          <task>             hours
          -----------------  -----
          <img src=x> "&lt;    1.5
          Öl

          R&D
        html:
          - <p>Hello &#60;b&#62;ada@example.com</p>
          - ">&#60;task&#62;</th>"
          - <td align="left">&#60;img src=x&#62;<br>&#34;&#38;lt;</td><td align="right">1.5</td>
          - ">Öl</td>"
          - <p>R&#38;D</p>
