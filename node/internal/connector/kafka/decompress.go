package kafka

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"
)

// decompressBudget is how many bytes are decompressed between two polls, plus at most one batch for
// each broker.
const decompressBudget = 8 << 20

var errBudgetSpent = errors.New("the decompression budget is spent")

// budgetedDecompressor bounds the size of whole fetches; the library bounds only single batches. The
// library fetches a batch again after errBudgetSpent.
type budgetedDecompressor struct {
	batches kgo.Decompressor
	spent   atomic.Int64
}

func newDecompressor(maxBatch int) (*budgetedDecompressor, error) {
	// The library provides its bounded decompressor only through a client. This one never dials.
	unused, err := kgo.NewClient(kgo.MaxDecompressBatchBytes(maxBatch), kgo.DisableClientMetrics(), kgo.Dialer(neverDial))
	if err != nil {
		return nil, fmt.Errorf("create the decompressor: %w", err)
	}
	defer unused.Close()
	batches, ok := unused.OptValue(kgo.WithDecompressor).(kgo.Decompressor)
	if !ok {
		return nil, errors.New("create the decompressor: the Kafka library provides none")
	}
	return &budgetedDecompressor{batches: batches}, nil
}

func neverDial(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed }

// Decompress implements [kgo.Decompressor].
func (d *budgetedDecompressor) Decompress(src []byte, codec kgo.CompressionCodecType) ([]byte, error) {
	if d.spent.Load() >= decompressBudget {
		return nil, errBudgetSpent
	}
	out, err := d.batches.Decompress(src, codec)
	d.spent.Add(int64(len(out)))
	return out, err
}
