package sqldb

import (
	"context"
	"database/sql"
	"encoding/json"
	"math"
	"slices"

	"signalbox.internal/odb"
)

// RunByID returns one run.
func (db *DB) RunByID(ctx context.Context, id string) (odb.Run, error) {
	const op = "get run"
	var r odb.Run
	err := db.look(ctx, op, id, func(t *tx) error {
		found, err := t.runs(readRun, []any{id})
		if err != nil {
			return err
		}
		if len(found) == 0 {
			return odb.Errorf(odb.NotFound, op, id, "no such run; runs are removed after the retention period (run_days)")
		}
		r = found[0]
		return nil
	})
	return r, err
}

// The number of runs of a list.
const (
	usualRuns = 100
	mostRuns  = 1000
)

// ListRuns returns runs by their planned instant; see [odb.Runs].
func (db *DB) ListRuns(ctx context.Context, q odb.RunQuery) ([]odb.Run, error) {
	const op = "list runs"
	if q.Limit < 0 || q.Limit > mostRuns || len(q.States) > runStates {
		return nil, odb.Errorf(odb.Invalid, op, "", "invalid query with limit %d and %d states; the limit must be 0 to %d, with at most %d states", q.Limit, len(q.States), mostRuns, runStates)
	}
	var all []odb.Run
	err := db.look(ctx, op, "", func(t *tx) error {
		s, args, err := t.runQuery(q)
		if err == nil {
			all, err = t.runs(s, args)
		}
		return err
	})
	return all, err
}

// runQuery returns the statement of a query and its arguments.
func (t *tx) runQuery(q odb.RunQuery) (statement, []any, error) {
	from, to := int64(math.MinInt64), int64(math.MaxInt64)
	if !q.From.IsZero() {
		from = micros(q.From)
	}
	if !q.To.IsZero() {
		to = micros(q.To) - 1
	}
	after, afterID := int64(math.MaxInt64), "-"
	if q.Oldest {
		after = math.MinInt64
	}
	if q.Before != "" {
		last, err := t.runs(readRun, []any{q.Before})
		if err != nil {
			return 0, nil, err
		}
		if len(last) == 0 {
			return 0, nil, odb.Errorf(odb.NotFound, "list runs", q.Before, "the run no longer exists; start again from the first page")
		}
		after, afterID = micros(last[0].Planned), q.Before
		if q.Oldest {
			from = max(from, after)
		} else {
			to = min(to, after)
		}
	}
	var args []any
	s := runsOfAll
	switch {
	case q.Job != "":
		s, args = runsOfJob, []any{q.Job}
	case rare(q.States):
		s, args = runsOfStates, stateArgs(q.States)
	}
	if q.Oldest {
		s++
	}
	least, most := int64(0), int64(1)
	if q.Own != nil {
		least, most = flag(*q.Own), flag(*q.Own)
	}
	args = append(args, from, to, least, most, flag(q.Origin == ""), orNone(string(q.Origin)), flag(len(q.States) == 0))
	args = append(args, stateArgs(q.States)...)
	limit := q.Limit
	if limit == 0 {
		limit = usualRuns
	}
	return s, append(args, after, afterID, limit), nil
}

// rare reports whether few runs are in one of the states, so that their index is the
// shortest way.
func rare(states []odb.RunState) bool {
	return len(states) > 0 && !slices.Contains(states, odb.RunDone) && !slices.Contains(states, odb.RunSkipped)
}

// stateArgs binds a list of states; what is left over repeats the first.
func stateArgs(states []odb.RunState) []any {
	args := make([]any, runStates)
	for i := range args {
		switch {
		case i < len(states):
			args[i] = orNone(string(states[i]))
		case len(states) > 0:
			args[i] = args[0]
		default:
			args[i] = "-"
		}
	}
	return args
}

// orNone stands for an empty text, which no database is asked for.
func orNone(text string) string {
	if text == "" {
		return "-"
	}
	return text
}

func (t *tx) runs(s statement, args []any) ([]odb.Run, error) {
	all := []odb.Run{}
	err := t.each(s, args, func(rows *sql.Rows) error {
		r, err := scanRun(rows)
		all = append(all, r)
		return err
	})
	return all, err
}

func scanRun(rows *sql.Rows) (odb.Run, error) {
	var r odb.Run
	var own, planned, claimed, started, finished int64
	var by, after, payload, reason, node, cid, service, version, output *string
	err := rows.Scan(&r.ID, &r.Job, &r.Name, &own, &planned, &r.Origin, &by, &after, &payload,
		&r.State, &reason, &r.Term, &r.Attempt, &node, &claimed, &started, &finished, &cid, &service, &version, &r.Size, &output)
	if err != nil {
		return r, err
	}
	r.Own, r.Planned = own == 1, moment(planned)
	r.Claimed, r.Started, r.Finished = moment(claimed), moment(started), moment(finished)
	r.By, r.After, r.Reason, r.Node = text(by), text(after), text(reason), text(node)
	r.CID, r.Service, r.Version = text(cid), text(service), text(version)
	if payload != nil {
		r.Payload = json.RawMessage(*payload)
	}
	if output != nil {
		err = json.Unmarshal([]byte(*output), &r.Output)
	}
	return r, err
}
