package opcua

import (
	"cmp"
	"crypto/rsa"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gopcua/opcua/ua"
	"github.com/gopcua/opcua/uapolicy"
)

const (
	maxChunk      = 1<<16 - 1
	minChunk      = 8192
	maxMessage    = 4 << 20
	chunkOverhead = 128 // covers the headers, padding and signature of a symmetric chunk
	tokenLifetime = time.Hour
	typeSize      = 8 // of a chunk's type and size
	sequenceSize  = 8 // of its sequence number and request ID
	sequenceWrap  = 1024
)

// security is how a secure channel is protected. The keys and certificates are nil for the policy None.
type security struct {
	policy    string // URI
	mode      ua.MessageSecurityMode
	key       *rsa.PrivateKey
	cert      []byte // DER, followed by its issuers
	serverKey *rsa.PublicKey
	server    []byte
}

var noSecurity = security{policy: ua.SecurityPolicyURINone, mode: ua.MessageSecurityModeNone}

// channel is a secure channel that carries one request at a time. After an error other than a
// [fault], it must be closed.
type channel struct {
	security
	socket     net.Conn
	chunkSize  int   // that the server accepts
	maxRequest int64 // bytes of a request's body that it accepts; 0 means any number
	asymmetric protection
	tokens     map[uint32]protection // the current security token and its predecessor
	token, id  uint32
	renewAt    time.Time

	sent, received, request uint32 // sequence numbers and the last request's ID
	bytesReceived           atomic.Int64
}

// fault is the status with which a server rejects a request.
type fault ua.StatusCode

func (f fault) Error() string { return statusName(ua.StatusCode(f)) }

// abort is the status with which a server closes the connection.
type abort struct {
	status ua.StatusCode
	reason string
}

func (a abort) Error() string {
	return fmt.Sprintf("the server reports %s %.200q", statusName(a.status), a.reason)
}

// openChannel negotiates the buffer sizes and the first security token.
func openChannel(socket net.Conn, url string, s security) (*channel, error) {
	algorithm, err := uapolicy.Asymmetric(s.policy, s.key, s.serverKey)
	if err != nil {
		return nil, err
	}
	c := &channel{security: s, socket: socket, asymmetric: protection{algorithm, s.key != nil, s.key != nil}}
	hello := ua.NewBuffer([]byte("HELF"))
	for _, n := range []int{32 + len(url), 0, maxChunk, maxChunk, maxMessage, 0} {
		hello.WriteUint32(uint32(n))
	}
	hello.WriteString(url)
	if _, err = socket.Write(hello.Bytes()); err != nil {
		return nil, err
	}
	ack, err := c.readChunk("ACK")
	if err != nil {
		return nil, err
	}
	if len(ack) < 28 || binary.LittleEndian.Uint32(ack[12:]) < minChunk {
		return nil, errors.New("the server's buffer size is invalid")
	}
	c.chunkSize = int(min(binary.LittleEndian.Uint32(ack[12:]), maxChunk))
	c.maxRequest = int64(binary.LittleEndian.Uint32(ack[20:]))
	if inChunks := int64(binary.LittleEndian.Uint32(ack[24:])) * int64(c.chunkSize-chunkOverhead); inChunks > 0 {
		c.maxRequest = min(inChunks, cmp.Or(c.maxRequest, inChunks))
	}
	return c, c.requestToken(ua.SecurityTokenRequestTypeIssue)
}

func (c *channel) requestToken(kind ua.SecurityTokenRequestType) error {
	nonce, err := c.asymmetric.MakeNonce()
	if err != nil {
		return err
	}
	request := &ua.OpenSecureChannelRequest{RequestType: kind, SecurityMode: c.mode, ClientNonce: nonce, RequestedLifetime: uint32(tokenLifetime.Milliseconds())}
	r, err := expect[*ua.OpenSecureChannelResponse](c.roundTrip("OPN", request, nil))
	if err != nil {
		return err
	}
	if c.key != nil && len(r.ServerNonce) != len(nonce) {
		return errUnverified
	}
	algorithm, err := uapolicy.Symmetric(c.policy, nonce, r.ServerNonce)
	if err != nil {
		return err
	}
	tokens := map[uint32]protection{}
	if previous, ok := c.tokens[c.token]; ok {
		tokens[c.token] = previous
	}
	c.tokens, c.token, c.id = tokens, r.SecurityToken.TokenID, r.SecurityToken.ChannelID
	c.tokens[c.token] = protection{algorithm, c.key != nil, c.mode == ua.MessageSecurityModeSignAndEncrypt}
	c.renewAt = time.Now().Add(time.Duration(r.SecurityToken.RevisedLifetime) * time.Millisecond / 2)
	return nil
}

// call sends a request in a session, which can be nil. It first renews the token if that is due.
func (c *channel) call(request ua.Request, session *ua.NodeID) (ua.Response, error) {
	if time.Now().After(c.renewAt) {
		if err := c.requestToken(ua.SecurityTokenRequestTypeRenew); err != nil {
			return nil, errors.New("renew the security token: " + err.Error()) // not a fault of the request
		}
	}
	return c.roundTrip("MSG", request, session)
}

// expect checks the type of a response.
func expect[R ua.Response](response ua.Response, err error) (R, error) {
	r, ok := response.(R)
	if err == nil && !ok {
		err = fmt.Errorf("the server sent a %T instead of a %T", response, r)
	}
	return r, err
}

func (c *channel) roundTrip(kind string, request ua.Request, session *ua.NodeID) (response ua.Response, err error) {
	defer func() {
		if cause := recover(); cause != nil { // in the library's decoder
			response, err = nil, fmt.Errorf("the response is malformed: %v", cause)
		}
	}()
	if err = c.send(kind, request, session); err != nil {
		return nil, err
	}
	body, err := c.receive(kind)
	if err != nil {
		return nil, err
	}
	c.bytesReceived.Add(int64(len(body)))
	_, message, err := ua.DecodeService(body)
	response, ok := message.(ua.Response)
	if err != nil || !ok {
		return nil, fmt.Errorf("the response is malformed: %w", cmp.Or(err, error(ua.StatusBadUnknownResponse)))
	}
	if status := response.Header().ServiceResult; qualityOf(status) == qualityBad {
		return nil, fault(status)
	}
	return response, nil
}

func (c *channel) send(kind string, request ua.Request, session *ua.NodeID) error {
	c.request++
	request.SetHeader(&ua.RequestHeader{AuthenticationToken: cmp.Or(session, ua.NewTwoByteNodeID(0)), Timestamp: time.Now(), RequestHandle: c.request})
	body := ua.NewBuffer(nil)
	body.WriteStruct(ua.NewFourByteExpandedNodeID(0, ua.ServiceTypeID(request)))
	if body.WriteStruct(request); body.Error() != nil {
		return body.Error()
	}
	if c.maxRequest > 0 && int64(body.Len()) > c.maxRequest {
		return fault(ua.StatusBadRequestTooLarge) // the server would close the connection
	}
	header, p := ua.NewBuffer([]byte(kind+"F\x00\x00\x00\x00")), c.tokens[c.token]
	if header.WriteUint32(c.id); kind == "OPN" {
		p = c.asymmetric
		header.WriteString(c.policy)
		header.WriteByteString(c.cert)
		header.WriteByteString(c.thumbprint())
	} else {
		header.WriteUint32(c.token)
	}
	rest := body.Len()
	for part := range slices.Chunk(body.Bytes(), c.chunkSize-chunkOverhead) {
		header.Bytes()[3] = 'C'
		if rest -= len(part); rest == 0 {
			header.Bytes()[3] = 'F'
		}
		c.sent++
		sequence := binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(nil, c.sent), c.request)
		chunk, err := p.seal(header.Bytes(), append(sequence, part...))
		if err == nil {
			_, err = c.socket.Write(chunk)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s security) thumbprint() []byte {
	if s.server == nil {
		return nil
	}
	return uapolicy.Thumbprint(s.server)
}

// receive returns the body of the response to the last request.
func (c *channel) receive(kind string) (body []byte, err error) {
	for {
		chunk, err := c.readChunk(kind)
		if err != nil {
			return nil, err
		}
		payload, err := c.unseal(kind, chunk)
		if err != nil {
			return nil, err
		}
		if len(payload) < sequenceSize {
			return nil, errors.New("the response is truncated")
		}
		sequence, request := binary.LittleEndian.Uint32(payload), binary.LittleEndian.Uint32(payload[4:])
		first, wraps := c.tokens == nil && body == nil, c.received >= math.MaxUint32-sequenceWrap && sequence < sequenceWrap
		if request != c.request || sequence != c.received+1 && !first && !wraps {
			return nil, errors.New("the response is out of sequence")
		}
		c.received, body = sequence, append(body, payload[sequenceSize:]...)
		switch {
		case chunk[3] == 'A':
			cause := abortOf(payload[sequenceSize:])
			if tooLarge(fault(cause.status)) { // only this response is aborted
				return nil, fault(ua.StatusBadResponseTooLarge)
			}
			return nil, cause
		case len(body) > maxMessage:
			return nil, errors.New("the response exceeds 4MiB; read fewer nodes at once")
		case chunk[3] == 'F':
			return body, nil
		}
	}
}

// unseal returns a chunk's payload. It uses the channel's own policy and server key, whatever the header names.
func (c *channel) unseal(kind string, chunk []byte) ([]byte, error) {
	header, p, known := ua.NewBuffer(chunk), c.asymmetric, true
	if header.ReadN(typeSize + 4); kind == "OPN" {
		for range 3 { // policy, certificate and thumbprint
			header.ReadBytes()
		}
	} else {
		p, known = c.tokens[header.ReadUint32()]
	}
	if header.Error() != nil || !known {
		return nil, errUnverified
	}
	return p.open(chunk, header.Pos())
}

func (c *channel) readChunk(kind string) ([]byte, error) {
	var header [typeSize]byte
	if _, err := io.ReadFull(c.socket, header[:]); err != nil {
		return nil, err
	}
	size, got := binary.LittleEndian.Uint32(header[4:]), string(header[:3])
	if size < typeSize || size > maxChunk || got != kind && got != "ERR" {
		return nil, fmt.Errorf("the response is malformed: it starts with %q; check that the port uses opc.tcp", header)
	}
	chunk := make([]byte, size)
	if _, err := io.ReadFull(c.socket, chunk[copy(chunk, header[:]):]); err != nil {
		return nil, err
	}
	if got == "ERR" {
		return nil, abortOf(chunk[typeSize:])
	}
	return chunk, nil
}

func abortOf(data []byte) abort {
	b := ua.NewBuffer(data)
	return abort{ua.StatusCode(b.ReadUint32()), b.ReadString()}
}
