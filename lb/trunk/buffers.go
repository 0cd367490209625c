package trunk

import "sync"

// sendBufPool holds buffers for outgoing frames, so that an idle connection need not retain a buffer.
var sendBufPool = sync.Pool{New: func() any {
	b := make([]byte, 0, blockSize)
	return &b
}}

// maxPooledSendBuf is the capacity above which a send buffer is not reused.
const maxPooledSendBuf = 1 << 20

// blockPool holds the fixed-size memory blocks in which a recvQueue stores data.
var blockPool = sync.Pool{New: func() any { return new([blockSize]byte) }}

// blockSize is the size in bytes of a recvQueue block, and the initial capacity of a send buffer.
const blockSize = 16 << 10

// recvQueue buffers received data until it is read. An empty queue holds no memory.
type recvQueue struct {
	size   int // unread bytes
	blocks []*[blockSize]byte
	offset int // of the first unread byte in the first block
	filled int // bytes used in the last block
}

// write appends b to the queue.
func (q *recvQueue) write(b []byte) {
	for q.size += len(b); len(b) > 0; {
		if len(q.blocks) == 0 || q.filled == blockSize {
			block, _ := blockPool.Get().(*[blockSize]byte)
			q.blocks, q.filled = append(q.blocks, block), 0
		}
		n := copy(q.blocks[len(q.blocks)-1][q.filled:], b)
		q.filled += n
		b = b[n:]
	}
}

// read moves up to len(p) bytes from the queue to p and returns their number.
func (q *recvQueue) read(p []byte) (total int) {
	for total < len(p) && q.size > 0 {
		n := copy(p[total:], q.blocks[0][q.offset:min(blockSize, q.offset+q.size)])
		total += n
		q.offset += n
		q.size -= n
		if q.offset == blockSize {
			blockPool.Put(q.blocks[0])
			q.blocks[0] = nil
			q.blocks, q.offset = q.blocks[1:], 0
		}
	}
	if q.size == 0 {
		q.reset()
	}
	return total
}

// reset discards the data and returns the blocks to the pool.
func (q *recvQueue) reset() {
	for _, block := range q.blocks {
		blockPool.Put(block)
	}
	*q = recvQueue{}
}
