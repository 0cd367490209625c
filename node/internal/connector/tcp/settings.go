package tcp

import (
	"crypto/x509"
	"net"
	"net/netip"
	"slices"
	"strconv"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/odb"
	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	tcpListen       = message.Template{Code: "tcp_listen", Text: "must be a port with an optional IP address, such as :2575 or 10.0.0.5:2575"}
	tcpBody         = message.Template{Code: "tcp_body", Text: "must be hl7, text, json, xml or binary, because a TCP message has no media type"}
	tcpReplyWithHl7 = message.Template{Code: "tcp_reply_with_hl7", Text: "cannot be combined with body=hl7, which sends HL7 acknowledgements"}
	tcpCharset      = message.Template{Code: "tcp_charset", Text: "must be a character set that includes ASCII, such as utf-8, iso-8859-1 or windows-1252"}
	tcpErrorWait    = message.Template{Code: "tcp_error_wait", Text: "requires tcp.application_ack=true, and must be shorter than timeout"}
)

// The values of ack_mode.
const ackOriginal = "original"

// The values of a channel's body setting that change its replies.
const (
	bodyHL7    = "hl7"
	bodyJSON   = "json"
	bodyBinary = "binary"
)

// mediaTypes maps the accepted values of a channel's body setting to the type of its messages.
var mediaTypes = map[string]string{
	bodyHL7: "text/plain", "text": "text/plain", bodyJSON: "application/json", "xml": "application/xml", bodyBinary: "application/octet-stream",
}

type channelSettings struct {
	Listen         string       `json:"listen" title:"Listen address" help:"The port on which each node listens, with an optional IP address before the colon." required:"true" example:":2575" class:"site"`
	Framing        string       `json:"framing" title:"Framing" help:"How messages are delimited. mllp: between the bytes 0B and 1C 0D, as in HL7; line: by LF or CRLF; length: by a big-endian prefix with the number of bytes that follow it." enum:"mllp,line,length" default:"mllp" class:"portable"`
	LengthBytes    int          `json:"length_bytes" title:"Length prefix" help:"Size of the length prefix in bytes." when:"framing=length" default:"4" min:"1" max:"4" class:"portable"`
	TLS            bool         `json:"tls" title:"TLS" help:"Require TLS 1.2 or later, with the certificates of the traffic port." class:"site"`
	ClientCA       string       `json:"client_ca" title:"Client CA certificates" help:"PEM certificates. If set, a client needs a certificate that one of them has issued." multiline:"true" advanced:"true" class:"site"`
	Charset        string       `json:"charset" title:"Character set" help:"Character set of messages and replies, unless an HL7 message declares one in MSH-18. If empty, it is UTF-8." example:"windows-1252" advanced:"true" class:"portable"`
	AckMode        string       `json:"ack_mode" title:"HL7 acknowledgements" help:"Applies if body is hl7. auto: as the sender requests in MSH-15 and MSH-16; original: always AA, AE or AR." enum:"auto,original" default:"auto" advanced:"true" class:"portable"`
	Ack            string       `json:"ack" title:"Reply to success" help:"Unless body is hl7: sent when the service returns nothing or, with async, when the message is stored. If empty, nothing is sent." example:"OK" advanced:"true" class:"portable"`
	Nack           string       `json:"nack" title:"Reply to failure" help:"Unless body is hl7: sent when a message fails. If empty, nothing is sent." example:"ERROR" advanced:"true" class:"portable"`
	MaxConnections int          `json:"max_connections" title:"Max connections" help:"Connections per node; further ones wait for up to 2s and are then closed. Each processes one message at a time." default:"100" min:"1" max:"1000" advanced:"true" class:"portable"`
	IdleTimeout    odb.Duration `json:"idle_timeout" title:"Idle timeout" help:"A connection is closed after this long without a message. 0s disables the limit." default:"1h" advanced:"true" class:"portable"`
	FrameTimeout   odb.Duration `json:"frame_timeout" title:"Frame timeout" help:"Time limit for the TLS handshake, for receiving a frame after its first byte, and for sending a reply. Above 1MiB, each further MiB gets this time again." default:"30s" advanced:"true" class:"portable"`
}

// DefaultCharset implements [connector.CharsetSettings].
func (s *channelSettings) DefaultCharset() string { return s.Charset }

// ListenAddress implements the interface that [odb.ListenAddress] asks for.
func (s *channelSettings) ListenAddress() string { return s.Listen }

func (s *channelSettings) framing() framing { return framing{s.Framing, s.LengthBytes} }

func validateChannel(spec *odb.ChannelSpec) (f odb.Faults) {
	s := connector.SettingsOf[channelSettings](spec.Settings)
	if s.Listen != "" && !isListenAddress(s.Listen) {
		f.Report("/tcp/listen", tcpListen.New())
	}
	if mediaTypes[spec.Body] == "" {
		f.Report("/body", tcpBody.New())
	}
	if s.ClientCA != "" && !s.TLS {
		f.Report("/tcp/client_ca", invalid.Requires.New("other", "tcp.tls=true"))
	} else if s.ClientCA != "" && !x509.NewCertPool().AppendCertsFromPEM([]byte(s.ClientCA)) {
		f.Report("/tcp/client_ca", invalid.NoPEM.New())
	}
	if s.FrameTimeout == 0 {
		f.Report("/tcp/frame_timeout", invalid.Positive.New())
	}
	if s.AckMode == ackOriginal && spec.Body != bodyHL7 {
		f.Report("/tcp/ack_mode", invalid.Requires.New("other", "body=hl7"))
	}
	if !validateCharset(&f, s.Charset) {
		return f
	}
	for _, reply := range [][2]string{{"/tcp/ack", s.Ack}, {"/tcp/nack", s.Nack}} {
		if _, err := s.textFrame(reply[1]); err != nil {
			f.Add(reply[0], "cannot be sent: %v", err)
		} else if reply[1] != "" && spec.Body == bodyHL7 {
			f.Report(reply[0], tcpReplyWithHl7.New())
		}
	}
	return f
}

func isListenAddress(address string) bool {
	host, port, err := net.SplitHostPort(address)
	if n, invalid := strconv.ParseUint(port, 10, 16); err != nil || invalid != nil || n == 0 {
		return false
	}
	_, err = netip.ParseAddr(host)
	return host == "" || err == nil
}

// validateCharset requires a character set that contains ASCII, on which the framing relies.
func validateCharset(f *odb.Faults, label string) bool {
	const sample = "MSH|\r\n"
	encoded, err := charset.Encode(label, []byte(sample))
	valid := err == nil && slices.Equal(encoded, []byte(sample))
	if !valid {
		f.Report("/tcp/charset", tcpCharset.New())
	}
	return valid
}

type connectionSettings struct {
	Framing     string   `json:"framing" title:"Framing" help:"How messages are delimited. mllp: between the bytes 0B and 1C 0D, as in HL7; line: by LF or CRLF; length: by a big-endian prefix with the number of bytes that follow it." enum:"mllp,line,length" default:"mllp" class:"portable"`
	LengthBytes int      `json:"length_bytes" title:"Length prefix" help:"Size of the length prefix in bytes." when:"framing=length" default:"4" min:"1" max:"4" class:"portable"`
	Charset     string   `json:"charset" title:"Character set" help:"Character set of messages and replies, unless an HL7 message declares one in MSH-18. If empty, it is UTF-8." example:"windows-1252" advanced:"true" class:"portable"`
	AckMode     string   `json:"ack_mode" title:"HL7 acknowledgements" help:"When an acknowledgement is expected. auto: as the message requests in MSH-15 and MSH-16; original: always." enum:"auto,original" default:"auto" advanced:"true" class:"portable"`
	MaxOpen     int      `json:"max_open" title:"Max connections" help:"Connections per node. Each carries one message at a time, and further calls wait." default:"1" min:"1" max:"1000" advanced:"true" class:"portable"`
	MaxReply    odb.Size `json:"max_reply" title:"Max reply size" help:"A larger reply fails the call. At most 16MiB." default:"1MiB" advanced:"true" class:"portable"`

	ConnectionPerMessage bool `json:"connection_per_message,omitempty" title:"One connection per message" help:"Also close the connection after each message that has a reply. Set it if the receiver closes connections itself, or the next message can fail." class:"portable"`
	FinalAE              bool `json:"final_ae" title:"Treat AE as final" help:"An HL7 message that the receiver rejects with AE is not retried, and a waiting sender gets AE with the receiver's text." default:"true" was:"false" class:"portable"`
	ApplicationAck       bool `json:"application_ack,omitempty" title:"Wait for application acknowledgement" help:"After CA, the call waits for AA, AE or AR if MSH-16 is AL, SU or ER. Otherwise it succeeds, and a later rejection becomes a failed message of its own." class:"portable"`

	ErrorWait odb.Duration `json:"error_wait,omitempty" title:"Wait for an error" help:"With application_ack, if MSH-16 is ER: a message has succeeded if no error arrives for this long after CA. 0s means 2s." advanced:"true" class:"portable"`
}

func validateConnection(spec *odb.OutgoingSpec) (f odb.Faults) {
	s := connector.SettingsOf[connectionSettings](spec.Settings)
	if spec.Port == 0 {
		f.Report("/port", invalid.RequiredExample.New("example", "2575"))
	}
	if s.MaxReply == 0 || s.MaxReply > 16<<20 {
		f.Add("/tcp/max_reply", "must be greater than 0 and at most 16MiB")
	}
	if s.ErrorWait > 0 && (!s.ApplicationAck || s.ErrorWait >= spec.Timeout) {
		f.Report("/tcp/error_wait", tcpErrorWait.New())
	}
	validateCharset(&f, s.Charset)
	return f
}
