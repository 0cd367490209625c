package consumer_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
)

// typed is an importer whose input is a list of {n: integer}.
type typed struct{ *importer }

func (typed) Spec() service.Spec {
	return service.Spec{Name: "orders.import", Input: json.RawMessage(
		`{"type":"array","minItems":1,"items":{"type":"object","required":["n"],"properties":{"n":{"type":"integer"}}}}`)}
}

const (
	inBatches = `,"attempts":2,"file":{"settle":"0s","batch":2}`
	rejecting = `,"attempts":2,"file":{"settle":"0s","batch":2,"bad_records":"reject"}`
)

// wantBatches compares the calls, each written as "INDEX[ last] INPUT".
func wantBatches(t *testing.T, i *importer, want ...string) {
	t.Helper()
	synctest.Wait()
	var got []string
	for n, input := range i.seen() {
		m := i.messages[n]
		if m.ID != i.messages[0].ID {
			t.Errorf("call %d has the message ID %s, the first %s", n, m.ID, i.messages[0].ID)
		}
		last := map[bool]string{true: " last"}[m.Batch.Last]
		got = append(got, fmt.Sprintf("%d%s %s", m.Batch.Index, last, strings.NewReplacer(`{"n":`, "", "}", "").Replace(input)))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the service got %q, want %q", got, want)
	}
}

func wantErrorFile(t *testing.T, dir string, parts ...string) {
	t.Helper()
	const name = "failed/a.csv.error.json"
	text, err := os.ReadFile(filepath.Join(dir, name))
	for _, part := range parts {
		if !strings.Contains(string(text), part) {
			t.Errorf("%s lacks %q: %s (%v)", name, part, text, err)
		}
	}
}

func failAt(index int) func(*service.Call) error {
	return func(c *service.Call) error {
		if c.Message.Batch.Index == index {
			return errors.New("the database is unavailable")
		}
		return nil
	}
}

func TestBatchBoundaries(t *testing.T) {
	for name, c := range map[string]struct {
		settings, content string
		want              []string
	}{
		"remainder":   {inBatches, "n\n1\n2\n3\n", []string{"0 [1,2]", "1 last [3]"}},
		"multiple":    {inBatches, "n\n1\n2\n3\n4\n\n", []string{"0 [1,2]", "1 last [3,4]"}},
		"max_body":    {inBatches + `,"max_body":"5B"`, "n\n111\n222\n33\n", []string{"0 [111]", "1 last [222,33]"}},
		"rejected":    {rejecting, "n\nx\nx\n1\nx\nx\nx\n2\n3\nx\nx\n", []string{"0 [1]", "1 last [2,3]"}},
		"json":        {inBatches + `,"body":"json"`, `[{"n":1},{"n":2},{"n":3}]`, []string{"0 [1,2]", "1 last [3]"}},
		"xml":         {inBatches + `,"body":"xml"`, `<l><i><n>1</n></i></l>`, []string{"0 last [1]"}},
		"fixed width": {`,"body":"fixed","file":{"settle":"0s","batch":2,"columns":"n:2-4"}`, "X007Y\n", []string{"0 last [7]"}},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				dir, i := t.TempDir(), &importer{}
				start(t, "a", dir, typed{i}, c.settings)
				write(t, filepath.Join(dir, "a.csv"), c.content)
				time.Sleep(time.Minute)
				wantBatches(t, i, c.want...)
				if got := files(t, dir); got[0] != "done/DAY/a.csv" || len(got) > 1 && name != "rejected" {
					t.Errorf("the folder has %q", got)
				}
			})
		})
	}
}

// Each batch has its own attempts, and a resend continues at the batch that failed.
func TestFailedBatchIsContinued(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		dir, i := t.TempDir(), &importer{do: func(c *service.Call) error {
			if c.Message.Attempt == 1 {
				return errors.New("try again")
			}
			return failAt(1)(c)
		}}
		n := start(t, "a", dir, typed{i}, rejecting)
		write(t, filepath.Join(dir, "a.csv"), "n\n1\n=x\n3\ny\n5\n6\n")
		time.Sleep(time.Minute)
		wantBatches(t, i, "0 [1]", "0 [1]", "1 [3]", "1 [3]")
		wantErrorFile(t, dir, "batch 1 (lines 4 to 5)")

		var inputs []string
		c := &service.Call{CID: "resend", Message: &service.Message{ID: i.messages[0].ID, Source: "orders"}}
		err := n.Resend(t.Context(), c, nil, func(_ context.Context, invalid error) ([]byte, error) {
			inputs = append(inputs, fmt.Sprint(c.Message.Batch.Index, string(c.Input)))
			return nil, invalid
		})
		last := c.Message.Batch
		if want := []string{`1[{"n":3}]`, `2[{"n":5},{"n":6}]`}; err != nil || !slices.Equal(inputs, want) || !last.Last || last.Rejected != 2 {
			t.Fatalf("the resend got %q and %+v: %v", inputs, last, err)
		}
		wantFiles(t, dir, "done/DAY/a.csv", last.Rejects)
		text, _ := os.ReadFile(filepath.Join(dir, last.Rejects))
		if lines := strings.Split(string(text), "\n"); len(lines) != 4 || lines[0] != "\ufefffile,line,field,error,record" ||
			!strings.HasPrefix(lines[1], "a.csv,3,n,") || !strings.HasSuffix(lines[1], ",'=x") || !strings.HasPrefix(lines[2], "a.csv,5,n,") {
			t.Errorf("the rejects are %q", text)
		}
	})
}

// A stopping node finishes its batch and returns the file; another node continues.
func TestAnotherNodeContinues(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		dir, i := t.TempDir(), &importer{do: func(*service.Call) error {
			time.Sleep(4 * time.Second)
			return nil
		}}
		write(t, filepath.Join(dir, "a.csv"), "n\n1\n2\n3\n4\n5\n")
		a := start(t, "a", dir, typed{i}, inBatches)
		time.Sleep(6 * time.Second)
		if p := a.Progress(); len(p) != 1 || p[0].File != "a.csv" || p[0].Batches != 1 || p[0].Records != 2 || p[0].Read == 0 || p[0].Channel != "orders" {
			t.Errorf("the progress is %+v", p)
		}
		a.stop()
		wantBatches(t, i, "0 [1,2]", "1 [3,4]")
		b := start(t, "b", dir, typed{i}, inBatches)
		time.Sleep(time.Minute)
		wantBatches(t, i, "0 [1,2]", "1 [3,4]", "2 last [5]")
		wantFiles(t, dir, "done/DAY/a.csv")
		if p := b.Progress(); len(p) != 0 {
			t.Errorf("the progress of a finished file is %+v", p)
		}
	})
}

// What a journal says is used only as far as it is intact and matches the file.
func TestJournalIsVerified(t *testing.T) {
	const finished = `{"checkpoint":{"records":5,"sum":1,"batches":3,"rejected":0,"finished":true}}` + "\n"
	all := []string{"0 [1,2]", "1 [3,4]", "2 last [5]"}
	for name, c := range map[string]struct {
		content, appended, to string
		want                  []string
	}{
		"torn tail":         {"n\n1\n2\n3\n4\n5\n", `{"checkpoint":{"records":4`, ".", all[1:]},
		"same ID":           {"n\n9\n2\n3\n4\n5\n", "", ".", []string{"0 [9,2]", all[1], all[2]}},
		"crash at the end":  {"n\n1\n2\n3\n4\n5\n", finished, "work/a/orders", nil},
		"submitted again":   {"n\n1\n2\n3\n4\n5\n", finished, ".", all},
		"crash in the work": {"n\n1\n2\n3\n4\n5\n", "", "work/a/orders", all[1:]},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				dir, i := t.TempDir(), &importer{do: failAt(1)}
				n := start(t, "a", dir, typed{i}, inBatches)
				write(t, filepath.Join(dir, "a.csv"), "n\n1\n2\n3\n4\n5\n")
				time.Sleep(time.Minute)
				n.stop()
				journal, failed, moved := filepath.Join(dir, files(t, dir)[2]), filepath.Join(dir, "failed/a.csv"), filepath.Join(dir, c.to, "a.csv")
				saved, err := os.ReadFile(journal)
				info, statErr := os.Stat(failed)
				if err != nil || statErr != nil {
					t.Fatal(err, statErr)
				}
				write(t, journal, string(saved)+c.appended)
				write(t, moved, c.content)
				if err := errors.Join(os.Remove(failed), os.Chtimes(moved, info.ModTime(), info.ModTime())); err != nil {
					t.Fatal(err)
				}
				i = &importer{}
				start(t, "a", dir, typed{i}, inBatches)
				time.Sleep(time.Minute)
				wantBatches(t, i, c.want...)
				wantFiles(t, dir, "done/DAY/a.csv")
			})
		})
	}
}

// Batches that were read with another decimal mark are repeated, under an ID of their own.
func TestChangedNotationRestartsFile(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		dir, i := t.TempDir(), &importer{}
		n := start(t, "a", dir, typed{i}, inBatches)
		write(t, filepath.Join(dir, "a.csv"), "n\n1.000\n2\n3.500\n")
		time.Sleep(time.Minute)
		n.stop()
		wantBatches(t, i, "0 [1,2]")
		if err := os.Rename(filepath.Join(dir, "failed/a.csv"), filepath.Join(dir, "a.csv")); err != nil {
			t.Fatal(err)
		}
		again := &importer{}
		start(t, "a", dir, typed{again}, inBatches+`,"csv":{"decimal":"comma"}`)
		time.Sleep(time.Minute)
		wantBatches(t, again, "0 [1000,2]", "1 last [3500]")
		wantFiles(t, dir, "done/DAY/a.csv")
		if got, want := again.messages[0].ID, i.messages[0].ID+"/restart-1"; got != want {
			t.Errorf("the message ID is %s, want %s", got, want)
		}
	})
}

// A resend that a stopping node interrupts is continued without another resend.
func TestInterruptedResendContinues(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		dir, i := t.TempDir(), &importer{do: failAt(0)}
		n := start(t, "a", dir, typed{i}, inBatches)
		write(t, filepath.Join(dir, "a.csv"), "n\n1\n2\n3\n")
		time.Sleep(time.Minute)
		synctest.Wait()
		c, reported := &service.Call{CID: "resend", Message: &service.Message{ID: i.messages[0].ID, Source: "orders"}}, make(chan error, 2)
		go func() {
			_ = n.Resend(t.Context(), c, nil, func(_ context.Context, invalid error) ([]byte, error) { // the folder shows the result
				time.Sleep(time.Second)
				reported <- invalid
				return nil, invalid
			})
		}()
		synctest.Wait()
		n.stop()
		if first, second := <-reported, <-reported; first != nil || second == nil {
			t.Errorf("the resend reported %v, then %v; want a success and the interruption", first, second)
		}
		again := &importer{}
		start(t, "b", dir, typed{again}, inBatches)
		time.Sleep(time.Minute)
		wantBatches(t, again, "1 last [3]")
		wantFiles(t, dir, "done/DAY/a.csv")
	})
}

func TestFileFails(t *testing.T) {
	for name, c := range map[string]struct {
		settings, content string
		calls             int
		want              []string
	}{
		"bad record":       {inBatches, "n\n1\n2\n3\nx\n", 1, []string{`line 5, field n: \"x\"`, "file.bad_records=reject", "2 earlier records", `"line": 5`}},
		"nothing is valid": {rejecting, "n\nx\ny\nz\n", 0, []string{"no record is valid (3 rejected)", "line 2"}},
		"wrong header":     {rejecting, "m\n1\n", 0, []string{"the columns do not match"}},
		"header case":      {rejecting, " N \n1\n", 0, []string{`the header has \"N\" instead of \"n\"`}},
		"header only":      {rejecting, "N\n", 0, []string{`the header has \"N\" instead of \"n\"`}},
		"one line":         {rejecting, "Service unavailable", 0, []string{"the columns do not match"}},
		"one line, whole":  {`,"file":{"settle":"0s"}`, "1,2\n", 0, []string{"the columns do not match"}},
		"truncated":        {rejecting + `,"body":"json"`, `[{"n":1},{"n":2},{"n":3}`, 1, []string{"truncated"}},
		"record too large": {rejecting + `,"max_body":"4B"`, "n\n12345\n", 0, []string{"line 2", "limit of 4 bytes", `"status": 413`}},
		"file too large":   {`,"file":{"settle":"0s","batch":2,"max_size":"3B"}`, "n\n1\n", 0, []string{"file.max_size"}},
		"empty in batches": {inBatches, "", 0, []string{"empty_file"}},
		"empty":            {`,"file":{"settle":"0s"}`, "", 0, []string{"empty_file"}},
		"blank":            {`,"file":{"settle":"0s"}`, "\ufeff\r\n", 0, []string{"empty_file"}},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				dir, i := t.TempDir(), &importer{}
				start(t, "a", dir, typed{i}, c.settings)
				write(t, filepath.Join(dir, "a.csv"), c.content)
				time.Sleep(time.Minute)
				wantErrorFile(t, dir, c.want...)
				if got := i.seen(); len(got) != c.calls {
					t.Errorf("the service got %q, want %d calls", got, c.calls)
				}
			})
		})
	}
}

// Without a schema, the service is called unless file.empty=fail.
func TestWholeFiles(t *testing.T) {
	for name, c := range map[string]struct{ settings, rules, name, content, want string }{
		"trigger":          {"", "", "a.csv", "", "null"},
		"trigger, batches": {"", `,"batch":2`, "a.csv", "", "[]"},
		"only a header":    {"", `,"batch":2,"empty":"fail"`, "a.csv", "n\n", "[]"},
		"fail":             {"", `,"empty":"fail"`, "a.csv", "\n", ""},
		"fail, batches":    {"", `,"batch":2,"empty":"fail"`, "a.csv", "\n", ""},
		"fail, no body":    {`,"body":"none"`, `,"empty":"fail"`, "a.csv", "", ""},
		"declared charset": {"", `,"charset":"ANSI"`, "a.xml", `<?xml version="1.0" encoding="UTF-8"?><a>Köln</a>`, `{"a":"Köln"}`},
		"default charset":  {"", `,"charset":"Windows1252"`, "a.xml", "<a>K\xf6ln</a>", `{"a":"Köln"}`},
		"list of patterns": {"", `,"pattern":"*.csv,Ü*.xml"`, "U\u0308.xml", "<a/>", `{"a":""}`},
		"jsonl":            {`,"body":"jsonl"`, "", "a", "1\n\"2\"\n", `[1,"2"]`},
		"lines":            {`,"body":"lines"`, "", "a", "x\r\ny", `["x","y"]`},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				dir, i := t.TempDir(), &importer{}
				start(t, "a", dir, i, c.settings+`,"file":{"settle":"0s"`+c.rules+`}`)
				for _, ignored := range []string{"o.csv~", "o.csv.partial", "~$o.csv"} {
					write(t, filepath.Join(dir, ignored), "n\n1\n")
				}
				write(t, filepath.Join(dir, c.name), c.content)
				time.Sleep(time.Minute)
				if c.want != "" {
					wantCalls(t, i, c.want)
					return
				}
				wantCalls(t, i)
				wantErrorFile(t, dir, "the file is empty")
			})
		})
	}
}

func TestFileAsBlob(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		content, got := strings.Repeat("\xff", 2<<20), ""
		dir, i := t.TempDir(), &importer{do: func(c *service.Call) error {
			var blob service.Blob
			if err := json.Unmarshal(c.Input, &blob); err != nil {
				return err
			}
			r, err := c.Blobs.Open(blob)
			if err != nil {
				return err
			}
			data, err := io.ReadAll(r)
			got = blob.Name + blob.Type + string(data)
			return err
		}}
		start(t, "a", dir, i, `,"body":"blob","file":{"settle":"0s"}`)
		write(t, filepath.Join(dir, "a.pdf"), content)
		time.Sleep(time.Minute)
		wantFiles(t, dir, "done/DAY/a.pdf")
		if got != "a.pdfapplication/pdf"+content {
			t.Errorf("the service read %d bytes: %.40q", len(got), got)
		}
	})
}
