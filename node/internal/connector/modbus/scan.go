package modbus

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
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
// devices reject a request that includes an unassigned address. limit is max_registers.
func plan(registers map[string]string, limit int) (blocks []block, f odb.Faults) {
	var all []namedRegister
	for _, name := range slices.Sorted(maps.Keys(registers)) {
		r, err := parseRegister(registers[name])
		if err != nil {
			f.Report("/modbus/registers/"+strings.NewReplacer("~", "~0", "/", "~1").Replace(name), message.Of(err))
			continue
		}
		all = append(all, namedRegister{r, name})
	}
	slices.SortStableFunc(all, func(a, b namedRegister) int {
		return cmp.Or(cmp.Compare(a.table.name, b.table.name), cmp.Compare(a.address, b.address))
	})
	return combine(all, limit), f
}

// combine returns the blocks of registers that are sorted by table and address.
func combine(sorted []namedRegister, limit int) (blocks []block) {
	for _, r := range sorted {
		if n := len(blocks) - 1; n < 0 || blocks[n].table != r.table || r.address > blocks[n].end() || max(r.end(), blocks[n].end())-blocks[n].address > r.table.limit(limit) {
			blocks = append(blocks, block{span: r.span})
		}
		b := &blocks[len(blocks)-1]
		b.size, b.registers = max(b.size, r.end()-b.address), append(b.registers, r)
	}
	return blocks
}

// scan reads blocks from one unit.
type scan struct {
	link *link
	unit int
	poll bool // see [transaction]
}

// run calls visit for each register, with the data of its block and the block's first address. Once
// the unit is unreachable, it skips the rest, so that it waits for one timeout at most. A block
// with an illegal address or size is read again in halves, so that its other registers have values.
func (s scan) run(ctx context.Context, pending []block, visit func(r namedRegister, data []byte, first int, err error)) {
	var skipped error
	for limit := s.link.MaxRegisters; len(pending) > 0; {
		b := pending[0]
		pending = pending[1:]
		if skipped != nil {
			for _, r := range b.registers {
				visit(r, nil, b.address, skipped)
			}
			continue
		}
		data, err := s.read(ctx, b)
		if half := len(b.registers) / 2; half > 0 && (errors.Is(err, illegalAddress) || errors.Is(err, illegalValue)) {
			pending = slices.Concat(combine(b.registers[:half], limit), combine(b.registers[half:], limit), pending)
			continue
		}
		if _, invalid := errors.AsType[malformed](err); !invalid && !unitResponded(err) {
			skipped = errors.New(errorText(err) + " (in an earlier read, so this one was skipped)")
		}
		for _, r := range b.registers {
			visit(r, data, b.address, err)
		}
	}
}

// read needs several requests only for a list or string beyond max_registers, which is alone in its block.
func (s scan) read(ctx context.Context, b block) (data []byte, err error) {
	step := b.size
	if most, words := b.table.limit(s.link.MaxRegisters), b.registers[0].kind.words; step > most {
		step = max(most/words, 1) * words
	}
	for at := b.address; at < b.end(); at += step {
		t := newRead(s.unit, span{b.table, at, min(step, b.end()-at)})
		t.poll = s.poll
		part, err := s.link.read(ctx, t)
		if err != nil {
			return nil, err
		}
		data = append(data, part...)
	}
	return data, nil
}
