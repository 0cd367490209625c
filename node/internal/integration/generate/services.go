package generate

import (
	"cmp"
	"fmt"
	"strings"

	"signalbox.internal/node/service"
)

// Service is a service of [MainFile].
type Service struct {
	Name, Doc, Timeout string
	Queue              int  // the index of the queue that it delivers, or -1 if it runs the integration
	OmitsTCPResult     bool // it returns nothing for a TCP message, because a result would replace the acknowledgement
	Uses               []service.Use
	API                *service.API // nil unless it replies
}

// services returns the main service, followed by those of the queues. It requires all targets.
func (g *generator) services(main string) []Service {
	all := []Service{{
		Name: main, Doc: cmp.Or(g.m.Doc, "Runs the integration "+g.m.Name+"."), Timeout: serviceTimeout, API: g.api(),
		Queue: -1, OmitsTCPResult: transportOf(g.m.Source) == "tcp", Uses: g.uses,
	}}
	for i, q := range g.queues {
		doc := "Delivers the queue of the target " + q.target.Name + " of the integration " + g.m.Name + "."
		all = append(all, Service{Name: q.service, Doc: doc, Timeout: serviceTimeout, Queue: i, Uses: q.uses})
	}
	return all
}

const mainHeader = `import { service } from "@signalbox/sdk";
import { %s } from "@signalbox/sdk/integration";
import { %s } from "./integration";
`

const serviceTemplate = `
export const %s = service({
  name: %s,
  doc: %s,
  timeout: %s,
  %s,
});
`

const tcpHandler = `handle(ctx, input) {
    const counts = run(ctx, input, integration);
    // A result would replace the channel's acknowledgement.
    return ctx.message?.tcp ? undefined : counts;
  }`

// mainCode returns [MainFile].
func (g *generator) mainCode(services []Service) string {
	imports := "run"
	if len(g.queues) > 0 {
		imports = "deliverQueued, run"
	}
	var code strings.Builder
	fmt.Fprintf(&code, mainHeader, imports, strings.Join(append([]string{"integration"}, g.queueConstants()...), ", "))
	for _, s := range services {
		name, handler := "main", "handle: (ctx, input) => run(ctx, input, integration)"
		switch {
		case s.Queue >= 0:
			constant := g.queues[s.Queue].constant
			name, handler = "send"+strings.TrimPrefix(constant, "queue"), "handle: (ctx, input) => deliverQueued(ctx, input, "+constant+")"
		case s.OmitsTCPResult:
			handler = tcpHandler
		}
		fmt.Fprintf(&code, serviceTemplate, name, quote(s.Name), quote(s.Doc), quote(s.Timeout), handler)
	}
	return code.String()
}
