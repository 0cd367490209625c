package integration_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
)

// itemsAPI lists items in every paging style, with at most 100 per page whatever the request asks for.
type itemsAPI struct {
	total     atomic.Int32
	throttled atomic.Bool
	flaw      string
	elsewhere string // the URL of another server
}

func (a *itemsAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	query, total := r.URL.Query(), int(a.total.Load())
	from, _ := strconv.Atoi(cmp.Or(query.Get("offset"), query.Get("cursor")))
	if page, err := strconv.Atoi(query.Get("page")); err == nil {
		from = max(page-1, 0) * 100
	}
	switch {
	case r.URL.Path != "/v1/items" || query.Get("shop") != "a&b", a.flaw == "400 at the end" && from > total:
		w.WriteHeader(http.StatusBadRequest)
		return
	case strings.HasPrefix(a.flaw, "{"): // the whole response
		fmt.Fprint(w, a.flaw)
		return
	case a.flaw == "outage" && (from > 0 || a.throttled.Load()), a.flaw == "gap" && from == 100, a.flaw == "404 at the end" && from >= total:
		a.throttled.Store(true)
		w.WriteHeader(http.StatusNotFound)
		return
	case a.flaw == "null" && from == 100, a.flaw == "null at the end" && from >= total:
		fmt.Fprint(w, `{"items":null}`)
		return
	case from == 0:
	case a.flaw == "early 404":
		w.WriteHeader(http.StatusNotFound)
		return
	case a.flaw == "early end":
		fmt.Fprint(w, `{"items":[],"meta":{"total":0}}`)
		return
	case a.flaw == "error":
		fmt.Fprint(w, `{"items":[],"error":"export failed"}`)
		return
	case a.flaw == "no list":
		fmt.Fprint(w, `{"notice":"maintenance"}`)
		return
	case a.flaw == "throttles" && !a.throttled.Swap(true):
		w.Header().Set("Retry-After", "0.01")
		w.WriteHeader(http.StatusTooManyRequests)
		return
	case a.flaw == "repeats the last page":
		from = min(from, 200)
	}
	items, next := []any{}, map[string]any{}
	for id := from; id < min(from+100, total); id++ {
		items = append(items, map[string]any{"id": id, "total": total})
	}
	if a.flaw == "outage" || a.flaw == "gap" || a.flaw == "null" {
		total = 0 // nothing announces further records
	}
	if from += 100; from < total {
		link := fmt.Sprintf("?shop=a%%26b&offset=%d", from)
		next = map[string]any{"cursor": from, "url": "http://" + r.Host + "/v1/items" + link, "elsewhere": a.elsewhere + "/v1/items" + link}
		w.Header().Set("Link", `<?a=1,2>; rel="first", <`+link+`>; title="a, b"; rel=next`)
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"items": items, "next": next, "meta": map[string]int{"total": total}})
}

func TestPages(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db := s.useDatabase("sqlite")
	s.exec(db, "CREATE TABLE items (id integer PRIMARY KEY, total integer)")
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a request reached another server") }))
	t.Cleanup(elsewhere.Close)
	const page = "style: page, param: page"
	for name, c := range map[string]struct{ paging, flaw, failure string }{
		"page":            {paging: page + ", max_pages: 3", flaw: "throttles"},
		"offset":          {paging: "style: offset, param: offset", flaw: "400 at the end"},
		"cursor":          {paging: "style: cursor, param: cursor, next: next.cursor"},
		"url":             {paging: "style: url, next: next.url"},
		"link":            {paging: "style: link"},
		"last-page":       {paging: page, flaw: "repeats the last page"},
		"repeated-page":   {paging: "style: page, param: p", failure: "page 2 repeats"},
		"repeated-cursor": {paging: "style: cursor, param: c, next: next.cursor", failure: "page 2 repeats"},
		"limit":           {paging: page + ", max_pages: 2", failure: "more than 2 pages"},
		"error":           {paging: page, flaw: "error", failure: "export failed"},
		"no-list":         {paging: page, flaw: "no list", failure: "no list items"},
		"misspelled":      {paging: "style: cursor, next: next.cursr", failure: "no value in next.cursr, but next.cursor names a next page"},
		"no-link":         {paging: "style: link", flaw: `{"items":[{"id":1,"total":1}],"has_more":true}`, failure: "no Link header with a next page, but has_more is true"},
		"early-404":       {paging: page, flaw: "early 404", failure: "after 100 records, the next page returned 404, but meta.total is 250"},
		"outage":          {paging: page, flaw: "outage", failure: "returned 404, but the first page now fails too"},
		"gap":             {paging: page, flaw: "gap", failure: "returned 404, but the page after it has records"},
		"final-404":       {paging: page, flaw: "404 at the end"},
		"null":            {paging: page, flaw: "null", failure: "has no list, but the page after it has records"},
		"final-null":      {paging: page, flaw: "null at the end"},
		"early-end":       {paging: page, flaw: "early end", failure: "is empty, but meta.total is 250"},
		"wrong-start":     {paging: "style: offset, start: 1", failure: "after 249 records"},
		"other-host":      {paging: "style: url, next: next.elsewhere", failure: "not below the connection's URL"},
	} {
		s.sub(name, func(s *site) {
			api := &itemsAPI{flaw: c.flaw, elsewhere: elsewhere.URL}
			api.total.Store(250)
			s.serve("api", "", api.ServeHTTP)
			s.exec(db, "DELETE FROM items")
			s.deploy("pages", page, c.paging)
			s.runJob()
			if c.failure != "" {
				s.failed(c.failure)
				s.hasRows(db, "SELECT * FROM items")
				return
			}
			s.done(250, 0, 0)
			s.hasRows(db, "SELECT count(*), min(total) FROM items", "250,250")
			api.total.Store(251)
			s.runJob()
			s.done(251, 0, 0)
			s.hasRows(db, "SELECT count(*), min(total) FROM items", "251,251")
		})
	}
}

func TestRequestWithoutPaging(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.exec(s.useDatabase("sqlite"), "CREATE TABLE items (id integer PRIMARY KEY, total integer)")
	run := func(fields, link string) {
		s.serve("api", "", func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Link", link)
			fmt.Fprintf(w, `{"items":[{"id":1,"total":9}],%s}`, fields)
		})
		s.runJob()
	}
	s.deploy("pages", "paging:", "#")
	for _, c := range []struct{ fields, link, failure string }{
		{`"@odata.nextLink":"?p=2"`, "", "no paging, but @odata.nextLink names"},
		{`"pageInfo":{"hasNextPage":true}`, "", "pageInfo.hasNextPage is true"},
		{`"total_pages":"2"`, "", "total_pages is 2"},
		{`"count":1`, "<?p=2>; rel=next", "the Link header names"},
		{`"has_more":false,"cursor":"x"`, "", ""},
		{`"total":19.5,"next":null,"nextSyncToken":"x","customer":{"count":7}`, "<?p=1>; rel=last", ""},
	} {
		if run(c.fields, c.link); c.failure == "" {
			s.done(1, 0, 0)
		} else {
			s.failed(c.failure)
		}
	}
	s.deploy("pages", "paging:", "allow_partial: true #")
	run(`"has_more":true`, "")
	s.done(1, 0, 0)

	s.deploy("pages", "paging:", "#", "retries: 0", "retries: 1, backoff: 1h")
	run(`"has_more":true`, "")
	testkit.Eventually(t, "the run waits for its retry", func() bool {
		runs, err := s.API.Runs(t.Context(), client.RunQuery{Job: s.name})
		return err == nil && slices.ContainsFunc(runs.Items, func(r client.Run) bool { return r.State == "planned" && r.Attempt > 0 })
	})
	s.refused(s.API.RunIntegration(t.Context(), s.name), "will be retried")
}
