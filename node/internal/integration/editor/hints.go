package editor

import (
	"slices"

	"signalbox.internal/node/internal/integration/model"
)

func newProblem(at, code, message string) model.Problem {
	return model.Problem{At: at, Code: code, Message: message}
}

// awaitingSample replaces the errors of the settings that a sample will propose.
func awaitingSample(problems []model.Problem) []model.Problem {
	i := slices.IndexFunc(problems, func(p model.Problem) bool { return p.At == "source.columns" && p.Code == "required" })
	if i < 0 {
		return problems
	}
	problems[i] = newProblem("source", "sample_required", "provide a sample file, from which the lines and columns are proposed")
	return slices.DeleteFunc(problems, func(p model.Problem) bool { return p.At == "source.columns" })
}

// localListener warns of a source that no sender on another host can reach.
func localListener(m model.Model) []model.Problem {
	tcp, _ := m.Source.Channel["tcp"].(object)
	address, _ := tcp["listen"].(string)
	port, isLocal := model.LoopbackPort(address)
	if !isLocal {
		return nil
	}
	p := newProblem("source.channel.tcp.listen", "listens_locally", "only senders on the node's own host can reach "+address+"; to accept others, listen on :"+port)
	p.Args, p.Warning = map[string]string{"address": address, "port": port}, true
	return []model.Problem{p}
}

// typeCells gives each chosen field of a workbook that has no type that of its value, because a cell has the type of
// its field.
func typeCells(t *model.Target, source []model.SourceField, chosen []string) {
	if output := outputOf(t); output == nil || output.Format != "xlsx" {
		return
	}
	for i, f := range t.Fields {
		if f.Type != "" || !isMapped(f) || !slices.Contains(chosen, f.To) {
			continue
		}
		if j := slices.IndexFunc(source, func(s model.SourceField) bool { return s.Path == f.Value.From }); j >= 0 {
			t.Fields[i].Type = source[j].Type
		}
	}
}
