package console

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
)

// fieldDocs holds the Go comments of the response types, keyed by Type and Type.Field. Reflection
// cannot read comments, so a test generates the file.
//
//go:embed apidoc.json
var fieldDocs []byte

// openapi builds the OpenAPI 3.1 document. It uses the table of endpoints and the handlers' own
// response types, so the document cannot differ from the API.
var openapi = sync.OnceValues(func() ([]byte, error) {
	docs := map[string]string{}
	if err := json.Unmarshal(fieldDocs, &docs); err != nil {
		return nil, err
	}
	s := &schemas{docs: docs, out: object{}, types: map[string]reflect.Type{}, names: map[string]bool{}}
	paths := object{}
	for i := range endpoints {
		e := &endpoints[i]
		path, _ := paths[e.path].(object)
		if path == nil {
			path = object{}
			paths[e.path] = path
		}
		path[strings.ToLower(e.method)] = e.operation(s)
	}
	s.out["Error"] = object{"type": "object", "description": "The error, in one sentence.", "properties": object{
		"error": object{"type": "string"}, "unknown_key": object{"type": "string", "description": "The key of the request's body that the daemon does not know."},
	}, "required": []string{"error"}}
	var b bytes.Buffer
	out := json.NewEncoder(&b)
	out.SetEscapeHTML(false)
	out.SetIndent("", " ")
	err := out.Encode(object{
		"openapi": "3.1.0",
		"info": object{
			"title": "situationd", "version": "1", "license": object{"name": "Apache-2.0", "identifier": "Apache-2.0"},
			"description": "The HTTP API of situationd, on the port of the configuration file and on daemon.sock. Every user may read; only operators may make changes. Times are RFC 3339 in UTC, and null means not known.",
		},
		"servers": []object{{"url": "/"}}, "paths": paths, "tags": tags(),
		"components": object{"schemas": s.out, "securitySchemes": object{
			"user": object{"type": "http", "scheme": "basic", "description": "a user of the web configuration"},
		}},
	})
	return b.Bytes(), err
})

// object is a JSON object whose keys are sorted when it is written.
type object = map[string]any

func tags() (out []object) {
	for _, s := range sections {
		out = append(out, object{"name": s})
	}
	return out
}

func (e *endpoint) contentType() string {
	if e.content == "" {
		return jsonType
	}
	return e.content
}

func (e *endpoint) operation(s *schemas) object {
	answer := object{"type": "string"}
	if e.answer != nil {
		answer = s.schemaFor(reflect.TypeOf(e.answer))
	} else if e.contentType() == jsonType {
		answer = object{"type": "object"}
	}
	responses := object{"200": object{"description": "done", "content": object{e.contentType(): object{"schema": answer}}}}
	codes := map[int]string{401: "the login is missing or wrong", 403: "the daemon does not admit this request", 429: "the web configuration's rate_limit is exceeded"}
	maps.Copy(codes, e.codes)
	for code, description := range codes {
		response := object{"description": description}
		if strings.HasPrefix(e.path, "/api/") && code >= 400 {
			response["content"] = object{jsonType: object{"schema": object{"$ref": "#/components/schemas/Error"}}}
		}
		responses[strconv.Itoa(code)] = response
	}
	op := object{"summary": e.summary, "operationId": e.id(), "tags": []string{e.section}, "responses": responses}
	if params := e.parameters(); len(params) > 0 {
		op["parameters"] = params
	}
	if e.body != nil {
		body := s.schemaFor(reflect.TypeOf(e.body))
		s.out[filepath.Base(body["$ref"].(string))].(object)["required"] = append([]string{}, e.required...)
		op["requestBody"] = object{"required": true, "content": object{jsonType: object{"schema": body}}}
	}
	if e.operator {
		op["security"] = []object{{"user": []string{}}}
	}
	return op
}

var nonAlphanumeric = regexp.MustCompile(`[^a-zA-Z0-9]+`)

func (e *endpoint) id() string {
	path, api := strings.CutPrefix(e.path, "/api/v1")
	if !api && e.section == sectionConsole {
		path = "page" + path
	}
	return strings.ToLower(e.method) + "_" + strings.Trim(nonAlphanumeric.ReplaceAllString(path, "_"), "_")
}

var pathParamPattern = regexp.MustCompile(`\{([a-z]+)\}`)

// allParameters returns the parameters of a route: those in its path, its own, and those of its view.
func (e *endpoint) allParameters() []parameter {
	var out []parameter
	for _, m := range pathParamPattern.FindAllStringSubmatch(e.path, -1) {
		out = append(out, parameter{name: m[1], kind: "path", doc: paramDocs[m[1]], required: true})
	}
	out = append(out, e.params...)
	if e.view != nil {
		for _, name := range slices.Sorted(maps.Keys(e.view.params)) {
			kind := "string"
			if name == "page" || name == "limit" {
				kind = "integer"
			}
			out = append(out, parameter{name: name, kind: kind, doc: paramDocs[name]})
		}
	}
	return out
}

func (e *endpoint) parameters() (out []object) {
	for _, p := range e.allParameters() {
		location, schema := "query", object{"type": p.kind}
		if p.kind == "path" {
			location, schema = "path", object{"type": "string"}
		}
		if p.repeatable {
			schema = object{"type": "array", "items": schema}
		}
		param := object{"name": p.name, "in": location, "schema": schema, "description": p.doc}
		if p.required {
			param["required"] = true
		}
		out = append(out, param)
	}
	return out
}

// schemas collects the JSON schemas of the response types.
type schemas struct {
	docs  map[string]string // by Type and Type.Field
	out   object
	types map[string]reflect.Type
	names map[string]bool // the names of all visited types, including embedded ones
}

var (
	timeType = reflect.TypeFor[time.Time]()
	textType = reflect.TypeFor[triage.Text]()
)

func (s *schemas) schemaFor(t reflect.Type) object {
	switch {
	case t == timeType:
		return object{"type": "string", "format": "date-time"}
	case t == textType:
		return object{"type": "string"}
	case t.Kind() == reflect.Pointer:
		return orNull(s.schemaFor(t.Elem()))
	}
	switch t.Kind() {
	case reflect.String:
		return object{"type": "string"}
	case reflect.Bool:
		return object{"type": "boolean"}
	case reflect.Int, reflect.Int8, reflect.Int32, reflect.Int64, reflect.Uint64:
		return object{"type": "integer"}
	case reflect.Float64:
		return object{"type": "number"}
	case reflect.Slice:
		return object{"type": "array", "items": s.schemaFor(t.Elem())}
	case reflect.Map:
		return object{"type": "object", "additionalProperties": s.schemaFor(t.Elem())}
	case reflect.Interface:
		return object{"type": []string{"string", "number", "null"}}
	case reflect.Struct:
		return s.structRef(t)
	default:
		panic(fmt.Sprintf("no schema for %v", t))
	}
}

func orNull(schema object) object {
	if kind, ok := schema["type"].(string); ok {
		schema["type"] = []string{kind, "null"}
		return schema
	}
	return object{"oneOf": []object{schema, {"type": "null"}}}
}

// incidentPackage has types such as Part and Event, whose names belong to released schemas of other packages.
const incidentPackage = "incident"

// docKey returns the key of a type in apidoc.json.
func docKey(packagePath, name string) string {
	if filepath.Base(packagePath) == incidentPackage {
		return incidentPackage + "/" + name
	}
	return name
}

// structRef adds a struct to the components and returns a reference to it. If two packages use the same
// name, the type that comes second gets its package as a prefix.
func (s *schemas) structRef(t reflect.Type) object {
	name := strings.ToUpper(t.Name()[:1]) + t.Name()[1:]
	if filepath.Base(t.PkgPath()) == incidentPackage {
		name = "Incident" + strings.TrimPrefix(name, "Incident")
	}
	if old, ok := s.types[name]; ok && old != t {
		name = strings.ToUpper(filepath.Base(t.PkgPath())[:1]) + filepath.Base(t.PkgPath())[1:] + name
	}
	if _, ok := s.types[name]; !ok {
		s.types[name] = t
		properties, required := object{}, []string{}
		s.addFields(t, properties, &required)
		schema := object{"type": "object", "properties": properties, "required": required}
		if doc := s.docs[docKey(t.PkgPath(), t.Name())]; doc != "" {
			schema["description"] = toDescription(doc, t.Name(), "This")
		}
		s.out[name] = schema
	}
	return object{"$ref": "#/components/schemas/" + name}
}

// mayBeNull lists the slices of the journal's lines that may be null.
var mayBeNull = map[string]bool{"Entry.SeenBy": true}

func (s *schemas) addFields(t reflect.Type, properties object, required *[]string) {
	key := docKey(t.PkgPath(), t.Name())
	s.names[key] = true
	for f := range t.Fields() {
		tag, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case f.Anonymous && f.Type.Kind() == reflect.Pointer: // its keys may be absent
			s.addFields(f.Type.Elem(), properties, new([]string))
			continue
		case f.Anonymous && tag == "":
			s.addFields(f.Type, properties, required)
			continue
		case !f.IsExported() || tag == "-":
			continue
		case tag == "":
			tag = f.Name
		}
		schema := s.schemaFor(f.Type)
		if strings.Contains(f.Type.Name(), "OrNull") || mayBeNull[t.Name()+"."+f.Name] {
			schema = orNull(schema)
		}
		if doc := s.docs[key+"."+f.Name]; doc != "" {
			if _, ref := schema["$ref"]; ref {
				schema = object{"allOf": []object{schema}}
			}
			schema["description"] = toDescription(doc, f.Name, tag)
		}
		properties[tag] = schema
		if !strings.Contains(options, "omit") && !slices.Contains(*required, tag) {
			*required = append(*required, tag)
		}
	}
}

// toDescription turns a Go comment into a description, with the JSON name in place of the Go name.
func toDescription(doc, name, tag string) string {
	if rest, ok := strings.CutPrefix(doc, name+": "); ok {
		doc = rest
	} else if rest, ok := strings.CutPrefix(doc, name+" "); ok {
		doc = tag + " " + rest
	}
	return triage.Sentence(doc)
}

// openapiDocument serves the OpenAPI document.
func (s *site) openapiDocument(w http.ResponseWriter, _ *http.Request) {
	text, err := openapi()
	if err != nil {
		s.failJSON(w, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	if _, err := w.Write(text); err != nil {
		s.logger.Debug("cannot write the HTTP response", "error", err)
	}
}
