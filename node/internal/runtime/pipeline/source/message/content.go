package message

import (
	"cmp"
	"encoding/base64"
	"io"
	"net/http"
	"regexp"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/source/reader"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

var mailDamaged = reject.Reason{Code: "mail_damaged", Text: "the mail is damaged ({part}); ask its sender for a new one"}

// HasAttachments reports whether the input is a mail whose attachments are read.
func (o *Options) HasAttachments(input any) bool {
	_, isList := value.Get(input, "attachments").([]any)
	return o.Attachments != "" && isList
}

// SelectAttachments returns the attachments that match [Options.Attachments]. It fails if the mail is damaged.
func (o *Options) SelectAttachments(mail any) (selected []service.Blob, _ error) {
	pattern, err := reader.Pattern("attachments", o.Attachments)
	if err != nil {
		return nil, err
	}
	for _, attachment := range value.AsList(value.Get(mail, "attachments")) {
		blob, _ := value.AsBlob(value.Get(attachment, "blob"))
		if blob.Name = value.AsString(value.Get(attachment, "name")); !pattern.Match(blob.Name) {
			continue
		}
		if value.IsTruthy(value.Get(attachment, "damaged")) {
			return nil, mailDamaged.New("part", reject.Content(blob.Name))
		}
		selected = append(selected, blob)
	}
	for _, defect := range value.AsList(value.Get(mail, "defects")) {
		if value.IsTruthy(value.Get(defect, "damaged")) {
			return nil, mailDamaged.New("part", reject.Content(value.AsString(value.Get(defect, "message"))))
		}
	}
	return selected, nil
}

// FromBase64 returns a blob with the bytes that a text encodes.
func FromBase64(run *pipeline.Run, text string) (service.Blob, error) {
	data, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return service.Blob{}, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "the input is not in base64: %v", err)
	}
	return blobOf(run, data)
}

func blobOf(run *pipeline.Run, data []byte) (service.Blob, error) {
	return run.Blobs.Write("", "", func(to io.Writer) error {
		_, err := to.Write(data)
		return err
	})
}

// settingsOf returns the settings for a blob, whose type can have a character set.
func settingsOf(blob service.Blob, settings reader.Settings) reader.Settings {
	if match := charsetParameter.FindStringSubmatch(blob.Type); match != nil {
		settings.Charset = cmp.Or(settings.Charset, match[1])
	}
	return settings
}

var charsetParameter = regexp.MustCompile(`(?i);\s*charset="?([\w-]+)`)
