// Package changed is the step that skips each record that equals the last delivered one with its key. It computes the
// digests of records, and the store remembers those that were delivered.
package changed

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var severalSteps = reject.Reason{Code: "changed_repeated", Text: "an integration can have only one changed step"}

// Comparison is the step during one attempt.
type Comparison struct {
	Index         int // among the steps
	PrecedesGroup bool
	// PostponesClaims means that [Comparison.StoreClaims] must precede each delivery.
	PostponesClaims bool
	// OnSkipped is called if some of several records are skipped, with the indexes of the other ones in [SkippedKeys].
	OnSkipped func(others []int) error

	run      *pipeline.Run
	options  *pipeline.Changed
	metaOf   func(*pipeline.Item) *pipeline.Meta
	digester *digester
	targets  []pipeline.Target
	mirrors  []*pipeline.Mirroring

	confirmsAtEnd bool // delivery is complete only when the run is
	marksRows     bool

	sample         map[uint64]uint64 // replaces the node's memory in a preview, a trial or a test
	claims         int
	storedClaims   int
	repeatedClaims map[int]bool     // those of the records in [store.Compared.Again]
	open           []*pipeline.Item // have passed, and are not settled
	anyPassedAgain bool

	// The items of the last batch that have passed although they are unchanged, and the targets that must not get them.
	unconfirmed []*pipeline.Item
	withheld    []string
}

// New returns nil if the integration lacks the step.
func New(run *pipeline.Run, integration *pipeline.Integration, metaOf func(*pipeline.Item) *pipeline.Meta) (*Comparison, error) {
	index := integration.ChangedAt()
	if index < 0 {
		return nil, nil
	}
	c := &Comparison{Index: index, run: run, options: integration.Steps[index].Changed, metaOf: metaOf, targets: integration.Targets}
	for _, step := range integration.Steps[index+1:] {
		if step.Changed != nil {
			return nil, severalSteps.New()
		}
		c.PrecedesGroup = c.PrecedesGroup || step.Group != nil
	}
	c.confirmsAtEnd = c.PrecedesGroup || len(run.Transactions) > 0
	for i := range c.targets {
		target := &c.targets[i]
		c.confirmsAtEnd = c.confirmsAtEnd || target.Writer.Run != nil
		c.marksRows = c.marksRows || integration.MayMark(target, run)
		if mirroring := target.Mirroring(); mirroring != nil {
			c.mirrors = append(c.mirrors, mirroring)
		}
	}
	var err error
	if c.digester, err = digesterOf(c.options); err != nil {
		return nil, err
	}
	return c, nil
}

func digesterOf(options *pipeline.Changed) (*digester, error) {
	if d, ok := options.Prepared.(*digester); ok {
		return d, nil
	}
	description := namesOf(options)
	if options.Fields != nil {
		description = append(description, options.Fields)
	}
	d, err := newDigester(value.JSON(description), len(options.Key))
	if err == nil {
		options.Prepared = d
	}
	return d, err
}

// namesOf returns the names of the key's fields, and those of the listed ones.
func namesOf(options *pipeline.Changed) []any {
	return []any{value.Strings(options.Key), value.Strings(options.Compare)}
}

// Withhold removes the results of the unchanged items for the targets that must not repeat them. Call it after the
// mapping.
func (c *Comparison) Withhold() {
	for _, item := range c.unconfirmed {
		results, hasAny := slices.Clone(item.Results), false
		for i := range results {
			if slices.Contains(c.withheld, c.targets[i].Name) {
				results[i] = []any{}
			}
			hasAny = hasAny || len(results[i]) > 0
		}
		item.Results = results
		if !hasAny {
			item.Results = nil
		}
	}
	c.unconfirmed = nil
}

// StoreClaims makes the postponed claims durable.
func (c *Comparison) StoreClaims() error {
	if c.PostponesClaims && c.claims > c.storedClaims {
		if err := c.run.Store.StoreClaims(); err != nil {
			return err
		}
	}
	c.storedClaims = c.claims
	return nil
}

// PassAgain lets an unchanged item pass. It needs no claim, because the targets receive the values that they have.
func (c *Comparison) PassAgain(item *pipeline.Item) {
	item.Unchanged, item.Claims = false, []int{}
	c.anyPassedAgain = true
}

// ConfirmAtEnd remembers no further record before the run ends. Call it before [Comparison.Settle] if a record of that
// batch is delivered later.
func (c *Comparison) ConfirmAtEnd() { c.confirmsAtEnd = true }

// Settle notes the outcomes of a batch that has passed the targets that do not wait for a file.
func (c *Comparison) Settle(items []*pipeline.Item) error {
	claimed := c.open
	if c.confirmsAtEnd {
		claimed = slices.DeleteFunc(slices.Clone(items), func(item *pipeline.Item) bool { return item.Claims == nil })
	}
	if err := c.report(claimed, c.isDelivered); err != nil || !c.anyPassedAgain {
		return err
	}
	var lacking [][]any
	for _, item := range items {
		if item.Claims != nil && len(item.Claims) == 0 && !c.isDelivered(item) {
			lacking = append(lacking, item.ChangedKey)
		}
	}
	return c.Forget(lacking)
}

func (c *Comparison) isDelivered(item *pipeline.Item) bool {
	// A mirror would count a remembered record as present, although a later step excludes it.
	return item.Problem == nil && !item.Listed && item.Incomplete == nil && (item.Results != nil || len(c.mirrors) == 0)
}

// Abandon follows a failure. It remembers the records of the last batch whose mails and requests are complete.
func (c *Comparison) Abandon() error {
	return c.report(c.open, func(item *pipeline.Item) bool { return item.Sent && item.Problem == nil && !c.marksRows })
}

// HasNewValues reports whether an item has passed with other values than its key had when it last passed, or with a
// forgotten key.
func (c *Comparison) HasNewValues(item *pipeline.Item) bool {
	return slices.ContainsFunc(item.Claims, func(claim int) bool { return !c.repeatedClaims[claim] })
}

// Forget lets the next record of each key pass.
func (c *Comparison) Forget(keys [][]any) error {
	if !c.run.Remembers || len(keys) == 0 {
		return nil
	}
	digested, err := c.digester.digest(c.run, keys)
	if err != nil {
		return err
	}
	return c.run.Store.Forget(digested.Digests)
}

// ForgetAbsent precedes a mirror's removal of rows, so that their records are written again if they return.
func (c *Comparison) ForgetAbsent() error {
	if !c.run.Remembers {
		return nil
	}
	return c.run.Store.ForgetAbsent()
}

// Finish is called once everything is delivered and committed. See [store.Remembered.Mirrored].
func (c *Comparison) Finish(mirrored bool) error {
	if !c.run.Remembers {
		return nil
	}
	return c.run.Store.Remember(store.Remembered{Confirm: true, End: true, Mirrored: mirrored})
}

func (c *Comparison) report(items []*pipeline.Item, isDelivered func(*pipeline.Item) bool) error {
	c.open = nil
	if len(items) == 0 || !c.run.Remembers {
		return nil
	}
	outcomes := store.Remembered{Confirm: !c.confirmsAtEnd}
	for _, item := range items {
		if !isDelivered(item) {
			outcomes.Undelivered = append(outcomes.Undelivered, item.Claims...)
		}
		if len(item.Delivered) > 0 {
			outcomes.Resumed = append(outcomes.Resumed, item.Claims...)
		}
	}
	return c.run.Store.Remember(outcomes)
}
