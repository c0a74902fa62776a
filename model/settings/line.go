package settings

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Line is a line of an option file, without its end.
type Line string

// parts cuts the line as a server does. head ends with the blanks after "=", and tail has the comment.
func (l Line) parts() (head, value, tail string) {
	text := string(l)
	code := strings.TrimRight(text[:commentStart(text)], " \t")
	_, value, hasValue := strings.Cut(code, "=")
	if !hasValue {
		return code, "", text[len(code):]
	}
	value = strings.TrimLeft(value, " \t")
	return code[:len(code)-len(value)], value, text[len(code):]
}

func commentStart(text string) int {
	var quote byte
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && quote != 0:
			i++
		case c == quote:
			quote = 0
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		case quote == 0 && c == '#':
			return i
		}
	}
	return len(text)
}

// Option returns the line's option in lower case, with underscores, and without the prefix loose.
func (l Line) Option() string {
	head, _, _ := l.parts()
	option := strings.ToLower(strings.ReplaceAll(strings.Trim(head, "= \t"), "-", "_"))
	return strings.TrimPrefix(option, "loose_")
}

var optionUnescapes = strings.NewReplacer(
	`\\`, `\`, `\n`, "\n", `\t`, "\t", `\r`, "\r", `\b`, "\b", `\s`, " ", `\"`, `"`, `\'`, "'")

// Value returns the value as the server takes it.
func (l Line) Value() string {
	_, value, _ := l.parts()
	return optionUnescapes.Replace(strings.Trim(value, quoteOf(value)))
}

// Argument returns the line as it would stand on a command line, without the dashes.
func (l Line) Argument() string {
	head, _, _ := l.parts()
	if option, _, hasValue := strings.Cut(head, "="); hasValue {
		return strings.TrimSpace(option) + "=" + l.Value()
	}
	return strings.TrimSpace(head)
}

func quoteOf(value string) string {
	if len(value) > 1 && strings.ContainsAny(value[:1], `"'`) && strings.HasSuffix(value, value[:1]) {
		return value[:1]
	}
	return ""
}

// Says returns what the line gives a setting: the value of a provider option, or else the line itself.
func (l Line) Says(name string) (text string, says bool) {
	if IsOption(name) {
		return model.ProviderOption(l.Value(), name)
	}
	return string(l), l != ""
}

// With returns the line with a value. All else stays, unless the line's spelling would give the value another meaning.
func (l Line) With(name, value string) Line {
	option, text := OptionFor(name, value, map[string]string{l.Option(): ""})
	head, old, tail := l.parts()
	switch isPlain := strings.Contains(head, "=") && l.Option() == Line(option).Option(); {
	case IsOption(name) && old != "":
		return l.withItem(";", name, name+"="+value)
	case Accumulates(name) && old != "":
		for flag := range strings.SplitSeq(value, ",") {
			key, _, _ := strings.Cut(flag, "=")
			l = l.withItem(",", strings.TrimSpace(key), strings.TrimSpace(flag))
		}
		return l
	case !isPlain:
		indent := head[:len(head)-len(strings.TrimLeft(head, " \t"))]
		head = indent + option + " = "
	case Equivalent(name, l.Value(), text):
		return l
	}
	if text = OptionFileValue(text); quoteOf(text) == "" {
		text = quoteOf(old) + text + quoteOf(old)
	}
	return Line(head + text + tail)
}

// withItem replaces the value of a key in the line's list, or appends the item. An empty item removes the key.
func (l Line) withItem(separator, key, item string) Line {
	head, value, tail := l.parts()
	quote := quoteOf(value)
	list := strings.Trim(value, quote)
	items := strings.Split(list, separator)
	hasKey := func(old string) bool {
		name, _, _ := strings.Cut(old, "=")
		return strings.TrimSpace(name) == key
	}
	switch {
	case item == "":
		items = slices.DeleteFunc(items, hasKey)
	case slices.ContainsFunc(items, hasKey):
		_, next, _ := strings.Cut(item, "=")
		for i, old := range items {
			if _, was, _ := strings.Cut(old, "="); hasKey(old) {
				items[i] = old[:len(old)-len(strings.TrimLeft(was, " "))] + next
			}
		}
	case strings.TrimSpace(items[len(items)-1]) == "": // the list is empty, or ends with its separator
		items = slices.Insert(items, len(items)-1, item)
	default:
		items = append(items, item)
	}
	return Line(head + quote + strings.Join(items, separator) + quote + tail)
}

// otherUnits has the options that give a setting its value in another unit.
var otherUnits = map[string]struct {
	option string
	factor float64
}{
	"binlog_expire_logs_seconds": {"expire_logs_days", 86400},
	"expire_logs_days":           {"binlog_expire_logs_seconds", 1.0 / 86400},
}

// Sets reports whether the line decides a variable or provider option. table has the server's options, and may be nil.
func (l Line) Sets(name string, table map[string]string) bool {
	if IsOption(name) {
		name = ProviderList
	}
	prefixes := []string{"", "skip_", "disable_", "enable_", "autoset_", "plugin_"}
	return slices.ContainsFunc(prefixes, func(prefix string) bool {
		rest, found := strings.CutPrefix(l.Option(), prefix)
		if !found || rest == "" {
			return false
		}
		rest = FullName(rest, table)
		return slices.Contains(Aliases(name), rest) || otherUnits[name].option == rest || name == "skip_"+rest
	})
}

// FullName returns the option of a server's table that another abbreviates, or else that other.
func FullName(option string, table map[string]string) string {
	if _, exists := table[option]; exists {
		return option
	}
	var fitting []string
	for name := range table {
		if strings.HasPrefix(name, option) {
			fitting = append(fitting, name)
		}
	}
	if len(fitting) != 1 {
		return option
	}
	return fitting[0]
}
