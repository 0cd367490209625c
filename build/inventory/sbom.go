package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	cdx "github.com/CycloneDX/cyclonedx-go"
	"github.com/google/uuid"
)

// product is the release that an SBOM describes.
type product struct {
	name, version string
	time          time.Time // of its commit
}

// writeCycloneDX writes the SBOM. Its serial number is a hash of its content, so that the
// output is reproducible.
func writeCycloneDX(out io.Writer, p product, parts []part) error {
	root := cdx.Component{Type: cdx.ComponentTypeApplication, BOMRef: p.name + "@" + p.version, Name: p.name, Version: p.version, Licenses: licenses("Apache-2.0")}
	tools := []cdx.Component{{Type: cdx.ComponentTypeApplication, Name: "signalbox build/inventory"}}
	var components []cdx.Component
	var refs []string
	dependencies := []cdx.Dependency{{Ref: root.BOMRef, Dependencies: &refs}}
	for _, one := range parts {
		c := one.component()
		components = append(components, c)
		refs = append(refs, c.BOMRef)
		dependencies = append(dependencies, cdx.Dependency{Ref: c.BOMRef})
	}
	bom := cdx.BOM{
		BOMFormat: cdx.BOMFormat, SpecVersion: cdx.SpecVersion1_6, Version: 1,
		Metadata:   &cdx.Metadata{Timestamp: p.time.Format(time.RFC3339), Component: &root, Tools: &cdx.ToolsChoice{Components: &tools}},
		Components: &components, Dependencies: &dependencies,
	}
	content, err := json.Marshal(bom)
	if err != nil {
		return fmt.Errorf("encode the SBOM: %w", err)
	}
	const customVersion = 8 // RFC 9562
	bom.SerialNumber = uuid.NewHash(sha256.New(), uuid.Nil, content, customVersion).URN()
	return cdx.NewBOMEncoder(out, cdx.BOMFileFormatJSON).SetPretty(true).SetEscapeHTML(false).Encode(&bom)
}

func (p *part) component() cdx.Component {
	c := cdx.Component{Type: cdx.ComponentType(p.kind), BOMRef: p.purl, Name: p.name, Version: p.version, PackageURL: p.purl, Licenses: licenses(p.spdx)}
	if c.BOMRef == "" {
		c.BOMRef = p.name
	}
	if p.hash.Hex != "" {
		c.Hashes = &[]cdx.Hash{{Algorithm: cdx.HashAlgorithm(p.hash.Algorithm), Value: p.hash.Hex}}
	}
	if len(p.linked) > 0 {
		c.Properties = &[]cdx.Property{{Name: "signalbox:only-on", Value: strings.Join(p.linked, " ")}}
	}
	return c
}

// licenses converts an SPDX identifier or expression.
func licenses(spdx string) *cdx.Licenses {
	switch {
	case spdx == "":
		return nil
	case strings.Contains(spdx, " "):
		return &cdx.Licenses{{Expression: spdx}}
	default:
		return &cdx.Licenses{{License: &cdx.License{ID: spdx}}}
	}
}
