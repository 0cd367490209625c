package service

import (
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
)

var (
	clientFault    = regexp.MustCompile(`^(Client|Sender)\b`)
	loginFault     = regexp.MustCompile(`(?i)authenticat|security`)
	throttledFault = regexp.MustCompile(`(?i)throttl`)
)

// faultCodes returns the code of a SOAP fault, followed by its subcodes, or "" without a fault.
func (d failureDetails) faultCodes() string {
	fault, ok := d.Fault.(map[string]any)
	if !ok {
		return ""
	}
	return fmt.Sprint(fault["code"], " ", fault["subcodes"])
}

// soapRejection reports whether a SOAP server has definitely rejected a request. The code of a fault
// suffices, so that a fake needs to set nothing else.
func (d failureDetails) soapRejection() bool {
	return d.Rejected == true || clientFault.MatchString(d.faultCodes())
}

// PartnerStatus returns the status of the last HTTP or SOAP response since [Call.WatchEffects], whatever
// the service did with it. It is 0 if the last such request got none. A SOAP fault about the login counts
// as 401, and one about throttling as 429.
func (c *Call) PartnerStatus() int {
	if e := c.effects.Load(); e != nil {
		return int(e.status.Load())
	}
	return 0
}

func (c *Call) notePartnerStatus(op string, result []byte, err error) {
	if !strings.HasPrefix(op, "http.") && !strings.HasPrefix(op, "soap.") {
		return
	}
	status := responseStatus(result)
	if err != nil {
		status = detailsOf(AsError(err)).partnerStatus()
	}
	for e := c.effects.Load(); e != nil; e = e.outer {
		e.status.Store(int64(status))
	}
}

func (d failureDetails) partnerStatus() int {
	switch codes := d.faultCodes(); {
	case loginFault.MatchString(codes):
		return http.StatusUnauthorized
	case throttledFault.MatchString(codes):
		return http.StatusTooManyRequests
	}
	status, _ := d.Status.(float64)
	return int(status)
}

// responseStatus returns the member "status" of a result, or 0. It does not read the body that follows.
func responseStatus(result []byte) int {
	status, _ := strconv.Atoi(gjson.GetBytes(result, "status").Raw) //nolint:errcheck // 0 unless it is an integer
	return status
}
