package messagelog

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/purge"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// sampleRig is a log whose writer is the test's goroutine, so that only the test decides when it flushes.
type sampleRig struct {
	*Log
	t          *testing.T
	clock      *testClock
	ring       *security.Keyring
	purges     []purge.Purge
	monitoring string // the fields of messages
	id, name   string // of the channel
	spec       string // its additional fields
}

func newSampleRig(t *testing.T, samples int) *sampleRig {
	t.Helper()
	ring, err := security.OpenKeyring(filepath.Join(t.TempDir(), "keys", "secrets"))
	if err != nil {
		t.Fatal(err)
	}
	r := &sampleRig{t: t, clock: &testClock{now: time.Now()}, ring: ring, id: "id-1", name: "orders", spec: retaining(samples)}
	r.Log = New(Config{
		Dir: filepath.Join(testkit.DataDir(t), "messages"), Cipher: ring, Secrets: &redact.Values{}, Purges: r,
		Log: slog.New(slog.DiscardHandler), Now: r.clock.get, HostNow: r.clock.get,
	})
	r.apply()
	return r
}

func retaining(samples int) string { return fmt.Sprintf(`"messages":{"samples":%d}`, samples) }

// List implements [Purges].
func (r *sampleRig) List(context.Context, string) ([]purge.Purge, error) { return r.purges, nil }

func (r *sampleRig) apply() {
	r.t.Helper()
	snap, err := odb.NewSnapshot(1, []odb.Definition{
		{ID: "m", Kind: "monitoring", Name: "main", Version: 1, Spec: json.RawMessage(`{"messages":{` + r.monitoring + `}}`)},
		{ID: r.id, Kind: "channel", Name: r.name, Version: 1, Spec: json.RawMessage(`{"path":"/o","method":"POST","service":"s",` + r.spec + `}`)},
	})
	if err != nil {
		r.t.Fatal(err)
	}
	r.Apply(r.t.Context(), snap)
}

func (r *sampleRig) restart() {
	r.flushSamples(true)
	r.Log = New(r.cfg)
	r.apply()
}

func (r *sampleRig) add(bodies ...string) {
	for _, body := range bodies {
		r.clock.add(time.Microsecond)
		if b := r.SampleBuffer(r.id); b != nil {
			b.Add(&Sample{CID: "cid", Transport: "http", Body: []byte(body)})
		}
	}
}

// samples also runs the task that Samples sends to the writer.
func (r *sampleRig) samples() []*Sample {
	r.t.Helper()
	done := make(chan struct{})
	var list []*Sample
	var err error
	go func() {
		defer close(done)
		list, err = r.Samples(r.t.Context(), r.id, reader)
	}()
	select {
	case task := <-r.tasks:
		task()
	case <-done:
	}
	if <-done; err != nil {
		r.t.Fatal(err)
	}
	return list
}

// want compares each sample's reason or else its body, oldest first.
func (r *sampleRig) want(want ...string) {
	r.t.Helper()
	var got []string
	for _, s := range slices.Backward(r.samples()) {
		got = append(got, s.Reason+string(s.Body))
	}
	if !slices.Equal(got, want) {
		r.t.Fatalf("got the samples %q, want %q", got, want)
	}
}

// stored returns the content of all sample files, and its plain text.
func (r *sampleRig) stored() (encrypted, plain string) {
	r.t.Helper()
	for _, path := range testkit.Glob(r.t, r.cfg.Dir, "samples/*") {
		text, err := os.ReadFile(path)
		if err != nil {
			r.t.Fatal(err)
		}
		encrypted += string(text)
		for line := range strings.SplitSeq(string(text), "\n") {
			_, ciphertext, _ := strings.Cut(line, " ")
			plain += string(r.decrypt(ciphertext, filepath.Base(path), "sample"))
		}
	}
	return encrypted, plain
}

func TestSamplesMatchModel(t *testing.T) {
	t.Parallel()
	random, limit := testkit.Rand(t), 5
	r := newSampleRig(t, limit)
	var model []string
	for step := range 400 {
		switch random.IntN(12) {
		case 0:
			r.restart()
		case 1:
			limit = random.IntN(cmp.Or(limit, 12)) // raising it could also return older samples from the file
			r.spec = retaining(limit)
			r.apply()
			r.flushSamples(false)
		case 2:
			r.name += "x"
			r.apply()
		case 3:
			r.id, model = "id-"+strconv.Itoa(step+2), nil
			r.apply()
		case 4, 5:
			r.clock.add(deferInterval)
			r.flushSamples(false)
		default:
			for i := range random.IntN(4) {
				model = append(model, fmt.Sprint(step, ".", i))
				r.add(model[len(model)-1])
			}
		}
		model = model[max(0, len(model)-limit):]
		r.want(model...)
	}
}

func TestSettingsRemoveStoredSamples(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*sampleRig)
		want   []string
	}{
		"off":       {change: func(r *sampleRig) { r.spec = retaining(0) }},
		"lowered":   {func(r *sampleRig) { r.spec = retaining(1) }, []string{`{"n":2}`}},
		"content":   {change: func(r *sampleRig) { r.spec = `"messages":{"samples":5,"content":"none"}` }},
		"inherited": {change: func(r *sampleRig) { r.monitoring = `"content":"none"` }},
		"recreated": {change: func(r *sampleRig) { r.id = "id-2" }},
		"expired":   {change: func(r *sampleRig) { r.clock.add(8 * 24 * time.Hour) }},
		"redact":    {func(r *sampleRig) { r.monitoring = `"redact":["IBAN"]` }, []string{"redacted", `{"n":2}`}},
		"smaller":   {func(r *sampleRig) { r.monitoring = `"max_content":"10B"` }, []string{"too_large", `{"n":2}`}},
		"off and on": {change: func(r *sampleRig) {
			r.spec = retaining(0)
			r.apply()
			r.spec = retaining(5)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newSampleRig(t, 5)
			r.add(`{"iban":"DE-123"}`, `{"n":2}`)
			r.flushSamples(true)
			if encrypted, plain := r.stored(); strings.Contains(encrypted, "DE-123") || !strings.Contains(plain, "DE-123") {
				t.Fatalf("the sample is not stored encrypted: %q", encrypted)
			}
			c.change(r)
			r.apply()
			r.want(c.want...)
			r.flushSamples(false)
			if _, plain := r.stored(); strings.Contains(plain, "DE-123") {
				t.Errorf("the disk still has %q", plain)
			}
			r.restart()
			r.want(c.want...)
		})
	}
}

func TestSamplesAreScreened(t *testing.T) {
	t.Parallel()
	const private = "DE-123"
	request := func(r SampleRequest) Sample { return Sample{Request: &r} }
	for name, c := range map[string]struct {
		sample Sample
		reason string
	}{
		"JSON":             {Sample{Body: []byte(`{"a":1}`)}, ""},
		"XML":              {Sample{Body: []byte(`<a>1</a>`)}, ""},
		"escaped field":    {Sample{Body: []byte(`[{"\u0069ban":"DE-123"}]`)}, "redacted"},
		"XML field":        {Sample{Body: []byte(`<a><x:IBAN>DE-123</x:IBAN></a>`)}, "redacted"},
		"UTF-16":           {Sample{Body: []byte("<\x00i\x00b\x00a\x00n\x00>\x00DE-123")}, "redacted"},
		"CSV":              {Sample{Body: []byte("1,DE-123\n")}, "redacted"},
		"secret":           {Sample{Body: []byte(`["DE-123 s3cret"]`)}, "redacted"},
		"secret in header": {request(SampleRequest{Header: http.Header{"X-A": {"DE-123 s3cret"}}}), "redacted"},
		"query":            {request(SampleRequest{Query: "a=1&%69ban=DE-123;x"}), "redacted"},
		"path":             {request(SampleRequest{Path: "/DE-123", Params: map[string]string{"iban": private}}), "redacted"},
		"claim":            {Sample{User: &service.User{Claims: map[string]any{"iban": private}}}, "redacted"},
		"metadata":         {Sample{Meta: []byte(`{"amqp":{"headers":{"iban":"DE-123"}}}`)}, "redacted"},
		"large body":       {Sample{Body: []byte(`"` + strings.Repeat(private, 12_000) + `"`)}, "too_large"},
		"large context":    {request(SampleRequest{Query: strings.Repeat(private, 12_000)}), "too_large"},
		"credentials":      {request(SampleRequest{Query: "a=1", Header: http.Header{"Cookie": {private}}}), ""},
		"token in query":   {request(SampleRequest{Query: "page_token=DE-123&a=1"}), "redacted"},
		"broker's token":   {Sample{Meta: []byte(`{"kafka":{"headers":{"Authorization":"DE-123"}}}`)}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newSampleRig(t, 5)
			r.monitoring = `"redact":["iban"]`
			r.apply()
			r.cfg.Secrets.Set([]string{"s3cret"})
			r.flushSamples(false)
			r.SampleBuffer(r.id).Add(&c.sample)
			for _, where := range []string{"in memory", "on disk"} {
				got := r.samples()[0]
				context, _ := json.Marshal(got)
				_, plain := r.stored()
				if all := plain + string(context) + string(got.Body); got.Reason != c.reason || strings.Contains(all, private) {
					t.Errorf("%s: got the reason %q, want %q, in %.300q", where, got.Reason, c.reason, all)
				}
				r.flushSamples(true)
			}
		})
	}
}

func TestSampleRetainsTheNamesOfCredentialHeaders(t *testing.T) {
	t.Parallel()
	s := &Sample{Request: &SampleRequest{Header: http.Header{"X-Session-Id": {"1"}}}, Meta: []byte(`{"kafka":{"headers":{"token":"2"}}}`)}
	got := s.withoutCredentials()
	if got.Request.Header.Get("X-Session-Id") != redactedText || string(got.Meta) != `{"kafka":{"headers":{"token":"…"}}}` {
		t.Errorf("got %v and %s; want both names without their values", got.Request.Header, got.Meta)
	}
}

func TestRedactField(t *testing.T) {
	t.Parallel()
	r := newSampleRig(t, 5)
	r.monitoring = `"redact":["iban"]`
	r.apply()
	for _, c := range [][3]string{
		{"price", `2.50`, `2.50`},
		{"json.accounts[].IBAN", `"DE-123"`, `"…"`},
		{"", `{"a":1,"iban":"DE-123"}`, `{"a":1}`},
	} {
		if got := r.RedactField("orders", c[0], []byte(c[1])); string(got) != c[2] {
			t.Errorf("%s: got %s; want %s", c[0], got, c[2])
		}
	}
	r.monitoring = `"content":"none"`
	r.apply()
	if got := r.RedactField("orders", "price", []byte("1")); string(got) != `"…"` {
		t.Errorf("got %s without content", got)
	}
}

func TestLaterSecretAndPurgeHideSamples(t *testing.T) {
	t.Parallel()
	r := newSampleRig(t, 5)
	r.spec += `,"async":true`
	r.apply()
	r.add("first", "has s3cret")
	r.flushSamples(true)
	r.cfg.Secrets.Set([]string{"s3cret"})
	r.want("first", "redacted")
	r.purges = []purge.Purge{{At: r.clock.get()}}
	r.add("later")
	r.want("later")
	if _, err := r.Samples(t.Context(), r.id, content.Permission{}); odb.KindOf(err) != odb.Denied {
		t.Errorf("without the permission: got %v", err)
	}
}

func TestSamplesAreReencrypted(t *testing.T) {
	t.Parallel()
	r := newSampleRig(t, 5)
	r.add("a")
	r.flushSamples(true)
	old := r.ring.Primary()
	if _, err := r.ring.Rotate(); err != nil {
		t.Fatal(err)
	}
	r.flushSamples(false)
	if encrypted, _ := r.stored(); strings.Contains(encrypted, "."+old+".") {
		t.Errorf("the old key is still in use: %s", encrypted)
	}
	r.want("a")
}

func TestSamplesOfARemovedKeyAreDropped(t *testing.T) {
	t.Parallel()
	r := newSampleRig(t, 5)
	r.add("a")
	r.flushSamples(true)
	r.add("b")
	old := r.ring.Primary()
	if _, err := r.ring.Rotate(); err != nil {
		t.Fatal(err)
	}
	if err := r.ring.Forget(old); err != nil {
		t.Fatal(err)
	}
	r.flushSamples(true)
	r.want("b")
}

func TestTornWriteDamagesOneSample(t *testing.T) {
	t.Parallel()
	r := newSampleRig(t, 5)
	r.add("a", "b")
	r.flushSamples(true)
	encrypted, _ := r.stored()
	if err := os.Truncate(r.samplePath(sampleFileName(r.id)), int64(len(encrypted)-9)); err != nil {
		t.Fatal(err)
	}
	r.add("c")
	r.restart()
	r.want("a", "c")
}

func TestSamplesAreBounded(t *testing.T) {
	t.Parallel()
	r := newSampleRig(t, 10_000)
	r.monitoring = `"size":"1MiB"`
	r.apply()
	const share = 1 << 20 / 8
	for round := range 20 {
		for range cmp.Or(round%5*10, 1000) {
			r.add(strings.Repeat("x", 2000))
		}
		memory := r.SampleBuffer(r.id).bytes
		r.flushSamples(true)
		if encrypted, _ := r.stored(); memory > share || len(encrypted) > 2*share || len(encrypted) < share/2 {
			t.Fatalf("%d bytes are in memory and %d on disk; the share is %d", memory, len(encrypted), share)
		}
	}
}

func TestSamplesAreWrittenOncePerInterval(t *testing.T) {
	t.Parallel()
	r := newSampleRig(t, 2)
	r.add("a")
	r.flushSamples(false)
	before, _ := r.stored()
	r.add("b", "c", "d")
	r.flushSamples(false)
	if after, _ := r.stored(); before == "" || after != before {
		t.Fatalf("the file changed from %q to %q", before, after)
	}
	r.clock.add(deferInterval)
	r.flushSamples(false)
	if _, plain := r.stored(); strings.Contains(plain, "\nb") || !strings.HasSuffix(plain, "\nd") {
		t.Errorf("the file has %q; want the latest samples, and not one that they have evicted", plain)
	}
}
