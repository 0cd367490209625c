package sqlitefile

import "encoding/binary"

// Types of b-tree pages.
const (
	indexInterior = 2
	tableInterior = 5
	indexLeaf     = 10
	tableLeaf     = 13
)

// maxPayload exceeds the largest row of an ODB, and bounds what a damaged length can allocate.
const maxPayload = 128 << 20

type page struct {
	table, leaf bool
	cells       []cell
	right       uint32 // the last child of an interior page
}

type cell struct {
	child    uint32
	rowID    int64
	size     int64  // of the payload
	local    []byte // the part of the payload that is on this page
	overflow uint32 // the page with the next part
}

// parsePage returns nil unless data is a b-tree page whose cells and free space account for every byte.
func parsePage(n uint32, data []byte) *page {
	r := reader{data: data}
	if n == 1 {
		r.next(headerSize)
	}
	kind, free, count, content, used := r.number(1), r.number(2), r.number(2), r.number(2), r.number(1)
	p := &page{table: kind == tableInterior || kind == tableLeaf, leaf: kind == indexLeaf || kind == tableLeaf}
	if !p.table && !p.leaf && kind != indexInterior {
		return nil
	}
	if !p.leaf {
		p.right = uint32(r.number(4))
	}
	size := int64(len(data))
	if content == 0 {
		content = 1 << 16
	}
	for i := range count {
		at := r.number(2)
		if at < content || at >= size {
			return nil
		}
		from := reader{data: data[at:]}
		c := p.parseCell(&from, size)
		if from.failed || p.table && i > 0 && c.rowID <= p.cells[i-1].rowID {
			return nil
		}
		p.cells, used = append(p.cells, c), used+max(4, size-at-int64(len(from.data)))
	}
	for end := content; free != 0; free = int64(binary.BigEndian.Uint16(data[free:])) {
		if free < end || free+4 > size {
			return nil
		}
		used, end = used+int64(binary.BigEndian.Uint16(data[free+2:])), free+4
	}
	if content+used != size {
		return nil
	}
	return p
}

func (p *page) parseCell(r *reader, pageSize int64) (c cell) {
	if !p.leaf {
		c.child = uint32(r.number(4))
	}
	if p.leaf || !p.table {
		c.size = r.varint()
	}
	least, most := (pageSize-12)*32/255-23, (pageSize-12)*64/255-23
	if p.table {
		c.rowID, most = r.varint(), pageSize-35
	}
	if c.size <= most {
		c.local = r.next(c.size)
		return c
	}
	local := least + (c.size-least)%(pageSize-4)
	if local > most {
		local = least
	}
	c.local, c.overflow = r.next(local), uint32(r.number(4))
	return c
}

// parseRecord returns nil for a record that SQLite would not have written, or that has a REAL,
// which an ODB does not use.
func parseRecord(payload []byte) (values []any) {
	const maxHeader = 1 << 10
	body := reader{data: payload}
	length := body.varint()
	header := reader{data: body.next(length - int64(len(payload)-len(body.data)))}
	for length <= maxHeader && len(header.data) > 0 {
		switch serial := header.varint(); {
		case serial == 0:
			values = append(values, nil)
		case serial >= 1 && serial <= 6:
			sizes := [...]int64{0, 1, 2, 3, 4, 6, 8}
			shift := 64 - 8*sizes[serial]
			n := body.number(sizes[serial]) << shift >> shift
			if serial > 1 && max(n, ^n) < 1<<(8*sizes[serial-1]-1) { // SQLite uses the shortest form
				return nil
			}
			values = append(values, n)
		case serial == 8 || serial == 9:
			values = append(values, serial-8)
		case serial >= 12 && serial%2 == 0:
			values = append(values, body.next((serial-12)/2))
		case serial >= 13:
			values = append(values, string(body.next((serial-13)/2)))
		default:
			return nil
		}
	}
	if header.failed || body.failed || len(body.data) > 0 {
		return nil
	}
	return values
}

// reader consumes bytes. Past their end, it sets failed and returns zero values.
type reader struct {
	data   []byte
	failed bool
}

func (r *reader) next(n int64) []byte {
	if n < 0 || n > int64(len(r.data)) {
		r.data, r.failed = nil, true
		return nil
	}
	part := r.data[:n]
	r.data = r.data[n:]
	return part
}

func (r *reader) number(size int64) (n int64) {
	for _, b := range r.next(size) {
		n = n<<8 | int64(b)
	}
	return n
}

func (r *reader) varint() (n int64) {
	for range 8 {
		b := r.number(1)
		n = n<<7 | b&0x7f
		if b < 0x80 {
			return n
		}
	}
	return n<<8 | r.number(1)
}
