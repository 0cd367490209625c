package editor

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/payload/verdict"
	"signalbox.internal/node/wire/integrationapi"
)

// listNames returns the names that lead to the outermost list of a request's records.
func listNames(request *model.Request) (names []string) {
	path, _ := model.ParsePath(request.Records) //nolint:errcheck // reading the records reports it
	for _, segment := range path {
		if segment.List {
			break
		}
		names = append(names, segment.Name)
	}
	return names
}

// judgePasted returns the error with which a run would fail after a pasted response. A fetched one passes the run's code.
func judgePasted(source model.Source, s integrationapi.Sample) error {
	if source.Request == nil || generate.Downloads(source) || len(s.Content) == 0 {
		return nil
	}
	expected := verdict.Expectation{Role: verdict.Source, Records: listNames(source.Request), AllowPartial: source.Request.AllowPartial}
	if source.Request.Paging != nil {
		expected.Page = &verdict.Page{}
	}
	v := verdict.Judge(verdict.Response{Status: http.StatusOK, Body: s.Content}, expected)
	if v.Reason == "" {
		return nil
	}
	return errors.New(strings.TrimSuffix(v.Reason+": "+v.Quote, ": "))
}

// proposePaging sets the first paging with which a run reads the whole list. A pasted response must show its paging.
func (e Editor) proposePaging(ctx context.Context, source *model.Source, s integrationapi.Sample, r response) {
	request := source.Request
	if len(r.Content) == 0 || generate.Downloads(*source) || request.AllowPartial {
		return
	}
	chosen := request.Paging
	for _, candidate := range pagingCandidates(request, r, s.Fetch) {
		request.Paging = &candidate
		if !s.Fetch {
			return
		}
		if _, err := e.read(ctx, *source, s); err == nil {
			return
		}
	}
	request.Paging = chosen
}

// pagingCandidates returns the paging that is chosen or shown. If they can be tried, the usual ones follow.
func pagingCandidates(request *model.Request, r response, canTry bool) (candidates []model.Paging) {
	add := func(p model.Paging) {
		if !slices.Contains(candidates, p) {
			candidates = append(candidates, p)
			if p.Style == "page" && p.Start == nil {
				p.Start = new(0)
				candidates = append(candidates, p)
			}
		}
	}
	if request.Paging != nil {
		add(*request.Paging)
		return candidates
	}
	first, names := verdict.Response{Status: http.StatusOK, Headers: r.Headers, Body: r.Content}, listNames(request)
	if shown, ok := verdict.ShownPaging(first, names); ok {
		add(pagingOf(shown))
	}
	if canTry && verdict.Judge(first, verdict.Expectation{Role: verdict.Source, Records: names}).More != "" {
		add(model.Paging{Style: "page", Param: "page"})
		add(model.Paging{Style: "offset", Param: "offset"})
		add(model.Paging{Style: "offset", Param: "skip"})
		add(model.Paging{Style: "cursor", Param: "starting_after", Next: strings.TrimSuffix(request.Records, "[]") + "[].id"})
	}
	return candidates
}

func pagingOf(shown verdict.Paging) model.Paging {
	var next model.Path
	for _, name := range shown.Next {
		next = append(next, model.Segment{Name: name})
	}
	paging := model.Paging{Style: shown.Style, Param: shown.Param, Next: next.String()}
	if shown.FromZero {
		paging.Start = new(0)
	}
	return paging
}
