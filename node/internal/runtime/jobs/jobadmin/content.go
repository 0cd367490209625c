package jobadmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

// runWithContent converts a run, with as much of its payload and output as the caller may read. Such a read
// is audited.
func runWithContent(c *endpoint.Call, r odb.Run) jobapi.Run {
	out := RunOf(visibleRun(c, r))
	if r.Own || len(r.Payload)+len(r.Output) == 0 {
		return out
	}
	if !c.Content().Granted() {
		out.Withheld = outcomeapi.WithheldRole
		return out
	}
	redact := func(value []byte, complete bool) []byte {
		if len(value) == 0 {
			return nil
		}
		shown := messagelog.RedactJobContent(c.Env.Running(), value, complete)
		if shown == nil {
			out.Withheld = outcomeapi.WithheldSettings
		} else {
			c.Notes.Looked = true
		}
		return shown
	}
	complete := r.Size <= int64(len(r.Output))
	out.Payload = redact(r.Payload, true)
	out.Output = string(redact([]byte(r.Output), complete))
	if complete && out.Output != "" {
		out.Size = int64(len(out.Output)) // a larger size would mean that it was truncated
	}
	return out
}
