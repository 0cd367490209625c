package verdict_test

import (
	"testing"

	"signalbox.internal/node/internal/payload/verdict"
)

func TestSignsByTheirWords(t *testing.T) {
	for want, list := range map[[2]string][]string{ // the states without and with a mirror
		{"partial", "partial"}: {
			`"exceededTransferLimit":true`, `"properties":{"exceededTransferLimit":true}`, `"numberMatched":9,"numberReturned":1`,
			`"nhits":9`, `"recordsTotal":9`, `"paginationOutput":{"totalEntries":"9"}`, `"paginationOutput":[{"totalEntries":["9"]}]`,
			`"LastEvaluatedKey":{"id":{"S":"a"}}`, `"NextMarker":"a"`, `"nbHits":9`, `"nbPages":2`, `"limit_reached":true`,
			`"a":{"b":{"resultsTruncated":true}}`, `"searchInformation":{"totalResults":"9"}`, `"more_results":1`, `"NextContinuationToken":"a"`,
		},
		{"complete", "partial"}: {
			`"stats":{"total":9}`, `"total_widgets":9`, `"done":false`, `"after":"t3_a"`, `"continue":{"from":"a"}`, `"remaining":8`,
			`"marker":"a"`, `"report":{"id":1,"incomplete":true}`,
		},
		{"complete", "complete"}: {
			`"exceededTransferLimit":false`, `"numberMatched":1`, `"LastEvaluatedKey":{}`, `"total_amount":900`, `"totalTimeMs":35`,
			`"timing":{"total":35}`, `"hitsPerPage":20,"page_size":20,"maxRecordCount":1000`, `"rate_limit":{"remaining":99}`,
			`"quota_remaining":99`, `"Count":1,"ScannedCount":50`, `"nextSyncToken":"a"`, `"prev_cursor":"a"`, `"allow_partial":true`,
			`"recordsTotal":9,"recordsFiltered":1`, `"summary":{"total":120,"currency":"EUR"}`, `"next_update_at":"2027-03-01"`,
			`"other":{"totalCount":2,"nodes":[1,2]}`, `"page_number":3`,
		},
	} {
		for _, fields := range list {
			body := `{"items":[1],` + fields + `}`
			check(t, verdict.Source, map[string]example{
				fields:              {body: body, expect: items, want: want[0]},
				fields + ", mirror": {body: body, expect: mirrored, want: want[1]},
			})
		}
	}
	check(t, verdict.Source, map[string]example{
		"array":           {body: `[{"page":1,"pages":2,"total":3},[1,2]]`, expect: at("1"), want: "partial 0.total is 3"},
		"complete array":  {body: `[{"page":1,"pages":1,"per_page":"50","total":2},[1,2]]`, expect: at("1"), want: "complete"},
		"name of a list":  {body: `{"orders":[1],"total_orders":2}`, expect: at("orders"), want: "partial total_orders is 2"},
		"header":          {body: `[1]`, headers: "x-ms-continuation: a", want: "partial names a next page"},
		"other headers":   {body: `{"items":[1]}`, headers: "x-cache-hits: 9\nx-ratelimit-remaining: 9", expect: mirrored, want: "complete"},
		"denied":          {body: `{"items":[],"status":"REQUEST_DENIED"}`, expect: items, want: "error REQUEST_DENIED"},
		"repeated filter": {body: `{"items":[1],"status":"rejected"}`, expect: items, want: "complete"},
	})
}

func TestRefusals(t *testing.T) {
	check(t, verdict.Target, map[string]example{
		"with a reason":    {body: `[{"email":"a@b.c","status":"rejected","reject_reason":"hard-bounce","_id":"1"}]`, want: "error hard-bounce"},
		"without a reason": {body: `[{"email":"a","status":"invalid","_id":"1"}]`, want: "error cause=rejected"},
		"denied":           {body: `{"results":[],"status":"REQUEST_DENIED"}`, want: "error REQUEST_DENIED"},
		"over a limit":     {body: `{"status":"OVER_QUERY_LIMIT"}`, want: "error cause=throttled"},
		"wrapped":          {body: `{"data":{"id":1,"state":"NotAccepted"}}`, want: "error cause=rejected"},
		"in a batch":       {body: `{"id":1,"results":[{"id":2,"status":"failed"}]}`, want: "error cause=rejected"},
		"named, explained": {body: `{"id":1,"status":"rejected","reject_reason":"locked"}`, expect: named, want: "error locked"},
		"queued":           {body: `[{"status":"queued","reject_reason":null}]`, want: "complete"},
		"negated":          {body: `{"result":"3 imported, 0 failed","status":"NO_ERROR"}`, want: "complete"},
		"echo":             {body: `{"id":1,"status":"REJECTED"}`, expect: sent(`{"decision":"rejected"}`), want: "complete"},
		"named":            {body: `{"id":1,"status":"rejected"}`, expect: named, want: "complete"},
		"part of a record": {body: `{"id":1,"payments":[{"id":2,"status":"declined"}]}`, want: "complete"},
	})
}

func TestEmptyPageAfterTheTotal(t *testing.T) {
	for _, c := range []struct {
		fields string
		read   int
		want   bool
	}{
		{`"total":8`, 8, true},
		{`"total":0`, 0, true},
		{`"total":8`, 6, false},
		{`"count":0`, 0, false},
		{`"total":0`, 6, false},
		{`"total":8,"has_more":true`, 8, false},
	} {
		e := verdict.Expectation{Role: verdict.Source, Records: items.Records, Page: &verdict.Page{Read: verdict.Progress{Records: c.read}}}
		if v := verdict.Judge(example{body: `{"items":[],"next":"?p=9",` + c.fields + `}`}.response(), e); v.Exhausted != c.want {
			t.Errorf("%s after %d records: got %+v", c.fields, c.read, v)
		}
	}
}
