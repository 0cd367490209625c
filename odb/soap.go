package odb

import (
	"cmp"
	"net/url"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	soapAction     = message.Template{Code: "soap_action", Text: "must not contain quotes, backslashes or line breaks"}
	soapNeedsBody  = message.Template{Code: "soap_needs_body", Text: "requires body to be soap, but it is {value}"}
	soapNeedsPost  = message.Template{Code: "soap_needs_post", Text: "must be POST if body is soap, but it is {value}"}
	soapAsync      = message.Template{Code: "soap_async", Text: "cannot be combined with body=soap; publish to a topic from the service instead"}
	soapNeedsBasic = message.Template{Code: "soap_needs_basic", Text: "requires a Basic security definition in security, which holds the user name and password"}
	soapNoSecurity = message.Template{Code: "soap_no_security", Text: "cannot be authenticated, because the channel has no security"}
	soapAddress    = message.Template{Code: "soap_address", Text: "must be an http or https URL without a query"}
)

// BodySOAP is the body setting of a channel that accepts SOAP envelopes.
const BodySOAP = "soap"

// The values of the username_token settings.
const (
	TokenNone   = "none"
	TokenText   = "text"
	TokenDigest = "digest"
	TokenAny    = "any"
)

// SOAPClient holds the SOAP settings of an HTTP connection.
type SOAPClient struct {
	WSDL          string       `json:"wsdl" title:"WSDL" help:"The WSDL 1.1 document of the remote service. It is stored here and never fetched. On the command line, soap.wsdl=@FILE also uploads the files that it imports. Without a WSDL, calls specify their own XML." multiline:"true" class:"portable"`
	Imports       []WSDLImport `json:"imports" title:"Imported documents" help:"The schemas and WSDL documents that the WSDL imports or includes. Together with the WSDL, they can have up to 3.5MiB." class:"portable" with:"wsdl"`
	Port          string       `json:"port" title:"Port" help:"Name of the WSDL port or binding to use. If empty, the first one that matches the SOAP version is used. Requests always go to the connection's URL." class:"portable"`
	Version       string       `json:"version" title:"SOAP version" help:"auto: the version of the WSDL port, or 1.1 without a WSDL." enum:"auto,1.1,1.2" default:"auto" class:"portable"`
	Action        string       `json:"action" title:"Default action" help:"SOAP action of calls for which neither the call nor the WSDL specifies one." class:"portable"`
	MTOM          bool         `json:"mtom" title:"MTOM" help:"Send binary content as MTOM attachments, and return binary content to services as blobs instead of base64 strings." class:"portable"`
	UsernameToken string       `json:"username_token" title:"UsernameToken" help:"Authenticate with a WS-Security UsernameToken. text: sends the password, so use it only with TLS; digest: sends a hash of the password, a nonce and the time." enum:"none,text,digest" default:"none" class:"portable"`
	Username      string       `json:"username" title:"User" help:"User name in the UsernameToken." when:"username_token=text,digest" required:"true" class:"site"`
	Password      Secret       `json:"password" title:"Password" help:"Password for the UsernameToken." when:"username_token=text,digest" required:"true" class:"site"`
	Timestamp     bool         `json:"timestamp" title:"Timestamp" help:"Add a WS-Security Timestamp that expires after 5 minutes. WCF services usually require it." class:"portable"`
}

// SOAPServer holds the SOAP settings of an HTTP channel.
type SOAPServer struct {
	WSDL          string       `json:"wsdl" title:"WSDL" help:"The WSDL 1.1 document that the channel implements. On the command line, soap.wsdl=@FILE also uploads the files that it imports. Without a WSDL, any operation is accepted and all values are strings." multiline:"true" class:"portable"`
	Imports       []WSDLImport `json:"imports" title:"Imported documents" help:"The schemas and WSDL documents that the WSDL imports or includes. Together with the WSDL, they can have up to 3.5MiB." class:"portable" with:"wsdl"`
	Port          string       `json:"port" title:"Port" help:"Name of the WSDL port or binding to implement. If empty, the first one is used. The channel accepts both SOAP 1.1 and 1.2." class:"portable"`
	Operations    []SOAPRoute  `json:"operations" title:"Services by operation" help:"Operations that have their own service. All other operations call the channel's service." class:"portable"`
	Understood    []string     `json:"understood" title:"Understood headers" help:"SOAP headers that the service processes in addition to those in the WSDL, each as a local name or as {namespace}name. A request with any other mustUnderstand header receives a fault." class:"portable"`
	MTOM          bool         `json:"mtom" title:"MTOM" help:"Pass binary content to the service as blobs instead of base64 strings, and send binary content in responses as MTOM attachments. MTOM requests are accepted regardless of this setting." class:"portable"`
	UsernameToken string       `json:"username_token" title:"UsernameToken" help:"Require a WS-Security UsernameToken instead of HTTP authentication. It must match one of the channel's Basic security definitions. text, digest: the required password type; any: either type." enum:"none,text,digest,any" default:"none" class:"portable"`
	TokenWindow   Duration     `json:"token_window" title:"Token time window" help:"Maximum difference between a token's creation time and the node's clock. Each node rejects a nonce that it has already seen within this window." when:"username_token=text,digest,any" default:"5m" class:"portable"`
	Publish       string       `json:"publish" title:"Publish WSDL" help:"Who can download the WSDL with GET ?wsdl. public: any allowed address; authenticated: only callers with HTTP credentials for the channel; none: the WSDL is not served." enum:"public,authenticated,none" default:"public" class:"portable"`
	Address       string       `json:"address" title:"Public address" help:"URL of the channel in the published WSDL. If empty, it is derived from the request. Set it if the cluster is behind a proxy." example:"https://api.acme.example/soap/orders" class:"site"`
}

// WSDLImport is a document that a WSDL imports or includes, directly or indirectly.
type WSDLImport struct {
	Location string `json:"location" title:"Location" help:"The document's URL, or its path relative to the WSDL." required:"true" example:"types/order.xsd"`
	Content  string `json:"content" title:"Content" help:"The text of the document." required:"true" multiline:"true"`
}

// SOAPRoute assigns an operation of a SOAP channel to a service.
type SOAPRoute struct {
	Name    string `json:"name" title:"Operation" help:"Name of the operation. Without a WSDL, the local name of the body element." required:"true"`
	Service string `json:"service" title:"Service" help:"The service that handles the operation." ref:"service" required:"true"`
}

// InUse reports whether the settings show that the remote system is a SOAP service.
func (s *SOAPClient) InUse() bool {
	return s.WSDL != "" || s.Action != "" || s.Version != "" && s.Version != "auto" || s.UsernameToken == TokenText || s.UsernameToken == TokenDigest
}

// The admin API checks the content of a WSDL. These rules must give the same result in every
// release, whereas the supported subset of WSDL can grow.
func validateWSDL(f *Faults, wsdl, port string, imports []WSDLImport) {
	if wsdl == "" && port != "" {
		f.Report("/soap/port", invalid.Requires.New("other", "soap.wsdl"))
	}
	if wsdl == "" && len(imports) > 0 {
		f.Report("/soap/imports", invalid.Requires.New("other", "soap.wsdl"))
	}
	seen := map[string]bool{}
	for i, doc := range imports {
		if seen[doc.Location] {
			f.Report("/soap/imports/"+strconv.Itoa(i)+"/location", invalid.NameTwice.New("name", strconv.Quote(doc.Location)))
		}
		seen[doc.Location] = true
	}
}

func (s *OutgoingSpec) validateSOAP(f *Faults) {
	validateWSDL(f, s.SOAP.WSDL, s.SOAP.Port, s.SOAP.Imports)
	if strings.ContainsAny(s.SOAP.Action, "\"\\\r\n\x00") {
		f.Report("/soap/action", soapAction.New())
	}
}

func (s *ChannelSpec) validateSOAP(f *Faults) {
	o := &s.SOAP
	if s.Body != BodySOAP {
		if o.configured() {
			f.Report("/soap", soapNeedsBody.New("value", s.Body))
		}
		return
	}
	validateWSDL(f, o.WSDL, o.Port, o.Imports)
	if s.Method != "POST" {
		f.Report("/method", soapNeedsPost.New("value", s.Method))
	}
	if s.Async {
		f.Report("/async", soapAsync.New())
	}
	seen := map[string]bool{}
	for i, route := range o.Operations {
		if seen[route.Name] {
			f.Report("/soap/operations/"+strconv.Itoa(i)+"/name", invalid.NameTwice.New("name", strconv.Quote(route.Name)))
		}
		seen[route.Name] = true
	}
	if o.UsernameToken != TokenNone && len(s.Security) == 0 {
		f.Report("/soap/username_token", soapNeedsBasic.New())
	}
	if o.UsernameToken != TokenNone && o.TokenWindow <= 0 {
		f.Report("/soap/token_window", invalid.Positive.New())
	}
	if o.Publish == "authenticated" && len(s.Security) == 0 {
		f.Report("/soap/publish", soapNoSecurity.New())
	}
	if o.Address != "" && !isEndpointURL(o.Address) {
		f.Report("/soap/address", soapAddress.New())
	}
}

// configured reports whether a setting differs from its default.
func (s *SOAPServer) configured() bool {
	texts := s.WSDL != "" || s.Port != "" || s.Address != ""
	lists := len(s.Imports)+len(s.Operations)+len(s.Understood) > 0
	choices := cmp.Or(s.UsernameToken, TokenNone) != TokenNone || cmp.Or(s.Publish, "public") != "public"
	return texts || lists || choices || s.MTOM
}

func isEndpointURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.RawQuery != "" || u.Fragment != "" {
		return false
	}
	return u.Host != "" && (u.Scheme == "http" || u.Scheme == "https")
}
