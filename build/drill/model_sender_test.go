//go:build linux

package drill_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// article is a record of an input.
type article struct {
	SKU   string `json:"sku"`
	Price string `json:"price"`
	Cost  string `json:"cost"`
}

func (a article) String() string { return a.SKU + "=" + a.Price }

// input is a file, or a request with its identical repetitions.
type input struct {
	number      int
	articles    []article
	submissions []submission // they do not overlap
	pending     bool         // another one is under way
}

// submission is a finished request, or the delivery of a file.
type submission struct {
	window
	err error
}

func (in *input) accepted() (count int) {
	for _, s := range in.submissions {
		if s.err == nil {
			count++
		}
	}
	return count
}

func (in *input) failed() bool {
	return !in.pending && in.submissions[len(in.submissions)-1].err != nil
}

// deliver sends a new input. It does not wait for the response to a request.
func (f *feed) deliver(articles []article, n *node) {
	f.mu.Lock()
	defer f.mu.Unlock()
	in := &input{number: len(f.inputs), articles: articles}
	f.inputs = append(f.inputs, in)
	f.submit(in, n)
}

// repeat sends the newest input again. The sender of orders first retries its failed requests, as a webhook does.
func (f *feed) repeat(n *node) {
	if f.kind == orderFeed && f.retryFailed(n) {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	newest := f.inputs[len(f.inputs)-1]
	if f.source == fromFolder {
		newest = &input{number: len(f.inputs), articles: newest.articles}
		f.inputs = append(f.inputs, newest)
	}
	if !newest.pending {
		f.submit(newest, n)
	}
}

func (f *feed) retryFailed(n *node) (retried bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, in := range f.inputs {
		if in.failed() {
			f.submit(in, n)
			retried = true
		}
	}
	return retried
}

// deliverAgain delivers the newest input once more, or the orders that were never accepted. It waits for the responses.
func (f *feed) deliverAgain() error {
	n := f.model.operator.node()
	if f.kind == orderFeed {
		f.retryFailed(n)
	} else {
		f.repeat(n)
	}
	if err := poll(patience, f.responded); err != nil {
		return err
	}
	if err := f.lastError(); err != nil {
		pause(f.model.ctx, 2*time.Second) // the sender's backoff
		return err
	}
	return nil
}

// lastError returns the error of a request that the sender would retry.
func (f *feed) lastError() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	inputs := f.inputs
	if f.kind != orderFeed {
		inputs = inputs[len(inputs)-1:]
	}
	if i := slices.IndexFunc(inputs, (*input).failed); i >= 0 {
		return inputs[i].submissions[len(inputs[i].submissions)-1].err
	}
	return nil
}

// submit requires f.mu.
func (f *feed) submit(in *input, n *node) {
	began := time.Now()
	if f.source == fromFolder {
		f.journal.add("file %d: %v", in.number, in.articles)
		if err := f.drop(in); err != nil {
			f.findings.add("a file cannot be written", "%v", err)
		}
		in.submissions = append(in.submissions, submission{window: window{began, time.Now()}})
		return
	}
	f.journal.add("request %d to %s: %v", in.number, n.Name, in.articles)
	in.pending = true
	id := fmt.Sprintf("%d-%d", in.number, in.accepted())
	f.model.background.Go(func() {
		err := f.post(in, n, id)
		f.journal.add("response to %d: %.200v", in.number, cmp.Or(err, errors.New("accepted")))
		f.mu.Lock()
		defer f.mu.Unlock()
		in.pending = false
		in.submissions = append(in.submissions, submission{window{began, time.Now()}, err})
	})
}

func (f *feed) drop(in *input) error {
	text := "sku,price,cost\n"
	for _, a := range in.articles {
		text += a.SKU + "," + a.Price + "," + a.Cost + "\n"
	}
	path := filepath.Join(f.inbox, fmt.Sprintf("%03d.csv", in.number))
	if err := os.WriteFile(path+".tmp", []byte(text), 0o600); err != nil {
		return err
	}
	return os.Rename(path+".tmp", path)
}

func (f *feed) post(in *input, n *node, id string) error {
	body, err := json.Marshal(in.articles)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(f.model.ctx, http.MethodPost, n.traffic+"/"+f.name+"?input="+strconv.Itoa(in.number), bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	if f.sendsID {
		req.Header.Set("Idempotency-Key", id)
	}
	return send(req, nil)
}

// responded succeeds if no request is under way.
func (f *feed) responded() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if i := slices.IndexFunc(f.inputs, func(in *input) bool { return in.pending }); i >= 0 {
		return fmt.Errorf("request %d has no response", i)
	}
	return nil
}

// consumed succeeds if no file waits or is being processed.
func (f *feed) consumed() error {
	return filepath.WalkDir(f.inbox, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case slices.Contains([]string{"done", "failed", "discarded"}, entry.Name()):
			return fs.SkipDir
		case strings.HasSuffix(path, ".csv"):
			return fmt.Errorf("the file %s waits", path)
		}
		return nil
	})
}
