package service_test

import (
	"testing"

	"signalbox.internal/node/service"
)

func TestDecodeArgsMessages(t *testing.T) {
	t.Parallel()
	type common struct {
		Name string `json:"name"`
	}
	for args, want := range map[string]string{
		`{"size":1.5}`:                    `"size" must be an integer, not 1.5`,
		`{"size":"5"}`:                    `"size" must be an integer, not a string`,
		`{"size":1e+30}`:                  `"size" must be a 64-bit integer, not 1e+30`,
		`{"name":true}`:                   `"name" must be a string, not a boolean`,
		`{"steps":{}}`:                    `"steps" must be an array, not an object`,
		`[]`:                              `the arguments must be an object, not an array`,
		`{"timeout":1}`:                   `unknown option "timeout"; valid options are name, size, steps`,
		`{"size":1,"steps":[{"size":1}]}`: `unknown option "size"; valid options are name`,
	} {
		var into struct {
			common
			Size  *int64   `json:"size"`
			Steps []common `json:"steps"`
		}
		if e := service.AsError(service.DecodeArgs("op", []byte(args), &into)); e == nil || e.Message != "invalid arguments for op: "+want {
			t.Errorf("%s: got %v, want %s", args, e, want)
		}
	}
}
