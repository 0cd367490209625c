package channel

import (
	"cmp"
	"context"
	"net/http"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/platform/problem"
)

// requestedWSDL returns the number of the WSDL document that r asks for: 0 for ?wsdl, and N for
// ?wsdl=N. It reports false if r is not a WSDL request.
func requestedWSDL(r *http.Request) (int, bool) {
	name, value, _ := strings.Cut(r.URL.RawQuery, "=")
	if !strings.EqualFold(name, "wsdl") || r.Method != http.MethodGet && r.Method != http.MethodHead {
		return 0, false
	}
	n, err := strconv.Atoi(cmp.Or(value, "0"))
	return n, err == nil
}

// route returns the endpoint of a request, or nil. A request for a WSDL belongs to the SOAP channel
// at its path, even though that channel's method is POST.
func (rs *routes) route(r *http.Request, pathSegments []string) *endpoint {
	if _, ok := requestedWSDL(r); ok {
		if e := rs.root.find(pathSegments, http.MethodPost); e != nil && e.soap != nil && e.soap.Service != nil && e.spec.SOAP.Publish != "none" {
			return e
		}
	}
	return rs.root.find(pathSegments, r.Method)
}

// isPublicWSDLRequest reports whether the request is for a WSDL that needs no credentials.
func (x *exchange) isPublicWSDLRequest() bool {
	return x.e.soap != nil && x.soap == nil && x.e.spec.SOAP.Publish == "public"
}

// serveWSDL responds with the requested WSDL document of a SOAP channel.
func (x *exchange) serveWSDL(ctx context.Context) {
	if p := x.admit(ctx); p != nil {
		x.fail(p)
		return
	}
	scheme := "http://"
	if x.r.TLS != nil || x.r.Header.Get("X-Forwarded-Proto") == "https" { // the balancer passes it only from trusted proxies
		scheme = "https://"
	}
	number, _ := requestedWSDL(x.r)
	text, ok := x.e.soap.Service.Document(number, cmp.Or(x.e.spec.SOAP.Address, scheme+x.r.Host+x.r.URL.EscapedPath()))
	if !ok {
		x.fail(&problem.Doc{Status: http.StatusNotFound, Code: codeNotFound, Detail: "the WSDL has no import with this number"})
		return
	}
	x.w.Header()["Content-Type"] = textXMLType
	x.send(ctx, http.StatusOK, []byte(text))
}
