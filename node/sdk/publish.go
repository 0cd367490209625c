package sdk

import "time"

// PublishOptions are the optional settings of [Ctx.Publish].
type PublishOptions struct {
	// ID becomes the message's ID. A message is ignored if the topic accepted one with the same
	// ID within its deduplication window. At most 200 bytes.
	ID string
	// Key orders messages: each subscription processes those with the same key one at a time,
	// in the order of their publication. At most 200 bytes.
	Key string
	// Delay postpones the delivery. The message takes its place in the order when it is due.
	Delay time.Duration
}

// Published is the result of [Ctx.Publish].
type Published struct {
	ID        string `json:"id"`
	Duplicate bool   `json:"duplicate"` // the ID was already accepted, so nothing was stored
}

// Publish stores body, as JSON of at most 4 MiB, for every subscription of a topic. The message
// is durable when Publish returns. After an [*Error] with the code "topic.full",
// "topic.no_subscription" or "topic.unavailable" nothing was stored. After
// "topic.outcome_unknown" it may have been; publish again with the same ID.
func (c *Ctx) Publish(topic string, body any, opts PublishOptions) (out Published, err error) {
	args := map[string]any{"topic": topic, "body": body, "id": opts.ID, "key": opts.Key}
	err = c.Host("topic.publish", within(args, "delay", opts.Delay), &out)
	return out, err
}
