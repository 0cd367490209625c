about: A group that is written in parts is compared as a whole, also for its file name.
runs:
  - input: ["order,depot,n\n", {text: "1,,{n}\n", repeat: 10500}, "1,North,10501\n"]
    counts: {written: 10501}
    files: {North.csv: {text: "{n}\n", repeat: 10501}}
  - input: ["order,depot,n\n", {text: "2,West,{n}\n", repeat: 10500}, "2,South,10501\n"]
    error: 'depot: the records of the group differ ("West" and "South")'
