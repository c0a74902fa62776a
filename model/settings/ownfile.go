package settings

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// OwnFile is the one option file that galeratop writes. Its name makes it the last of its directory.
const OwnFile = "zz-galeratop.cnf"

// NoValues is the file before its first value.
const NoValues Own = "# Written by galeratop. Its Configuration pane changes and removes these values.\n[mysqld]\n"

// ownOptionsNote precedes the list of provider options. The last list replaces all others, so ours has to repeat that
// of the other files.
const ownOptionsNote = "# This list repeats that of the other files, and then sets: "

// Own is the text of OwnFile; "" if there is none. Lines that a person has added are kept.
type Own string

// Has reports whether the file sets a variable or provider option.
func (o Own) Has(name string) bool {
	if IsOption(name) {
		return slices.Contains(o.optionNames(), name)
	}
	return o.Decides(name)
}

// Decides is Has, but also holds for the provider options that the file only repeats or leaves out.
func (o Own) Decides(name string) bool {
	return slices.ContainsFunc(o.lines(), func(line string) bool { return Sets(line, name) })
}

// List returns the file's list of provider options, or "".
func (o Own) List() (list string) {
	for _, line := range o.lines() {
		if Sets(line, ProviderList) {
			_, list, _ = strings.Cut(line, "=")
		}
	}
	return strings.Trim(list, `"' `)
}

// With returns the file with a value. others is the list of provider options that the other files have.
func (o Own) With(name, value, others string) Own {
	if IsOption(name) {
		return o.withOptions(others, append(o.optionsBut(name), name+"="+value))
	}
	option, value := OptionFor(name, value, nil)
	line := option + " = " + OptionFileValue(value)
	replaced := func(old string) bool { return old == line || (Sets(old, name) && !Accumulates(name)) }
	return o.drop(replaced) + Own(line+"\n")
}

// Without returns the file without a setting.
func (o Own) Without(name, others string) Own {
	if IsOption(name) {
		return o.withOptions(others, o.optionsBut(name))
	}
	return o.drop(func(line string) bool { return Sets(line, name) })
}

// withOptions puts ours behind the others' options, where they win. Nothing is merged, so that an option which the
// other files get later shows by its absence; see HiddenOptions.
func (o Own) withOptions(others string, ours []string) Own {
	rest := o.drop(func(line string) bool { return Sets(line, ProviderList) || strings.HasPrefix(line, ownOptionsNote) })
	if len(ours) == 0 {
		return rest
	}
	names := make([]string, len(ours))
	for i, option := range ours {
		names[i], _, _ = strings.Cut(option, "=")
	}
	list := strings.TrimLeft(strings.TrimRight(others, "; ")+"; "+strings.Join(ours, "; "), "; ")
	return rest + Own(ownOptionsNote+strings.Join(names, " ")+"\n"+ProviderList+" = "+OptionFileValue(list)+"\n")
}

func (o Own) optionNames() []string {
	for _, line := range o.lines() {
		if names, found := strings.CutPrefix(line, ownOptionsNote); found {
			return strings.Fields(names)
		}
	}
	return nil
}

// optionsBut returns the provider options that the file sets, as name=value, except one.
func (o Own) optionsBut(name string) (ours []string) {
	for _, own := range o.optionNames() {
		if value, ok := model.ProviderOption(o.List(), own); ok && own != name {
			ours = append(ours, own+"="+value)
		}
	}
	return ours
}

func (o Own) lines() []string {
	if strings.TrimSpace(string(o)) == "" {
		o = NoValues
	}
	return strings.Split(strings.TrimRight(string(o), "\n"), "\n")
}

func (o Own) drop(unwanted func(line string) bool) Own {
	return Own(strings.Join(slices.DeleteFunc(o.lines(), unwanted), "\n") + "\n")
}

// Sets reports whether a line of an option file decides a variable or provider option.
func Sets(line, name string) bool {
	if IsOption(name) {
		name = ProviderList
	}
	option, _, _ := strings.Cut(line, "=")
	option = strings.ToLower(strings.ReplaceAll(strings.TrimSpace(option), "-", "_"))
	option = strings.TrimPrefix(option, "loose_")
	return slices.ContainsFunc([]string{"", "skip_", "disable_", "enable_"}, func(prefix string) bool {
		rest, found := strings.CutPrefix(option, prefix)
		return found && slices.Contains(Aliases(name), rest)
	})
}

// HiddenOptions returns those of a list of provider options that the list which replaces it does not repeat.
func HiddenOptions(earlier, last string) []string {
	split := func(list string) []string {
		return strings.FieldsFunc(strings.ReplaceAll(list, " ", ""), func(r rune) bool { return r == ';' })
	}
	repeated := split(last)
	return slices.DeleteFunc(split(earlier), func(option string) bool { return slices.Contains(repeated, option) })
}
