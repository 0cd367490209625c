package odb

import (
	"strconv"
	"time"

	"signalbox.internal/odb/message"
)

var (
	ratePeriod    = message.Template{Code: "rate_period", Text: "must be between 1ms and 31 days"}
	burstTooLarge = message.Template{Code: "burst_too_large", Text: "must not exceed requests ({max})"}
)

// OutgoingRateLimit limits the requests that all nodes together send through a connection.
type OutgoingRateLimit struct {
	Requests int      `json:"requests" title:"Requests" help:"Number of requests or mails allowed per period; 0 disables the limit." min:"0" max:"10000000" class:"portable"`
	Per      Duration `json:"per" title:"Per" help:"Length of the period." default:"1s" class:"portable"`
	Burst    int      `json:"burst" title:"Burst" help:"Number of requests that may be sent at once after an idle time, in addition to the rate. With 0 or 1, all requests are evenly spaced." min:"0" max:"10000000" class:"portable"`
}

// Validate implements [Spec].
func (r *OutgoingRateLimit) Validate() Faults {
	var f Faults
	if r.Requests == 0 {
		return f
	}
	if per := r.Per.Std(); per < time.Millisecond || per > 31*24*time.Hour {
		f.Report("/per", ratePeriod.New())
	}
	if r.Burst > r.Requests {
		f.Report("/burst", burstTooLarge.New("max", strconv.Itoa(r.Requests)))
	}
	return f
}
