package loop

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
)

// sharedFile is a workbook that several targets write. The last one gets all their results, so that the file has one
// identity, and a retry cannot find only some of its sheets delivered.
type sharedFile struct {
	earlier []int // the indexes of the other targets
	last    int
	combine func(results []any) []any
}

func sharedFilesOf(targets []pipeline.Target) (files []sharedFile) {
	for last, t := range targets {
		file := sharedFile{last: last}
		for i, other := range targets[:last] {
			if intent := other.Writer.Intent; intent != nil && intent.DeliveredBy == t.Name {
				file.earlier, file.combine = append(file.earlier, i), intent.Combine
			}
		}
		if file.earlier != nil {
			files = append(files, file)
		}
	}
	return files
}

// gather moves the results of a record to the last target. A preview also shows them where they were.
func (f sharedFile) gather(all [][]any, isPreview bool) {
	var results []any
	for _, i := range f.earlier {
		results = append(results, all[i]...)
		if !isPreview {
			all[i] = nil
		}
	}
	all[f.last] = slices.Concat(results, all[f.last])
	if f.combine != nil {
		all[f.last] = f.combine(all[f.last])
	}
}
