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

// proxied is a connection whose peer may be a proxy that says for whom it stands.
type proxied struct {
	net.Conn
	client net.Addr // nil: the peer itself
}

// RemoteAddr implements net.Conn.
func (p *proxied) RemoteAddr() net.Addr {
	if p.client != nil {
		return p.client
	}
	return p.Conn.RemoteAddr()
}

// CloseWrite closes one direction, where that is possible.
func (p *proxied) CloseWrite() error { return closeWrite(p.Conn) }

const (
	signature1 = "PROXY "
	signature2 = "\r\n\r\n\x00\r\nQUIT\n"
	maxLine1   = 107     // by the definition of version 1
	maxHeader2 = 4 << 10 // far more than any proxy says of a client
)

var errProxied = errors.New("the required PROXY protocol header is missing or malformed")

// readProxied reads the PROXY header of a connection whose peer must send one, until end.
// The connection is then that of the client, but for TLS it is read from below it.
func readProxied(nc net.Conn, must func(netip.Addr) bool, end time.Time) error {
	switch above := nc.(type) {
	case *tls.Conn:
		nc = above.NetConn()
	case *either:
		nc = above.Conn
	}
	p, ok := nc.(*proxied)
	if !ok || !must(peerOf(p.Conn)) {
		return nil
	}
	_ = p.SetReadDeadline(end) // on a closed connection the read fails
	begin := make([]byte, len(signature2))
	if _, err := io.ReadFull(p.Conn, begin); err != nil {
		return fmt.Errorf("%w: %w", errProxied, err)
	}
	var err error
	switch {
	case string(begin) == signature2:
		p.client, err = readHeader2(p.Conn)
	case strings.HasPrefix(string(begin), signature1):
		p.client, err = readHeader1(p.Conn, begin)
	default:
		err = errProxied
	}
	_ = p.SetReadDeadline(noTime)
	return err
}

func peerOf(nc net.Conn) netip.Addr {
	peer, _ := netip.ParseAddrPort(nc.RemoteAddr().String()) // invalid for what has no address
	return peer.Addr().Unmap()
}

// readHeader1 reads the line of version 1, byte by byte, because what follows is not ours.
func readHeader1(r io.Reader, line []byte) (net.Addr, error) {
	for !bytes.HasSuffix(line, []byte("\r\n")) {
		if len(line) == maxLine1 {
			return nil, errProxied
		}
		var next [1]byte
		if _, err := io.ReadFull(r, next[:]); err != nil {
			return nil, fmt.Errorf("%w: %w", errProxied, err)
		}
		line = append(line, next[0])
	}
	text := string(line[len(signature1) : len(line)-2])
	if text == "UNKNOWN" || strings.HasPrefix(text, "UNKNOWN ") {
		return nil, nil //nolint:nilnil // the proxy does not know more
	}
	words := strings.Split(text, " ")
	if len(words) != 5 || words[0] != "TCP4" && words[0] != "TCP6" {
		return nil, errProxied
	}
	client, err := parseAddr(words[1], words[3])
	_, err2 := parseAddr(words[2], words[4])
	if err != nil || err2 != nil || client.Addr().Is4() != (words[0] == "TCP4") {
		return nil, errProxied
	}
	return net.TCPAddrFromAddrPort(client), nil
}

func parseAddr(host, port string) (netip.AddrPort, error) {
	if !all(port, isDigit) || len(port) > 1 && port[0] == '0' || strings.Contains(host, "%") {
		return netip.AddrPort{}, errProxied
	}
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	return netip.ParseAddrPort(host + ":" + port)
}

// What byte 13 and 14 of a header of version 2 say.
const (
	local2 = 0x20 // the proxy speaks for itself
	proxy2 = 0x21
	tcp4   = 0x11
	tcp6   = 0x21
)

// readHeader2 reads what follows the signature of version 2.
func readHeader2(r io.Reader) (net.Addr, error) {
	head := make([]byte, 4, 4+64)
	if _, err := io.ReadFull(r, head); err != nil {
		return nil, fmt.Errorf("%w: %w", errProxied, err)
	}
	size := int(binary.BigEndian.Uint16(head[2:]))
	if size > maxHeader2 {
		return nil, errProxied
	}
	rest := make([]byte, size)
	if _, err := io.ReadFull(r, rest); err != nil {
		return nil, fmt.Errorf("%w: %w", errProxied, err)
	}
	ip := map[byte]int{tcp4: 4, tcp6: 16}[head[1]]
	switch {
	case head[0] == local2:
		return nil, nil //nolint:nilnil // there is no client behind it
	case head[0] != proxy2, head[1] != 0 && ip == 0, size < 2*ip+4 && ip > 0:
		return nil, errProxied
	case ip == 0: // another kind of address, which nobody here could judge
		return nil, nil //nolint:nilnil // as for UNKNOWN
	}
	if !soundExtras(append(append([]byte(signature2), head...), rest...), len(signature2)+4+2*ip+4) {
		return nil, errProxied
	}
	addr, _ := netip.AddrFromSlice(rest[:ip])
	return net.TCPAddrFromAddrPort(netip.AddrPortFrom(addr.Unmap(), binary.BigEndian.Uint16(rest[2*ip:]))), nil
}

const checksum = 0x03 // the type of the TLV that has the header's CRC-32C

// soundExtras checks what stands behind the addresses, from at: each thing must be as long
// as it says, and a checksum must fit.
func soundExtras(header []byte, at int) bool {
	for at < len(header) {
		if len(header)-at < 3 {
			return false
		}
		kind, value := header[at], at+3
		at = value + int(binary.BigEndian.Uint16(header[at+1:]))
		if at > len(header) {
			return false
		}
		if kind != checksum {
			continue
		}
		if at-value != 4 {
			return false
		}
		said := binary.BigEndian.Uint32(header[value:])
		clear(header[value:at])
		if crc32.Checksum(header, crc32.MakeTable(crc32.Castagnoli)) != said {
			return false
		}
	}
	return true
}
