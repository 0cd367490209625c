package messagelog

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

// samplesDir is the folder in the log's directory that has one file per channel.
const samplesDir = "samples"

// sampleFile describes the stored samples of a channel. Each line is a Unix time in nanoseconds, a space and a
// ciphertext, oldest first. A line starts with its line feed, so that a torn write damages no later line.
type sampleFile struct {
	name     string
	obsolete bool // it may be left from before samples were turned off

	rule    sampleRule // that all lines satisfy
	key     string     // ID of the key that has encrypted all lines
	count   int
	bytes   int64
	oldest  time.Time
	written time.Time // by the host's clock
	failing bool
}

// sampleFileName hashes the ID, which may have characters that a file system does not allow.
func sampleFileName(channelID string) string {
	sum := sha256.Sum256([]byte(channelID))
	return hex.EncodeToString(sum[:16])
}

func (l *Log) samplePath(name string) string { return filepath.Join(l.cfg.Dir, samplesDir, name) }

// encodeSample returns the line of a sample.
func (l *Log) encodeSample(f *sampleFile, s *Sample) ([]byte, error) {
	context, err := json.Marshal(s)
	if err != nil {
		return nil, err
	}
	ciphertext, err := l.cfg.Cipher.Seal(slices.Concat(context, []byte{'\n'}, s.Body), associatedData(f.name, "sample"))
	return fmt.Appendf(nil, "\n%d %s", s.Time.UnixNano(), ciphertext), err
}

// decodeSample returns nil for a line that is torn, or whose key was removed.
func (l *Log) decodeSample(f *sampleFile, line []byte) *Sample {
	prefix, ciphertext, complete := bytes.Cut(line, []byte{' '})
	nanoseconds, err := strconv.ParseInt(string(prefix), 10, 64)
	if err != nil || !complete {
		return nil
	}
	s := &Sample{Time: time.Unix(0, nanoseconds).UTC()}
	context, body, _ := bytes.Cut(l.decrypt(string(ciphertext), f.name, "sample"), []byte{'\n'})
	d := json.NewDecoder(bytes.NewReader(context))
	d.UseNumber()
	if d.Decode(s) != nil {
		return nil
	}
	s.Body = body
	return s
}

// latestSamples returns the stored and the pending samples that a rule allows, oldest first.
func (l *Log) latestSamples(f *sampleFile, r sampleRule, pending []pendingSample) ([]*Sample, error) {
	var latest []*Sample
	expiry, room := l.cfg.Now().Add(-r.maxAge), r.bytes
	add := func(s *Sample) (more bool) {
		if s == nil || s.Time.Before(expiry) {
			return true
		}
		s = l.screen(s, r)
		if room -= (s.contextSize() + int64(len(s.Body))) * 4 / 3; room < 0 { // a ciphertext is in base64
			return false
		}
		latest = append(latest, s)
		return len(latest) < r.count
	}
	more := true
	for i := len(pending) - 1; i >= 0 && more; i-- {
		more = add(pending[i].withoutCredentials())
	}
	if more && !f.obsolete {
		text, err := hostfs.ReadFile(l.samplePath(f.name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		for _, line := range slices.Backward(bytes.Split(text, []byte{'\n'})) {
			if !add(l.decodeSample(f, line)) {
				break
			}
		}
	}
	slices.Reverse(latest)
	return latest, nil
}

// needsRewrite reports whether the file may contain something that must no longer be stored as it is.
func (l *Log) needsRewrite(f *sampleFile, r sampleRule) bool {
	expired := f.count > 0 && l.cfg.Now().Sub(f.oldest) > r.maxAge+trimInterval
	return f.obsolete || expired || !f.rule.equal(r) || f.key != l.cfg.Cipher.Primary()
}

// writeSamples appends pending to the file. It replaces the file instead if that is outdated, or would have twice
// the size that the rule allows.
func (l *Log) writeSamples(f *sampleFile, r sampleRule, pending []pendingSample) error {
	size := f.bytes
	for _, s := range pending {
		size += s.size * 4 / 3
	}
	if l.needsRewrite(f, r) || f.count+len(pending) >= 2*r.count || size > 2*r.bytes {
		return l.rewriteSamples(f, r, pending)
	}
	added := make([]*Sample, len(pending))
	for i, s := range pending {
		added[i] = l.screen(s.withoutCredentials(), r)
	}
	lines, err := l.prepareLines(f, added)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(l.samplePath(f.name), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(lines)
	return errors.Join(err, file.Close())
}

// rewriteSamples replaces the file with the latest samples. If that fails, it removes the file, which may have
// content that the rule forbids.
func (l *Log) rewriteSamples(f *sampleFile, r sampleRule, pending []pendingSample) error {
	latest, err := l.latestSamples(f, r, pending)
	f.obsolete, f.rule, f.key, f.count, f.bytes, f.oldest = false, r, l.cfg.Cipher.Primary(), 0, 0, time.Time{}
	if len(latest) > 0 {
		var lines []byte
		if lines, err = l.prepareLines(f, latest); err == nil {
			err = atomicfile.Write(l.samplePath(f.name), lines)
		}
		if err == nil {
			return nil
		}
	}
	if removeErr := hostfs.Remove(l.samplePath(f.name)); removeErr != nil && !isRemoved(l.samplePath(f.name)) {
		f.obsolete, err = true, cmp.Or(err, removeErr)
	}
	return err
}

// prepareLines encodes samples, counts them as part of f, and checks that they can be written.
func (l *Log) prepareLines(f *sampleFile, samples []*Sample) (lines []byte, err error) {
	for _, s := range samples {
		line, err := l.encodeSample(f, s)
		if err != nil {
			return nil, err
		}
		if f.count == 0 || s.Time.Before(f.oldest) {
			f.oldest = s.Time
		}
		f.count++
		lines = append(lines, line...)
	}
	f.bytes += int64(len(lines))
	if err := l.store.checkSpace(); err != nil {
		return nil, err
	}
	return lines, os.MkdirAll(l.samplePath(""), 0o700)
}
