package messages

import (
	"cmp"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/messageapi"
)

// showDeliveries prints what each target did with a business key, followed by an empty line.
func showDeliveries(o *screen.Screen, all []messageapi.Delivery) {
	if len(all) == 0 {
		return
	}
	var rows [][]screen.Cell
	for _, d := range all {
		state := screen.Styled(deliveryStyle(d.State), d.State+screen.Pick(d.Unresolved, ", unresolved", ""))
		rows = append(rows, screen.Row(d.Integration, d.Target, state, d.At, d.CID, screen.OrDash(d.Error)))
	}
	o.Table([]string{"INTEGRATION", "TARGET", "STATE", "TIME", "CORRELATION ID", "REASON"}, rows)
	o.Line("")
}

func deliveryStyle(state string) screen.Style {
	switch state {
	case messageapi.DeliveryDelivered:
		return screen.Green
	case messageapi.DeliveryRejected, messageapi.DeliveryUndelivered:
		return screen.Red
	case messageapi.DeliveryWaiting, messageapi.DeliveryApproval, messageapi.DeliveryUnknown:
		return screen.Yellow
	}
	return screen.Plain
}

// outcomeCell shows the outcome of a message or, if a target's queue has not delivered it, that target's state.
func outcomeCell(m messageapi.Message) screen.Cell {
	if m.Undelivered != "" {
		return screen.Styled(deliveryStyle(m.Undelivered), "queued: "+m.Undelivered)
	}
	return screen.Styled(outcomeStyle(m.Outcome), cmp.Or(m.Records, m.Outcome))
}

// targetsText lists the states of a message's targets.
func targetsText(m messageapi.Message) string {
	var words []string
	for _, d := range m.Targets {
		words = append(words, d.Target+": "+d.State)
	}
	return strings.Join(words, ", ")
}

// keyWords returns business keys as NAME=VALUE.
func keyWords(keys []api.BusinessKey) (words []string) {
	for _, key := range keys {
		words = append(words, key.Name+"="+key.Value)
	}
	return words
}
