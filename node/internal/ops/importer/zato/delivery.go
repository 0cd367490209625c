package zato

import (
	"encoding/json"
	"strconv"

	"signalbox.internal/odb"
)

// deliveryPrefix starts the name of the variable that tells a Zato service how a file, mail or topic
// channel passed its input in Zato. The value is a list of KEY=VALUE, which delivery.py in the Python SDK reads.
const deliveryPrefix = "zato.channel."

// deliverAsZato makes a channel pass its input in Zato's form, and reports whether the service expects
// that: it must be Python code, and not a replacement.
func (c *converter) deliverAsZato(j *job, settings ...string) bool {
	if !c.setDelivery(j, settings) {
		return false
	}
	j.set("body", "blob")
	return true
}

// deliverAsText makes a topic channel pass its data unparsed, as Zato 4.1 does. An existing channel without
// the variable continues to pass parsed data, because its service may rely on that.
func (c *converter) deliverAsText(j *job) {
	if !c.exists("channel", j.as) || c.exists(odb.KindVariable, deliveryPrefix+j.as) {
		c.setDelivery(j, []string{"input=text"})
	}
}

func (c *converter) setDelivery(j *job, settings []string) bool {
	if !c.callsPython(j) || j.spec["service"] != j.text("service") {
		return false
	}
	if odb.CheckName(deliveryPrefix+j.as) != nil {
		j.leave("shorten it and import again", "its name is too long")
	}
	j.delivery = settings
	return true
}

// deliveryDocuments returns the variable of a channel, if it has one.
func (j *job) deliveryDocuments() []odb.Document {
	if j.delivery == nil {
		return nil
	}
	spec, _ := json.Marshal(map[string]any{"value": j.delivery, "description": "How Zato services receive the input of the channel " + j.as + "."}) //nolint:errcheck // strings always encode
	return []odb.Document{{Kind: odb.KindVariable, Name: deliveryPrefix + j.as, Spec: spec, From: place(j.o.file, j.o.line)}}
}

// pollInterval sets a field from an attribute with a number and one with its unit.
func (j *job) pollInterval(field, number, unit string) {
	factor := map[string]int64{"seconds": 1, "": 60, "minutes": 60, "hours": 3600, "days": 86400, "weeks": 7 * 86400}[j.text(unit)]
	if n, ok := integer(j.o.attrs[number]); ok && n > 0 && n < 1e8 && factor > 0 {
		j.set(field, strconv.FormatInt(n*factor, 10)+"s")
	} else if isSet(j.o.attrs[number]) {
		j.note(number, "the interval is not valid; set %s", field)
	}
}
