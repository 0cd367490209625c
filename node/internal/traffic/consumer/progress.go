package consumer

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/wire/channelapi"
)

// progressTracker tracks the progress of the files that a channel is processing in batches.
type progressTracker struct {
	mu    sync.Mutex
	files map[*connector.Delivery]channelapi.FileProgress
}

func (p *progressTracker) start(d *connector.Delivery, from checkpoint, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.files == nil {
		p.files = map[*connector.Delivery]channelapi.FileProgress{}
	}
	p.files[d] = channelapi.FileProgress{
		File: d.Stream.Name, Size: d.Stream.Size, Started: now.UTC(),
		Batches: from.Batches, Records: from.Records, Rejected: from.Rejected,
	}
}

func (p *progressTracker) update(d *connector.Delivery, completed checkpoint, bytesRead int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	file := p.files[d]
	file.Batches, file.Records, file.Rejected, file.Read = completed.Batches, completed.Records, completed.Rejected, bytesRead
	p.files[d] = file
}

// end stops tracking the file of d.
func (p *progressTracker) end(d *connector.Delivery) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.files, d)
}

// Progress lists the files that this node is processing in batches, by channel and name.
func (m *Manager) Progress() (all []channelapi.FileProgress) {
	for _, cr := range m.activeRunners() {
		cr.progress.mu.Lock()
		for _, file := range cr.progress.files {
			file.Node, file.Channel = m.cfg.Node, cr.channel.Name
			all = append(all, file)
		}
		cr.progress.mu.Unlock()
	}
	slices.SortFunc(all, func(a, b channelapi.FileProgress) int {
		return cmp.Or(cmp.Compare(a.Channel, b.Channel), cmp.Compare(a.File, b.File))
	})
	return all
}

func newRecordCounter() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "signalbox_channel_records_total",
		Help: "Records of completed batches on channels with file.batch, by outcome: processed or rejected.",
	}, []string{"channel", "outcome"})
}
