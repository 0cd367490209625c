package recordops

import (
	"cmp"
	"context"
	"errors"
	"io"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/payload/verdict"
)

// requireComplete fails if the fields around the list at path say that it is partial. It leaves other faults of the
// content to the run, and returns the first uncertain sign.
func (t tables) requireComplete(ctx context.Context, path []string) (doubt string, err error) {
	outline := &records.Outline{}
	t.options.Outline = outline
	file, err := records.Open(ctx, t.source, t.options)
	if err != nil {
		return "", unlessInvalid(err)
	}
	defer file.Close()
	expected := verdict.Expectation{Role: verdict.Input, Records: path}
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
