package messages

import (
	"cmp"
	"fmt"
	"strings"

	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/todoapi"
)

func removalChoices(item todoapi.TodoItem, withContent bool) []choice {
	r := item.Removal
	decline := choose("otherwise:", suggest("integrations decline", item.Subject, r.ID))
	if r.Reason == integrationapi.RemovalTruncated {
		return []choice{
			choose(cmp.Or(r.File, "the input") + " may be truncated, because it does not end with a line break; its last records were not written to the table " + r.Table),
			choose("if it is complete, write them and remove the rows that it lacks:", suggest("integrations confirm", item.Subject, r.ID)),
			decline,
		}
	}
	text := fmt.Sprintf("%s lacks %d of the %d rows of the table %s", cmp.Or(r.File, "the input"), r.Absent, r.Rows, r.Table)
	switch {
	case len(r.Examples) > 0:
		text += "; for example " + strings.Join(r.Examples, "; ")
	case !withContent:
		text += "; --content shows examples"
	}
	return []choice{
		choose(text),
		choose("if the input is complete, remove them:", suggest("integrations confirm", item.Subject, r.ID)),
		decline,
	}
}

func withheldChoices(item todoapi.TodoItem) []choice {
	w := item.Withheld
	place := cmp.Or(w.File, "the latest input")
	if w.Why.Line > 0 {
		place += fmt.Sprintf(", line %d", w.Why.Line)
	}
	return []choice{
		choose(place + ": " + w.Why.String()),
		choose("the next complete input ends this item; to dismiss it now:", suggest("integrations decline", item.Subject, w.ID)),
	}
}
