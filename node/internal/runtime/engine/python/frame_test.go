package python

import (
	"bufio"
	"bytes"
	"testing"
	"testing/iotest"
)

func FuzzRead(f *testing.F) {
	f.Add([]byte("O\x02\x00\x00\x00\x02\x00\x00\x00op{}R\x00\x00\x00\x00\x00\x00\x00\x00"))
	f.Add([]byte("E\x00\x00\x00\x00\x0b\x00\x00\x00{\"cause\":9}"))
	f.Add([]byte("H\xff\xff\xff\xff\xff\xff\xff\xff"))
	f.Fuzz(func(t *testing.T, data []byte) {
		l := &link{in: bufio.NewReader(iotest.OneByteReader(bytes.NewReader(data))), limit: 1 << 10}
		for {
			got, err := l.read(t.Context())
			if err != nil {
				return
			}
			size := headerSize + len(got.head) + len(got.body)
			if got.kind != data[0] || got.head+string(got.body) != string(data[headerSize:size]) {
				t.Fatalf("read %+v from %q", got, data)
			}
			data = data[size:]
			_ = new(causes).raised(got.body).Error()
		}
	})
}
