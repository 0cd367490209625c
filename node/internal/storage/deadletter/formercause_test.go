package deadletter

import (
	"fmt"
	"testing"
)

func TestReasonsOfEarlierReleasesHaveCauses(t *testing.T) {
	t.Parallel()
	for reason, want := range map[string]string{
		`name: a value is required`:                                                                   "value_required map[field:name]",
		`amount: "zwölf" is not a number`:                                                             `not_number map[field:amount value:"zwölf"]`,
		`amount: … is not a number with a decimal comma`:                                              "not_number map[field:amount value:…]",
		`n: "1.5" is not an integer`:                                                                  `not_integer map[field:n value:"1.5"]`,
		`day: "x" is not a date in the format dd.MM.yyyy`:                                             `not_date map[field:day format:dd.MM.yyyy value:"x"]`,
		`paid: "\" is not a number" is not true or false`:                                             `not_boolean map[field:paid value:"\" is not a number"]`,
		`size: "x" is not one of S, M`:                                                                `not_listed map[field:size value:"x" values:S, M]`,
		`zip: "123" is longer than 2 characters`:                                                      `too_long map[field:zip limit:2 value:"123"]`,
		`n: "1.234" has more than 2 decimal places`:                                                   `too_precise map[field:n limit:2 value:"1.234"]`,
		`n: "-1" is less than the target's minimum of 0`:                                              `out_of_range map[field:n limit:0 value:"-1"]`,
		`the lookup "customer" in crm has no match for id "7"`:                                        `lookup_empty map[field:customer value:id "7"]`,
		`has 2 fields instead of 3`:                                                                   "field_count map[count:2 expected:3]",
		`db: UNIQUE constraint failed: orders.id`:                                                     "duplicate_key map[]",
		`lab: the receiver rejected the message with AE: no`:                                          "hl7_rejected map[code:AE text:no]",
		`lab: the receiver did not acknowledge the message,`:                                          "hl7_unacknowledged map[]",
		`smtp: the server did not confirm the mail, so it`:                                            "mail_unconfirmed map[]",
		`smtp: the server rejected the addressee a@b (550 no)`:                                        "recipient_rejected map[recipients:a@b]",
		`crm: the response reports a failure: {"ok":false}`:                                           `response_error map[value:{"ok":false}]`,
		`account: the request succeeded, but its response lacks the field id (it is empty); a resend`: "response_field map[field:id target:account]",
		`the key for detecting changes is empty; fill`:                                                "key_empty map[]",
		`the integration remembers the maximum number of keys; run`:                                   "memory_full map[]",
		`note: "duplicate key" is not a UUID`:                                                         "",
	} {
		got := ""
		if cause := (&Record{Reason: reason}).KnownCause(); cause != nil {
			got = fmt.Sprint(cause.Code, " ", cause.Params)
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", reason, got, want)
		}
	}
}
