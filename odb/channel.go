package odb

import (
	"net/http"
	"net/netip"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var notAddress = message.Template{Code: "setting_address", Text: "parse address {value}: expected an IP address or a network such as 10.1.0.0/16"}

var (
	corsAnyOrigin = message.Template{Code: "cors_any_origin", Text: "credentials cannot be allowed for the origin *; list the origins explicitly"}
	originSyntax  = message.Template{Code: "origin_syntax", Text: "must be * or an origin such as https://shop.example"}
	multipartBody = message.Template{Code: "multipart_body", Text: "requires body to be auto or form, but it is {value}"}
	soapNeedsHTTP = message.Template{Code: "soap_needs_http", Text: "can be soap only if transport is http"}
)

// TransportHTTP is the transport of channels at the traffic port; those of others take
// their messages from an outgoing connection.
const TransportHTTP = "http"

// ChannelSpec is an inbound endpoint that calls a service.
type ChannelSpec struct {
	Transport  string    `json:"transport" title:"Transport" help:"How messages arrive. http: as requests to a path; file: as files in a folder, on a file server or in a bucket; topic: from a durable topic; amqp, mqtt, kafka: from a broker; sql: as rows of a table; imap: as mail; websocket: from a WebSocket server; tcp: as frames on a TCP port, such as HL7 over MLLP; modbus, opcua: as readings from a device." enum:"*" default:"http" class:"portable"`
	Enabled    bool      `json:"enabled" title:"Enabled" help:"A disabled channel accepts no messages and responds as if it did not exist." default:"true" class:"portable"`
	Method     string    `json:"method" title:"Method" help:"HTTP method; ANY matches all methods." enum:"GET,POST,PUT,PATCH,DELETE,OPTIONS,ANY" default:"GET" when:"transport=http" beside:"path" class:"portable"`
	Path       string    `json:"path" title:"Path" help:"URL path. {name} matches one segment, and a trailing {name...} matches the rest of the path. The most specific pattern wins." required:"true" example:"/orders/{id}" when:"transport=http" class:"portable"`
	Connection string    `json:"connection" title:"Connection" help:"The outgoing connection that messages are read from. Its type must match the transport; file channels accept folder, sftp, ftp, smb and s3." ref:"outgoing" required:"true" when:"transport=file,amqp,mqtt,kafka,sql,imap,websocket" types:"@transport" class:"portable"`
	File       FileRules `json:"file" title:"Files" help:"Which files are picked up, when, and what happens to them afterwards." when:"transport=file"`

	Async bool `json:"async" title:"Asynchronous" help:"Store the request in the ODB, respond with 202 and a message ID, and then call the service with retries. An Idempotency-Key header deduplicates requests; a key that is reused with other content gets 422. A TCP channel acknowledges each message once it is stored." when:"transport=http" class:"portable"`

	PGP PGPRules `json:"pgp" title:"PGP" help:"Decrypts files and verifies their signatures before the service is called. The format follows from the file name without .pgp, .gpg or .asc." when:"transport=file" advanced:"true"`

	Topic TopicSource `json:"topic" title:"Topic" help:"Which topic the channel subscribes to, and the limits of its backlog." when:"transport=topic" or:"async"`

	AMQP AMQPSource `json:"amqp" title:"AMQP" help:"Which queue is consumed." when:"transport=amqp"`

	MQTT MQTTSource `json:"mqtt" title:"MQTT" help:"Which topics are subscribed to." when:"transport=mqtt"`

	Kafka KafkaSource `json:"kafka" title:"Kafka" help:"Which topics are consumed, and by which consumer group." when:"transport=kafka"`

	SQL SQLSource `json:"sql" title:"SQL" help:"Which rows are read, and how progress is recorded." when:"transport=sql"`

	IMAP IMAPSource `json:"imap" title:"IMAP" help:"Which mailbox is read, and what happens to mail afterwards." when:"transport=imap"`

	WebSocket WebSocketSource `json:"websocket" title:"WebSocket" help:"How the WebSocket connection is used." when:"transport=websocket"`

	// Settings is [OutgoingSpec.Settings] for a transport that has no field here.
	Settings any `json:"-"`

	// Declared protocols add themselves to the condition.
	Readings ReadingRules `json:"readings" title:"Readings" help:"How readings are converted, buffered and batched." when:"transport=mqtt"`

	Service     string            `json:"service" title:"Service" help:"The service that handles the messages. A channel with body=mcp has tools instead." ref:"service" required:"true" unless:"body=mcp" show:"body!=mcp" class:"portable"`
	Track       map[string]string `json:"track" title:"Business keys" help:"Maps key names to dotted paths in the input, such as order: number or customer: buyer.id. A path continues in each item of a list. Messages with keys are stored regardless of sampling, and can be found by their values. At most 16 names." example:"order=number" rank:"6" class:"portable"`
	Security    []string          `json:"security" title:"Security" help:"Security definitions accepted by the channel; a caller must satisfy any one of them. If empty, the channel is public." ref:"security" when:"transport=http" types:"basic,apikey,jwt,certificate,hmac" rank:"3" class:"portable"`
	PassAuth    bool              `json:"pass_authorization" title:"Pass Authorization header" help:"Pass the Authorization header to the service, for services that check credentials themselves. By default, the channel removes it. The message log never stores it." when:"transport=http" advanced:"true" class:"portable"`
	Body        string            `json:"body" title:"Body" help:"Accepted body format. auto: chosen by Content-Type (JSON, XML, form or CSV; other types receive 415), or by extension for files; text, binary: passed to the service as a string or as base64; blob: any content, passed as a handle to bytes that stay outside the service's memory; xlsx, jsonl, lines, fixed: an array of the rows, JSON values, lines or fixed-width records; soap: a SOAP 1.1 or 1.2 envelope (HTTP only); hl7: one HL7 v2 message; edifact, x12: an array of the messages of an interchange, whose envelopes are verified; mcp: tool calls of AI agents through the Model Context Protocol (HTTP only); none: no body is accepted, and the service reads a file itself." enum:"auto,json,xml,form,csv,text,binary,none,xlsx,jsonl,lines,fixed,blob,soap,hl7,mcp,edifact,x12" default:"auto" class:"portable"`
	MaxBody     Size              `json:"max_body" title:"Max body size" help:"A larger body is rejected with 413; a gzip body is also measured after decompression. With file.batch, this limits one batch. Blobs and uploaded files use disk space (spool_size in node.toml) instead of memory. For other bodies, regardless of this setting, 413 is also returned for a body that the node has no memory for and, for a TypeScript service, JSON or text larger than half of service_memory (32MiB unless changed in node.toml); an array of small objects needs eight times its size in service memory. XML is limited to 500,000 elements, attributes and text nodes, and CSV to 1,000,000 fields." default:"1MiB" advanced:"true" class:"portable"`
	Multipart   bool              `json:"multipart" title:"Multipart" help:"Also accept multipart/form-data, if body is auto or form. Text fields are read as in a form, and files become blobs. A body can have 1,000 parts and 1MiB of text fields." when:"transport=http" advanced:"true" show:"body=auto,form" class:"portable"`
	Params      string            `json:"params" title:"Parameters" help:"auto: separate if the channel accepts a webhook signature, which does not cover the URL, and otherwise merge; merge: path and query parameters become fields of the input object (path overrides body, and body overrides query); separate: they are available only in ctx.http." enum:"auto,merge,separate" default:"auto" was:"merge" when:"transport=http" advanced:"true" class:"portable"`
	Answer      string            `json:"answer" title:"Response format" help:"auto: chosen by the Accept header, preferring JSON; json, xml: always that format. If the client does not accept the format, it receives 406." enum:"auto,json,xml" default:"auto" when:"transport=http" advanced:"true" class:"portable"`
	Compress    bool              `json:"compress" title:"Compress responses" help:"Compress text, JSON and XML responses of 1KiB or more with gzip, if the client accepts it." when:"transport=http" advanced:"true" class:"portable"`
	Status      int               `json:"status" title:"Status" help:"Status code of a successful response, unless the service sets one." default:"200" min:"200" max:"299" when:"transport=http" advanced:"true" class:"portable"`
	Headers     map[string]string `json:"headers" title:"Headers" help:"Headers added to every response." when:"transport=http" advanced:"true" class:"portable"`
	Timeout     Duration          `json:"timeout" title:"Timeout" help:"Time limit for the whole request; the service's own timeout may be shorter. A request that exceeds it receives 504." default:"60s" advanced:"true" class:"portable"`
	MaxInFlight int               `json:"max_in_flight" title:"Max concurrent messages" help:"How many messages one node processes at a time. 1 preserves their order; messages with the same key keep their order with any value." when:"transport=file,topic,amqp,mqtt,kafka,sql,imap,websocket" or:"async" default:"1" min:"1" max:"1000" advanced:"true" class:"portable"`
	Attempts    int               `json:"attempts" title:"Attempts" help:"Maximum number of attempts to process a message before it becomes a dead letter or, for a file, moves to the failed folder. A message that the service rejects (4xx) fails immediately." when:"transport=file,topic,amqp,mqtt,kafka,sql,imap,websocket" or:"async" default:"5" min:"1" max:"1000" advanced:"true" class:"portable"`
	Backoff     Duration          `json:"backoff" title:"Initial backoff" help:"Delay before the second attempt. It doubles with each further attempt, up to 5m." when:"transport=file,topic,amqp,mqtt,kafka,sql,imap,websocket" or:"async" default:"1s" advanced:"true" class:"portable"`

	MaxWait     Duration `json:"max_wait" title:"Max wait" help:"While the outgoing connection that made a call fail is down or throttled, the message waits without using attempts, until it is this old. Unless an integration reads them, files wait only for a throttled connection. 0s disables waiting." when:"transport=topic,amqp,mqtt,kafka,sql,imap,websocket,file" or:"async" default:"24h" advanced:"true" class:"portable"`
	PauseAfter  int      `json:"pause_after" title:"Pause after dead letters" help:"Pause the channel when this many messages in a row have become dead letters, so that the others stay at their source. It resumes when the last of them is resent successfully or discarded, or when you raise this setting. 0 never pauses." when:"transport=topic,amqp,mqtt,kafka,sql,imap,websocket" or:"async" min:"0" max:"100000" advanced:"true" class:"portable"`
	Nodes       string   `json:"nodes" title:"Nodes" help:"all: every node consumes, unless the source permits only one consumer; one: one node consumes, and another takes over if it fails. Any other value is the name of the only node that consumes." when:"transport=file,topic,amqp,mqtt,kafka,sql,imap,websocket" default:"all" advanced:"true" class:"site"`
	ExpectEvery Duration `json:"expect_every" title:"Expect a message every" help:"Report a problem if no message has arrived for this long. 0s disables the check." when:"transport=file,topic,amqp,mqtt,kafka,sql,imap,websocket" example:"26h" advanced:"true" class:"portable"`

	Upgrade string      `json:"upgrade" title:"Upgrade" help:"websocket: accept WebSocket connections instead of requests. Each message calls the service, and its result is sent back." enum:"none,websocket" default:"none" when:"transport=http" advanced:"true" class:"portable"`
	Socket  SocketRules `json:"socket" title:"WebSocket server" help:"Settings of a channel with upgrade=websocket." when:"upgrade=websocket"`

	SOAP SOAPServer `json:"soap" title:"SOAP" help:"Settings of a channel with body=soap." when:"transport=http" show:"body=soap"`

	MCP MCPServer `json:"mcp,omitzero" title:"MCP" help:"Settings of a channel with body=mcp." when:"body=mcp"`

	XML         XMLRules          `json:"xml" title:"XML" help:"How XML requests and responses map to objects." advanced:"true"`
	CSV         CSVRules          `json:"csv" title:"CSV" help:"Format of incoming CSV data." advanced:"true"`
	CORS        CORSRules         `json:"cors" title:"CORS" help:"Which other origins may call the channel from a browser." when:"transport=http" advanced:"true"`
	RateLimit   RateLimit         `json:"rate_limit" title:"Rate limit" help:"Requests over the limit are rejected with 429. Counted per node." when:"transport=http" advanced:"true"`
	Balancing   BalancingRules    `json:"balancing" title:"Balancing" help:"Which node handles a request, and its priority in the queue." when:"transport=http" advanced:"true"`
	Messages    ChannelMessages   `json:"messages" title:"Messages" help:"What is stored about this channel's messages." advanced:"true"`
	AllowIPs    []string          `json:"allow_ips" title:"Allowed addresses" help:"IP addresses or CIDR networks that may call the channel; all others receive 403, or are disconnected from a TCP channel. If empty, any address is allowed." example:"10.1.0.0/16" when:"transport=http" advanced:"true" class:"site"`
	Zato        map[string]string `json:"zato" title:"Zato compatibility" help:"How the channel passes messages to a Zato service, or pushes them to a URL. signalbox import zato sets it; the Zato guide lists the keys." example:"input=text" advanced:"true" class:"portable"`
	Description string            `json:"description" title:"Description" help:"Free-form notes." multiline:"true" advanced:"true" class:"portable"`

	bindings
}

// XMLRules say how XML maps to objects and back on a channel.
type XMLRules struct {
	Root       string            `json:"root" title:"Root element" help:"Name of the root element in XML responses." default:"response" class:"portable"`
	Namespaces map[string]string `json:"namespaces" title:"Namespaces" help:"Maps prefixes to namespace URIs. Elements in these namespaces get these prefixes regardless of the sender's. Use _ for the empty prefix." class:"portable"`
	Arrays     []string          `json:"arrays" title:"Arrays" help:"Elements that always map to arrays, even when they occur only once." class:"portable"`
	Strip      bool              `json:"strip" title:"Strip prefixes" help:"Remove all namespaces and prefixes from incoming XML." class:"portable"`
}

// CORSRules say which web pages of other origins may call a channel.
type CORSRules struct {
	Origins     []string `json:"origins" title:"Origins" help:"Allowed origins, or * for any. If empty, CORS is disabled." example:"https://shop.example" class:"site"`
	Headers     []string `json:"headers" title:"Request headers" help:"Request headers that a page may send in addition to the CORS-safelisted ones." class:"portable"`
	Expose      []string `json:"expose" title:"Exposed headers" help:"Response headers that a page may read." class:"portable"`
	Credentials bool     `json:"credentials" title:"Credentials" help:"Allow pages to send cookies and credentials. Cannot be combined with the origin *." class:"portable"`
	MaxAge      Duration `json:"max_age" title:"Max age" help:"How long a browser may cache a preflight response." default:"10m" class:"portable"`
}

// RateLimit admits so many requests in a length of time.
type RateLimit struct {
	Requests int      `json:"requests" title:"Requests" help:"Number of requests allowed per period; 0 disables the limit." min:"0" max:"10000000" class:"portable"`
	Per      Duration `json:"per" title:"Per" help:"Length of the period." default:"1s" class:"portable"`
	Burst    int      `json:"burst" title:"Burst" help:"Number of requests allowed in a burst; 0 means the same as requests." min:"0" max:"10000000" class:"portable"`
	By       string   `json:"by" title:"Counted by" help:"Scope of the limit: the whole channel, each client IP address, or each authenticated user." enum:"channel,ip,user" default:"channel" class:"portable"`
}

// Validate checks what tags cannot: the path, the address lists and CORS.
func (s *ChannelSpec) Validate() Faults {
	var f Faults
	if _, err := ParsePattern(s.Path); err != nil && s.Transport == TransportHTTP {
		f.Report("/path", message.Of(err))
	}
	for i, a := range s.AllowIPs {
		if _, err := ParsePrefix(a); err != nil {
			f.Report("/allow_ips/"+strconv.Itoa(i), message.Of(err))
		}
	}
	for i, o := range s.CORS.Origins {
		if o == "*" && s.CORS.Credentials {
			f.Report("/cors/credentials", corsAnyOrigin.New())
		}
		if o != "*" && !strings.HasPrefix(o, "http://") && !strings.HasPrefix(o, "https://") {
			f.Report("/cors/origins/"+strconv.Itoa(i), originSyntax.New().Extended(", got %q", o))
		}
	}
	s.CSV.validate(&f)
	s.validateRecords(&f)
	s.validatePGP(&f)
	s.validateTransport(&f)
	s.validateMCP(&f)
	s.validateTrack(&f)
	s.validateZato(&f)
	if s.RateLimit.Requests > 0 && s.RateLimit.Per == 0 {
		f.Report("/rate_limit/per", invalid.Positive.New())
	}
	for _, name := range sortedKeys(s.Headers) {
		if !validHeader(name, s.Headers[name]) {
			f.Report("/headers/"+escapePointer(name), invalid.Header.New())
		}
	}
	if s.MaxBody == 0 && s.Body != "none" {
		f.Report("/max_body", invalid.Positive.New().Extended("; to reject request bodies, set body to none"))
	}
	if s.Multipart && s.Body != "auto" && s.Body != "form" {
		f.Report("/multipart", multipartBody.New("value", s.Body))
	}
	if s.Timeout == 0 {
		f.Report("/timeout", invalid.Positive.New())
	}
	return f
}

func (s *ChannelSpec) validateTransport(f *Faults) {
	if s.Body == BodySOAP && s.Transport != TransportHTTP {
		f.Report("/body", soapNeedsHTTP.New())
	}
	switch s.Transport {
	case TransportHTTP:
		s.validateSOAP(f)
		s.validateAsync(f)
		s.validateUpgrade(f)
	case TransportTopic:
		s.validateTopic(f)
	case "amqp":
		s.validateAMQP(f)
	case "mqtt":
		s.validateMQTT(f)
	case "kafka":
		s.validateKafka(f)
	case "sql":
		s.validateSQL(f)
	case "imap":
		s.validateIMAP(f)
	case "websocket":
		s.validateWebSocket(f)
	default:
		s.validateDeclared(f)
	}
}

// Claims makes one method and path shape unique: /a/{x} and /a/{y} are the same.
func (s *ChannelSpec) Claims() []string {
	p, err := ParsePattern(s.Path) // other transports have none
	if err != nil || !s.Enabled {
		return nil
	}
	return []string{"answers " + s.Method + " " + p.Shape()}
}

// validHeader reports whether name and value may stand in an HTTP message.
func validHeader(name, value string) bool {
	if name == "" || strings.ContainsAny(value, "\r\n\x00") {
		return false
	}
	for _, r := range name {
		if r > 127 || !strings.ContainsRune("!#$%&'*+-.^_`|~", r) && !isAlnum(r) {
			return false
		}
	}
	return http.CanonicalHeaderKey(name) != "X-Correlation-Id"
}

func isAlnum(r rune) bool {
	return r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'
}

// ParsePrefix reads a CIDR network or a single address.
func ParsePrefix(s string) (netip.Prefix, error) {
	if a, err := netip.ParseAddr(s); err == nil {
		return netip.PrefixFrom(a.Unmap(), a.Unmap().BitLen()), nil
	}
	p, err := netip.ParsePrefix(s)
	if err != nil {
		return netip.Prefix{}, &Error{Kind: Invalid, Err: notAddress.New("value", s)}
	}
	return p.Masked(), nil
}
