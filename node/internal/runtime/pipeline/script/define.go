package script

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/download"
	"signalbox.internal/node/internal/runtime/pipeline/source/message"
	"signalbox.internal/node/internal/runtime/pipeline/source/notation"
	"signalbox.internal/node/internal/runtime/pipeline/source/pages"
	"signalbox.internal/node/internal/runtime/pipeline/source/query"
	"signalbox.internal/node/internal/runtime/pipeline/source/unpack"
	"signalbox.internal/node/internal/runtime/pipeline/step/compute"
	"signalbox.internal/node/internal/runtime/pipeline/step/filter"
	"signalbox.internal/node/internal/runtime/pipeline/step/lookup"
	"signalbox.internal/node/internal/runtime/pipeline/target/broker"
	"signalbox.internal/node/internal/runtime/pipeline/target/file"
	"signalbox.internal/node/internal/runtime/pipeline/target/hl7"
	"signalbox.internal/node/internal/runtime/pipeline/target/http"
	"signalbox.internal/node/internal/runtime/pipeline/target/mail"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
	"signalbox.internal/node/internal/runtime/pipeline/target/queue"
	"signalbox.internal/node/internal/runtime/pipeline/target/soap"
	"signalbox.internal/node/internal/runtime/pipeline/target/table"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// buildSource returns the script's object for one of the SDK's sources, or nil for another kind.
func (l *linker) buildSource(kind string, args arguments) any {
	switch kind {
	case "message":
		return l.exportSource(message.New(l.messageOptions(args.at(0)), l.decode[[]notation.Column](args.at(1)), l.decode[[]notation.Column](args.at(2))))
	case "unpack":
		return l.exportSource(unpack.New(l.messageOptions(args.at(0))))
	case "download":
		options := l.decode[download.Options](args.at(0))
		options.Options, options.Params = l.messageOptions(args.at(0)), l.params(args.at(0))
		return l.exportSource(download.New(options, l.decode[[]notation.Column](args.at(1)), l.decode[[]notation.Column](args.at(2))))
	case "pages":
		options := l.decode[pages.Options](args.at(0))
		options.Params = l.params(args.at(0))
		return l.exportSource(pages.New(options))
	case "query":
		options := l.decode[query.Options](args.at(0))
		options.Params = l.params(args.at(0))
		return l.exportSource(query.New(options))
	}
	return nil
}

// buildStep returns the script's object for one of the SDK's steps, or nil for another kind.
func (l *linker) buildStep(kind string, args arguments) any {
	switch kind {
	case "filter":
		return l.exportStep(new(filter.New(filter.Options{Test: l.importFunc(args.at(0), asBool)})))
	case "compute":
		return l.exportStep(new(compute.New(compute.Options{Name: args.text(0), Value: l.importItemFunc(args.at(1), asValue), Each: pathOf(args.at(2))})))
	case "lookup":
		options := l.decode[lookup.Options](args.at(1))
		options.Params = l.importItemFunc(value.Get(args.at(1), "params"), asObject)
		return l.exportStep(new(lookup.New(args.text(0), options)))
	}
	return nil
}

// buildWriter returns the script's object for one of the SDK's writers, or nil for another kind.
func (l *linker) buildWriter(kind string, args arguments) any {
	switch kind {
	case "toTable":
		options := l.decode[table.Options](args.at(0))
		if options.Mirror != nil {
			l.importMirrorKeys(options.Mirror, value.Get(args.at(0), "mirror"))
		}
		return l.exportWriter(table.New(options))
	case "toHttp":
		options := l.decode[http.Options](args.at(0))
		options.SuccessWhen, options.SuccessWhenText = l.importFunc(value.Get(args.at(0), "successWhen"), asBool), args.text(1)
		return l.exportWriter(http.New(options))
	case "toSoap":
		options := l.decode[soap.Options](args.at(0))
		options.SuccessWhen, options.SuccessWhenText = l.importFunc(value.Get(args.at(0), "successWhen"), asBool), args.text(1)
		return l.exportWriter(soap.New(options))
	case "toFile":
		options := l.decode[file.Options](args.at(0))
		options.Name = l.importMetaFunc(value.Get(args.at(0), "name"), asText)
		return l.exportWriter(file.New(options))
	case "toMail":
		options := l.decode[mail.Options](args.at(0))
		options.Envelope = l.importMetaFunc(value.Get(args.at(0), "envelope"), asValue)
		if options.Attachment != nil {
			options.Attachment.Name = l.importMetaFunc(value.Get(args.at(0), "attachment", "name"), asText)
		}
		return l.exportWriter(mail.New(options))
	case "toHl7":
		return l.exportWriter(hl7.New(l.decode[hl7.Options](args.at(0))))
	case "toBroker":
		return l.exportWriter(broker.New(l.decode[broker.Options](args.at(0))))
	case "toQueue":
		q := l.importQueue(value.AsObject(args.at(0)))
		return l.exportWriter(queue.New(queue.Options{Name: q.Name, Kind: q.Kind, Writer: q.Writer}))
	}
	return nil
}

// define builds what the script has described. It returns the script's object for that, or the handle of an integration
// or a queue. It sets l.err if it fails.
func (l *linker) define(kind string, args arguments) any {
	switch kind {
	case "integration":
		return l.handles.add(l.definition, l.importIntegration(value.AsObject(args.at(0))))
	case "queue":
		return l.handles.add(l.definition, l.importQueue(value.AsObject(args.at(0))))
	case "inParts":
		return l.exportFunc(l.inParts(args))
	case "compiled":
		return l.compiled(args)
	}
	for _, build := range []func(string, arguments) any{l.buildSource, l.buildStep, l.buildWriter} {
		if part := build(kind, args); part != nil {
			return part
		}
	}
	return l.defineHelper(kind, args)
}

func (l *linker) messageOptions(description any) message.Options {
	options := l.decode[message.Options](description)
	options.Only = l.importMetaFunc(value.Get(description, "only"), asBool)
	options.OnlyFiles = l.importMetaFunc(value.Get(description, "onlyFiles"), asBool)
	return options
}

func (l *linker) params(description any) pipeline.MetaFunc[*value.Object] {
	return l.importMetaFunc(value.Get(description, "params"), asObject)
}

func (l *linker) inParts(args arguments) pipeline.Func[[]any] {
	return output.InParts(l.importMap(args.at(0)), l.link(args.at(1), func(f callback) checkResult {
		return func(run *pipeline.Run, record any) error { return errorOf(l.invoke(run, f, l.exportRecord(record))) }
	}))
}
