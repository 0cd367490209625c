package verdict_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload/verdict"
)

// example is a response and its verdict. want is the state, and then a part of the description of the verdict.
type example struct {
	status  int    // default: 200
	headers string // a line for each
	body    string
	expect  verdict.Expectation
	want    string
}

func (c example) response() verdict.Response {
	r := verdict.Response{Status: cmp.Or(c.status, 200), Headers: map[string]string{}, Body: []byte(c.body), Size: int64(len(c.body))}
	r.Tail = r.Body[max(len(r.Body)-4, 0):]
	for line := range strings.Lines(c.headers) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		r.Headers[name] = value
	}
	_, r.Unframed = r.Headers["unframed"]
	return r
}

func check(t *testing.T, role verdict.Role, examples map[string]example) {
	t.Helper()
	for name, c := range examples {
		c.expect.Role = role
		v := verdict.Judge(c.response(), c.expect)
		got := fmt.Sprintf("%s: %s | cause=%s repeatable=%t empty=%t usable=%t doubt=%s",
			v.Reason, v.Quote, v.Cause, v.Repeatable, v.Empty, v.Reason == "", v.Doubt)
		if state, part, _ := strings.Cut(c.want, " "); string(v.State) != state || !strings.Contains(got, part) {
			t.Errorf("%s: got %s %s; want %s", name, v.State, got, c.want)
		}
	}
}

func sent(body string) verdict.Expectation {
	return verdict.Expectation{Request: verdict.Request{Sent: []byte(body)}}
}

var named = verdict.Expectation{Request: verdict.Request{NamesResource: true}}

var writes = map[string]example{
	"Slack":               {body: `{"ok":false,"error":"channel_not_found"}`, want: "error cause=rejected"},
	"Slack, throttled":    {body: `{"ok":false,"error":"ratelimited"}`, want: "error cause=throttled repeatable=true"},
	"Slack, login":        {body: `{"ok":false,"error":"invalid_auth"}`, want: "error cause=login"},
	"Slack, warning":      {body: `{"ok":true,"warning":"missing_charset","errors":["deprecated"]}`, want: "complete"},
	"WooCommerce batch":   {body: `{"update":[{"id":0,"error":{"code":"invalid_id","data":{"status":400}}}]}`, want: "error invalid_id"},
	"Shopify":             {body: `{"data":{"productUpdate":{"product":null,"userErrors":[{"field":["id"],"message":"unknown"}]}}}`, want: "error unknown"},
	"Shopify, written":    {body: `{"data":{"productUpdate":{"product":{"id":"1"},"userErrors":[]}}}`, want: "complete"},
	"GraphQL, throttled":  {body: `{"errors":[{"message":"Throttled"}]}`, want: "error cause=throttled"},
	"bulk index":          {body: `{"errors":true,"items":[{"index":{"_id":"1","status":400,"error":{"type":"mapper_parsing_exception"}}}]}`, want: "error mapper_parsing"},
	"bulk, part is busy":  {body: `{"errors":true,"items":[{"index":{"status":201}},{"index":{"_id":"2","status":429,"error":{"type":"x"}}}]}`, want: "error throttled repeatable=false"},
	"index, no replica":   {body: `{"_id":"1","result":"created","_shards":{"failed":1,"failures":[{"status":503,"reason":"down"}]}}`, want: "complete"},
	"Salesforce list":     {body: `[{"id":"1","success":true,"errors":[]},{"success":false,"errors":[{"statusCode":"DUPLICATE_VALUE"}]}]`, want: "error DUPLICATE_VALUE"},
	"Salesforce batch":    {body: `{"hasErrors":true,"results":[{"statusCode":404,"result":[{"errorCode":"NOT_FOUND"}]}]}`, want: "error NOT_FOUND"},
	"Salesforce, written": {body: `{"hasErrors":false,"results":[{"statusCode":204,"result":null}]}`, want: "complete"},
	"HubSpot":             {status: 207, body: `{"status":"COMPLETE","results":[],"numErrors":1,"errors":[{"message":"no such ID"}]}`, want: "error no such ID"},
	"Jira":                {body: `{"errorMessages":["no such project"],"errors":{}}`, want: "error no such project"},
	"JSON-RPC":            {body: `{"jsonrpc":"2.0","id":1,"error":{"code":200,"message":"Server Error"}}`, want: "error Server Error"},
	"JSON-RPC, written":   {body: `{"jsonrpc":"2.0","id":1,"result":true}`, want: "complete"},
	"code":                {body: `{"ErrorCode":17,"ErrorMessage":"unknown article"}`, want: "error unknown article"},
	"code 0":              {body: `{"ErrorCode":0,"ErrorMessage":"Saved"}`, want: "complete"},
	"only a message":      {body: `{"error_code":null,"error_message":"unknown article"}`, want: "error unknown article"},
	"inside a success":    {body: `{"success":true,"results":[{"sku":"A","status":"error","message":"locked"}]}`, want: "error locked"},
	"failed count":        {body: `{"imported":0,"failed":1}`, want: "error cause=rejected"},
	"statistics":          {body: `{"id":1,"stats":{"failed":4}}`, want: "complete"},
	"HTTP code":           {body: `{"code":422,"message":"no name"}`, want: "error no name"},
	"article code":        {body: `{"code":422}`, want: "complete"},
	"no errors":           {body: `{"errors":[],"error":null,"data":{"error":{"code":0,"message":""},"errors":{"name":[]}}}`, want: "complete"},
	"state of a resource": {body: `{"id":1,"status":"failed","last_payment_error":{"code":"declined"}}`, expect: named, want: "complete"},
	"after a long record": {body: `{"name":"` + strings.Repeat("x", 400) + `","error":"too long"}`, want: "error too long"},

	"echo":          {body: `{"id":1,"error":"E42"}`, expect: sent(`{"error":"E42"}`), want: "complete"},
	"wrapped echo":  {body: `{"data":{"runs":[{"Success":"false","errors":[{"b":2,"a":"1"}]}]}}`, expect: sent(`{"success":false,"errors":[{"a":1,"b":2}]}`), want: "complete"},
	"echoed status": {body: `{"status":"error","message":"jam"}`, expect: sent(`{"status":"error","message":"jam"}`), want: "complete"},
	"no echo":       {body: `{"error":"too long"}`, expect: sent(`{"error":"E42"}`), want: "error too long"},

	"XML":           {body: `<r><Items><Item><Error code="7">locked</Error></Item></Items></r>`, want: "error locked"},
	"XML attribute": {body: `<rsp stat="fail"/>`, want: "error cause=rejected"},
	"XML nil":       {body: `<r xmlns:i="http://www.w3.org/2001/XMLSchema-instance"><Error i:nil="true"/><Errors/><ErrorCode>0</ErrorCode></r>`, want: "complete"},
	"XML warning":   {body: `<r><Ack>Warning</Ack><Errors><ShortMessage>rounded</ShortMessage></Errors></r>`, want: "complete"},
	"SOAP fault":    {body: `<e:Envelope xmlns:e="urn:e"><e:Body><e:Fault><faultstring>locked</faultstring></e:Fault></e:Body></e:Envelope>`, want: "error locked"},
	"text":          {body: "ERROR: unknown article", want: "error unknown article"},
	"harmless text": {body: "Error: none", want: "complete"},

	"accepted":        {body: `{"ok":false}`, expect: verdict.Expectation{Request: verdict.Request{AcceptErrors: true}}, want: "complete"},
	"unmet condition": {body: `{"a":1}`, expect: verdict.Expectation{Request: verdict.Request{Unmet: true}}, want: `error {"a":1} | cause=rejected`},
	"422":             {status: 422, body: "no name", want: "error 422: no name | cause=rejected"},
	"409, later":      {status: 409, headers: "retry-after: 1", want: "error cause= "},
	"404 of the URL":  {status: 404, want: "error cause= "},
	"401":             {status: 401, body: "key k1", want: "error credentials:  | cause=login repeatable=false"},
}

func TestWrites(t *testing.T) { check(t, verdict.Target, writes) }

func at(path string) verdict.Expectation {
	return verdict.Expectation{Records: strings.Split(path, ".")}
}

var (
	items    = at("items")
	mirrored = verdict.Expectation{Records: items.Records, Mirror: true}
)

var lists = map[string]example{
	"errors with records": {body: `{"items":[1],"errors":[{"message":"warehouse 2 timed out"}]}`, expect: items, want: "partial warehouse 2"},
	"no success":          {body: `{"items":[1],"success":false}`, expect: items, want: "partial usable=false"},
	"error in meta":       {body: `{"items":[1],"meta":{"status":"error"}}`, expect: items, want: "partial usable=false"},
	"allowed":             {body: `{"items":[1],"success":false}`, expect: verdict.Expectation{Records: items.Records, AllowPartial: true}, want: "partial usable=true"},
	"error, no records":   {body: `{"items":[],"error":"export failed"}`, expect: items, want: "error export failed"},
	"GraphQL":             {body: `{"data":null,"errors":[{"message":"Throttled"}]}`, expect: at("data.orders.nodes"), want: "error cause=throttled"},
	"JSON-RPC":            {body: `{"jsonrpc":"2.0","id":7,"error":{"message":"Session expired"}}`, want: "error cause=login"},
	"XML instead":         {body: `<Error><Code>AccessDenied</Code></Error>`, want: "error AccessDenied"},
	"not ready":           {status: 202, body: `[]`, want: "error not ready"},
	"no errors":           {body: `{"items":[1],"errors":[],"error":null,"ErrorCode":0}`, expect: items, want: "complete"},
	"errors in records":   {body: `{"items":[{"error":"jam","status":"failed","success":false}]}`, expect: items, want: "complete"},
	"list of errors":      {body: `{"errors":[{"message":"jam"}]}`, expect: at("errors"), want: "complete"},
	"record with error":   {body: `{"id":1,"error":"jam","success":false,"tags":["a"]}`, want: "complete"},
	"summary":             {body: `{"items":[1],"failed":1}`, expect: items, want: "complete"},
	"summary, mirror":     {body: `{"items":[1],"failed":1}`, expect: mirrored, want: "partial usable=true doubt=the API reported that a part"},

	"WooCommerce":      {body: `[1]`, headers: "x-wp-total: 10\nx-wp-totalpages: 2", want: "partial x-wp-total is 10"},
	"only pages":       {body: `[1]`, headers: "x-wp-totalpages: 2", want: "partial x-wp-totalpages is 2"},
	"all in a header":  {body: `[1,2]`, headers: "x-total-count: 2\nx-wp-totalpages: 1", want: "complete"},
	"range":            {status: 206, body: `[1]`, headers: "content-range: 0-0/26", want: "partial content-range is 26"},
	"page of pages":    {body: `{"items":[1],"page":1,"pages":2}`, expect: items, want: "partial pages is 2"},
	"Stripe":           {body: `{"object":"list","data":[1],"has_more":true}`, expect: at("data"), want: "partial has_more is true"},
	"Slack":            {body: `{"ok":true,"items":[1],"response_metadata":{"next_cursor":"x"}}`, expect: items, want: "partial next_cursor names"},
	"Slack, last":      {body: `{"ok":true,"items":[1],"response_metadata":{"next_cursor":""}}`, expect: items, want: "complete"},
	"Shopify":          {body: `{"data":{"orders":{"nodes":[1],"pageInfo":{"hasNextPage":true}}}}`, expect: at("data.orders.nodes"), want: "partial hasNextPage"},
	"Link header":      {body: `[1]`, headers: `link: <?a=1,2>; rel="first", <?p=2>; title="a, b"; rel=next`, want: "partial the Link header"},
	"OData":            {body: `{"value":[1],"@odata.nextLink":"?p=2"}`, expect: at("value"), want: "partial @odata.nextLink"},
	"Salesforce":       {body: `{"totalSize":2,"done":false,"records":[1]}`, expect: at("records"), want: "partial totalSize is 2"},
	"HubSpot":          {body: `{"results":[1],"paging":{"next":{"after":"7"}}}`, expect: at("results"), want: "partial paging.next.after"},
	"Jira":             {body: `{"startAt":0,"maxResults":1,"total":2,"issues":[1]}`, expect: at("issues"), want: "partial total is 2"},
	"FHIR":             {body: `{"resourceType":"Bundle","id":"b","total":2,"entry":[1]}`, expect: at("entry"), want: "partial total is 2"},
	"search, total":    {body: `{"hits":{"total":{"value":2},"hits":[1]}}`, expect: at("hits.hits"), want: "partial hits.total is 2"},
	"search, shards":   {body: `{"_shards":{"total":5,"failed":1},"hits":{"hits":[1]}}`, expect: at("hits.hits"), want: "partial _shards.failed is 1"},
	"search, timeout":  {body: `{"timed_out":true,"hits":{"hits":[1]}}`, expect: at("hits.hits"), want: "partial timed_out"},
	"search, complete": {body: `{"timed_out":false,"_shards":{"total":5,"failed":0},"hits":{"total":{"value":1},"hits":[1]}}`, expect: at("hits.hits"), want: "complete"},
	"last cursor":      {body: `{"items":[1],"has_more":false,"cursor":"x"}`, expect: items, want: "complete"},

	"an order's total":   {body: `{"id":7,"total":120,"status":"failed","error":"declined","items":[1]}`, expect: items, want: "complete"},
	"partly paid":        {body: `{"id":7,"status":"partial","items":[1]}`, expect: items, want: "complete"},
	"a book's pages":     {body: `{"id":7,"pages":300,"items":[1]}`, expect: items, want: "complete"},
	"in doubt, mirror":   {body: `{"id":7,"total":120,"items":[1]}`, expect: mirrored, want: "partial total is 120"},
	"currency, mirror":   {body: `{"id":7,"total":120,"currency":"EUR","items":[1]}`, expect: mirrored, want: "complete"},
	"a total with cents": {body: `{"total":19.5,"items":[1]}`, expect: items, want: "complete"},
}

func TestLists(t *testing.T) { check(t, verdict.Source, lists) }

func TestInputs(t *testing.T) {
	lines, articles := at("lines"), at("catalog.article")
	entry := verdict.Expectation{Records: items.Records, Page: &verdict.Page{}}
	check(t, verdict.Input, map[string]example{
		"flag":             {body: `{"id":7,"has_more":true,"items":[1]}`, expect: items, want: "partial has_more is true"},
		"truncated":        {body: `{"date":"2027-03-01","truncated":true,"items":[1]}`, expect: items, want: "partial truncated is true"},
		"cursor":           {body: `{"date":"2027-03-01","items":[1],"meta":{"next_cursor":"x"}}`, expect: items, want: "partial next_cursor names"},
		"only a list":      {body: `{"total":4,"items":[1]}`, expect: items, want: "partial total is 4"},
		"last page":        {body: `{"shop":"a","page":2,"total":4,"lines":[1]}`, expect: lines, want: "partial total is 4"},
		"total of records": {body: `{"currency":"EUR","total_count":4,"lines":[1]}`, expect: lines, want: "partial total_count is 4"},
		"errors":           {body: `{"id":7,"lines":[1],"errors":["timeout"]}`, expect: lines, want: "partial reports an error"},
		"XML":              {body: `<catalog recordCount="2"><article>1</article></catalog>`, expect: articles, want: "partial recordCount is 2"},
		"entry with error": {body: `{"items":[1],"error":"timeout"}`, expect: entry, want: "partial reports an error"},

		"entry of several": {body: `{"has_more":true,"total":4,"items":[1]}`, expect: entry, want: "complete"},
		"equal count":      {body: `{"count":2,"has_more":false,"errors":[],"items":[1,2]}`, expect: items, want: "complete"},
		"amount":           {body: `{"total":195,"lines":[1]}`, expect: lines, want: "complete"},
		"cents":            {body: `{"total":195.00,"items":[1]}`, expect: items, want: "complete"},
		"customer":         {body: `{"customer":{"name":"a"},"total":195,"total_items":5,"items":[1]}`, expect: items, want: "complete"},
		"header":           {body: `{"header":{"order":"A","total":195},"items":[1]}`, expect: items, want: "complete"},
		"XML order":        {body: `<order><total>195</total><item>1</item></order>`, expect: at("order.item"), want: "complete"},
		"printed invoice":  {body: `{"page":1,"currency":"EUR","total":195,"lines":[1]}`, expect: lines, want: "complete"},
		"declined order":   {body: `{"id":7,"partial":true,"status":"failed","error":"declined","items":[1]}`, expect: items, want: "complete"},
		"test report":      {body: `{"suite":"a","status":"failed","errors":2,"results":[1]}`, expect: at("results"), want: "complete"},
		"timetable":        {body: `{"stop":"a","offset":"+01:00","next":"10:00","items":[1]}`, expect: items, want: "complete"},
		"several lists":    {body: `{"recordCount":3,"lines":[1],"notes":[1,2]}`, expect: lines, want: "complete"},
	})
}

func TestLookups(t *testing.T) {
	first := verdict.Expectation{Records: items.Records, Match: verdict.Match{First: true}}
	lines := verdict.Expectation{Match: verdict.Match{Fields: []string{"lines"}}}
	const invoice = `{"id":"in_1","total":120,"lines":{"data":[1],"has_more":true}}`
	check(t, verdict.Lookup, map[string]example{
		"further pages":    {body: `{"items":[1],"has_more":true,"total":2}`, want: "partial a lookup reads one page"},
		"only a total":     {body: `{"items":[1],"total":2}`, want: "partial total is 2"},
		"wrapped":          {body: `{"data":{"items":[1],"total":2}}`, expect: at("data"), want: "partial data.total is 2"},
		"in a header":      {body: `{"items":[1]}`, headers: "x-total-count: 2", want: "partial usable=false"},
		"a second match":   {body: `{"items":[1],"total":2}`, expect: items, want: "partial usable=false"},
		"the first match":  {body: `{"items":[1],"total":2}`, expect: first, want: "partial usable=true"},
		"several matches":  {body: `{"items":[1,2],"total":3}`, expect: items, want: "partial usable=true"},
		"no match yet":     {body: `{"items":[],"has_more":true}`, expect: first, want: "partial usable=false"},
		"a used list":      {body: invoice, expect: lines, want: "partial lines.has_more"},
		"an unused list":   {body: invoice, want: "complete"},
		"an order":         {body: `{"order":"A-1","total":120,"next":"2027-03-01","items":[1]}`, want: "complete"},
		"a failed payment": {body: `{"status":"failed","message":"declined"}`, want: "complete"},
		"a field error":    {body: `{"device":"d1","error":"jam"}`, want: "complete"},
		"an error":         {body: `{"ErrorCode":17,"ErrorMessage":"closed"}`, want: "error closed"},
		"404":              {status: 404, want: "complete empty=true"},
		"400":              {status: 400, body: "bad key", want: "error cause=rejected"},
	})
}

func TestListThatChanges(t *testing.T) {
	for name, c := range map[string]struct {
		numbered, mirror bool
		totals           []int // of pages with two records
		want             string
	}{
		"stable":              {true, true, []int{6, 6, 6}, ""},
		"shrinks":             {true, false, []int{7, 6, 6}, "total was 7, and then 6"},
		"grows":               {true, false, []int{5, 6, 6}, ""},
		"grows, mirror":       {true, true, []int{5, 6, 6}, "total was 5, and then 6"},
		"cursor":              {false, false, []int{7, 6, 6}, ""},
		"cursor, mirror":      {false, true, []int{7, 6, 6}, "total was 7, and then 6"},
		"counts what remains": {false, true, []int{6, 4, 2}, ""},
		"counts its page":     {true, true, []int{2, 2, 1}, ""},
	} {
		var v verdict.Verdict
		for i := 0; i < len(c.totals) && v.Reason == ""; i++ {
			page := &verdict.Page{Numbered: c.numbered, Read: v.Read}
			r := verdict.Response{Status: 200, Body: fmt.Appendf(nil, `{"items":[],"total":%d}`, c.totals[i]), Omitted: 2}
			v = verdict.Judge(r, verdict.Expectation{Role: verdict.Source, Records: items.Records, Mirror: c.mirror, Page: page})
		}
		if !strings.Contains(v.Reason, c.want) || c.want == "" && v.State != verdict.Complete {
			t.Errorf("%s: got %+v; want %q", name, v, c.want)
		}
	}
}

func file(format, path string, extensions ...string) verdict.Expectation {
	return verdict.Expectation{File: verdict.File{Format: format, Path: path, Extensions: extensions}}
}

var (
	report = file("bytes", "/report.pdf")
	feed   = verdict.Expectation{Records: []string{"a:feed", "entry"}, File: verdict.File{Format: "xml"}}
)

var downloads = map[string]example{
	"PDF":               {body: "%PDF-1.7\nerror", headers: "content-type: text/html", expect: report, want: "complete empty=false"},
	"JSON as HTML":      {body: `{"message":"no"}`, headers: "content-type: text/html", expect: report, want: "error JSON instead"},
	"XML":               {body: `<Error>no</Error>`, expect: report, want: "error XML instead"},
	"text":              {body: "Invalid API key", expect: report, want: "error text instead"},
	"empty":             {expect: report, want: "complete empty=true"},
	"target's name":     {body: `{"a":1}`, expect: file("bytes", "/export", "PDF"), want: "error JSON instead"},
	"workbook":          {body: "PK\x03\x04\x00", expect: file("bytes", "/export.php?as=a.pdf", "xlsx"), want: "complete"},
	"JSON file":         {body: `{"items":[{"error":"jam"}],"has_more":true}`, expect: file("bytes", "/a.json"), want: "complete"},
	"error as the JSON": {body: `{"error":"quota"}`, expect: file("bytes", "/a.json"), want: "error quota"},
	"error as the XML":  {body: `<response><status>error</status></response>`, expect: file("bytes", "/a.xml"), want: "error reported an error"},
	"error as the CSV":  {body: "Invalid API key\n", expect: file("bytes", "/a.csv"), want: "error cause=login"},
	"only a header":     {body: "error,rate_limit\n", expect: file("bytes", "/a.csv"), want: "complete"},
	"bracketed header":  {body: "[id];[name]\n1;a\n", expect: file("csv", "/a"), want: "complete"},
	"angled header":     {body: "<SKU>,<DATE>\n1,a\n", expect: file("csv", "/a"), want: "complete"},
	"XML labeled HTML":  {body: "<form><id>1</id></form>", headers: "content-type: text/html", expect: file("xml", "/a"), want: "complete"},
	"warning of PHP":    {body: "<br />\n<b>Warning</b>", headers: "content-type: text/html", expect: file("bytes", "/a"), want: "error web page"},
	"wanted page":       {body: "<!DOCTYPE html><p>", expect: file("bytes", "/", "html"), want: "complete"},
	"one JSON line":     {body: `{"id":1,"error":"jam"}` + "\n", expect: file("jsonl", "/a"), want: "complete"},
	"error as a line":   {body: `{"error":"quota"}`, expect: file("jsonl", "/a"), want: "error quota"},
	"rows of a total":   {body: "a\n1\n", headers: "x-total-count: 26", expect: file("csv", "/a"), want: "partial x-total-count is 26"},
	"all rows":          {body: "1\n2", headers: "x-total-count: 2", expect: file("csv", "/a"), want: "complete"},
	"cut line":          {body: "a\n1", headers: "unframed: 1", expect: file("csv", "/a"), want: "partial truncated"},
	"Atom":              {body: `<a:feed xmlns:a="urn:a"><entry>1</entry><link rel="next" href="?p=2"/></a:feed>`, expect: feed, want: "partial feed.link names"},
	"XML total":         {body: `<feed total="3"><entry>1</entry><entry>2</entry></feed>`, expect: feed, want: "partial total is 3"},
	"XML errors":        {body: `<feed><entry>1</entry><errors><e>timeout</e></errors></feed>`, expect: feed, want: "partial timeout"},
	"XML records":       {body: `<feed total="1"><entry><error>jam</error></entry></feed>`, expect: feed, want: "complete"},
}

func TestDownloads(t *testing.T) { check(t, verdict.Download, downloads) }

func TestShownPaging(t *testing.T) {
	for name, c := range map[string]struct{ fields, headers, want string }{
		"header":        {`"n":1`, `link: <?p=2>; rel="next"`, "{link  [] false}"},
		"other header":  {`"n":1`, `link: <?p=next>; rel="last"`, ""},
		"FHIR":          {`"link":[{"relation":"self","url":"/a"},{"relation":"next","url":"/b"}]`, "", "{link  [] false}"},
		"one FHIR page": {`"link":[{"relation":"self","url":"/a"}]`, "", "{link  [] false}"},
		"Airtable":      {`"offset":"itr1/rec2"`, "", "{cursor offset [offset] false}"},
		"OData":         {`"@odata.nextLink":"https://example.com/a?skip=2"`, "", "{url  [@odata.nextLink] false}"},
		"HAL":           {`"_links":{"next":{"href":"/a?page=2"}}`, "", "{url  [_links next href] false}"},
		"Google":        {`"nextPageToken":"/x9"`, "", "{cursor pageToken [nextPageToken] false}"},
		"Slack":         {`"response_metadata":{"next_cursor":"x"}`, "", "{cursor cursor [response_metadata next_cursor] false}"},
		"HubSpot":       {`"paging":{"next":{"after":"7"}}`, "", "{cursor after [paging next after] false}"},
		"pages":         {`"page":1,"total_pages":3`, "", "{page page [] false}"},
		"from 0":        {`"page":0,"has_more":true`, "", "{page page [] true}"},
		"skip":          {`"total":30,"skip":0`, "", "{offset skip [] false}"},
		"echo":          {`"offset":"0","next":null`, "", ""},
		"data":          {`"customer":{"next":"x"}`, "", ""},
	} {
		got := ""
		if p, ok := verdict.ShownPaging(example{body: `{"items":[{"next":"x"}],` + c.fields + `}`, headers: c.headers}.response(), items.Records); ok {
			got = fmt.Sprint(p)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func FuzzJudge(f *testing.F) {
	for _, examples := range []map[string]example{writes, lists, downloads} {
		for _, c := range examples {
			f.Add(c.body, c.headers, strings.Join(c.expect.Records, " "), cmp.Or(c.expect.File.Format, "xml"))
		}
	}
	f.Fuzz(func(t *testing.T, body, headers, records, format string) {
		r := example{body: body, headers: headers}.response()
		e := verdict.Expectation{Records: strings.Fields(records), File: verdict.File{Format: format}}
		verdict.ShownPaging(r, e.Records)
		for _, e.Role = range []verdict.Role{verdict.Source, verdict.Lookup, verdict.Download, verdict.Input, verdict.Target} {
			v := verdict.Judge(r, e)
			if v.State == verdict.Complete && v.Reason != "" || v.State == verdict.Failed && v.Reason == "" || len(v.Quote) > 300 {
				t.Errorf("%s: got %+v", e.Role, v)
			}
		}
		e.Request.Sent = r.Body
		if strings.HasPrefix(body, "{") && json.Valid(r.Body) && verdict.Judge(r, e).State != verdict.Complete {
			t.Error("a response that equals its request has failed")
		}
	})
}

func BenchmarkWrite(b *testing.B) {
	r := example{body: `{"id":1001,"sku":"A-1","name":"Steel bolt","price":"12.50","status":"active","tags":["a","b"],"errors":[]}`}.response()
	for b.Loop() {
		verdict.Judge(r, verdict.Expectation{Role: verdict.Target})
	}
}
