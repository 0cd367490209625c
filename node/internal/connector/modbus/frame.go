package modbus

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
)

const (
	headerSize    = 7 // transaction ID, protocol ID, length and unit ID
	maxPDU        = 253
	exceptionFlag = 0x80
)

// request is a protocol data unit (PDU) for a unit, and the shape of its response.
type request struct {
	unit   byte
	pdu    []byte
	prefix []byte // with which the response's PDU starts
	size   int    // of the data that follows the prefix
}

func newPDU(function byte, address, word int) []byte {
	return []byte{function, byte(address >> 8), byte(address), byte(word >> 8), byte(word)}
}

func readRequest(unit int, s span) request {
	return request{byte(unit), newPDU(s.table.read, s.address, s.size), []byte{s.table.read, byte(s.bytes())}, s.bytes()}
}

// writeRequest uses the function for a single address if it can, unless multiple is set.
func writeRequest(unit int, s span, data []byte, multiple bool) request {
	var pdu []byte
	switch {
	case multiple || s.size > 1:
		pdu = append(append(newPDU(s.table.writeMany, s.address, s.size), byte(len(data))), data...)
	case s.table.bits:
		pdu = newPDU(s.table.writeOne, s.address, 0xFF00*int(data[0]))
	default:
		pdu = newPDU(s.table.writeOne, s.address, int(binary.BigEndian.Uint16(data)))
	}
	return request{unit: byte(unit), pdu: pdu, prefix: pdu[:5]}
}

func (r request) frame(transaction uint16) []byte {
	return append([]byte{byte(transaction >> 8), byte(transaction), 0, 0, 0, byte(len(r.pdu) + 1), r.unit}, r.pdu...)
}

// response reads the response to the request and returns its data. The error is an [exception],
// [malformed], or that of in.
func (r request) response(in io.Reader, transaction uint16) ([]byte, error) {
	var header [headerSize]byte
	if _, err := io.ReadFull(in, header[:]); err != nil {
		return nil, err
	}
	size := int(binary.BigEndian.Uint16(header[4:])) - 1
	switch id := binary.BigEndian.Uint16(header[:]); {
	case header[2] != 0 || header[3] != 0 || size < 2 || size > maxPDU:
		return nil, malformed(fmt.Sprintf("it starts with % x; check that the port uses Modbus TCP, not RTU over TCP, or set modbus.framing=rtu", header))
	case id != transaction:
		return nil, malformed(fmt.Sprintf("it has the transaction ID %d instead of %d", id, transaction))
	case header[6] != r.unit:
		return nil, malformed(fmt.Sprintf("it is from unit %d instead of %d; check modbus.unit", header[6], r.unit))
	case size != 2 && size != len(r.prefix)+r.size: // checked first, so that a wrong length causes no wait
		return nil, malformed(fmt.Sprintf("it has %d bytes instead of %d", size, len(r.prefix)+r.size))
	}
	pdu := make([]byte, size)
	if _, err := io.ReadFull(in, pdu); err != nil {
		return nil, err
	}
	if size == 2 && pdu[0] == r.pdu[0]|exceptionFlag {
		return nil, exception(pdu[1])
	}
	data, matches := bytes.CutPrefix(pdu, r.prefix)
	if !matches || len(data) != r.size {
		return nil, malformed(fmt.Sprintf("it does not match the request for function %d", r.pdu[0]))
	}
	return data, nil
}

// malformed says what is wrong with a response.
type malformed string

func (m malformed) Error() string { return "the response is malformed: " + string(m) }

// exception is the code with which a device rejects a request.
type exception byte

const (
	illegalFunction exception = 1
	illegalAddress  exception = 2
	illegalValue    exception = 3
	deviceFailure   exception = 4
	acknowledged    exception = 5
	deviceBusy      exception = 6
	noGatewayPath   exception = 10
	targetSilent    exception = 11
)

var exceptionTexts = map[exception]string{
	illegalFunction: "illegal function; check the table, or write with multiple",
	illegalAddress:  "illegal data address; addresses start at 0, so register 40001 is holding:0",
	illegalValue:    "illegal data value; check the count, the values and modbus.max_registers",
	deviceFailure:   "device failure",
	acknowledged:    "the device is still processing the request",
	deviceBusy:      "the device is busy",
	noGatewayPath:   "the gateway has no path to the unit; check modbus.unit",
	targetSilent:    "the unit behind the gateway did not respond; check it and modbus.unit",
}

func (e exception) Error() string {
	return fmt.Sprintf("exception %d: %s", byte(e), cmp.Or(exceptionTexts[e], "see the device's manual"))
}

// fromGateway reports that the device itself has not responded.
func (e exception) fromGateway() bool { return e == noGatewayPath || e == targetSilent }

// unexecuted reports that the request has certainly had no effect.
func (e exception) unexecuted() bool {
	return e >= illegalFunction && e <= illegalValue || e == deviceBusy || e == noGatewayPath
}
