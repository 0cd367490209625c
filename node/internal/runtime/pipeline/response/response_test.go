package response

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload/verdict"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func TestRepeatingRenewsATokenOnce(t *testing.T) {
	var reports []string
	run := &pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{Host: func(op string, args []byte) ([]byte, error) {
		reports = append(reports, op+string(args))
		return []byte(value.JSON(!strings.Contains(string(args), "false"))), nil
	}})}
	problems := []string{"rate limit exceeded", "rate limit exceeded", "unauthorized", "unauthorized"}
	_, err := Repeating(run, "api", func() (verdict.Verdict, error) {
		r := &Response{Status: 200, JSON: value.Of("error", problems[len(reports)])}
		return Judge(run, "api", r, verdict.Expectation{Role: verdict.Target})
	})
	want := []string{
		`outgoing.throttled{"connection":"api","retry_after_ms":1000}`, `outgoing.throttled{"connection":"api","retry_after_ms":2000}`,
		`outgoing.loginRejected{"connection":"api","renew":true}`, `outgoing.loginRejected{"connection":"api","renew":false}`,
	}
	if !slices.Equal(reports, want) {
		t.Errorf("got %q, want %q", reports, want)
	}
	if got := value.JSON(pipeline.Details(err)); got != `{"connection":"api","status":401}` {
		t.Errorf("got the details %s of %v", got, err)
	}
}

func TestQuoteHasTheDigitsOfTheResponse(t *testing.T) {
	const body = `{"ok":false,"fee":6.30}`
	run := &pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{Host: func(string, []byte) ([]byte, error) {
		return []byte(`{"status":200,"json":` + body + `}`), nil
	}})}
	result, _ := run.Do("http.request", value.Of("connection", "api"))
	r := &Response{Status: 200, JSON: value.Get(result, "json")}
	if _, err := Judge(run, "api", r, verdict.Expectation{Role: verdict.Target}); err == nil || !strings.HasSuffix(run.Sentence(err), body) {
		t.Errorf("got %v, want a rejection that quotes %s", err, body)
	}
}

func TestLocationID(t *testing.T) {
	for location, want := range map[string]any{
		"https://host/a/17/?x=/y": "17", "/accounts('a%20b')": "a b", "a/%ff": "%ff", "https://host": nil, "": nil,
	} {
		if got := FieldsOf(nil, 201, location).Get("$location_id"); got != want {
			t.Errorf("%q: got %v, want %v", location, got, want)
		}
	}
}

func TestStoredTextRetainsWhatFits(t *testing.T) {
	long := strings.Repeat("x", MaxStored)
	fields := value.Of("note", long, "id", 7, "lines", []any{value.Of("id", 1, "note", long)})
	if got, want := StoredText(fields, [][]string{{"lines", "id"}}), `{"id":7,"lines":[{"id":1}]}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := StoredText(fields, [][]string{{"note"}}); got != TooLarge {
		t.Errorf("got %d bytes, although a used field does not fit", len(got))
	}
}
