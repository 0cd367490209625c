about: A posted X12 order is delivered once, and again when a value in one of its loops has changed.
runs:
  - input: "ISA*00*          *00*          *ZZ*SHOP           *ZZ*US             *270301*1000*U*00401*000000077*0*P*>~GS*PO*SHOP*US*20270301*1000*5*X*004010~ST*850*0001~BEG*00*SA*PO1**20270301~N1*ST*LISA STORE~N4*Reno*NV~PO1*1*2*EA*1.5**VP*A1~PID*F****Bolt~PO1*2*3*EA*.25**VP*B2~CTT*2~SE*9*0001~GE*1*5~IEA*1*000000077~"
    counts: {written: 1}
    requests: ['POST /orders {"id":"PO1","day":"2027-03-01","city":"Reno","lines":[{"price":1.5,"text":"Bolt"},{"price":0.25}]}']
  - about: The same order in a new interchange, whose terminator is a line break
    input: "ISA*00*          *00*          *ZZ*SHOP           *ZZ*US             *270301*1000*U*00401*000000078*0*P*>\r\nGS*PO*SHOP*US*20270301*1000*5*X*004010\r\nST*850*0001\r\nBEG*00*SA*PO1**20270301\r\nN1*ST*LISA STORE\r\nN4*Reno*NV\r\nPO1*1*2*EA*1.5**VP*A1\r\nPID*F****Bolt\r\nPO1*2*3*EA*.25**VP*B2\r\nCTT*2\r\nSE*9*0001\r\nGE*1*5\r\nIEA*1*000000078\r\n"
    counts: {skipped: 1}
  - input: "ISA*00*          *00*          *ZZ*SHOP           *ZZ*US             *270301*1000*U*00401*000000077*0*P*>~GS*PO*SHOP*US*20270301*1000*5*X*004010~ST*850*0001~BEG*00*SA*PO1**20270301~N1*ST*LISA STORE~N4*Reno*NV~PO1*1*2*EA*1.5**VP*A1~PID*F****Nut~PO1*2*3*EA*.25**VP*B2~CTT*2~SE*9*0001~GE*1*5~IEA*1*000000077~"
    counts: {written: 1}
    requests: ['POST /orders {"id":"PO1","day":"2027-03-01","city":"Reno","lines":[{"price":1.5,"text":"Nut"},{"price":0.25}]}']
