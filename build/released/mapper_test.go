package released_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

// mapperSample is a file in a release's mapper folder: what the mapper generated, and a message for it.
type mapperSample struct {
	Input       string            `json:"input"`
	Definitions []json.RawMessage `json:"definitions"`
	Package     api.Package       `json:"package"`
}

// TestMapperPackages deploys the packages of each released mapper, and checks what their targets receive.
func TestMapperPackages(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	for _, release := range releasesWith(t, "mapper") {
		n := nodetest.Start(t, nodetest.Options{})
		n.Deploy("table", `import { service } from "@signalbox/sdk";
			export const rows = service({ name: "rows", handle: (ctx) => ctx.conn.sql("to-sql.db").query("SELECT * FROM to_sql ORDER BY sku") });`)
		for name, c := range map[string]struct {
			file, mediaType string // of the input, for a file channel or an HTTP channel
			want            string
		}{
			"sql":     {file: "prices.csv", want: `[{"sku":"A1","price":"1249.5","valid_from":"2027-03-31","country":"Poland"},{"sku":"Ö2","price":"0.1","valid_from":"2027-04-01","country":"Germany"}]`},
			"http":    {mediaType: "application/xml", want: `POST /orders/A-1 {"lines":[{"sku":"A1","quantity":2},{"sku":"Ö2","quantity":3}]}`},
			"openapi": {mediaType: "text/csv", want: `PUT /prices/A1 {"price":1249.5,"valid_from":"2027-03-31"} PUT /prices/Ö2 {"price":0.1,"valid_from":"2027-04-01"}`},
			"soap":    {mediaType: "application/json", want: `POST / <sku>A1</sku><quantity>2</quantity> POST / <sku>Ö2</sku><quantity>3</quantity>`},
			"csv":     {mediaType: "application/json", want: "id;sku;quantity\nA-1;A1;2\nA-1;Ö2;3"},
			"json":    {file: "order.xml", want: `[{"sku":"A1","quantity":2},{"sku":"Ö2","quantity":3}]`},
		} {
			requests := recordRequests(t, n)
			input := deploySample(t, n, filepath.Join(release, "mapper", name+".json"))
			if c.file != "" {
				deliverFile(t, filepath.Join(n.Dir, "files", "to-"+name+"-in"), c.file, input)
			} else if a := n.Do("POST", "/to-"+name, input, "Content-Type", c.mediaType); a.Status != http.StatusOK {
				t.Errorf("%s/%s: the channel returned %d %s", release, name, a.Status, a.Body)
			}
			if got := strings.TrimSpace(requests.String() + written(t, n, name)); got != c.want {
				t.Errorf("%s/%s: the target received\n%q, want\n%q", release, name, got, c.want)
			}
		}
	}
}

// deploySample runs the tests of a sample's package, deploys it and returns its input.
func deploySample(t *testing.T, n *nodetest.Node, file string) string {
	t.Helper()
	var sample mapperSample
	must(t, json.Unmarshal(readFile(t, file), &sample))
	report, err := n.API.Call(t.Context(), serviceapi.TestPackage, wire.WithBody(serviceapi.TestRequest{Package: sample.Package, TimeoutMS: 30_000}))
	if err != nil || !report.OK || report.Passed == 0 {
		t.Errorf("%s: the generated tests report %+v, %v", file, report, err)
	}
	request := projectapi.ApplyRequest{Packages: []api.Package{sample.Package}}
	for _, definition := range sample.Definitions {
		request.Documents = append(request.Documents, projectapi.Document{Name: file, Text: string(definition)})
	}
	if _, err := n.API.Call(t.Context(), projectapi.Apply, wire.WithBody(request)); err != nil {
		t.Fatalf("apply %s: %v", file, err)
	}
	return sample.Input
}

var envelope = regexp.MustCompile(`(?s)^.*<(\w+:)?Reserve\b[^>]*>|</(\w+:)?Reserve>.*$`)

// recordRequests points the samples' connections at a new server. It records each request that has
// a body, without a SOAP envelope.
func recordRequests(t *testing.T, n *nodetest.Node) *testkit.Buffer {
	t.Helper()
	var requests testkit.Buffer
	partner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); len(body) > 0 {
			fmt.Fprintf(&requests, "%s %s %s ", r.Method, r.URL.Path, envelope.ReplaceAll(body, nil))
		}
		w.Header().Set("Content-Type", "text/xml")
		fmt.Fprint(w, `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body><ReserveResponse><total>1</total></ReserveResponse></s:Body></s:Envelope>`)
	}))
	t.Cleanup(partner.Close)
	n.Apply(fmt.Sprintf("kind: variable\nname: partner_url\nspec: {value: %q}", partner.URL))
	return &requests
}

// written returns the rows or files that a sample has written.
func written(t *testing.T, n *nodetest.Node, name string) string {
	t.Helper()
	if name == "sql" {
		rows, err := n.API.Invoke(t.Context(), "rows", nil, "")
		must(t, err)
		return string(rows.Body)
	}
	var all []byte
	outbox := filepath.Join(n.Dir, "files", "to-"+name+"-out")
	files, _ := os.ReadDir(outbox) // only file targets have one
	for _, file := range files {
		all = append(all, readFile(t, outbox, file.Name())...)
	}
	return string(all)
}
