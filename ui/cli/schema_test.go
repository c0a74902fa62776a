package cli

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/galeratop/galeratop/internal/demo"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/model"
)

const (
	modulePath = "github.com/galeratop/galeratop/"
	schemaPath = "../../docs/snapshot.schema.json"
)

// schemaOf generates a JSON schema from a type and its comments. The types in known are not spelled out.
func schemaOf(t *testing.T, root reflect.Type, title string, known typeSchemas) *jsonschema.Schema {
	t.Helper()
	types := typeSchemas{
		reflect.TypeFor[model.Num]():  {Types: []string{"null", "integer"}},
		reflect.TypeFor[model.Real](): {Types: []string{"null", "number"}},
		reflect.TypeFor[model.Flag](): {Types: []string{"null", "boolean"}},

		reflect.TypeFor[model.Level](): numbers(model.LevelOK, model.LevelNotice, model.LevelWarning, model.LevelCritical),

		reflect.TypeFor[map[uint64]int64](): {Type: "object", AdditionalProperties: &jsonschema.Schema{Type: "integer"}},
	}
	maps.Copy(types, known)
	s, err := jsonschema.ForType(root, &jsonschema.ForOptions{TypeSchemas: types})
	if err != nil {
		t.Fatal(err)
	}
	comments{}.describe(t, s, root)
	s.Schema, s.Title = "https://json-schema.org/draft/2020-12/schema", title
	return s
}

type typeSchemas = map[reflect.Type]*jsonschema.Schema

func numbers(names ...fmt.Stringer) *jsonschema.Schema {
	words := make([]string, len(names))
	for i, name := range names {
		words[i] = fmt.Sprintf("%d %v", name, name)
	}
	return &jsonschema.Schema{Type: "integer", Description: strings.Join(words, ", ")}
}

// keepSchema fails the test unless the file has the schema. With -update, it writes the file.
func keepSchema(t *testing.T, path string, s *jsonschema.Schema) {
	t.Helper()
	want, err := json.MarshalIndent(s, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	want = append(want, '\n')
	if *program.Update {
		if err := os.WriteFile(path, want, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(path)
	if err != nil || string(text) != string(want) {
		t.Fatalf("%s is not that of the code (%v): go test ./ui/cli -run Schema -update", path, err)
	}
}

func loadSchema(t *testing.T, path string) *jsonschema.Resolved {
	t.Helper()
	load := func(address *url.URL) (*jsonschema.Schema, error) {
		text, err := os.ReadFile(address.Path)
		if err != nil {
			return nil, err
		}
		var s jsonschema.Schema
		err = json.Unmarshal(text, &s)
		return &s, err
	}
	path, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	address := &url.URL{Scheme: "file", Path: path}
	s, err := load(address)
	if err != nil {
		t.Fatal(err)
	}
	schema, err := s.Resolve(&jsonschema.ResolveOptions{BaseURI: address.String(), Loader: load})
	if err != nil {
		t.Fatal(err)
	}
	return schema
}

// comments has the result of commentsOf for each package that has been read.
type comments map[string]map[string]string

func (c comments) of(t *testing.T, owner reflect.Type, name string) string {
	t.Helper()
	dir, ours := strings.CutPrefix(owner.PkgPath(), modulePath)
	if ours && c[dir] == nil {
		c[dir] = commentsOf(t, "../../"+dir)
	}
	return c[dir][name]
}

// commentsOf maps Type.Field to its comment, and a string type to its constants.
func commentsOf(t *testing.T, dir string) map[string]string {
	t.Helper()
	out := map[string]string{}
	paths, err := filepath.Glob(dir + "/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.TypeSpec:
				if fields, ok := n.Type.(*ast.StructType); ok {
					for _, f := range fields.Fields.List {
						for _, name := range f.Names {
							out[n.Name.Name+"."+name.Name] = strings.Join(strings.Fields(f.Doc.Text()+f.Comment.Text()), " ")
						}
					}
				}
			case *ast.ValueSpec: // an enum value
				if of, ok := n.Type.(*ast.Ident); ok && len(n.Values) == 1 {
					if word, ok := n.Values[0].(*ast.BasicLit); ok && word.Kind == token.STRING {
						out[of.Name] += ", " + strings.Trim(word.Value, `"`)
					}
				}
			}
			return true
		})
	}
	return out
}

// describe adds the comments to a schema, and allows unknown properties for forward compatibility.
func (c comments) describe(t *testing.T, s *jsonschema.Schema, of reflect.Type) {
	t.Helper()
	for of.Kind() == reflect.Pointer {
		of = of.Elem()
	}
	switch {
	case s.Ref != "":
		s.Types = nil // the library allows only null for a pointer to a reference
	case s.Items != nil:
		c.describe(t, s.Items, of.Elem())
	case of.Kind() == reflect.Map:
		c.describe(t, s.AdditionalProperties, of.Elem())
	case of.Kind() == reflect.String:
		s.Description = strings.TrimPrefix(c.of(t, of, of.Name()), ", ")
	case of.Kind() == reflect.Struct && s.Properties != nil:
		s.AdditionalProperties = nil
		for _, f := range reflect.VisibleFields(of) {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			property := s.Properties[name]
			if property == nil {
				continue
			}
			c.describe(t, property, f.Type)
			owner := of
			if len(f.Index) > 1 {
				owner = of.FieldByIndex(f.Index[:len(f.Index)-1]).Type
			}
			if owner.Kind() == reflect.Pointer {
				owner = owner.Elem()
			}
			if text := c.of(t, owner, owner.Name()+"."+f.Name); text != "" {
				property.Description = strings.TrimSuffix(text+": "+property.Description, ": ")
			}
		}
	}
}

func TestTheSchemaMatchesRealSnapshots(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		keepSchema(t, schemaPath, schemaOf(t, reflect.TypeFor[model.Snapshot](), "A snapshot of galeratop", nil))
		schema := loadSchema(t, schemaPath)
		sim := simulate(t, demo.Options{Threads: 4, Seed: 1, Scenario: "split-brain"})
		got := runWithDialer(t, sim.Dial, "check", "--format", "json", "-u", sim.User(),
			"--password="+sim.Password(), sim.Addresses()[0])
		var snapshot map[string]any
		if err := json.Unmarshal([]byte(got.Out), &snapshot); err != nil {
			t.Fatal(err)
		}
		if err := schema.Validate(snapshot); err != nil {
			t.Error(err)
		}
		delete(snapshot, "nodes")
		if schema.Validate(snapshot) == nil {
			t.Error("it accepts a snapshot without nodes")
		}
	})
}
