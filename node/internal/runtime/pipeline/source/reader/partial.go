package reader

import (
	"cmp"
	"context"
	"errors"
	"io"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/payload/verdict"
)

// requireComplete fails if the fields around the list of records say that it is partial. It leaves other faults of the
// content to the run, and returns the first uncertain sign.
func (in *Input) requireComplete(ctx context.Context) (doubt string, err error) {
	outline := &records.Outline{}
	options := in.options
	options.Outline = outline
	file, err := records.Open(ctx, in.source, options)
	if err != nil {
		return "", unlessInvalid(err)
	}
	defer file.Close()
	expected := verdict.Expectation{Role: verdict.Input, Records: in.settings.Records}
	if file.Remaining() > 1 { // the entries can be the pages of one list, in any order
		expected.Page = &verdict.Page{}
	}
	for file.Remaining() > 0 {
		*outline = records.Outline{Limit: verdict.MaxExamined}
		d, err := file.Next()
		for err == nil && !outline.IsFull() {
			_, err = d.Next()
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return doubt, unlessInvalid(err)
		}
		v := verdict.Judge(verdict.Response{Body: outline.Text, Omitted: outline.Omitted}, expected)
		if v.Reason != "" {
			return "", invalid("%v", inEntry(d, errors.New(v.Reason)))
		}
		doubt = cmp.Or(doubt, v.Doubt)
	}
	return doubt, nil
}
