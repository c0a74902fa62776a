package host

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model/galera"
)

// libraryMark matches the wsrep_provider_version string inside the Galera library. The package version will not do,
// since wsrep_provider may point elsewhere.
const libraryMark = `[0-9]+\.[0-9]+\([0-9A-Za-z]+\)`

// library reads the version of the Galera library that the next start loads.
func (r *Reader) library(options Part[Options]) Part[galera.Library] {
	file := r.facts.Provider
	if value := options.Value.Values["wsrep_provider"]; value != "" {
		file = value
	}
	if file = cleanPath(file); file == "" {
		return unknown[galera.Library]("the library that the server loads is unknown")
	}
	search := []string{"grep", "-aoE", "-e", libraryMark, file}
	if why := r.transport.CheckArgs(r.ctx, r.host, search); why != "" {
		return unknown[galera.Library](why)
	}
	text, err := r.run(search...)
	if err != nil {
		return unknownErr[galera.Library](err)
	}
	marks := strings.Fields(text)
	slices.Sort(marks)
	if marks = slices.Compact(marks); len(marks) != 1 {
		return unknown[galera.Library](file + " does not contain its version")
	}
	return known(galera.ParseLibrary(marks[0]))
}
