package cli

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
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

const schemaPath = "../../docs/snapshot.schema.json"

// snapshotSchema generates the JSON schema from the types and comments of package model.
func snapshotSchema(t *testing.T) *jsonschema.Schema {
	t.Helper()
	numbers := func(names ...fmt.Stringer) *jsonschema.Schema {
		words := make([]string, len(names))
		for i, name := range names {
			words[i] = fmt.Sprintf("%d %v", name, name)
		}
		return &jsonschema.Schema{Type: "integer", Description: strings.Join(words, ", ")}
	}
	s, err := jsonschema.For[model.Snapshot](&jsonschema.ForOptions{TypeSchemas: map[reflect.Type]*jsonschema.Schema{
		reflect.TypeFor[model.Num]():   {Types: []string{"null", "integer"}},
		reflect.TypeFor[model.Real]():  {Types: []string{"null", "number"}},
		reflect.TypeFor[model.Flag]():  {Types: []string{"null", "boolean"}},
		reflect.TypeFor[model.Level](): numbers(model.LevelOK, model.LevelNotice, model.LevelWarning, model.LevelCritical),

		reflect.TypeFor[map[uint64]int64](): {Type: "object", AdditionalProperties: &jsonschema.Schema{Type: "integer"}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	commentsOf(t, "../../model").describe(s, reflect.TypeFor[model.Snapshot]())
	s.Schema, s.Title = "https://json-schema.org/draft/2020-12/schema", "A snapshot of galeratop"
	return s
}

// comments maps Type.Field to its comment, and a string type to its constants.
type comments map[string]string

func commentsOf(t *testing.T, dir string) comments {
	t.Helper()
	out := comments{}
	paths, err := filepath.Glob(dir + "/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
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
func (c comments) describe(s *jsonschema.Schema, t reflect.Type) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case t.Kind() == reflect.Slice && s.Items != nil:
		c.describe(s.Items, t.Elem())
	case t.Kind() == reflect.Map:
		c.describe(s.AdditionalProperties, t.Elem())
	case t.Kind() == reflect.String && c[t.Name()] != "":
		s.Description = strings.TrimPrefix(c[t.Name()], ", ")
	case t.Kind() == reflect.Struct && s.Properties != nil:
		s.AdditionalProperties = nil
		for _, f := range reflect.VisibleFields(t) {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			property := s.Properties[name]
			if property == nil {
				continue
			}
			c.describe(property, f.Type)
			owner := t
			if len(f.Index) > 1 {
				owner = t.FieldByIndex(f.Index[:len(f.Index)-1]).Type
			}
			if text := c[owner.Name()+"."+f.Name]; text != "" {
				property.Description = strings.TrimSuffix(text+": "+property.Description, ": ")
			}
		}
	}
}

func TestTheSchemaMatchesRealSnapshots(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		want, err := json.MarshalIndent(snapshotSchema(t), "", " ")
		if err != nil {
			t.Fatal(err)
		}
		want = append(want, '\n')
		if *program.Update {
			if err := os.WriteFile(schemaPath, want, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		text, err := os.ReadFile(schemaPath)
		if err != nil || string(text) != string(want) {
			t.Fatalf("%s is not that of the model (%v): go test ./ui/cli -run Schema -update", schemaPath, err)
		}
		var s jsonschema.Schema
		if err := json.Unmarshal(text, &s); err != nil {
			t.Fatal(err)
		}
		schema, err := s.Resolve(nil)
		if err != nil {
			t.Fatal(err)
		}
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
