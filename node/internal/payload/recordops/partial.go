package recordops

import (
	"cmp"
	"context"
	"errors"
	"io"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/payload/verdict"
	"signalbox.internal/node/library/charset"
)

// requireComplete fails if the fields around the list at path say that it is partial. It examines the documents within
// the first [verdict.MaxExamined] bytes, and leaves other faults of the content to the run. It returns the first uncertain sign.
func (t tables) requireComplete(ctx context.Context, path []string) (doubt string, err error) {
	var text []byte
	budget, format := verdict.MaxExamined, payload.FormatOf(t.options.Format).Format
	format.Read = func(r io.Reader, _ records.Options) (_ records.Reader, err error) {
		text, err = io.ReadAll(io.LimitReader(r, int64(budget)+1))
		return &document{}, err
	}
	t.options.Formats = append([]records.Format{format}, t.options.Formats...)
	file, err := records.Open(ctx, t.source, t.options)
	if err != nil {
		return "", unlessInvalid(err)
	}
	defer file.Close()
	expected := verdict.Expectation{Role: verdict.Input, Records: path}
	if file.Remaining() > 1 { // the entries can be the pages of one list, in any order
		expected.Page = &verdict.Page{}
	}
	for {
		text = nil
		d, err := file.Next()
		budget -= len(text)
		if err != nil || budget < 0 {
			return doubt, unlessInvalid(err)
		}
		if decoded, err := charset.UTF8(t.options.Charset, text); err == nil {
			text = decoded
		}
		v := verdict.Judge(verdict.Response{Body: text}, expected)
		if v.Reason != "" {
			return "", invalid("%v", inEntry(d, errors.New(v.Reason)))
		}
		doubt = cmp.Or(doubt, v.Doubt)
	}
}
