package odb

import (
	"time"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var scaleZero = message.Template{Code: "scale_zero", Text: "must not be 0; omit it to leave the value unscaled"}

// ReadingRules are the settings of a channel that reads values from a device or an MQTT broker.
type ReadingRules struct {
	Buffer  string                `json:"buffer" title:"Buffer" help:"Where readings wait for the service. auto: on disk, but in a cluster an MQTT channel must set this field or nodes; memory: up to 10,000 readings or 16MiB, which a crash loses, while MQTT messages stay at the broker; disk: in an encrypted file on the node that read them, where they survive a crash and wait regardless of max_wait." enum:"auto,memory,disk" default:"auto" was:"memory" class:"portable"`
	MaxSize Size                  `json:"max_size" title:"Buffer size" help:"Limit of the waiting readings on each node. A full buffer raises an alert. It drops a device's new readings, and leaves MQTT messages at the broker." default:"1GiB" show:"buffer!=memory" advanced:"true" class:"site"`
	Batch   Duration              `json:"batch" title:"Batch period" help:"Deliver the readings of each period as one message, which has them in the list readings. This reduces disk writes. 0s delivers each reading separately." example:"10s" class:"portable"`
	Values  map[string]ValueRules `json:"values" title:"Value conversion" help:"The scale, offset, unit, deadband and no-value markers of each value, by its name." advanced:"true" literal:"true" class:"portable"`
}

// ValueRules convert and filter one value of a device.
type ValueRules struct {
	Scale    float64 `json:"scale" title:"Scale" help:"Factor by which the device's value is multiplied." default:"1" class:"portable"`
	Offset   float64 `json:"offset" title:"Value offset" help:"Added after scaling." class:"portable"`
	Unit     string  `json:"unit" title:"Unit of measurement" help:"Delivered with the value." example:"kWh" class:"portable"`
	Deadband float64 `json:"deadband" title:"Deadband" help:"The converted value counts as changed only if it differs from the last delivered one by more than this." min:"0" class:"portable"`
	Missing  JSON    `json:"missing" title:"No-value markers" help:"List of the raw numbers with which the device reports that it has no value, such as 0x8000 or -1. They are compared before scaling, and become null with a reason." class:"portable"`
}

// OnDisk reports whether readings wait on disk. It is false for a channel without readings.
func (r ReadingRules) OnDisk() bool { return r.Buffer == "auto" || r.Buffer == "disk" }

// Validate checks what tags cannot.
func (r *ReadingRules) Validate() (f Faults) {
	if r.MaxSize < 1<<10 {
		f.Report("/max_size", invalid.AtLeast.New("min", "1KiB"))
	}
	if r.Batch.Std() > time.Hour {
		f.Report("/batch", invalid.AtMost.New("max", "1h"))
	}
	for _, name := range sortedKeys(r.Values) {
		if r.Values[name].Scale == 0 {
			f.Report("/values/"+escapePointer(name)+"/scale", scaleZero.New())
		}
	}
	return f
}
