package channel

import (
	"errors"
	"net"
	"net/http"
	"os"
	"strconv"
	"time"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/platform/problem"
)

// firstChunk is how much memory a body gets on its word alone, in bytes.
const firstChunk = 256 << 10

// smallBody is what every service has memory for.
const smallBody = 1 << 20

// tellLargeEvery is how many seconds pass at least between two words in the log on bodies
// of one channel that are too large: anybody may send them.
const tellLargeEvery = 60

// readBody reads the whole body, or says why it is not taken. Nothing is read of a
// body whose announced size is too large, so that a client that waits for "100
// Continue" never sends it. What kind of body it is says how much memory it needs.
func (x *exchange) readBody(m payload.Media) ([]byte, *problem.Doc) {
	r, e := x.r, x.e
	if !hasBody(r) {
		return nil, nil
	}
	most := x.mostBody(m.Kind)
	if p := x.checkBody(most); p != nil {
		return nil, p
	}
	if x.raw != nil && x.raw.spooled == nil && !x.gzipped && x.in <= most { // already in memory
		if x.noted != nil {
			x.noted.In = x.in
		}
		x.capture.setBody(x.raw.data)
		return x.raw.data, x.reserveBodyMemory(r.Context(), x.in, m.Kind)
	}
	limited := x.readBy(x.start.Add(e.timeout))
	source, size := x.openBody(most)
	done := x.watchSlowBody(size)
	body, p, err := bodyReader{size: size, limit: most, reserve: func(size int64) *problem.Doc {
		return x.reserveBodyMemory(r.Context(), size, m.Kind)
	}, precheck: func(begin []byte) *problem.Doc {
		if err := e.bodies.Peek(begin, m); err != nil {
			return x.decodeProblem(err)
		}
		return nil
	}}.read(source)
	done()
	if err != nil {
		return nil, x.bodyProblem(err, most)
	}
	if x.noted != nil {
		x.noted.In = int64(len(body))
	}
	if limited { // else it would end the request while the service works
		x.readBy(time.Time{})
	}
	x.in = int64(len(body))
	x.capture.setBody(body)
	return body, p
}

// readBy sets the time by which the body must have come; false when the connection
// cannot do that.
func (x *exchange) readBy(t time.Time) bool {
	if w, ok := x.w.(interface{ SetReadDeadline(time.Time) error }); ok {
		return w.SetReadDeadline(t) == nil
	}
	return http.NewResponseController(x.w).SetReadDeadline(t) == nil
}

// hasBody reports whether a body has been announced.
func hasBody(r *http.Request) bool {
	return r.ContentLength != 0 && r.Body != nil && r.Body != http.NoBody
}

// mostBody is how long a body of that kind may be: what the channel allows, as far as the
// node and a machine of the service have memory for it.
func (x *exchange) mostBody(kind string) int64 {
	most := x.e.maxBody
	if x.e.spec.Body == payload.None {
		return 0
	}
	if largest := x.m.bodies.maxBodySize(); largest > 0 {
		most = min(most, largest)
	}
	if most > smallBody && payload.FormatOf(kind).Plain() { // these become no shorter as an input
		if s, ok := x.m.services.Get(x.e.spec.Service); ok && s.MaxInput > 0 {
			most = min(most, s.MaxInput)
		}
	}
	return most
}

// tooLarge refuses a body for its size. The log says so too, now and then: the sender is
// often another program that tells nobody.
func (x *exchange) tooLarge(most int64) *problem.Doc {
	if x.e.spec.Body == payload.None {
		return &problem.Doc{Status: http.StatusBadRequest, Code: codeNoBody, Detail: "this channel does not accept a request body"}
	}
	whose, remedy := "this channel accepts", "increase the channel's max_body"
	if most < x.e.maxBody {
		whose, remedy = "this channel's service has memory for", "increase service_memory or add memory to the node"
	}
	if x.e.mayWarn(x.m.now()) {
		x.m.log.Warn("request body too large", "channel", x.e.name, "cid", x.call.CID, "remote", x.r.RemoteAddr, "announced", x.r.ContentLength, "most", most, "remedy", remedy)
	}
	return &problem.Doc{
		Status: http.StatusRequestEntityTooLarge, Code: codeTooLarge,
		Detail: "the body is larger than the " + strconv.FormatInt(most, 10) + " bytes that " + whose,
	}
}

// mayWarn limits how often the channel logs a rejected body.
func (e *endpoint) mayWarn(now time.Time) bool {
	last := e.toldLarge.Load()
	return now.Unix()-last >= tellLargeEvery && e.toldLarge.CompareAndSwap(last, now.Unix())
}

func isTimeout(err error) bool {
	var ne net.Error
	return errors.Is(err, os.ErrDeadlineExceeded) || errors.As(err, &ne) && ne.Timeout()
}
