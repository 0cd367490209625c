package modbus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/service"
)

const (
	readOp  = "modbus.read"
	writeOp = "modbus.write"
)

type readArgs struct {
	connector.On
	Table   string     `json:"table" required:"true" enum:"holding,input,coil,discrete" help:"The table to read from."`
	Address *int       `json:"address" required:"true" help:"The first address, counted from 0."`
	Count   valueCount `json:"count" help:"Number of values; 1 by default. They must fit in 125 registers or 2,000 bits."`
	Type    string     `json:"type" enum:"uint16,int16,uint32,int32,uint64,int64,float32,float64,string,bit0,bit1,bit2,bit3,bit4,bit5,bit6,bit7,bit8,bit9,bit10,bit11,bit12,bit13,bit14,bit15" help:"Type of the values in registers; uint16 by default. For a string, count is the number of registers."`
	Order   string     `json:"order" enum:"abcd,cdab,badc,dcba" help:"Byte order; by default, that of the connection."`
	Unit    readUnitID `json:"unit" help:"Unit ID from 1 to 255; by default, that of the connection."`

	register register
}

// Read implements [connector.Reader].
func (a *readArgs) Read(operation string) error {
	err := checkAddress(a.Address)
	if err == nil {
		a.register, err = newReadRegister(a.Table, *a.Address, cmp.Or(int(a.Count), 1), a.Type, a.Order)
	}
	if err != nil {
		return connector.WrongArgs(operation, a.Connection, err)
	}
	return nil
}

// Describe implements [connector.Described].
func (a *readArgs) Describe(connector.Link) string { return a.register.String() }

func checkAddress(address *int) error {
	if address == nil {
		return errors.New("address is required")
	}
	return nil
}

// unitID is 0 only if it was omitted: an explicit 0 or null must not write to another device.
type unitID int

// UnmarshalJSON implements [json.Unmarshaler].
func (u *unitID) UnmarshalJSON(text []byte) error {
	n, err := strconv.Atoi(string(text))
	if err != nil || n < 1 || n > 255 {
		return fmt.Errorf("unit must be from 1 to 255, got %.20s; omit it to use the connection's modbus.unit, which can be 0", text)
	}
	*u = unitID(n)
	return nil
}

// readUnitID is a [unitID] for which null means omitted.
type readUnitID unitID

// UnmarshalJSON implements [json.Unmarshaler].
func (u *readUnitID) UnmarshalJSON(text []byte) error {
	if string(text) == "null" {
		return nil
	}
	return (*unitID)(u).UnmarshalJSON(text)
}

// valueCount is 0 only if it was omitted or null.
type valueCount int

// UnmarshalJSON implements [json.Unmarshaler].
func (c *valueCount) UnmarshalJSON(text []byte) error {
	if string(text) == "null" {
		return nil
	}
	n, err := strconv.Atoi(string(text))
	if err != nil || n < 1 {
		return fmt.Errorf("count must be a positive integer, got %.20s", text)
	}
	*c = valueCount(n)
	return nil
}

type readResult struct {
	Values []float64 `json:"values" help:"The values in the order of their addresses. A bit is 0 or 1."`
	Time   time.Time `json:"time" help:"When the response arrived."`
	Text   string    `json:"text,omitempty" help:"With the type string, the text unless it is empty; values then has its registers."`
}

func read(ctx context.Context, l *link, _ *service.Call, a *readArgs) (readResult, error) {
	r := a.register
	data, err := l.read(ctx, newRead(cmp.Or(int(a.Unit), l.Unit), r.span))
	if err != nil {
		return readResult{}, err
	}
	values, err := r.decode(data, r.address, cmp.Or(r.order, l.Order))
	if err != nil {
		return readResult{}, connector.Rejected(l.host.Name(), err)
	}
	result := readResult{Values: values, Time: time.Now().UTC()}
	if r.text {
		result.Text = decodeText(data, cmp.Or(r.order, l.Order))
	}
	return result, nil
}

type writeArgs struct {
	connector.On
	Table    string   `json:"table" required:"true" enum:"holding,coil" help:"The table to write to."`
	Address  *int     `json:"address" required:"true" help:"The first address, counted from 0."`
	Values   []number `json:"values" required:"true" help:"The values, which must fit in 123 registers or 1,968 coils. A coil is 0 or 1."`
	Type     string   `json:"type" enum:"uint16,int16,uint32,int32,uint64,int64,float32,float64" help:"Type of the values in registers; uint16 by default."`
	Order    string   `json:"order" enum:"abcd,cdab,badc,dcba" help:"Byte order; by default, that of the connection."`
	Unit     unitID   `json:"unit" help:"Unit ID from 1 to 255; by default, that of the connection."`
	Multiple bool     `json:"multiple" help:"Use function 15 or 16 even for a single address, for devices that lack 5 and 6."`

	register register
}

// number is a float64 that rejects null, which is also how JavaScript encodes NaN and undefined.
type number float64

// UnmarshalJSON implements [json.Unmarshaler].
func (n *number) UnmarshalJSON(text []byte) error {
	value, err := strconv.ParseFloat(string(text), 64)
	if err != nil {
		return fmt.Errorf("each value must be a finite number, got %.20s", text)
	}
	*n = number(value)
	return nil
}

// Read implements [connector.Reader].
func (a *writeArgs) Read(operation string) error {
	err := checkAddress(a.Address)
	most := tables[a.Table].maxWrite / max(valueTypes[a.Type].words, 1)
	switch {
	case err != nil:
	case most == 0:
		err = fmt.Errorf("the table must be holding or coil, got %.20q", a.Table)
	case len(a.Values) == 0 || len(a.Values) > most:
		err = fmt.Errorf("one request writes 1 to %d such values, got %d", most, len(a.Values))
	default:
		a.register, err = newRegister(a.Table, *a.Address, len(a.Values), a.Type, a.Order)
	}
	if err != nil {
		return connector.WrongArgs(operation, a.Connection, err)
	}
	return nil
}

// Describe implements [connector.Described].
func (a *writeArgs) Describe(connector.Link) string { return a.register.String() }

type writeResult struct{}

func write(ctx context.Context, l *link, c *service.Call, a *writeArgs) (writeResult, error) {
	if !l.Writable {
		return writeResult{}, connector.ReadOnly(writeOp, a.Connection, "modbus.writable")
	}
	r := a.register
	data, err := r.encode(a.Values, cmp.Or(r.order, l.Order))
	if err != nil {
		return writeResult{}, connector.WrongArgs(writeOp, a.Connection, err)
	}
	w := readings.Write{Call: c, Connection: a.Connection, Text: fmt.Sprint(a.Values)}
	unit := cmp.Or(int(a.Unit), l.Unit)
	return writeResult{}, w.Do(ctx, fmt.Sprintf("%s of unit %d", r.span, unit), data, func() error {
		_, err := l.exchange(ctx, &transaction{request: writeRequest(unit, r.span, data, a.Multiple), span: r.span, write: &w})
		e, rejected := errors.AsType[exception](err)
		return w.End(err, rejected && e.unexecuted())
	})
}
