package cli

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/config"
	"github.com/galeratop/galeratop/internal/terminal/inprocess"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/service"
)

// person is a scripted operator that reads a walkthrough's output and answers its prompts.
type person struct {
	t     *testing.T
	types *io.PipeWriter
	words []string // what may be declared
	side  string   // to keep
	copy  string   // "yes" or "no"
	again int      // how often to retry after a refusal
	more  string   // added to config.toml
	// hosts and state replace the lab's hosts and the account's state directory, if set.
	hosts *actions.Hosts
	state string

	mutex    sync.Mutex
	seen     bytes.Buffer
	answers  chan string
	declared []string
	steps    []string // titles of the plans that were confirmed
}

// Write receives the output. A prompt is always the end of a write.
func (p *person) Write(text []byte) (int, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.seen.Write(text)
	if strings.HasSuffix(string(text), ": ") {
		p.answers <- p.answer(string(text[bytes.LastIndexByte(text, '\n')+1:]))
	}
	return len(text), nil
}

func (p *person) answer(prompt string) string {
	printed := p.seen.String()
	if word, ok := strings.CutPrefix(prompt, "To do this, type "); ok {
		word, _, _ = strings.Cut(word, ";")
		// A step that was skipped because the snapshot was stale is confirmed twice.
		p.steps = slices.Compact(append(p.steps, lastLineAfter(printed, "NEXT STEP")))
		return word
	}
	if strings.HasPrefix(prompt, "To recover the position") {
		return "y"
	}
	asked, _, _ := strings.Cut(strings.TrimPrefix(prompt, "Type "), ";")
	choices := strings.Split(asked, " or ")
	word := slices.IndexFunc(p.words, func(w string) bool { return slices.Contains(choices, w) })
	switch {
	case word >= 0:
		p.declared = append(p.declared, p.words[word])
		return p.words[word]
	case asked == "yes or no" && p.copy != "":
		return p.copy
	case p.side != "" && slices.Contains(choices, p.side):
		return p.side
	case p.again > 0:
		p.again--
		return ""
	}
	return "q"
}

func lastLineAfter(text, label string) string {
	i := strings.LastIndex(text, "\n"+label)
	if i < 0 {
		return ""
	}
	line, _, _ := strings.Cut(text[i+1:], "\n")
	return strings.TrimSpace(strings.TrimPrefix(line, label))
}

func (p *person) text() string {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.seen.String()
}

// recovers runs the recover command on a lab cluster, with p at the terminal.
func (p *person) recovers(t *testing.T, c *cluster.Cluster, o inprocess.Recover) error {
	t.Helper()
	err := p.recoversOnce(t, c, o)
	// While a server of another test starts on this host, nothing proves that ours are stopped. Only a dry run cannot wait.
	for limit := time.Now().Add(time.Minute); o.Dry && time.Now().Before(limit) && strings.Contains(p.text(), "/cwd"); {
		p.seen.Reset()
		err = p.recoversOnce(t, c, o)
	}
	return err
}

func (p *person) recoversOnce(t *testing.T, c *cluster.Cluster, o inprocess.Recover) error {
	t.Helper()
	p.t, p.answers = t, make(chan string, 100)
	in, types := io.Pipe()
	p.types = types
	done := make(chan struct{})
	go func() {
		defer close(done)
		for line := range p.answers {
			if _, err := fmt.Fprintln(types, line); err != nil {
				return
			}
		}
	}()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	a := inprocess.New(inprocess.Setup{In: in, Out: p, Err: io.Discard})
	audit := &actions.Audit{Path: filepath.Join(cmp.Or(p.state, c.Dir), "state", "audit.jsonl")}
	err := a.Recover(ctx, labTarget(t, a, c, p.more), *cmp.Or(p.hosts, new(labHosts(c))), o, audit)
	_ = in.Close()
	_ = types.Close()
	close(p.answers)
	<-done
	return err
}

// labTarget is a configured cluster, as in a configuration file.
func labTarget(t *testing.T, a *inprocess.App, c *cluster.Cluster, more string) *config.Target {
	t.Helper()
	path := labConfig(t, c, more)
	target, err := a.Target(t.Context(), config.Flags{ConfigFile: path, Args: []string{"shop"}, NoDefaults: true})
	if err != nil {
		t.Fatal(err)
	}
	target.Refresh = 500 * time.Millisecond
	return target
}

func labConfig(t *testing.T, c *cluster.Cluster, more string) string {
	t.Helper()
	quoted := `"` + strings.Join(c.Addresses(), `", "`) + `"`
	return file(t, "config.toml", "[clusters.shop]\nseeds = ["+quoted+"]\nnodes = ["+quoted+"]\nuser = \"ops\"\npassword = \"ops\"\n"+more)
}

func labHosts(c *cluster.Cluster) actions.Hosts {
	h := service.Of(c)
	return actions.Hosts{Transport: h.Way, Custom: h.Own, DefaultsFile: h.DefaultsFile}
}
