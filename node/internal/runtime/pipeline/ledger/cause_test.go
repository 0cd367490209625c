package ledger

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestCausesMatchTheSDK(t *testing.T) {
	t.Parallel()
	for reason, tc := range map[string]struct{ file, wording, want string }{
		`name: a value is required`:                            {"field.go", `"a value is required"`, "value_required map[field:name]"},
		`amount: "zwölf" is not a number`:                      {"numbersyntax.go", `"is not a number"`, `not_number map[field:amount value:"zwölf"]`},
		`amount: … is not a number with a decimal comma`:       {"field.go", `{word, excerpt}, {" " + string(reason)`, "not_number map[field:amount value:…]"},
		`n: "1.5" is not an integer`:                           {"number.go", `"is not an integer"`, `not_integer map[field:n value:"1.5"]`},
		`day: "x" is not a date in the format dd.MM.yyyy`:      {"date.go", "is not %s in the format %s", `not_date map[field:day format:dd.MM.yyyy value:"x"]`},
		`paid: "\" is not a number" is not true or false`:      {"text.go", `"is not true or false"`, `not_boolean map[field:paid value:"\" is not a number"]`},
		`size: "x" is not one of S, M`:                         {"text.go", `"is not one of "`, `not_listed map[field:size value:"x" values:S, M]`},
		`zip: "123" is longer than 2 characters`:               {"field.go", "is longer than %d characters", `too_long map[field:zip limit:2 value:"123"]`},
		`n: "1.234" has more than 2 decimal places`:            {"number.go", "has more than %d decimal places", `too_precise map[field:n limit:2 value:"1.234"]`},
		`n: "-1" is less than the target's minimum of 0`:       {"number.go", "is less than the target's minimum of %s", `out_of_range map[field:n limit:0 value:"-1"]`},
		`the lookup "customer" in crm has no match for id "7"`: {"lookup", `"no match" : "several matches"} for ${`, `lookup_empty map[field:customer value:id "7"]`},
		`has 2 fields instead of 3`:                            {"confidential", `has \d+ fields instead of \d+`, "field_count map[count:2 expected:3]"},
		`db: UNIQUE constraint failed: orders.id`:              {"table", "error.message", "duplicate_key map[]"},
		`lab: the receiver rejected the message with AE: no`:   {"hl7", "the receiver rejected the message with ${code}: ${", "hl7_rejected map[code:AE text:no]"},
		`lab: the receiver did not acknowledge the message,`:   {"hl7", "${connection}: the receiver did not acknowledge the message", "hl7_unacknowledged map[]"},
		`smtp: the server did not confirm the mail, so it`:     {"mail", "${connection}: the server did not confirm the mail", "mail_unconfirmed map[]"},
		`smtp: the server rejected the addressee a@b (550 no)`: {"mail", "the server rejected the addressee ${shown(addresses)} (${code} ", "recipient_rejected map[recipients:a@b]"},
		`crm: the response reports a failure: {"ok":false}`:    {"../verdict/write.go", `"the response reports a failure"`, `response_error map[value:{"ok":false}]`},
		`account: the request succeeded, but its response lacks the field id (it is empty); a resend`: {
			"latemapping", "${name}: the request succeeded, but its response lacks the field ${path} (${found})", "response_field map[field:id target:account]",
		},
		`code: "-X12" would run as a formula in a spreadsheet`:      {"csvoutput", "${excerpt(formula)} would run as a formula", `formula map[field:code value:"-X12"]`},
		`email: the records of the group differ ("a" and "b")`:      {"groupheader", "}: the records of the group differ (", "group_differs map[field:email]"},
		`the key sku = "A " differs from that of an earlier record`: {"repeated", "the key ${key} differs from that of an earlier record", `key_collides map[value:sku = "A "]`},
		`the key for detecting changes is empty; fill`:              {"changed", `"the key for detecting changes is empty;`, "key_empty map[]"},
		`the integration remembers the maximum number of keys; run`: {"changed", `"the integration remembers the maximum number of keys;`, "memory_full map[]"},
		`the row is the total of the rows above it, or`:             {"pipeline", `"the row is the total of the rows above it,`, "totals_row map[]"},
		`the file may be truncated, because`:                        {"truncation", `"the file may be truncated,`, "truncated map[]"},
		`note: "duplicate key" is not a UUID`:                       {"text.go", `"is not a UUID"`, ""},
	} {
		got := ""
		if cause := CauseOf(reason); cause != nil {
			got = fmt.Sprint(cause.Code, " ", cause.Params)
		}
		if got != tc.want {
			t.Errorf("%s: got %s, want %s", reason, got, tc.want)
		}
		path := "../../../sdk/typescript/src/integration/" + tc.file + ".ts"
		if strings.HasSuffix(tc.file, ".go") {
			path = "../../runtime/pipeline/convert/" + tc.file
		}
		source, err := os.ReadFile(path)
		if err != nil || !strings.Contains(string(source), tc.wording) {
			t.Errorf("%s no longer contains %s (%v); add a pattern, and retain the old one for stored records", path, tc.wording, err)
		}
	}
}
