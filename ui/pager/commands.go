package pager

import (
	"slices"

	"github.com/galeratop/galeratop/internal/lazy"
)

// ourCommand matches the commands in advice that need a cluster, with the words after them that change the treatment.
var ourCommand = lazy.Regexp(`\bgaleratop (check|ddl|doctor|equal|logs|recover|report|rolling|salvage|verify)\b` +
	`( --ssh| --lost| in again)?( --dismiss)?( with the cluster| \(R\))?`)

// withCluster returns a text whose commands run as they stand. target are the words that name the cluster.
func withCluster(text, target string) string {
	return ourCommand().ReplaceAllStringFunc(text, func(found string) string {
		parts := ourCommand().FindStringSubmatch(found)
		command, otherUse, flag := parts[1], parts[2], parts[3]
		if otherUse != "" { // it has a target of its own, or is the sentence "galeratop logs in again"
			return found
		}
		return "galeratop " + command + " " + target + flag
	})
}

// nameCluster completes the commands of an event, whose reader has no console open on the cluster.
func (e *Event) nameCluster(target string) {
	e.Console = "galeratop " + target
	f := &e.Finding
	f.Do, f.Rivals = slices.Clone(f.Do), slices.Clone(f.Rivals)
	complete := func(text *string) {
		if named := withCluster(*text, target); named != *text {
			*text, f.Marks = named, nil
		}
	}
	complete(&e.Headline)
	complete(&f.Title)
	complete(&f.Why)
	for i := range f.Do {
		complete(&f.Do[i])
	}
	for i := range f.Rivals {
		complete(&f.Rivals[i].Check)
	}
}
