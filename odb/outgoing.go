package odb

import (
	"strconv"

	"signalbox.internal/odb/keypair"
	"signalbox.internal/odb/message"
)

var tlsVersionOrder = message.Template{Code: "tls_version_order", Text: "must not be lower than min_version"}

// OutgoingSpec is a connection to another system, used by services by its name. Its
// type is a protocol. What only one type has is an object named after it: a field here, or
// Settings. HTTP and SQL have such settings at the top level.
type OutgoingSpec struct {
	Type    string `json:"type" title:"Type" help:"Type of the remote system." enum:"*" default:"http" class:"portable"`
	Enabled bool   `json:"enabled" title:"Enabled" help:"Calls through a disabled connection fail immediately." default:"true" class:"site"`

	URL            string            `json:"url" title:"URL" help:"Base URL, to which a service can append a path. May contain {name} parameters. For websocket, the complete ws or wss URL." when:"type=http,websocket" required:"true" example:"https://api.partner.example/v1/customers/{id}" class:"site"`
	Headers        map[string]string `json:"headers" title:"Headers" help:"Headers sent with every request. Credentials are encrypted at rest. They are recognized by name (such as Authorization, Cookie or X-Api-Key), by value, or by the prefix secret: on the value." when:"type=http,websocket" credentials:"true" rank:"6" class:"portable"`
	Query          map[string]string `json:"query" title:"Query" help:"Query parameters sent with every request. Credentials are encrypted at rest. They are recognized by name (such as key, token or sig) or by the prefix secret: on the value." when:"type=http,websocket" credentials:"true" advanced:"true" class:"site"`
	Security       string            `json:"security" title:"Security" help:"The security definition used to authenticate: Basic, API key, OAuth 2 or, for HTTP, NTLM or an HMAC signature. Kafka and mail connections accept only OAuth 2." ref:"security" when:"type=http,kafka,smtp,imap,websocket" types:"basic,apikey,oauth2,ntlm,hmac;websocket:basic,apikey,oauth2;kafka,smtp,imap:oauth2" class:"portable"`
	Timeout        Duration          `json:"timeout" title:"Timeout" help:"How long an attempt may make no progress. A slow transfer continues until the caller's deadline." when:"type=http,amqp,mqtt,kafka,sftp,ftp,s3,smtp,imap,ldap,redis,websocket" default:"30s" advanced:"true" class:"portable"`
	Retries        int               `json:"retries" title:"Retries" help:"Number of retries after a network error or a 502, 503 or 504 response. A request is retried only when that is safe: its method is idempotent, or nothing was sent." when:"type=http" default:"2" min:"0" max:"10" advanced:"true" class:"portable"`
	RetryThrottled bool              `json:"retry_throttled" title:"Retry when throttled" help:"Also retry after a 429 response, whatever the method, once its Retry-After time has passed." when:"type=http" advanced:"true" class:"portable"`
	WaitThrottled  bool              `json:"wait_throttled" title:"Wait when throttled" help:"After a 429 response, all nodes hold this connection's requests until its Retry-After time. Messages wait without using attempts. A call that cannot wait fails with outgoing_throttled instead of returning the response." when:"type=http" default:"true" was:"false" advanced:"true" class:"portable"`
	RateLimit      OutgoingRateLimit `json:"rate_limit" title:"Rate limit" help:"Limits the requests of all nodes together. Messages and calls wait for their turn." when:"type=http,smtp" advanced:"true"`
	Breaker        BreakerRules      `json:"breaker" title:"Circuit breaker" help:"Suspends calls to a remote system that keeps failing." when:"type=http" advanced:"true"`
	TLS            TLSRules          `json:"tls" title:"TLS" help:"Server verification and client certificate settings." when:"type=http,sql,amqp,mqtt,kafka,ftp,s3,smtp,imap,ldap,redis,websocket" show:"driver!=sqlite"`
	Proxy          ProxyRules        `json:"proxy" title:"Proxy" help:"HTTP proxy through which requests are sent." when:"type=http,websocket,sftp,s3" advanced:"true"`
	FollowRedirect bool              `json:"follow_redirects" title:"Follow redirects" help:"Follow up to 10 redirects. Only a request that reads follows one to another origin (scheme, host and port), without credentials and never from HTTPS to HTTP. Any other redirect is returned as the response." when:"type=http" advanced:"true" class:"portable"`
	Cookies        bool              `json:"cookies" title:"Retain cookies" help:"Store the server's cookies in memory and send them with later requests. All calls on a node share them, except those that set a Cookie header." when:"type=http" advanced:"true" class:"portable"`
	MaxAnswer      Size              `json:"max_answer" title:"Max response size" help:"A larger response causes an error." when:"type=http" default:"10MiB" advanced:"true" class:"portable"`
	ZatoForms      bool              `json:"zato_forms" title:"Forms from Zato services" help:"Zato services send a dict as a form instead of JSON, unless a Content-Type is set. The import enables this for connections without a data format." when:"type=http" advanced:"true" class:"portable"`
	KeepSlashes    bool              `json:"keep_slashes" title:"Slashes in parameters" help:"A slash in the value of a {name} parameter separates path segments instead of being sent as %2F. The segments . and .. are still rejected. The Zato import enables this." when:"type=http" advanced:"true" class:"portable"`
	PingMethod     string            `json:"ping_method" title:"Ping method" help:"HTTP method of the health check." when:"type=http" enum:"HEAD,GET,OPTIONS" default:"HEAD" advanced:"true" class:"portable"`
	PingPath       string            `json:"ping_path" title:"Ping path" help:"Path of the health check, relative to the URL. Any status below 500 counts as reachable; 401 is reported as rejected credentials." when:"type=http" advanced:"true" class:"portable"`
	Allow          []string          `json:"allow" title:"Allowed networks" help:"Private, loopback, link-local and cloud metadata addresses are blocked unless they are in one of these networks." when:"type=http,sql,amqp,mqtt,kafka,sftp,ftp,s3,smtp,imap,ldap,redis,websocket" example:"10.20.0.0/16" show:"driver!=sqlite" class:"site"`

	Driver       string            `json:"driver" title:"Driver" help:"Database type." when:"type=sql" enum:"sqlite,postgres,mysql,oracle,sqlserver" default:"postgres" class:"site"`
	Host         string            `json:"host" title:"Host" help:"Host name or address of the server. For a named instance of SQL Server, HOST\\INSTANCE. Not used with sqlite." when:"type=sql,amqp,mqtt,sftp,ftp,s3,smtp,imap,ldap,redis" show:"driver!=sqlite" rank:"2" class:"site"`
	Port         int               `json:"port" title:"Port" help:"Server port; 0 means the protocol's default port." when:"type=sql,amqp,mqtt,sftp,ftp,s3,smtp,imap,ldap,redis" min:"0" max:"65535" show:"driver!=sqlite" beside:"host" class:"site"`
	Database     string            `json:"database" title:"Database" help:"Name of the database or Oracle service. For sqlite, the name of a file in the node's data_folder." when:"type=sql" required:"true" class:"site"`
	Username     string            `json:"username" title:"User" help:"User name. For LDAP, the bind DN; for S3, the access key ID; for a domain login to SQL Server, DOMAIN\\USER." when:"type=sql,amqp,mqtt,kafka,sftp,ftp,s3,smtp,imap,ldap,redis" show:"driver!=sqlite" rank:"3" class:"site"`
	Password     Secret            `json:"password" title:"Password" help:"The user's password. For S3, the secret access key." when:"type=sql,amqp,mqtt,kafka,sftp,ftp,s3,smtp,imap,ldap,redis" show:"driver!=sqlite" rank:"3" class:"site"`
	Options      map[string]string `json:"options" title:"Options" help:"Driver options. Only options known to be safe are accepted." when:"type=sql" advanced:"true" class:"site"`
	Init         []string          `json:"init" title:"Init statements" help:"Statements run when the connection is first established, such as CREATE TABLE IF NOT EXISTS. They must be idempotent." when:"type=sql" multiline:"true" rank:"6" class:"portable"`
	MaxOpen      int               `json:"max_open" title:"Max connections" help:"Maximum number of open connections per node." when:"type=sql" default:"10" min:"1" max:"1000" advanced:"true" class:"portable"`
	MaxIdle      int               `json:"max_idle" title:"Idle connections" help:"Number of connections kept open while the pool is idle." when:"type=sql" default:"2" min:"0" max:"1000" advanced:"true" class:"portable"`
	MaxLifetime  Duration          `json:"max_lifetime" title:"Max lifetime" help:"A connection is replaced after this time." when:"type=sql" default:"30m" advanced:"true" class:"portable"`
	QueryTimeout Duration          `json:"query_timeout" title:"Query timeout" help:"Time limit for one statement. The caller's deadline may be shorter." when:"type=sql" default:"30s" advanced:"true" class:"portable"`
	MaxRows      int               `json:"max_rows" title:"Max rows" help:"A query that returns more rows fails; results are never silently truncated." when:"type=sql" default:"10000" min:"1" max:"1000000" advanced:"true" class:"portable"`
	Folder       FolderRules       `json:"folder" title:"Folder" help:"Location of the files." when:"type=folder"`

	AMQP AMQPConnection `json:"amqp" title:"AMQP" help:"Settings of an AMQP connection." when:"type=amqp"`

	MQTT MQTTConnection `json:"mqtt" title:"MQTT" help:"Settings of an MQTT connection." when:"type=mqtt" advanced:"true"`

	Kafka KafkaConnection `json:"kafka" title:"Kafka" help:"Settings of a Kafka connection." when:"type=kafka"`

	SFTP SFTPConnection `json:"sftp" title:"SFTP" help:"Settings of an SFTP connection." when:"type=sftp"`

	FTP FTPConnection `json:"ftp" title:"FTP" help:"Settings of an FTP connection." when:"type=ftp"`

	S3 S3Connection `json:"s3" title:"S3" help:"Settings of an S3 connection." when:"type=s3"`

	Upload UploadRules `json:"upload" title:"Uploads" help:"How files are written to the server." when:"type=sftp,ftp,s3" advanced:"true"`

	SMTP SMTPConnection `json:"smtp" title:"SMTP" help:"Settings of an SMTP connection." when:"type=smtp"`

	IMAP IMAPConnection `json:"imap" title:"IMAP" help:"Settings of an IMAP connection." when:"type=imap" advanced:"true"`

	LDAP LDAPConnection `json:"ldap" title:"LDAP" help:"Settings of an LDAP connection." when:"type=ldap"`

	Redis RedisConnection `json:"redis" title:"Redis" help:"Settings of a Redis connection." when:"type=redis"`

	WebSocket WebSocketConnection `json:"websocket" title:"WebSocket" help:"Settings of a WebSocket connection." when:"type=websocket"`

	SOAP SOAPClient `json:"soap" title:"SOAP" help:"Settings for calling a SOAP service." when:"type=http" advanced:"true"`

	// Settings points to the settings of a type that has no field here. [Decode] and [Encode]
	// store them under the type's name. Their Go type is not part of the public API.
	Settings any `json:"-"`

	ConnectTimeout Duration `json:"connect_timeout" title:"Connect timeout" help:"Time limit for connecting to the remote system." when:"type=http,sql,amqp,mqtt,kafka,sftp,ftp,s3,smtp,imap,ldap,redis,websocket" default:"5s" advanced:"true" show:"driver!=sqlite" class:"portable"`
	PingEvery      Duration `json:"ping_every" title:"Ping interval" help:"How often the remote system's health is checked. With 0s, health is inferred from regular calls only. The default for IMAP is 5m, because frequent logins can block a mailbox." default:"30s" default_if:"type=imap:5m" was:"30s" advanced:"true" class:"portable"`
	Description    string   `json:"description" title:"Description" help:"Free-form notes." multiline:"true" advanced:"true" class:"portable"`

	bindings
}

// TLSRules are the TLS options of a connection.
type TLSRules struct {
	Mode       string `json:"mode" title:"Mode" help:"required: the connection starts with a TLS handshake; starttls: it starts unencrypted and must be upgraded before login (SMTP, IMAP, FTP and LDAP); none: no encryption. With a URL, its scheme decides instead." enum:"required,starttls,none" default:"required" show:"type!=http,sql,websocket,oauth2,oidc,jwt" class:"site"`
	CA         string `json:"ca" title:"CA certificates" help:"PEM CA certificates used to verify the server. If empty, the system's are used." multiline:"true" advanced:"true" class:"site"`
	Cert       string `json:"cert" title:"Client certificate" help:"PEM certificate presented to the server." multiline:"true" advanced:"true" class:"site"`
	Key        Secret `json:"key" title:"Client key" help:"PEM private key of the client certificate." advanced:"true" class:"site" with:"cert"`
	ServerName string `json:"server_name" title:"Server name" help:"Name expected in the server's certificate. Defaults to the URL's host." advanced:"true" class:"site"`
	MinVersion string `json:"min_version" title:"Minimum version" help:"Minimum TLS version. Versions 1.0 and 1.1 are insecure." enum:"1.0,1.1,1.2,1.3" default:"1.2" advanced:"true" class:"site"`
	MaxVersion string `json:"max_version" title:"Maximum version" help:"Maximum TLS version. Use 1.2 for a server that requests the client certificate only for some paths." enum:"1.2,1.3" default:"1.3" advanced:"true" class:"site"`
	Legacy     bool   `json:"legacy" title:"Legacy algorithms" help:"Also offer weak cipher suites that old servers require: RSA key exchange, CBC with SHA-256, and 3DES." advanced:"true" class:"site"`
	SkipVerify bool   `json:"skip_verify" title:"Skip verification" help:"Accept any server certificate. Use only for testing: the connection can then be intercepted." advanced:"true" class:"site"`
}

// The values of [TLSRules.Mode].
const (
	TLSRequired = "required"
	TLSStart    = "starttls"
	TLSNone     = "none"
)

// Validate implements [Spec].
func (r *TLSRules) Validate() Faults {
	var f Faults
	if r.MinVersion == "1.3" && r.MaxVersion == "1.2" {
		f.Report("/max_version", tlsVersionOrder.New())
	}
	return f
}

// rejectMode reports a mode in settings where it would have no effect.
func (r *TLSRules) rejectMode(f *Faults, why string) {
	if r.Mode == TLSStart || r.Mode == TLSNone {
		f.Add("/tls/mode", "cannot be %s here, because %s", r.Mode, why)
	}
}

// tidy keeps a private key that came with the certificates in Key, unless one is there.
func (r *TLSRules) tidy() {
	var keys string
	r.CA, _ = keypair.Split(r.CA)
	r.Cert, keys = keypair.Split(r.Cert)
	if keys != "" && r.Key.IsZero() {
		r.Key = ClearSecret(keys)
	}
}

// Validate checks what tags cannot.
func (s *OutgoingSpec) Validate() Faults {
	var f Faults
	for i, a := range s.Allow {
		if _, err := ParsePrefix(a); err != nil {
			f.Report("/allow/"+strconv.Itoa(i), message.Of(err))
		}
	}
	switch s.Type {
	case "http":
		s.validateHTTP(&f)
		s.validateSOAP(&f)
		s.TLS.rejectMode(&f, "the scheme of the URL decides whether TLS is used")
	case "sql":
		s.validateSQL(&f)
	case "amqp":
		s.validateAMQP(&f)
	case "mqtt":
		s.validateMQTT(&f)
	case "kafka":
		s.validateKafka(&f)
	case "sftp":
		s.validateSFTP(&f)
	case "ftp":
		s.validateFTP(&f)
	case "s3":
		s.validateS3(&f)
	case "smtp":
		s.validateSMTP(&f)
	case "imap":
		s.validateIMAP(&f)
	case "ldap":
		s.validateLDAP(&f)
	case "redis":
		s.validateRedis(&f)
	case "websocket":
		s.validateWebSocket(&f)
	default:
		s.validateDeclared(&f)
	}
	return f
}
