package zato

import (
	"encoding/json"
	"strconv"
	"strings"

	"signalbox.internal/odb"
)

// legacyDeliveryPrefix starts the name of the variable in which earlier imports stored a channel's zato setting.
const legacyDeliveryPrefix = "zato.channel."

// deliverAsZato makes a channel pass its input in Zato's form, and reports whether the service expects
// that: it must be Python code, and not a replacement.
func (c *converter) deliverAsZato(j *job, settings ...string) bool {
	if !c.setDelivery(j, settings) {
		return false
	}
	j.set("body", "blob")
	return true
}

// deliverAsText makes a topic channel pass its data unparsed, as Zato 4.1 does. An existing channel that
// passes parsed data continues to do so, because its service may rely on that.
func (c *converter) deliverAsText(j *job) {
	var stored struct{ Zato map[string]string }
	_ = json.Unmarshal(c.current["channel/"+j.as], &stored) // a new channel has no stored spec
	if !c.exists("channel", j.as) || stored.Zato["input"] == "text" || c.exists(odb.KindVariable, legacyDeliveryPrefix+j.as) {
		c.setDelivery(j, []string{"input=text"})
	}
}

// setDelivery adds settings of the form KEY=VALUE to the channel's zato field, which delivery.py in the Python SDK reads.
func (c *converter) setDelivery(j *job, settings []string) bool {
	if !c.callsPython(j) || j.spec["service"] != j.text("service") {
		return false
	}
	for _, setting := range settings {
		key, value, _ := strings.Cut(setting, "=")
		j.set("zato."+key, value)
	}
	return true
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
