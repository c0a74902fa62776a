// Package harm finds, for tests, the advice that hurts if its cause is wrong.
package harm

import (
	"regexp"
	"slices"
)

// Kind is what a piece of advice risks.
type Kind string

// The kinds.
const (
	Kill      Kind = "kill"      // a client's work
	Restart   Kind = "restart"   // a server's service; a stop too
	Rebuild   Kind = "rebuild"   // the rows that only this server has
	Remove    Kind = "remove"    // files or rows
	Force     Kind = "force"     // innodb_force_recovery
	Bootstrap Kind = "bootstrap" // a second cluster
)

// order matches where an imperative may begin. "Do not kill" and "a restart" have another word before the verb.
const order = `(?i)(^ ?|[.:;,] +|\b(and|or|then|else|otherwise|first|so) +)`

var patterns = map[Kind]*regexp.Regexp{
	Kill: regexp.MustCompile(order +
		`(kill\b|end (it|what|them|that|this|its|the (statement|thread|session|connection))\b)|with KILL`),
	Restart: regexp.MustCompile(order + `((restart|reboot|shut|power (\w+ ){0,2}off)\b|` +
		`stop (it|db\d|%s|(\w+ ){1,2}(server|node|side|other)s?)\b)`),
	Rebuild:   regexp.MustCompile(order + `(rebuild|(force|take|let it take) an SST|give (the )?\S+ (an SST|a (new|fresh|full) copy))\b`),
	Remove:    regexp.MustCompile(order + `(rm|(remove|delete|empty|drop|purge)\b[^.;]*(files?|director(y|ies)|rows?|logs|pod|\.dat))\b`),
	Force:     regexp.MustCompile(`innodb_force_recovery|tc-heuristic-recover`),
	Bootstrap: regexp.MustCompile(order + `bootstrap\b|pc\.bootstrap=`),
}

// harmless matches what only looks like such an order: a prohibition, or a change to an option.
var harmless = regexp.MustCompile(`(?i)\b(do not|never) [^.:;]*|\w+ nothing|remove \w+ from [^.;]*(option|configuration) files?`)

// In returns the kinds of harm that these texts tell somebody to do, sorted.
func In(texts ...string) []Kind {
	var kinds []Kind
	orders := make([]string, 0, len(texts))
	for _, text := range texts {
		orders = append(orders, harmless.ReplaceAllString(text, "-"))
	}
	for kind, pattern := range patterns {
		if slices.ContainsFunc(orders, pattern.MatchString) {
			kinds = append(kinds, kind)
		}
	}
	slices.Sort(kinds)
	return kinds
}
