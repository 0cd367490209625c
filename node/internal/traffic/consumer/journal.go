package consumer

import (
	"bufio"
	"encoding/csv"
	"encoding/json"
	"errors"
	"io"
	"math"
	"strconv"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/library/formula"
	"signalbox.internal/odb/hostfs"
)

// syncEvery is the minimum interval between fsyncs of a journal, and so bounds the progress lost in a power
// failure. A process crash loses no progress, because every checkpoint is written before the next batch
// starts.
const syncEvery = time.Second

// checkpoint is the state of a file after a batch has succeeded.
type checkpoint struct {
	payload.Position
	Batches  int   `json:"batches"`
	Rejected int64 `json:"rejected"`
	Finished bool  `json:"finished,omitempty"`
	Unstored bool  `json:"unstored,omitempty"`  // the journal has rejected HL7 messages that are not dead messages yet
	StoredTo int64 `json:"stored_to,omitempty"` // the offset in the journal before which it has none

	Settings uint32 `json:"settings"`           // checksum of the channel settings that affect parsing
	Restarts int    `json:"restarts,omitempty"` // how many times processing restarted at the first record
}

// journalLine is one line of JSON in a journal: a rejected record or a checkpoint. Both are in one file, so
// that truncating it after a checkpoint retains exactly the rejected records of the completed batches.
type journalLine struct {
	Reject     *payload.Reject `json:"reject,omitempty"`
	Checkpoint *checkpoint     `json:"checkpoint,omitempty"`
}

// journal records the progress of one file.
type journal struct {
	file     connector.Journal
	end      int64 // offset of the next write
	syncedAt time.Time
}

// forEachLine calls yield for each line from an offset, with the offset of the line's end. It stops at an
// incomplete or damaged line, such as a power failure leaves.
func (j *journal) forEachLine(from int64, yield func(line journalLine, end int64) error) error {
	r := bufio.NewReaderSize(io.NewSectionReader(j.file, from, math.MaxInt64-from), 256<<10)
	for end := from; ; {
		text, err := r.ReadBytes('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		var line journalLine
		if err != nil || json.Unmarshal(text, &line) != nil {
			return nil
		}
		end += int64(len(text))
		if err := yield(line, end); err != nil {
			return err
		}
	}
}

// recover returns the last checkpoint and truncates the journal after it.
func (j *journal) recover() (last checkpoint, err error) {
	j.end = 0
	err = j.forEachLine(0, func(line journalLine, end int64) error {
		if line.Checkpoint != nil {
			last, j.end = *line.Checkpoint, end
		}
		return nil
	})
	if err != nil {
		return checkpoint{}, err
	}
	return last, j.truncate()
}

func (j *journal) reset() error {
	j.end = 0
	return j.truncate()
}

func (j *journal) truncate() error {
	return hostfs.Retry(func() error { return j.file.Truncate(j.end) })
}

func (j *journal) append(lines ...journalLine) error {
	var text []byte
	for _, line := range lines {
		encoded, err := json.Marshal(line)
		if err != nil {
			return err
		}
		text = append(append(text, encoded...), '\n')
	}
	if _, err := j.file.WriteAt(text, j.end); err != nil {
		return err
	}
	j.end += int64(len(text))
	return nil
}

func (j *journal) appendRejects(rejects []payload.Reject) error {
	if len(rejects) == 0 {
		return nil
	}
	lines := make([]journalLine, len(rejects))
	for i := range rejects {
		lines[i].Reject = &rejects[i]
	}
	return j.append(lines...)
}

// save appends a checkpoint, and syncs the file at most once per syncEvery.
func (j *journal) save(c checkpoint) error {
	if err := j.append(journalLine{Checkpoint: &c}); err != nil || time.Since(j.syncedAt) < syncEvery {
		return err
	}
	j.syncedAt = time.Now()
	return j.file.Sync()
}

func (j *journal) close() error { return errors.Join(j.file.Sync(), j.file.Close()) }

// writeRejectsCSV writes the rejected records as CSV, starting with a byte order mark so that Excel reads
// UTF-8.
func (j *journal) writeRejectsCSV(w io.Writer) error {
	if _, err := io.WriteString(w, "\uFEFFfile,line,field,error,record\n"); err != nil {
		return err
	}
	table := csv.NewWriter(w)
	err := j.forEachLine(0, func(line journalLine, _ int64) error {
		r := line.Reject
		if r == nil {
			return nil
		}
		return table.Write([]string{
			formula.Escape(r.File), strconv.Itoa(r.Line), formula.Escape(r.Field), formula.Escape(r.Error), formula.Escape(r.Record),
		})
	})
	table.Flush()
	return errors.Join(err, table.Error())
}
