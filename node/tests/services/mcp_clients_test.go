package services_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/messageapi"
)

const (
	issuerSecret     = "a-secret-of-thirty-two-bytes-or-more"
	resourceMetadata = "/.well-known/oauth-protected-resource/mcp"
)

// oddNames has a tool whose input has names that some clients reject. It returns its input.
const oddNames = `import { service, t } from "@signalbox/sdk";
const Input = t.object({ "größe": t.number(), "Order No": t.string(), "$filter": t.string(), filter: t.string() });
export const odd = service({ name: "odd", input: Input, handle(ctx, input) {
  ctx.conn.http("partner").post("/odd");
  return input;
} });`

// filterAlias has a suffix, because the field filter has the shorter name.
const filterAlias = "filter_38fcbebb"

const (
	oddArguments = `{"groesse":1.5,"Order_No":"7","` + filterAlias + `":"a","filter":"b","request_id":"r"}`
	oddInput     = `{"größe":1.5,"Order No":"7","$filter":"a","filter":"b"}`
)

func scopedToken(issuer, scope string) (string, error) {
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.HS256, Key: []byte(issuerSecret)}, nil)
	if err != nil {
		return "", err
	}
	return jwt.Signed(signer).Claims(map[string]any{"iss": issuer, "sub": "ann", "exp": time.Now().Add(time.Hour).Unix(), "scope": scope}).Serialize()
}

// requireScope makes the channel accept only an issuer's tokens with the scope orders.read.
func (a agent) requireScope(issuer, channel string) {
	a.Apply(fmt.Sprintf("{kind: security, name: idp, spec: {type: jwt, algorithms: [HS256], secret: %s, issuer: %q, claims: {scope: orders.read}}}", issuerSecret, issuer))
	a.Apply(strings.Replace(channel, "ada, bob", "idp", 1))
}

func TestMCPNamesTheScopes(t *testing.T) {
	t.Parallel()
	const issuer = "https://idp.example"
	a := newAgent(t)
	lacking := agent{a.shop, kittest.Must(scopedToken(issuer, "other"))(t)}
	for setting, want := range map[string][]string{"": {"orders.read"}, "scopes: ['api://shop/orders.read', openid], ": {"api://shop/orders.read", "openid"}} {
		a.requireScope(issuer, strings.Replace(toolChannel(orderTools, `cors: {origins: ["https://app.example"]},`), "mcp: {", "mcp: {"+setting, 1))
		kittest.WantText(t, a.Do(http.MethodGet, resourceMetadata, "").Body, `"scopes_supported":`+kittest.JSON(t, want))
		for status, caller := range map[int]agent{http.StatusUnauthorized: {a.shop, "no-token"}, http.StatusForbidden: lacking} {
			got := kittest.Must(caller.rpc("{}", "Origin", "https://app.example"))(t)
			if got.Status != status {
				t.Errorf("got %d %s, want %d", got.Status, got.Body, status)
			}
			kittest.WantText(t, got.Header.Get("WWW-Authenticate"), `scope="`+strings.Join(want, " ")+`"`)
			kittest.WantText(t, strings.ToLower(got.Header.Get("Access-Control-Expose-Headers")), "www-authenticate")
		}
	}
}

func TestMCPArgumentNames(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.Deploy("odd", oddNames)
	a.Apply(toolChannel("{service: odd}", ""))
	kittest.WantText(t, a.list(), `"required":["groesse","Order_No","`+filterAlias+`","filter","request_id"]`)
	first := a.succeeds("odd", oddArguments, `"größe":1.5`, `"Order No":"7"`, `"$filter":"a"`, `"filter":"b"`)
	a.succeeds("odd", strings.Replace(oddInput, "{", `{"request_id":"r",`, 1), first.text) // the same call, under the own names
	a.wantCalls("odd")

	other := strings.Replace(oddArguments, `"r"`, `"s"`, 1)
	a.fails("odd", strings.Replace(other, "1.5", `"big"`, 1), "invalid_input: groesse: ")
	a.fails("odd", strings.Replace(other, `"Order_No":"7",`, "", 1), `missing required field "Order_No"`)
	a.fails("odd", strings.Replace(other, "{", `{"größe":2,`, 1), "groesse: is given twice")
	a.wantCalls("")
}

func TestMCPAcceptsClientsThatReadOnlyJSON(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	for _, accept := range []string{"application/json", "Application/JSON; q=0.9", "*/*"} {
		kittest.WantText(t, kittest.Must(a.rpc(`{"jsonrpc":"2.0","id":1,"method":"tools/list"}`, "Accept", accept))(t).Body, "orders_status")
		kittest.WantText(t, kittest.Must(a.rpc(toolCall("orders_status", `{"no":"1"}`), "Accept", accept))(t).Body, "39.80")
	}
}

// batch sends messages under the IDs 1, 2 and so on, and expects one reply with each part, in order.
func (a agent) batch(messages []string, parts ...string) (cid string) {
	a.T.Helper()
	for i := range messages {
		messages[i] = strings.Replace(messages[i], `"id":1`, fmt.Sprintf(`"id":%d`, i+1), 1)
	}
	got := kittest.Must(a.rpc("[" + strings.Join(messages, ",") + "]"))(a.T)
	var replies []json.RawMessage
	if json.Unmarshal([]byte(got.Body), &replies) != nil || got.Status != http.StatusOK || len(replies) != len(parts) {
		a.T.Fatalf("got %d %s, want %d replies", got.Status, got.Body, len(parts))
	}
	for i, part := range parts {
		kittest.WantText(a.T, string(replies[i]), part)
	}
	return got.Header.Get(cidHeader)
}

func TestMCPBatch(t *testing.T) {
	t.Parallel()
	const notification = `{"jsonrpc":"2.0","method":"notifications/initialized"}`
	a := newAgent(t)
	pay := func(no, requestID string) string { return toolCall("orders_pay", refundOf(no, requestID)) }
	cid := a.batch(
		[]string{pay("1", "a"), notification, pay("1", "a"), pay("2", "a"), toolCall("orders_pay", `{"no":"3"}`), "7", `{"jsonrpc":"2.0","id":1,"method":"tools/list"}`},
		"receipt-", `"id":3,"result"`, "tool.request_id_reused", "request_id: is required", `"id":null,"error":{"code":-32600`, `"tools":[`)
	a.succeeds("orders_pay", refundOf("1", "a"), "receipt-"+cid)
	a.wantCalls("refund")
	testkit.Eventually(t, "each call is logged with its service", func() bool {
		page, _ := a.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{CID: cid, Channel: "agents"})
		return strings.Count(kittest.JSON(t, page.Items), `"service":"orders.pay"`) == 4
	})
	a.bob().batch([]string{pay("1", "a")}, "receipt-")
	a.wantCalls("refund")
	if got := kittest.Must(a.rpc("[" + notification + "]"))(t); got.Status != http.StatusAccepted || got.Body != "" {
		t.Errorf("only a notification: got %d %s", got.Status, got.Body)
	}

	a.Apply(toolChannel(orderTools, "rate_limit: {requests: 2, per: 1h},"))
	a.batch([]string{pay("4", "b"), pay("5", "c"), pay("6", "d")}, "receipt-", "receipt-", `"id":3,"error":{"code":-32000,"message":"rate_limited`)
	a.wantCalls("refund refund")

	a.Apply(strings.Replace(toolChannel(orderTools, ""), "timeout: 5m", "timeout: 1s", 1))
	_, release := a.hold()
	defer release()
	a.batch([]string{pay("7", "e"), pay("8", "f")}, `"isError":true`, "this message was not executed")
}

// Like Entra ID, the authorization server rejects a request without a scope.
func serveScopedIssuer(t *testing.T) (issuer string) {
	t.Helper()
	return kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		self := "http://" + r.Host
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.Method == http.MethodGet:
			fmt.Fprintf(w, `{"issuer":%[1]q,"authorization_endpoint":%[1]q,"token_endpoint":%[1]q,"response_types_supported":["code"]}`, self)
		case r.FormValue("scope") == "":
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"error":"invalid_request","error_description":"scope is required"}`)
		default:
			token, _ := scopedToken(self, r.FormValue("scope"))
			fmt.Fprintf(w, `{"access_token":%q,"token_type":"Bearer"}`, token)
		}
	}))
}

func TestMCPWithTheTypeScriptClient(t *testing.T) {
	t.Parallel()
	client := testservers.MCP(t)
	a := newAgent(t)
	a.Deploy("odd", oddNames)
	a.requireScope(serveScopedIssuer(t), toolChannel("{service: odd}", ""))
	for mode, version := range map[string]string{"legacy": "2025-11-25", "auto": "2026-07-28"} {
		got := client.Call(t, a.Traffic+"/mcp", mode, "odd", oddArguments)
		kittest.WantText(t, got, `"version":"`+version+`"`, `"groesse":{`, `"größe":1.5`, `"$filter":"a"`)
	}
	a.wantCalls("odd")
}
