package integration_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/todoapi"
)

// Each released package delivers its sample, is opened and saved, and then delivers the same again.
func TestRegeneratedPackagesDeliverTheSame(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.Deploy("table", `import { service } from "@signalbox/sdk";
		export const take = service({ name: "take", handle(ctx) {
			const db = ctx.conn.sql("to-sql.db");
			const rows = db.query("SELECT quote(sku), quote(price), quote(valid_from), quote(country) FROM to_sql ORDER BY sku");
			db.exec("DELETE FROM to_sql");
			return rows;
		} });`)
	for name, mediaType := range map[string]string{
		"sql": "file/csv", "json": "file/xml", "http": "application/xml", "openapi": "text/csv", "soap": "application/json", "csv": "application/json",
	} {
		s.sub(name, func(s *site) {
			requests := s.recordPartner()
			input := s.deployReleased(name)
			before := s.deliverSample(mediaType, input, 1) + requests.String()
			s.equal("delivered by the released package", strings.Contains(before, "Ö2"), true)
			s.equal("to-do list", s.upgradeItem(), todoapi.SettingMapperCode)

			s.saveAgain(func(*integrationapi.SaveRequest) {})
			requests = s.recordPartner()
			s.equal("the regenerated result", s.deliverSample(mediaType, input, 2)+requests.String(), before)
			s.equal("to-do list afterwards", s.upgradeItem(), "")
		})
	}
}

func (s *site) deployReleased(name string) (input string) {
	s.t.Helper()
	var sample struct {
		Input       string
		Definitions json.RawMessage
		Package     api.Package
	}
	s.must(json.Unmarshal([]byte(s.read("../../../build/released/3e6959c/mapper", name+".json")), &sample))
	definitions := strings.ReplaceAll(string(sample.Definitions), `"2s"`, `"0s"`)
	_, err := s.API.Call(s.t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Packages: []api.Package{sample.Package}, Documents: []projectapi.Document{{Name: name, Text: definitions}}}))
	s.must(err)
	s.name = sample.Package.Name
	s.in, s.out = filepath.Join(s.Dir, "files", s.name+"-in"), filepath.Join(s.Dir, "files", s.name+"-out")
	return sample.Input
}

// recordPartner points the released connections at a new server.
func (s *site) recordPartner() *testkit.Buffer {
	var requests testkit.Buffer
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); len(body) > 0 {
			fmt.Fprintln(&requests, r.Method, r.URL.Path, r.Header.Get("Content-Type"), string(body))
		}
		w.Header().Set("Content-Type", "text/xml")
		fmt.Fprint(w, `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body><ReserveResponse><total>1</total></ReserveResponse></s:Body></s:Envelope>`)
	}))
	s.t.Cleanup(server.Close)
	s.Apply(fmt.Sprintf("{kind: variable, name: partner_url, spec: {value: %q}}", server.URL))
	return &requests
}

// deliverSample returns and removes the rows or files that an input produces.
func (s *site) deliverSample(mediaType, input string, number int) (written string) {
	s.t.Helper()
	if extension, isFile := strings.CutPrefix(mediaType, "file/"); isFile {
		s.drop(fmt.Sprint(number, ".", extension), input)
		testkit.Eventually(s.t, "the file is done", func() bool {
			return len(testkit.Glob(s.t, s.in, "done/*/*")) == number
		})
	} else if got := s.Do(http.MethodPost, "/"+s.name, input, "Content-Type", mediaType); got.Status != http.StatusOK {
		s.t.Fatalf("got %d %s", got.Status, got.Body)
	}
	if s.name == "to-sql" {
		rows, err := s.API.Invoke(s.t.Context(), "take", nil, "")
		s.must(err)
		return string(rows.Body)
	}
	for _, name := range s.files("[^.]*") {
		written += filepath.Ext(name) + " " + strings.Replace(s.read(s.out, name), "]\n", "]", 1) // JSON now ends with a line feed
		s.must(os.Remove(filepath.Join(s.out, name)))
	}
	return written
}

// upgradeItem returns the reason of the to-do item of the kind setting that lists the integration, or "".
func (s *site) upgradeItem() string {
	s.t.Helper()
	list, err := s.API.Call(s.t.Context(), todoapi.ListTodo, wire.None{})
	s.must(err)
	for _, item := range list.Items {
		if item.Setting != nil && slices.Contains(item.Setting.Integrations, s.name) {
			return item.Reason
		}
	}
	return ""
}

func (s *site) saveAgain(edit func(*integrationapi.SaveRequest)) {
	s.t.Helper()
	opened := kittest.Must(s.API.Call(s.t.Context(), integrationapi.OpenIntegration, wire.Name{Name: s.name}))(s.t)
	save := integrationapi.SaveRequest{Model: opened.Model, Base: opened.Base}
	edit(&save)
	s.must(s.API.Do(s.t.Context(), integrationapi.SaveIntegration, wire.WithBody(save)))
}
