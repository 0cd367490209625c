package keyrotation

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/odb"
)

// Forget deletes all keys except the primary, after re-encrypting the failed messages in the message logs.
// A dry run reports the revisions that need the keys.
func (k *Rotator) Forget(c *endpoint.Call, in keyapi.ForgetKeys) (keyapi.ForgottenKeys, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return keyapi.ForgottenKeys{}, err
	}
	primary := k.Keys.Primary()
	for def := range snap.All() {
		if _, stale := sealedWith(snap, def, primary); stale {
			return keyapi.ForgottenKeys{}, endpoint.Reject(http.StatusConflict, api.CodeConflict, "%s is still encrypted with a key other than %s; rotate the keys first (signalbox secrets rotate)", def.Key(), primary)
		}
	}
	needed, err := k.neededKeys(c.Context())
	if err != nil {
		return keyapi.ForgottenKeys{}, err
	}
	out := keyapi.ForgottenKeys{Keys: []keyapi.ForgottenKey{}}
	var ids []string
	for _, id := range k.Keys.IDs() {
		if id != primary {
			ids = append(ids, id)
			out.Keys = append(out.Keys, keyapi.ForgottenKey{ID: id, First: needed[id].first, Last: needed[id].last})
		}
	}
	c.About("key", ids...)
	if in.DryRun || len(ids) == 0 {
		return out, nil
	}
	if err := k.checkMessageKeys(c.Context(), primary, ids); err != nil {
		return keyapi.ForgottenKeys{}, err
	}
	if err := k.Factors.CheckFactorKeys(c.Context()); err != nil {
		return keyapi.ForgottenKeys{}, err
	}
	if err := k.Failures.ReencryptFailures(c.Context(), primary); err != nil {
		return keyapi.ForgottenKeys{}, endpoint.Reject(http.StatusConflict, api.CodeConflict, "no key was deleted, because failed messages could not be re-encrypted: %v", err)
	}
	if err := k.Keys.Forget(ids...); err != nil {
		return keyapi.ForgottenKeys{}, err
	}
	out.Done = true
	c.Audit("keys forgotten", "keys", ids)
	return out, nil
}

// span is the revisions from the first to the last whose state needs a key.
type span struct{ first, last int64 }

// historyPage is how many revisions are read at once.
const historyPage = 500

// neededKeys goes through the whole history and returns for each key which states
// of the configuration have a secret that it sealed.
func (k *Rotator) neededKeys(ctx context.Context) (map[string]span, error) {
	spans := map[string]span{}
	now := map[string][]string{} // keys by the id of a definition
	for after := int64(0); ; {
		page, err := k.Changes.Env.Store.History(ctx, odb.HistoryQuery{After: after, Limit: historyPage, Oldest: true})
		if err != nil {
			return nil, err
		}
		for _, rev := range page {
			for _, e := range rev.Changes {
				if now[e.ID] = changeset.KeysIn(e.After); len(now[e.ID]) == 0 {
					delete(now, e.ID)
				}
			}
			for _, ids := range now {
				for _, id := range ids {
					s := spans[id]
					if s.first == 0 {
						s.first = rev.Revision
					}
					s.last = rev.Revision
					spans[id] = s
				}
			}
		}
		if len(page) < historyPage {
			return spans, nil
		}
		after = page[len(page)-1].Revision
	}
}
