package gtid

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Set is a MySQL GTID set, keyed by server UUID, or by uuid:tag for tagged transactions.
type Set map[string][]span

type span struct{ from, to int64 }

func (r span) String() string {
	if r.from == r.to {
		return strconv.FormatInt(r.from, 10)
	}
	return strconv.FormatInt(r.from, 10) + "-" + strconv.FormatInt(r.to, 10)
}

// ParseSet parses a set such as uuid:1-5:7:tag:1-3,uuid:1. whole is false if any part is malformed: truncated text
// yields a smaller set than the server's.
func ParseSet(text string) (set Set, whole bool) {
	set, whole = make(Set), true
	for part := range strings.SplitSeq(text, ",") {
		if part = strings.TrimSpace(part); part == "" {
			continue
		}
		of, ranges, some := strings.Cut(strings.ToLower(part), ":")
		whole = whole && some
		key := of
		for word := range strings.SplitSeq(ranges, ":") {
			word = strings.TrimSpace(word)
			if word != "" && (word[0] == '_' || word[0] >= 'a' && word[0] <= 'z') {
				key = of + ":" + word
				continue
			}
			r, ok := parseSpan(word)
			if whole = whole && ok; ok {
				set[key] = append(set[key], r)
			}
		}
	}
	for key, spans := range set {
		set[key] = mergeSpans(spans)
	}
	return set, whole
}

// mergeSpans sorts spans and merges those that overlap or touch.
func mergeSpans(spans []span) []span {
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	out := spans[:1]
	for _, s := range spans[1:] {
		if last := &out[len(out)-1]; s.from <= last.to+1 {
			last.to = max(last.to, s.to)
		} else {
			out = append(out, s)
		}
	}
	return out
}

func parseSpan(text string) (r span, ok bool) {
	first, last, several := strings.Cut(text, "-")
	if !several {
		last = first
	}
	from, err := strconv.ParseInt(strings.TrimSpace(first), 10, 64)
	to, err2 := strconv.ParseInt(strings.TrimSpace(last), 10, 64)
	return span{from, to}, err == nil && err2 == nil && from > 0 && from <= to
}

// Without returns the set difference s minus other.
func (s Set) Without(other Set) Set {
	out := make(Set)
	for key, spans := range s {
		for _, m := range spans {
			at := m.from
			for _, t := range other[key] {
				if t.to < at || t.from > m.to {
					continue
				}
				if t.from > at {
					out[key] = append(out[key], span{at, t.from - 1})
				}
				at = t.to + 1
			}
			if at <= m.to {
				out[key] = append(out[key], span{at, m.to})
			}
		}
	}
	return out
}

// Of returns the subset written by one server, tagged or not.
func (s Set) Of(uuid string) Set {
	out := make(Set)
	for key, spans := range s {
		if of, _, _ := strings.Cut(key, ":"); uuid != "" && strings.EqualFold(of, uuid) {
			out[key] = spans
		}
	}
	return out
}

func (s Set) String() string {
	parts := make([]string, 0, len(s))
	for _, key := range slices.Sorted(maps.Keys(s)) {
		words := make([]string, 1, 1+len(s[key]))
		words[0] = key
		for _, r := range s[key] {
			words = append(words, r.String())
		}
		parts = append(parts, strings.Join(words, ":"))
	}
	return strings.Join(parts, ",")
}

// Missing returns the transactions of server uuid that are in set but not in other.
func Missing(set, other, uuid string) string {
	mine, _ := ParseSet(set)
	theirs, _ := ParseSet(other)
	return mine.Of(uuid).Without(theirs).String()
}

// singleGTID matches one MySQL GTID, with an optional tag.
var singleGTID = regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(:[a-z_][a-z0-9_]{0,31})?:[1-9][0-9]{0,18}$`)

// Single returns text as one MySQL GTID that is safe to put in SQL, or "" if it is anything else.
func Single(text string) string {
	if text = strings.ToLower(strings.TrimSpace(text)); singleGTID.MatchString(text) {
		return text
	}
	return ""
}

// Earlier reports whether two MySQL GTIDs come from the same server and id precedes other.
func Earlier(id, other string) bool {
	id, other = Single(id), Single(other)
	at, before := strings.LastIndexByte(id, ':'), strings.LastIndexByte(other, ':')
	if at < 0 || before < 0 || id[:at] != other[:before] {
		return false
	}
	a, _ := parseSpan(id[at+1:])
	b, _ := parseSpan(other[before+1:])
	return a.from < b.from
}

// Short abbreviates the UUIDs in a MySQL GTID set for display.
func Short(set string) string {
	parts := strings.Split(set, ",")
	for i, p := range parts {
		if uuid, ranges, ok := strings.Cut(p, ":"); ok && len(uuid) > 8 {
			parts[i] = uuid[:4] + "…:" + ranges
		}
	}
	return strings.Join(parts, ",")
}
