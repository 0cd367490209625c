about: Positions count in the line as it arrived, also from its end and after upper.
runs:
  - input: "  583000012kg  \n99583000340each\n"
    counts: {written: 2}
    requests:
      - 'POST /values {"account":"5830","qty":12,"unit":"KG"}'
      - 'POST /values {"account":"995830","qty":340,"unit":"EACH"}'
