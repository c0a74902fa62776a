package promise

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
)

// Fields lists each path in the encoded form of T with the type of its value, such as "root.nodes[].name string". tag is
// "json" or "toml". Go names play no part, so they may change.
func Fields[T any](root, tag string) []string {
	w := walk{tag: tag}
	w.value(root, reflect.TypeFor[T](), nil)
	return w.lines
}

type walk struct {
	tag   string
	lines []string
}

// value describes t. outer holds the structs that it is part of, to end a recursion.
func (w *walk) value(path string, t reflect.Type, outer []reflect.Type) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	name := typeName(t)
	w.lines = append(w.lines, path+" "+name)
	switch {
	case name == "list":
		w.value(path+"[]", t.Elem(), outer)
	case name == "map":
		w.value(path+".*", t.Elem(), outer)
	case name == "object" && !slices.Contains(outer, t):
		w.fields(path, t, append(outer, t))
	}
}

func (w *walk) fields(path string, t reflect.Type, outer []reflect.Type) {
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get(w.tag), ",")
		inner := f.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		switch {
		case name == "-":
		case f.Anonymous && name == "" && inner.Kind() == reflect.Struct:
			w.fields(path, inner, outer)
		case f.IsExported():
			field := path + "." + cmp.Or(name, f.Name)
			w.value(field, f.Type, outer)
			if w.tag == "json" && !strings.Contains(options, "omit") {
				w.lines = append(w.lines, field+" always")
			}
		}
	}
}

func typeName(t reflect.Type) string {
	switch v := reflect.New(t); v.Interface().(type) {
	case encoding.TextMarshaler:
		return "string"
	case *json.RawMessage:
		return "as RawMessage"
	case json.Marshaler:
		return "as " + t.Name()
	default:
		if v.Elem().CanInt() || v.Elem().CanUint() {
			return "integer"
		}
	}
	names := map[reflect.Kind]string{
		reflect.Struct: "object", reflect.Slice: "list", reflect.Array: "list", reflect.Float32: "number", reflect.Float64: "number",
		reflect.Interface: "any",
	}
	return cmp.Or(names[t.Kind()], t.Kind().String())
}
