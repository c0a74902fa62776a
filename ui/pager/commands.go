package pager

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/lazy"
)

// ourCommand matches the commands in advice that need a cluster, and the words that would follow them in other uses.
var ourCommand = lazy.Regexp(`\bgaleratop (check|ddl|doctor|equal|logs|recover|report|rolling|salvage|verify)\b` +
	`( in again| --lost| --dismiss with the cluster| with the cluster)?`)

// withCluster returns a text whose commands run as they stand. target are the words that name the cluster.
func withCluster(text, target string) string {
	return ourCommand().ReplaceAllStringFunc(text, func(found string) string {
		parts := ourCommand().FindStringSubmatch(found)
		rest, _ := strings.CutSuffix(parts[2], " with the cluster")
		if rest == " in again" || rest == " --lost" {
			return found
		}
		return "galeratop " + parts[1] + " " + target + rest
	})
}

// nameCluster completes the commands of an event, whose reader has no console open on the cluster.
func (e *Event) nameCluster(target string) {
	e.Console = "galeratop " + target
	f := &e.Finding
	f.Do, f.Rivals = slices.Clone(f.Do), slices.Clone(f.Rivals)
	texts := []*string{&e.Headline, &f.Title, &f.Why}
	for i := range f.Do {
		texts = append(texts, &f.Do[i])
	}
	for i := range f.Rivals {
		texts = append(texts, &f.Rivals[i].Check)
	}
	for _, text := range texts {
		if complete := withCluster(*text, target); complete != *text {
			*text, f.Marks = complete, nil
		}
	}
}
