package messages

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/wire/messageapi"
)

func TestSearchContinuesUntilThePageIsFull(t *testing.T) {
	t.Parallel()
	pages := map[string]messageapi.Messages{
		"":  {Next: "1"},
		"1": {Items: []messageapi.Message{{ID: "a"}}, Next: "2"},
		"2": {Next: "3"},
		"3": {Items: []messageapi.Message{{ID: "b"}}, Next: "4"},
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(pages[r.URL.Query().Get("after")])
	}))
	defer server.Close()
	c, err := client.New(client.Config{URLs: []string{server.URL}})
	if err != nil {
		t.Fatal(err)
	}
	got, err := list(t.Context(), c, messageapi.MessageQuery{Search: "4711", Limit: 2})
	if err != nil || len(got.Items) != 2 || got.Next != "4" {
		t.Errorf("got %+v, %v; want two messages and the position 4", got, err)
	}
}
