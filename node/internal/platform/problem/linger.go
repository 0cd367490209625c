package problem

import (
	"io"
	"net/http"
	"time"
)

// Some clients read no answer before their whole body is sent, and meet a broken
// connection when the server does not take it. So the rest of a body that was refused is
// taken and thrown away, up to so much, for so long. Shorter rests net/http takes itself.
const (
	lingerFrom = 256 << 10
	lingerMost = 64 << 20
	lingerFor  = 10 * time.Second
)

// keepsSending says whether more of the request's body comes than net/http takes. Who
// waits for "100 Continue" sends nothing, and a body that was too slow is not waited for.
func keepsSending(r *http.Request, status int) bool {
	if r == nil || r.Body == nil || r.ProtoMajor != 1 || r.Header.Get("Expect") != "" {
		return false
	}
	short := r.ContentLength >= 0 && r.ContentLength < lingerFrom
	tooSlow := status == http.StatusRequestTimeout || status == 499
	return !short && !tooSlow
}

// linger sends the answer and takes what is still coming of the request's body.
func linger(w http.ResponseWriter, r *http.Request, status int) {
	if !keepsSending(r, status) {
		return
	}
	c := http.NewResponseController(w)
	if c.Flush() != nil || c.SetReadDeadline(time.Now().Add(lingerFor)) != nil {
		return
	}
	_, _ = io.CopyN(io.Discard, r.Body, lingerMost)
	_ = c.SetReadDeadline(time.Time{}) // the connection may serve another request
}
