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
			`"marker":"a"`, `"report":{"id":1,"incomplete":true}`, `"estimatedTotalHits":9`, `"paging":{"cursors":{"after":"a"}}`,
			`"count":1,"after":"a"`, `"total":1,"report":{"id":1,"incomplete":true}`, `"job":{"kind":"export","truncated":1}`,
		},
		{"complete", "complete"}: {
			`"exceededTransferLimit":false`, `"numberMatched":1`, `"LastEvaluatedKey":{}`, `"total_amount":900`, `"totalTimeMs":35`,
			`"timing":{"total":35}`, `"hitsPerPage":20,"page_size":20,"maxRecordCount":1000`, `"rate_limit":{"remaining":99}`,
			`"quota_remaining":99`, `"Count":1,"ScannedCount":50`, `"nextSyncToken":"a"`, `"prev_cursor":"a"`, `"allow_partial":true`,
			`"recordsTotal":9,"recordsFiltered":1`, `"summary":{"total":120,"currency":"EUR"}`, `"next_update_at":"2027-03-01"`,
			`"other":{"totalCount":2,"nodes":[1,2]}`, `"page_number":3`,
			`"unread_count":7`, `"unfiltered_total":9`, `"seats_left":3`, `"owner":{"login":"x","followers_count":30,"total_repos":9}`,
			`"owner":{"login":"x","total_count":30}`, `"total":1,"total_views":9`, `"total":1,"paging":{"cursors":{"after":"a"}}`,
			`"facets":{"payment_status":{"paid":1,"partial":1}}`, `"aggregations":{"tags":{"more":true,"total_count":9}}`,
			`"summary":{"paid":1,"partial":1}`, `"partial_count":1`,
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
	orders := verdict.Expectation{Records: []string{"orders"}, Mirror: true}
	check(t, verdict.Source, map[string]example{
		"array":           {body: `[{"page":1,"pages":2,"total":3},[1,2]]`, expect: at("1"), want: "partial 0.total is 3"},
		"complete array":  {body: `[{"page":1,"pages":1,"per_page":"50","total":2},[1,2]]`, expect: at("1"), want: "complete"},
		"name of a list":  {body: `{"orders":[1],"total_orders":2}`, expect: at("orders"), want: "partial total_orders is 2"},
		"its singular":    {body: `{"orders":[1],"order_count":2}`, expect: orders, want: "partial usable=true doubt=order_count is 2"},
		"other things":    {body: `{"orders":[1],"total_customers":2}`, expect: orders, want: "complete"},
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
		"severity":         {body: `{"id":5,"status":"open","severity":"error"}`, want: "complete"},
		"an alert":         {body: `{"data":{"id":5,"severity":"fatal","level":"error","message":"disk full"}}`, want: "complete"},
		"without an ID":    {body: `{"host":"a","severity":"error"}`, want: "complete"},
		"a diagnostic":     {body: `{"id":"1","issue":[{"severity":"error","diagnostics":"no name","location":["name"]}]}`, want: "error no name"},
		"part of a record": {body: `{"id":1,"payments":[{"id":2,"status":"declined"}]}`, want: "complete"},
	})
}

func TestDoubtsOfSeveralPages(t *testing.T) {
	for name, c := range map[string]struct {
		pages []string
		want  string
	}{
		"all read":       {[]string{`[1],"stats":{"total":2}`, `[2],"stats":{"total":2}`, `[]`}, ""},
		"early end":      {[]string{`[1],"stats":{"total":2}`, `[]`}, "stats.total is 2"},
		"earlier flaw":   {[]string{`[1],"report":{"id":1,"incomplete":true}`, `[2]`, `[]`}, "report.incomplete is true"},
		"certain total":  {[]string{`[1],"total":1,"total_views":9`, `[],"total":0,"total_views":9`}, ""},
		"changing count": {[]string{`[1],"total":3,"total_views":8`, `[2],"total":3,"total_views":9`, `[3],"total":3`, `[]`}, ""},
	} {
		var v verdict.Verdict
		for _, page := range c.pages {
			e := verdict.Expectation{Role: verdict.Source, Records: items.Records, Mirror: true, Page: &verdict.Page{Numbered: true, Read: v.Read}}
			v = verdict.Judge(example{body: `{"items":` + page + `}`}.response(), e)
		}
		if v.Doubt != c.want || v.Reason != "" {
			t.Errorf("%s: got %+v; want the doubt %q", name, v, c.want)
		}
	}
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
