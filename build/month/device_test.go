//go:build linux

package month_test

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"testing"
)

// device is a Modbus TCP server that records each write as "valveADDRESS VALUE". A read clears its
// input register, so a later poll cannot replace a lost reading.
type device struct {
	ledger *ledger
	port   int
	event  atomic.Int64
	polls  atomic.Int64
}

func newDevice(t *testing.T, records *ledger) *device {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { l.Close() })
	d := &device{ledger: records, port: l.Addr().(*net.TCPAddr).Port}
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go d.serve(c)
		}
	}()
	return d
}

func (d *device) serve(c net.Conn) {
	const readInput, writeRegister = 4, 6
	defer c.Close()
	for request := make([]byte, 12); ; {
		if _, err := io.ReadFull(c, request); err != nil {
			return
		}
		response := []byte{request[0], request[1], 0, 0, 0, 5, request[6], request[7], 2, 0, 0}
		switch request[7] {
		case readInput:
			d.polls.Add(1)
			binary.BigEndian.PutUint16(response[9:], uint16(d.event.Swap(0)))
		case writeRegister:
			address, value := binary.BigEndian.Uint16(request[8:]), binary.BigEndian.Uint16(request[10:])
			if d.ledger.record(fmt.Sprintf("valve%d %d", address, value)) != none {
				return
			}
			response = request
		}
		c.Write(response)
	}
}
