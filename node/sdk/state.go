package sdk

import (
	"encoding/json"
	"fmt"
	"time"

	"signalbox.internal/node/service"
)

// Cache keeps what was worked out to have it faster the next time; see its definition.
type Cache struct {
	ctx  *Ctx
	name string
}

// Cache returns the cache of that name.
func (c *Ctx) Cache(name string) Cache { return Cache{c, name} }

func (c Cache) args(key string) map[string]any { return map[string]any{"cache": c.name, "key": key} }

// Get decodes an item into out and reports whether it is there.
func (c Cache) Get(key string, out any) (bool, error) {
	return c.ctx.ask("cache.get", c.args(key), out)
}

// Set keeps an item for so long, at most as the definition says; 0: as it says. It reports
// whether it did: an item that is too large is not kept. The other nodes forget theirs.
func (c Cache) Set(key string, value any, expires time.Duration) (kept bool, err error) {
	args := within(c.args(key), "expires", expires)
	args["value"] = value
	err = c.ctx.Host("cache.set", args, &kept)
	return kept, err
}

// Delete has all nodes forget an item.
func (c Cache) Delete(key string) error { return c.ctx.Host("cache.delete", c.args(key), nil) }

// Clear has all nodes forget all items.
func (c Cache) Clear() error {
	return c.ctx.Host("cache.clear", map[string]any{"cache": c.name}, nil)
}

// Fetch returns an item of a cache, which it makes when it is not there: on each node one
// call at a time does, and the others wait for it.
func Fetch[T any](c Cache, key string, produce func() (T, error)) (T, error) {
	var value T
	var begun struct {
		item
		Token int64 `json:"token"`
	}
	if err := c.ctx.Host("cache.begin", c.args(key), &begun); err != nil {
		return value, err
	}
	if begun.Found {
		if err := decode(begun.Value, &value); err != nil {
			return value, fmt.Errorf("decode item %s of cache %s: %w", key, c.name, err)
		}
		return value, nil
	}
	value, err := produce()
	args := c.args(key)
	args["token"] = begun.Token
	if err == nil {
		args["value"] = value
	}
	return value, firstOf(err, c.ctx.Host("cache.made", args, nil))
}

// Translate returns the code that another system has for the same thing, by the table of a
// dictionary. One that is not there is an [*Error] with the code "dictionary.code".
func (c *Ctx) Translate(dictionary, from, to, code string) (out string, err error) {
	err = c.Host("dictionary.translate", map[string]any{"dictionary": dictionary, "from": from, "to": to, "code": code}, &out)
	return out, err
}

// Lock is a lock of the whole cluster in the hands of a call.
type Lock struct {
	// Fence is larger than that of whoever held the lock before. Hand it to what the lock
	// protects, and have that refuse smaller ones: a node that hung may wake up and go on.
	Fence int64

	ctx *Ctx
	id  int64
}

// Lock takes a lock and waits for it at most so long. It is the call's until Release or its end.
// One that somebody else has for all the time is an [*Error] with the code "lock.held".
func (c *Ctx) Lock(name string, wait time.Duration) (*Lock, error) {
	var taken struct {
		ID    int64 `json:"id"`
		Fence int64 `json:"fence"`
	}
	err := c.Host("lock.take", map[string]any{"name": name, "wait": wait.String()}, &taken)
	if err != nil {
		return nil, err
	}
	return &Lock{Fence: taken.Fence, ctx: c, id: taken.ID}, nil
}

// Held asks the ODB whether the lock is still the call's.
func (l *Lock) Held() (held bool, err error) {
	err = l.ctx.Host("lock.held", map[string]any{"id": l.id}, &held)
	return held, err
}

// Release gives the lock back and reports whether it was held up to now.
func (l *Lock) Release() (held bool, err error) {
	err = l.ctx.Host("lock.release", map[string]any{"id": l.id}, &held)
	return held, err
}

// OnceOptions say how work is done once; the zero value is as usual.
type OnceOptions struct {
	Keep  time.Duration // how long the answer is kept; 0: a week
	Wait  time.Duration // for somebody else who is at it; 0: 10 s
	Again bool          // do it again when whoever began it was lost with it; else that is the error "once.lost"
}

// Once does work one time a key, whoever asks for it, and returns its answer to all. Work
// that fails may run again only if it cannot have changed another system (see
// [service.MayHaveEffect]); otherwise later calls get the error "once.lost". The node sees
// what work does through c. For I/O of its own, return an [*Error] with the details
// {"outcome": "unknown"}. A result that cannot be encoded is an error, and the work stays done.
func Once[T any](c *Ctx, key string, o OnceOptions, work func() (T, error)) (T, error) {
	var value T
	var begun struct {
		item
		ID int64 `json:"id"`
	}
	args := within(within(map[string]any{"key": key}, "wait", o.Wait), "keep", o.Keep)
	if o.Again {
		args["lost"] = "again"
	}
	if err := c.Host("once.begin", args, &begun); err != nil {
		return value, err
	}
	if begun.Found {
		if err := decode(begun.Value, &value); err != nil {
			return value, fmt.Errorf("decode result of %s: %w", key, err)
		}
		return value, nil
	}
	value, err := work()
	end := within(map[string]any{"id": begun.ID}, "keep", o.Keep)
	switch {
	case err == nil:
		return value, c.storeResult(key, end, value)
	case service.OutcomeUnknown(err):
		end["unknown"] = true
	default:
		end["failed"] = true
	}
	return value, firstOf(err, c.Host("once.end", end, nil))
}

func firstOf(err, next error) error {
	if err != nil {
		return err
	}
	return next
}

// storeResult ends work that succeeded. If the result is rejected, it records the work as
// done without one.
func (c *Ctx) storeResult(key string, end map[string]any, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return firstOf(fmt.Errorf("encode result of %s: %w", key, err), c.Host("once.end", end, nil))
	}
	end["value"] = json.RawMessage(text)
	err = c.Host("once.end", end, nil)
	if err != nil && (service.AsError(err).Code == service.CodeTooLarge || service.HasBlob(text)) {
		delete(end, "value")
		return firstOf(err, c.Host("once.end", end, nil))
	}
	return err
}
