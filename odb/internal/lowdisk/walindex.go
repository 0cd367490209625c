package lowdisk

import (
	"bytes"
	"os"
)

// WALIndex locates the committed pages in a write-ahead log.
type WALIndex struct {
	PageSize int64            // 0 if the log is empty or has no valid header
	Pages    int64            // size of the database after the last readable commit; 0 if there is none
	Offsets  map[uint32]int64 // of the newest content of each page
	Broken   bool             // damage hides committed transactions, which SQLite would silently discard
}

// IndexWAL reads a write-ahead log without changing it.
func IndexWAL(f *os.File) WALIndex {
	size := Size(f.Name())
	w, err := readWAL(f)
	if err != nil {
		return WALIndex{Broken: size > headerSize}
	}
	index := WALIndex{PageSize: w.pageSize, Offsets: map[uint32]int64{}}
	sum, frame := storedSum(w.header[24:]), make([]byte, frameHeaderSize+w.pageSize)
	var pending []uint32
	valid := true
	for n := int64(0); w.offset(n+1) <= size && !index.Broken; n++ {
		_, err := w.ReadAt(frame, w.offset(n))
		current := bytes.Equal(frame[8:16], w.header[16:24]) // other frames remain from before a checkpoint
		commits := current && number(frame[4:]) != 0
		sum = w.checksum(w.checksum(sum, frame[:8]), frame[frameHeaderSize:])
		if valid = valid && err == nil && current && sum == storedSum(frame[16:]); !valid {
			index.Broken = commits || err != nil
			continue
		}
		pending = append(pending, number(frame))
		if !commits {
			continue
		}
		for i, page := range pending {
			index.Offsets[page] = w.offset(n+1-int64(len(pending)-i)) + frameHeaderSize
		}
		index.Pages, pending = int64(number(frame[4:])), pending[:0]
	}
	return index
}
