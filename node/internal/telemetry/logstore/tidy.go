package logstore

import (
	"context"
	"encoding/json"
	"log/slog"

	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/node/trace"
)

// tidy returns a record as it may be written: without credentials that somebody else's text
// has brought, and with the correlation id of the message in whose course it was logged.
func tidy(ctx context.Context, r slog.Record) slog.Record {
	changed, hasCID := false, false
	r.Attrs(func(a slog.Attr) bool {
		_, c := clean(a.Value)
		changed, hasCID = changed || c, hasCID || a.Key == "cid"
		return true
	})
	cid := ""
	if !hasCID {
		cid = trace.CID(ctx)
	}
	message := redact.Text(r.Message)
	if !changed && cid == "" && message == r.Message {
		return r
	}
	out := slog.NewRecord(r.Time, r.Level, message, r.PC)
	r.Attrs(func(a slog.Attr) bool {
		a.Value, _ = clean(a.Value)
		out.AddAttrs(a)
		return true
	})
	if cid != "" {
		out.AddAttrs(slog.String("cid", cid))
	}
	return out
}

// clean returns a value without credentials, and whether it had any.
func clean(v slog.Value) (slog.Value, bool) {
	switch v = v.Resolve(); v.Kind() { //nolint:exhaustive // numbers and times have no credentials
	case slog.KindString:
		text := redact.Text(v.String())
		return slog.StringValue(text), text != v.String()
	case slog.KindAny:
		if err, ok := v.Any().(error); ok {
			text := redact.Text(err.Error())
			return slog.StringValue(text), text != err.Error()
		}
		text, err := json.Marshal(v.Any())
		if clean := redact.Text(string(text)); err == nil && clean != string(text) {
			return slog.AnyValue(json.RawMessage(clean)), true
		}
	case slog.KindGroup:
		changed, out := false, []slog.Attr{}
		for _, a := range v.Group() {
			value, had := clean(a.Value)
			changed, out = changed || had, append(out, slog.Attr{Key: a.Key, Value: value})
		}
		return slog.GroupValue(out...), changed
	}
	return v, false
}
