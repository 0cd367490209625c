about: A listed field passes when it becomes null, also if it is computed.
runs:
  - input: '{"id": "1", "phone": "", "city": ""}'
    counts: {written: 1}
    requests: ['PATCH /people {"id":"1"}']
  - input: '{"id": "1", "phone": " ", "city": "", "other": 1}'
    counts: {skipped: 1}
  - input: '{"id": "1", "phone": null, "city": ""}'
    counts: {written: 1}
    requests: ['PATCH /people {"id":"1","phone":null}']
  - input: '{"id": "1", "phone": null, "city": null}'
    counts: {written: 1}
    requests: ['PATCH /people {"id":"1","phone":null,"city":null}']
  - input: '{"id": "1", "phone": null, "city": "Ulm"}'
    counts: {written: 1}
    requests: ['PATCH /people {"id":"1","phone":null,"city":"ULM"}']
  - input: '{"id": "1", "phone": null, "city": "ulm"}'
    counts: {skipped: 1}
