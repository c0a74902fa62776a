package witness

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Since returns the requests that began after a time.
func (c *Client) Since(t time.Time) []Request {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return slices.DeleteFunc(slices.Clone(c.requests), func(r Request) bool { return r.Began.Before(t) })
}

// Outage returns the longest time without success from then until now, and when that began.
func (c *Client) Outage(since time.Time) (longest time.Duration, began time.Time) {
	last := since
	for _, r := range append(c.Since(since), Request{Ended: time.Now()}) {
		if r.Err != nil {
			continue
		}
		if gap := r.Ended.Sub(last); gap > longest {
			longest, began = gap, last
		}
		last = r.Ended
	}
	return longest, began
}

// Story tells how the requests ended since a time, a line for each change.
func (c *Client) Story(since time.Time) string {
	var story strings.Builder
	last := ""
	for _, r := range c.Since(since) {
		result := r.Node
		if r.Err != nil {
			result = fmt.Sprintf("%.90s", strings.ReplaceAll(r.Err.Error(), "\n", "; "))
		}
		spreads := !c.Writes && r.Err == nil && strings.HasPrefix(last, "db")
		if result != last && !spreads {
			fmt.Fprintf(&story, "  %s %s\n", r.Ended.Format("15:04:05.0"), result)
		}
		last = result
	}
	return story.String()
}

// Role returns the writers, or the readers.
func (all Clients) Role(writes bool) Clients {
	return slices.DeleteFunc(slices.Clone(all), func(c *Client) bool { return c.Writes != writes })
}

// Content reports whether all were served since a time, and had no error.
func (all Clients) Content(since time.Time) bool {
	return !slices.ContainsFunc(all, func(c *Client) bool {
		requests := c.Since(since)
		return len(requests) == 0 || slices.ContainsFunc(requests, func(r Request) bool { return r.Err != nil })
	})
}

// Served returns the requests that have succeeded since a time.
func (all Clients) Served(since time.Time) (served []Request) {
	for _, c := range all {
		served = append(served, slices.DeleteFunc(c.Since(since), func(r Request) bool { return r.Err != nil })...)
	}
	return served
}

// Nodes returns the names of those that have served them since a time.
func (all Clients) Nodes(since time.Time) (names []string) {
	for _, r := range all.Served(since) {
		names = append(names, r.Node)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Reconnect has all give up the connections that they keep.
func (all Clients) Reconnect() {
	for _, c := range all {
		c.renew.Store(true)
	}
}
