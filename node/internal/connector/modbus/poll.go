package modbus

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/readings"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// block is the registers that one request reads.
type block struct {
	span
	registers []namedRegister
}

type namedRegister struct {
	register
	name string
}

// plan combines adjacent and overlapping registers into blocks. A block has no gaps, because
// devices reject a request that includes an unassigned address.
func plan(registers map[string]string) (blocks []block, f odb.Faults) {
	var all []namedRegister
	for _, name := range slices.Sorted(maps.Keys(registers)) {
		r, err := parseRegister(registers[name])
		if err != nil {
			f.Add("/modbus/registers/"+strings.NewReplacer("~", "~0", "/", "~1").Replace(name), "%v", err)
			continue
		}
		all = append(all, namedRegister{r, name})
	}
	slices.SortStableFunc(all, func(a, b namedRegister) int {
		return cmp.Or(cmp.Compare(a.table.name, b.table.name), cmp.Compare(a.address, b.address))
	})
	return combine(all), f
}

// combine returns the blocks of registers that are sorted by table and address.
func combine(sorted []namedRegister) (blocks []block) {
	for _, r := range sorted {
		if n := len(blocks) - 1; n < 0 || blocks[n].table != r.table || r.address > blocks[n].end() || r.end()-blocks[n].address > r.table.maxRead {
			blocks = append(blocks, block{span: r.span})
		}
		b := &blocks[len(blocks)-1]
		b.size, b.registers = max(b.size, r.end()-b.address), append(b.registers, r)
	}
	return blocks
}

// SingleConsumer implements [connector.Singleton]: each node would deliver the same readings.
func (*link) SingleConsumer(*odb.ChannelSpec) bool { return true }

// Receive implements [connector.Receiver].
func (l *link) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	s := connector.SettingsOf[channelSettings](channel.S.Settings)
	blocks, faults := plan(s.Registers)
	if len(faults) > 0 {
		return nil, fmt.Errorf("%s %s", faults[0].Pointer, faults[0].Message)
	}
	p := &poller{channelSettings: s, link: l, blocks: blocks, now: channel.ClusterTime}
	return readings.Start(ctx, channel, l.host.Log(), p.run), nil
}

// poller reads the registers of one channel.
type poller struct {
	*channelSettings
	link   *link
	blocks []block
	now    func() time.Time
}

// reading is the input of the channel's service.
type reading struct {
	Time    time.Time         `json:"time"`
	Quality string            `json:"quality"`
	Values  json.RawMessage   `json:"values"`
	Errors  map[string]string `json:"errors,omitempty"`
}

func (p *poller) run(ctx context.Context, q *readings.Queue) {
	ticker := time.NewTicker(p.Every.Std())
	defer ticker.Stop()
	var delivered json.RawMessage
	for {
		r, err := p.poll(ctx)
		if ctx.Err() != nil && r.Errors != nil { // the failure is not the device's
			return
		}
		body, errBody := json.Marshal(r)
		if err = cmp.Or(err, errBody); err != nil {
			q.Report("cannot encode a reading: " + err.Error())
		} else if q.Report(r.problem()); (!p.ChangesOnly || !bytes.Equal(r.Values, delivered)) && q.Add(body) {
			delivered = r.Values
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// poll reads all blocks. Once the device is unreachable, it skips the rest, so that a poll waits
// for one timeout at most. A block with an illegal address is read again in halves, so that its
// other registers have values.
func (p *poller) poll(ctx context.Context) (r reading, err error) {
	values := make(map[string]any, len(p.Registers))
	var unreachable error
	for pending := p.blocks; len(pending) > 0; {
		b := pending[0]
		pending = pending[1:]
		var data []byte
		errBlock := unreachable
		if errBlock == nil {
			data, errBlock = p.link.read(ctx, cmp.Or(p.Unit, p.link.Unit), b.span)
		}
		if half := len(b.registers) / 2; half > 0 && errors.Is(errBlock, illegalAddress) {
			pending = slices.Concat(combine(b.registers[:half]), combine(b.registers[half:]), pending)
			continue
		}
		if seen, ok := errors.AsType[*connector.Seen](errBlock); errBlock != nil && (!ok || seen.Down) || errors.Is(errBlock, targetSilent) {
			unreachable = errBlock
		}
		for _, one := range b.registers {
			err := errBlock
			if values[one.name] = nil; err == nil {
				values[one.name], err = one.value(data, b.address, cmp.Or(one.order, p.link.Order))
			}
			r.fail(one.name, err)
		}
	}
	switch r.Time = p.now().UTC(); len(r.Errors) {
	case 0:
		r.Quality = "good"
	case len(values):
		r.Quality = "bad"
	default:
		r.Quality = "partial"
	}
	r.Values, err = json.Marshal(values)
	return r, err
}

// value returns a number, a list of numbers, or nil with an error.
func (r register) value(data []byte, first int, order string) (any, error) {
	values, err := r.decode(data, first, order)
	switch {
	case err != nil:
		return nil, err
	case r.list:
		return values, nil
	}
	return values[0], nil
}

// fail records why a register has no value, unless err is nil.
func (r *reading) fail(name string, err error) {
	if err == nil {
		return
	}
	if r.Errors == nil {
		r.Errors = map[string]string{}
	}
	r.Errors[name] = err.Error()
	if e, ok := errors.AsType[*service.Error](err); ok {
		r.Errors[name] = e.Message
	}
}

// problem describes the registers without a value; it is empty if there are none.
func (r *reading) problem() string {
	if len(r.Errors) == 0 {
		return ""
	}
	names := slices.Sorted(maps.Keys(r.Errors))
	if len(names) == 1 {
		return fmt.Sprintf("cannot read %s: %s", names[0], r.Errors[names[0]])
	}
	return fmt.Sprintf("cannot read %s and %d more: %s", names[0], len(names)-1, r.Errors[names[0]])
}
