package demo

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// request is one HTTP request to a demo channel.
type request struct {
	method, path, body string
	header             http.Header
}

// script is the sequence of requests that the generator sends.
type script struct {
	prefix          string // makes order numbers unique across sessions
	step            int
	orders, returns int
	stored          string // number of the first order, which precedes the outage
}

func newScript(started time.Time) *script {
	return &script{prefix: "PO-" + strings.ToUpper(strconv.FormatInt(started.UnixMilli(), 36))}
}

// next returns the next request. The mix repeats every 40 requests.
func (s *script) next() request {
	step := s.step
	s.step++
	switch step % 40 {
	case 0:
		return s.order("/demo/orders")
	case 3, 13, 23, 33:
		return s.order("/demo/queue")
	case 1, 11, 21, 31:
		return s.orderReturn()
	case 8, 18, 28:
		return get("/demo/orders/" + s.stored)
	case 5, 15, 25, 35, 38:
		return get("/demo/orders?limit=10")
	case 7, 17, 27:
		r := get("/demo/secure/whoami")
		r.header.Set("X-API-Key", "demo-key-12345")
		return r
	case 37:
		return get("/demo/convert?from=USD&to=XXX&amount=10") // rejected: unknown currency
	default:
		return get(fmt.Sprintf("/demo/convert?from=%s&to=%s&amount=%d", currency(step), currency(step+2), 10+step*37%990))
	}
}

func (s *script) order(path string) request {
	s.orders++
	n := s.orders
	number := fmt.Sprintf("%s-%d", s.prefix, n)
	if s.stored == "" {
		s.stored = number
	}
	return post(path, fmt.Sprintf(`{"number":%q,"date":%q,"currency":%q,"buyer":"Shop %d",`+
		`"ship_to":{"name":"Shop %[4]d","street":"Hafenstraße %[4]d","city":"Hamburg","postcode":"20457","country":"DE"},`+
		`"lines":[{"sku":"LAMP-20W","name":"LED lamp 20 W","quantity":%d,"price":"12.45"}]}`,
		number, time.Now().Format(time.DateOnly), currency(n), 1+n%7, 1+n*7%40))
}

// orderReturn triggers the bug in demo.returns.create with every fourth request.
func (s *script) orderReturn() request {
	reasons := []string{"late", "damaged", "unwanted", "wrong_item"}
	n := s.returns
	s.returns++
	return post("/demo/returns", fmt.Sprintf(`{"order":"%s-%d","reason":%q,"amount":"%d.90"}`, s.prefix, n+1, reasons[n%len(reasons)], 19+n*13%200))
}

func currency(n int) string {
	codes := []string{"USD", "EUR", "PLN", "GBP", "CHF"}
	return codes[n%len(codes)]
}

func get(path string) request { return request{http.MethodGet, path, "", http.Header{}} }

func post(path, body string) request {
	return request{http.MethodPost, path, body, http.Header{"Content-Type": {"application/json"}}}
}
