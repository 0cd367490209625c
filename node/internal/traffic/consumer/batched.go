package consumer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/service"
)

// batchCalls is the [callSequence] of a file that is processed in batches of records. It calls the service
// once per batch, and saves a checkpoint after each successful call.
type batchCalls struct {
	*channelRunner
	delivery *connector.Delivery

	journal *journal    // nil until the file is opened
	reader  *prefetcher // nil until the file is opened
	schema  []byte      // the schema by which reader converts records

	completed checkpoint // covers the batches that have succeeded
	unsaved   bool       // completed is not in the journal yet

	current     *readyBatch
	ahead       []*readyBatch  // follow current; with file.parallel, all but the newest have started
	loadErr     *service.Error // why there is no current batch
	firstReject *payload.Reject
}

// readyBatch is a batch of records that has been read and can be passed to the service.
type readyBatch struct {
	payload.Batch
	info service.Batch

	unrecorded []payload.Reject // not in the journal yet, because earlier batches have no checkpoint
	early      *earlyAttempt    // nil unless its first attempt started before it became current
	start      *startSignal
	late       int64 // earlier messages that were rejected after that attempt had started, so info omits them
}

// prepareCall implements [callSequence]. It reopens the file if the service's input schema has changed.
func (b *batchCalls) prepareCall(ctx context.Context, serviceName string) (int, bool) {
	b.loadErr = nil
	info, deployed := b.m.cfg.Services.Get(serviceName)
	if !deployed { // without its schema, no record can be converted
		b.loadErr = service.Errorf(http.StatusNotFound, service.CodeNotFound, "service %q not found", serviceName)
		return 0, true
	}
	if b.reader != nil && !bytes.Equal(info.Input, b.schema) && !b.nextHasStarted() {
		b.close()
	}
	err := b.prepare(ctx, serviceName, info.Input)
	if err != nil {
		b.close() // the next attempt continues from the journal
		b.loadErr = readError(err)
		return 0, true
	}
	if b.current == nil {
		return 0, false
	}
	return b.current.Size, true
}

// prepare opens the file if necessary, saves any unsaved checkpoint, and loads the next batch if no batch is
// pending.
func (b *batchCalls) prepare(ctx context.Context, serviceName string, schema []byte) error {
	if b.reader == nil {
		if err := b.open(ctx, serviceName, schema); err != nil {
			return err
		}
	}
	if b.unsaved {
		if err := b.journal.save(b.completed); err != nil {
			return journalError(err)
		}
		b.unsaved = false
	}
	if b.current != nil {
		return nil
	}
	if err := b.storeRejectedMessages(ctx); err != nil || b.completed.Finished {
		return err
	}
	return b.loadNextBatch(ctx)
}

// open opens the file and its journal. Reading resumes after the last checkpoint, or starts at the first
// record if there is no usable checkpoint.
func (b *batchCalls) open(ctx context.Context, serviceName string, schema []byte) error {
	file, err := b.delivery.Stream.Journal(ctx)
	if err != nil {
		return journalError(err)
	}
	b.journal, b.schema, b.firstReject = &journal{file: file}, schema, nil
	saved, err := b.journal.recover()
	if err != nil {
		return journalError(err)
	}
	b.completed = saved
	if err := b.recoverRejectedMessages(ctx); err != nil {
		return err
	}
	switch {
	case saved.Finished && (b.delivery.Stream.Interrupted || saved.Unstored):
		return nil
	case saved.Finished: // the file was completed, and has been submitted again
		saved = checkpoint{}
	}
	if saved.Records > 0 {
		b.progress.start(b.delivery, saved, b.m.cfg.Now())
		b.unsaved, err = false, errFileChanged
		if saved.Settings == b.settingsChecksum() {
			b.reader, err = b.startPrefetcher(ctx, serviceName, schema, saved.Position)
		}
		if !errors.Is(err, errFileChanged) {
			return err
		}
		if err := b.checkRestart(ctx); err != nil {
			return err
		}
		b.log.Warn("file or channel settings changed since the last checkpoint; starting at the first record", "message", b.delivery.ID)
		saved.Restarts++
	}
	b.completed = checkpoint{Settings: b.settingsChecksum(), Restarts: saved.Restarts}
	b.unsaved = saved.Restarts > 0
	b.progress.start(b.delivery, b.completed, b.m.cfg.Now())
	if b.reader, err = b.startPrefetcher(ctx, serviceName, schema, payload.Position{}); err != nil {
		return err
	}
	return journalError(b.journal.reset())
}

// settingsChecksum returns a checksum of the channel settings that affect how records are parsed.
func (b *batchCalls) settingsChecksum() uint32 {
	s := b.channel.S
	values := []any{
		s.Body, s.File.Charset, s.File.Columns, s.CSV.Delimiter, s.CSV.Quote, s.CSV.Header, s.CSV.Charset, s.CSV.Decimal, s.CSV.DateFormat,
		s.XML.Namespaces, s.XML.Arrays, strconv.FormatBool(s.XML.Strip),
	}
	if s.File.BytePositions || s.CSV.Zone != "" { // otherwise, the checkpoints of earlier releases remain valid
		values = append(values, strconv.FormatBool(s.File.BytePositions), s.CSV.Zone)
	}
	return crc32.ChecksumIEEE(fmt.Appendf(nil, "%q", values))
}

// loadNextBatch sets b.current to the next batch that contains a valid record.
func (b *batchCalls) loadNextBatch(ctx context.Context) error {
	s := newReadyBatch(b.completed.Batches, b.completed.Rejected, b.completed.Position)
	if len(b.ahead) > 0 {
		s = b.ahead[0]
	}
	if err := b.recordRejects(s.unrecorded); err != nil {
		return err
	}
	if s.early == nil {
		if _, err := b.fill(ctx, s, false); err != nil {
			return err
		}
	}
	if err := b.finishFile(ctx, s); err != nil {
		return err
	}
	b.current, b.ahead = s, slices.Delete(b.ahead, 0, min(1, len(b.ahead)))
	return nil
}

// newReadyBatch returns an empty batch at a position, before which rejected records were rejected.
func newReadyBatch(index int, rejected int64, at payload.Position) *readyBatch {
	return &readyBatch{Batch: payload.Batch{Input: []byte("[]"), End: at}, info: service.Batch{Index: index, Rejected: rejected}, start: newStartSignal()}
}

// fill reads records into s until it has a valid one. Following batches that contain only rejected records are
// merged into s, so that the service can be told whether it is receiving the last batch.
//
// With ahead, fill leaves the journal unchanged. It stops before a batch without a valid record, because their
// number is unbounded, and reports that s is incomplete. Calling it again continues there.
func (b *batchCalls) fill(ctx context.Context, s *readyBatch, ahead bool) (complete bool, _ error) {
	for {
		batch, err := b.reader.peek()
		if err == nil && len(batch.Rejects) > 0 && b.channel.S.File.BadRecords != "reject" {
			err = badRecordsError(batch.Rejects)
		}
		err = cmp.Or(err, checkStorable(batch.Rejects))
		s.info.Last = err == io.EOF //nolint:errorlint // a wrapped one means a truncated file
		if s.info.Last || s.Valid > 0 && (err != nil || batch.Valid > 0) {
			return true, nil // an error recurs when the next batch is due
		}
		if !ahead && (err != nil || batch.Valid > 0) {
			err = cmp.Or(b.storeLeadingRejects(ctx, s), err)
		}
		if err != nil || ahead && batch.Valid == 0 {
			return false, err
		}
		b.reader.advance()
		if ahead {
			s.unrecorded = batch.Rejects
		} else if err := b.recordRejects(batch.Rejects); err != nil {
			return false, err
		}
		if batch.Valid > 0 {
			s.Batch, s.info.Entry = batch, batch.Entry
		}
		s.End, s.info.Rejected = batch.End, s.info.Rejected+int64(len(batch.Rejects))
	}
}

// recordRejects appends invalid records of the file to the journal. It also retains the file's first invalid
// record, which error messages cite.
func (b *batchCalls) recordRejects(rejects []payload.Reject) error {
	if b.firstReject == nil && len(rejects) > 0 {
		b.firstReject = new(rejects[0])
	}
	for i := range rejects {
		b.completed.Unstored = b.completed.Unstored || rejects[i].Message != nil
		rejects[i].File = cmp.Or(rejects[i].File, b.delivery.Stream.Name)
	}
	return journalError(b.journal.appendRejects(rejects))
}

// finishFile checks the whole file once its last batch has been read; for other batches it does nothing. It
// returns an error if every record was rejected, or if the file is empty and the channel or the service's
// schema forbids that. Otherwise it writes the report of any rejected records.
func (b *batchCalls) finishFile(ctx context.Context, batch *readyBatch) (err error) {
	switch {
	case !batch.info.Last:
		return nil
	case batch.End.Records == 0 && b.reader.file.Blank() && (b.channel.S.File.Empty == "fail" || b.violatesSchema(b.reader.service, batch.Input)):
		return connector.EmptyFile()
	case batch.info.Rejected == 0:
		return nil
	case batch.info.Rejected == batch.End.Records && b.firstReject != nil && b.completed.Records == 0:
		if b.delivery.Stream.IsPart {
			return rejectionError(b.firstReject)
		}
		return service.Errorf(http.StatusBadRequest, service.CodeInvalid,
			"no record is valid (%d rejected); check the channel's settings; the first is at %s", batch.info.Rejected, b.firstReject)
	}
	report, writer := io.Pipe()
	written := make(chan struct{})
	go func() {
		defer close(written)
		writer.CloseWithError(b.journal.writeRejectsCSV(writer))
	}()
	batch.info.Rejects, err = b.delivery.Stream.Rejects(ctx, report)
	report.CloseWithError(err)
	<-written
	if err != nil {
		return service.Errorf(http.StatusInternalServerError, "file_failed", "cannot write the rejected records: %v; check the free space and permissions of the folder", err)
	}
	return nil
}

// fillInput implements [callSequence]: the input is the current batch.
func (b *batchCalls) fillInput(_ context.Context, c *service.Call) *service.Error {
	c.Message.Batch = &service.Batch{Index: b.completed.Batches}
	if b.completed.Restarts > 0 { // a service that deduplicates by ID and index must not skip these batches
		c.Message.ID = fmt.Sprintf("%s/restart-%d", b.delivery.ID, b.completed.Restarts)
	}
	if b.loadErr != nil {
		return b.loadErr
	}
	c.Input, c.Message.Batch = b.current.Input, new(b.current.info)
	return nil
}

// addLocation returns a copy of callErr whose message names the failed batch and its lines, or the
// number of records already processed.
func (b *batchCalls) addLocation(callErr *service.Error) *service.Error {
	located := *callErr
	switch s := b.current; {
	case b.loadErr == nil && s.Valid > 0:
		located.Message = s.location() + ": " + callErr.Message
		if s.FirstMessage > 0 && isRejection(callErr) && !b.skipsRejections() {
			located.Message, located.Cause = located.Fault().Message+s.rejectionAdvice(), nil
		}
		if callErr.Code == service.CodeTooLarge {
			located.Message += "; reduce file.batch"
		}
	case b.completed.Records-b.completed.Rejected == 1:
		located.Message += " (1 earlier record has been processed)"
	case b.completed.Batches > 0:
		located.Message += fmt.Sprintf(" (%d earlier records have been processed)", b.completed.Records-b.completed.Rejected)
	}
	return &located
}

func (s *readyBatch) location() string {
	entry := strings.TrimPrefix(s.Entry+", ", ", ")
	switch s.FirstMessage {
	case 0:
		return fmt.Sprintf("batch %d (%slines %d to %d)", s.info.Index, entry, s.First, s.Last)
	case s.LastMessage:
		return fmt.Sprintf("message %d (%sfrom line %d)", s.FirstMessage, entry, s.First)
	}
	return fmt.Sprintf("messages %d to %d (%sfrom line %d)", s.FirstMessage, s.LastMessage, entry, s.First)
}

// advance saves a checkpoint for the batch that succeeded, and reports whether work remains.
func (b *batchCalls) advance() bool {
	s := b.current
	s.info.Rejected += s.late
	b.m.records.WithLabelValues(b.channel.Name, "processed").Add(float64(s.Valid))
	b.m.records.WithLabelValues(b.channel.Name, "rejected").Add(float64(s.info.Rejected - b.completed.Rejected))
	b.current, b.completed.Position, b.completed.Batches, b.completed.Rejected, b.completed.Finished = nil, s.End, s.info.Index+1, s.info.Rejected, s.info.Last
	b.unsaved = b.journal.save(b.completed) != nil // the next batch retries, and reports the error
	b.progress.update(b.delivery, b.completed, b.reader.file.BytesRead())
	if s.info.Last && s.info.Rejected > 0 {
		b.log.Warn("file processed with rejected records", "message", b.delivery.ID, "records", s.End.Records, "rejected", s.info.Rejected, "rejects", s.info.Rejects)
	}
	return !s.info.Last || b.completed.Unstored
}

func (b *batchCalls) storable() *connector.Delivery { return b.delivery }

// close waits for the batches that are running, closes the file and its journal, and removes the file from the
// progress list.
func (b *batchCalls) close() {
	b.discardAhead()
	if b.reader != nil {
		b.reader.close()
	}
	if b.journal != nil {
		if err := b.journal.close(); err != nil {
			b.log.Warn("cannot flush the progress of a file; batches may repeat", "message", b.delivery.ID, "error", err)
		}
	}
	b.reader, b.journal, b.current = nil, nil, nil
	b.progress.end(b.delivery)
}

// journalError converts a failure to read or write the progress journal into a service error; nil stays nil.
func journalError(err error) error {
	if err == nil {
		return nil
	}
	return service.Errorf(http.StatusInternalServerError, "file_failed", "cannot record the progress of the file: %v; check the free space and permissions of the progress folder", err)
}

// badRecordsError returns the error for a batch that contains invalid records. It is not used with
// file.bad_records=reject, which skips such records.
func badRecordsError(rejects []payload.Reject) *service.Error {
	type detail struct {
		File    string `json:"file,omitempty"`
		Line    int    `json:"line"`
		Field   string `json:"field,omitempty"`
		Message string `json:"message"`
	}
	var details []detail
	for _, r := range rejects[:min(len(rejects), service.MaxViolations)] {
		details = append(details, detail{r.File, r.Line, r.Field, r.Error})
	}
	more := ""
	if len(rejects) > 1 {
		more = fmt.Sprintf(" (and %d more in this batch)", len(rejects)-1)
	}
	if first := rejects[0].Error; !strings.Contains(first, " csv.") && !strings.Contains(first, " file.") { // otherwise a setting is the remedy
		more += "; correct the file, or set file.bad_records=reject to process the valid records"
	}
	callErr := service.Errorf(http.StatusBadRequest, service.CodeInvalid, "%s%s", rejects[0], more)
	callErr.Details = details
	return callErr
}
