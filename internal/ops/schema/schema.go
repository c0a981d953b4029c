package schema

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/ops/siteinit"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
)

// Kinds returns the kinds of files that have a schema.
func Kinds() []string { return []string{"rules", "tests", "config", "clients"} }

// node is a JSON Schema, or a part of one.
type node = map[string]any

// file holds the input for the schema of one kind of file.
type file struct {
	title string
	top   string // the place of the top-level keys
	keys  []yamlfile.Key
}

func fileOf(kind string) (file, bool) {
	switch kind {
	case "rules":
		return file{"Rules of situationd", "a rule file", situations.Keys()}, true
	case "tests":
		return file{"Rule tests of situationd", "a rule-test file", situations.Keys()}, true
	case "config":
		return file{"Configuration file of situationd", "the configuration file", config.Keys()}, true
	case "clients":
		return file{"Clients file of situationd init", "a clients file", siteinit.ClientsKeys()}, true
	}
	return file{}, false
}

// Document returns the schema of one kind of file as indented JSON.
func Document(kind string) ([]byte, error) {
	f, ok := fileOf(kind)
	if !ok {
		return nil, fmt.Errorf("there is no schema %q; the schemas are %s", kind, strings.Join(Kinds(), ", "))
	}
	b := builder{keys: f.keys, definitions: node{}}
	b.place(f.top)
	if len(b.unknown) > 0 {
		return nil, fmt.Errorf("the schema %s has no form for %s", kind, strings.Join(b.unknown, ", "))
	}
	root := node{
		"$schema":     "http://json-schema.org/draft-07/schema#",
		"title":       f.title,
		"allOf":       []any{refTo(f.top)},
		"definitions": b.definitions,
	}
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false) // patterns stay readable
	encoder.SetIndent("", "  ")
	err := encoder.Encode(root)
	return text.Bytes(), err
}

// builder collects the definitions that a file needs.
type builder struct {
	keys        []yamlfile.Key
	definitions node
	unknown     []string // keys whose type has no fragment
}

// place adds the definition of a place's mapping, and of every place nested in it.
func (b *builder) place(name string) {
	id := idOf(name)
	if _, done := b.definitions[id]; done {
		return
	}
	def := node{"type": "object", "additionalProperties": false}
	b.definitions[id] = def // register it first, because places may contain each other
	properties := node{}
	for _, key := range b.keys {
		if key.Place != name || key.Later {
			continue
		}
		form := b.form(key)
		if form == nil {
			b.unknown = append(b.unknown, key.Place+": "+key.Name)
			continue
		}
		b.reach(form)
		// Draft-07 ignores all other keywords next to a $ref.
		if _, ref := form["$ref"]; ref {
			form = node{"allOf": []any{form}}
		} else {
			form = maps.Clone(form)
		}
		form["description"] = b.describe(key)
		properties[key.Name] = form
	}
	def["properties"] = properties
	shape := shapes[name]
	b.reach(shape)
	maps.Copy(def, shape)
}

// form returns the schema fragment for a key's value. It uses the first that exists: the key's entry in
// ownValues, the place with the key's name, or the fragment for the key's type.
func (b *builder) form(key yamlfile.Key) node {
	if form, ok := ownValues[key.Place+"."+key.Name]; ok {
		return form
	}
	if key.Type == "map" && slices.ContainsFunc(b.keys, func(k yamlfile.Key) bool { return k.Place == key.Name }) {
		return refTo(key.Name)
	}
	return values[key.Type]
}

// reach adds the definitions that a fragment refers to.
func (b *builder) reach(part any) {
	switch part := part.(type) {
	case node:
		if target, ok := part["$ref"].(string); ok {
			b.define(strings.TrimPrefix(target, "#/definitions/"))
		}
		for _, name := range slices.Sorted(maps.Keys(part)) {
			b.reach(part[name])
		}
	case []any:
		for _, item := range part {
			b.reach(item)
		}
	}
}

func (b *builder) define(id string) {
	if _, done := b.definitions[id]; done {
		return
	}
	if form, ok := shared[id]; ok {
		b.definitions[id] = form
		b.reach(form)
		return
	}
	for _, key := range b.keys {
		if idOf(key.Place) == id {
			b.place(key.Place)
			return
		}
	}
	b.unknown = append(b.unknown, id)
}

// describe returns the description that an editor shows for a key. If the table says "as in PLACE", it uses
// the description of the same key in that place.
func (b *builder) describe(key yamlfile.Key) string {
	text := key.Doc
	if place, ok := strings.CutPrefix(text, "as in "); ok {
		for _, other := range b.keys {
			if other.Place == place && other.Name == key.Name {
				text = other.Doc
			}
		}
	}
	if key.Default == "" {
		return text
	}
	return text + " (default: " + key.Default + ")"
}

// idOf returns the name of a place's definition, such as "situation" for "a situation".
func idOf(place string) string {
	if place == "the configuration file" {
		return "daemon-file" // the released id, to which other schemas may refer
	}
	for _, article := range []string{"a ", "an ", "the "} {
		place = strings.TrimPrefix(place, article)
	}
	return strings.ReplaceAll(place, " ", "-")
}

func refTo(place string) node { return node{"$ref": "#/definitions/" + idOf(place)} }
