package front

import (
	"bytes"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"net/netip"
	"strings"
	"time"
)

// proxyConn is a connection that may start with a PROXY protocol header.
type proxyConn struct {
	net.Conn
	client net.Addr // from the header; nil means the peer itself
}

// RemoteAddr implements net.Conn.
func (p *proxyConn) RemoteAddr() net.Addr {
	if p.client != nil {
		return p.client
	}
	return p.Conn.RemoteAddr()
}

// CloseWrite half-closes the connection if it supports that.
func (p *proxyConn) CloseWrite() error { return closeWrite(p.Conn) }

const (
	proxyV1Signature = "PROXY "
	proxyV2Signature = "\r\n\r\n\x00\r\nQUIT\n"
	maxProxyV1Line   = 107     // set by the specification
	maxProxyV2Header = 4 << 10 // far more than any proxy sends
)

var errProxyHeader = errors.New("the required PROXY protocol header is missing or malformed")

// readProxyHeader reads the PROXY header if requiredFrom returns true for the peer's address;
// nc.RemoteAddr then returns the client's address. The header precedes TLS, so it is read from the
// underlying connection.
func readProxyHeader(nc net.Conn, requiredFrom func(netip.Addr) bool, deadline time.Time) error {
	switch wrapper := nc.(type) {
	case *tls.Conn:
		nc = wrapper.NetConn()
	case *optionalTLSConn:
		nc = wrapper.Conn
	}
	p, ok := nc.(*proxyConn)
	if !ok || !requiredFrom(peerIP(p.Conn)) {
		return nil
	}
	_ = p.SetReadDeadline(deadline) // on a closed connection the read fails
	prefix := make([]byte, len(proxyV2Signature))
	if _, err := io.ReadFull(p.Conn, prefix); err != nil {
		return fmt.Errorf("%w: %w", errProxyHeader, err)
	}
	var err error
	switch {
	case string(prefix) == proxyV2Signature:
		p.client, err = readProxyV2(p.Conn)
	case strings.HasPrefix(string(prefix), proxyV1Signature):
		p.client, err = readProxyV1(p.Conn, prefix)
	default:
		err = errProxyHeader
	}
	_ = p.SetReadDeadline(noTime)
	return err
}

// peerIP returns the remote IP address of nc, or the zero Addr if it has none.
func peerIP(nc net.Conn) netip.Addr {
	peer, _ := netip.ParseAddrPort(nc.RemoteAddr().String()) // the zero value if it is not an IP address
	return peer.Addr().Unmap()
}

// readProxyV1 reads the rest of a PROXY protocol version 1 header, whose first bytes are in line.
// It reads byte by byte so as not to read past the header, and returns a nil address if the header
// names no client.
func readProxyV1(r io.Reader, line []byte) (net.Addr, error) {
	for !bytes.HasSuffix(line, []byte("\r\n")) {
		if len(line) == maxProxyV1Line {
			return nil, errProxyHeader
		}
		var next [1]byte
		if _, err := io.ReadFull(r, next[:]); err != nil {
			return nil, fmt.Errorf("%w: %w", errProxyHeader, err)
		}
		line = append(line, next[0])
	}
	text := string(line[len(proxyV1Signature) : len(line)-2])
	if text == "UNKNOWN" || strings.HasPrefix(text, "UNKNOWN ") {
		return nil, nil // the proxy does not know the client
	}
	words := strings.Split(text, " ")
	if len(words) != 5 || words[0] != "TCP4" && words[0] != "TCP6" {
		return nil, errProxyHeader
	}
	client, err := parseProxyV1Addr(words[1], words[3])
	_, err2 := parseProxyV1Addr(words[2], words[4])
	if err != nil || err2 != nil || client.Addr().Is4() != (words[0] == "TCP4") {
		return nil, errProxyHeader
	}
	return net.TCPAddrFromAddrPort(client), nil
}

// parseProxyV1Addr parses the address and port fields of a PROXY protocol version 1 header.
func parseProxyV1Addr(host, port string) (netip.AddrPort, error) {
	if !allInClass(port, classDigit) || len(port) > 1 && port[0] == '0' || strings.Contains(host, "%") {
		return netip.AddrPort{}, errProxyHeader
	}
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	return netip.ParseAddrPort(host + ":" + port)
}

// Values of bytes 13 (version and command) and 14 (address family) of a PROXY protocol version 2 header.
const (
	proxyV2Local = 0x20 // command: the proxy opened the connection for its own use
	proxyV2Proxy = 0x21 // command: the proxy relays a client's connection
	proxyV2TCP4  = 0x11 // address family: TCP over IPv4
	proxyV2TCP6  = 0x21 // address family: TCP over IPv6
)

// readProxyV2 reads the part of a PROXY protocol version 2 header that follows the signature. It
// returns a nil address if the header names no client.
func readProxyV2(r io.Reader) (net.Addr, error) {
	head := make([]byte, 4, 4+64)
	if _, err := io.ReadFull(r, head); err != nil {
		return nil, fmt.Errorf("%w: %w", errProxyHeader, err)
	}
	size := int(binary.BigEndian.Uint16(head[2:]))
	if size > maxProxyV2Header {
		return nil, errProxyHeader
	}
	rest := make([]byte, size)
	if _, err := io.ReadFull(r, rest); err != nil {
		return nil, fmt.Errorf("%w: %w", errProxyHeader, err)
	}
	ipLen := map[byte]int{proxyV2TCP4: 4, proxyV2TCP6: 16}[head[1]]
	switch {
	case head[0] == proxyV2Local:
		return nil, nil // there is no client
	case head[0] != proxyV2Proxy, head[1] != 0 && ipLen == 0, size < 2*ipLen+4 && ipLen > 0:
		return nil, errProxyHeader
	case ipLen == 0: // unspecified address family
		return nil, nil // as for UNKNOWN
	}
	if !validTLVs(append(append([]byte(proxyV2Signature), head...), rest...), len(proxyV2Signature)+4+2*ipLen+4) {
		return nil, errProxyHeader
	}
	addr, _ := netip.AddrFromSlice(rest[:ipLen])
	return net.TCPAddrFromAddrPort(netip.AddrPortFrom(addr.Unmap(), binary.BigEndian.Uint16(rest[2*ipLen:]))), nil
}

const tlvCRC32C = 0x03 // type of the TLV that holds the header's checksum

// validTLVs reports whether the type-length-value fields of a PROXY protocol version 2 header,
// which start at offset, have valid lengths and a correct checksum, if one is present.
func validTLVs(header []byte, offset int) bool {
	for offset < len(header) {
		if len(header)-offset < 3 {
			return false
		}
		kind, value := header[offset], offset+3
		offset = value + int(binary.BigEndian.Uint16(header[offset+1:]))
		if offset > len(header) {
			return false
		}
		if kind != tlvCRC32C {
			continue
		}
		if offset-value != 4 {
			return false
		}
		want := binary.BigEndian.Uint32(header[value:])
		clear(header[value:offset])
		if crc32.Checksum(header, crc32.MakeTable(crc32.Castagnoli)) != want {
			return false
		}
	}
	return true
}
