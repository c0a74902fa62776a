package resources

import (
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// files holds the lines that a search found, by file. They are untrusted.
type files map[string][]string

// parseFiles splits grep's "file:line". A cgroup's name may contain colons, but the file's own name does not.
func parseFiles(text string, asked []string) files {
	found := make(files, len(asked))
	for line := range strings.Lines(text) {
		name, rest, ok := strings.Cut(line, ":")
		for _, long := range asked {
			if len(long) > len(name) && len(line) > len(long) && line[len(long)] == ':' && strings.HasPrefix(line, long) {
				name, rest = long, line[len(long)+1:]
			}
		}
		if ok {
			found[name] = append(found[name], strings.TrimSpace(rest))
		}
	}
	return found
}

// words returns the words that follow key on the first line that begins with it; without a key, those of the first line.
func (f files) words(file, key string) []string {
	for _, line := range f[file] {
		rest, ok := strings.CutPrefix(line, key)
		if ok && (key == "" || strings.HasPrefix(rest, " ") || strings.HasPrefix(rest, "\t")) {
			return strings.Fields(rest)
		}
	}
	return nil
}

// number returns the first word after key as a number.
func (f files) number(file, key string) model.Num { return numberAt(f.words(file, key), 0) }

// bytes returns a size that the file gives in KiB.
func (f files) bytes(file, key string) model.Num { return kibibytes(f.number(file, key)) }

// maxNumber is above every real counter and size, and leaves room to add some. Limits above it stand for "none".
const maxNumber = 1 << 59

func numberAt(words []string, i int) model.Num {
	if i < 0 || i >= len(words) {
		return model.Num{}
	}
	v, err := strconv.ParseInt(words[i], 10, 64)
	if err != nil || v < 0 || v > maxNumber {
		return model.Num{}
	}
	return model.N(v)
}

// named returns the number of the word "name=number".
func named(words []string, name string) model.Num {
	for _, word := range words {
		if key, value, _ := strings.Cut(word, "="); key == name {
			return numberAt([]string{value}, 0)
		}
	}
	return model.Num{}
}

func kibibytes(n model.Num) model.Num {
	if !n.Known || n.V > maxNumber>>10 {
		return model.Num{}
	}
	return model.N(n.V << 10)
}

// sum is unknown if a part is.
func sum(parts ...model.Num) model.Num {
	var total int64
	for _, part := range parts {
		if !part.Known {
			return model.Num{}
		}
		total += part.V
	}
	return model.N(total)
}

// lower returns the lower of the known numbers.
func lower(a, b model.Num) model.Num {
	if !a.Known || (b.Known && b.V < a.V) {
		return b
	}
	return a
}
