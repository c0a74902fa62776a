package labtest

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
	"github.com/galeratop/galeratop/collector/inventory"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/lab/program"
	"github.com/galeratop/galeratop/internal/testkit/lab/service"
	"github.com/galeratop/galeratop/ui/cli"
	"github.com/galeratop/galeratop/ui/config"
)

// Person is a scripted operator that reads a walkthrough's output and answers its prompts.
type Person struct {
	T     *testing.T
	types *io.PipeWriter
	Words []string // what may be declared
	Side  string   // to keep
	Again int      // how often to retry after a refusal
	More  string   // added to config.toml
	// Hosts and state replace the lab's hosts and the account's state directory, if set.
	Hosts *inventory.Hosts
	State string

	mutex    sync.Mutex
	seen     bytes.Buffer
	Answers  chan string
	Declared []string
	Steps    []string // titles of the plans that were confirmed
}

// Write receives the output. A prompt is always the end of a write.
func (p *Person) Write(text []byte) (int, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.seen.Write(text)
	if strings.HasSuffix(string(text), ": ") {
		p.Answers <- p.answer(string(text[bytes.LastIndexByte(text, '\n')+1:]))
	}
	return len(text), nil
}

func (p *Person) answer(prompt string) string {
	printed := p.seen.String()
	if word, ok := strings.CutPrefix(prompt, "To do this, type "); ok {
		word, _, _ = strings.Cut(word, ";")
		// A step that was skipped because the snapshot was stale is confirmed twice.
		p.Steps = slices.Compact(append(p.Steps, LastLineAfter(printed, "NEXT STEP")))
		return word
	}
	if strings.HasPrefix(prompt, "To recover the position") {
		return "y"
	}
	asked, _, _ := strings.Cut(strings.TrimPrefix(prompt, "Type "), ";")
	choices := strings.Split(asked, " or ")
	word := slices.IndexFunc(p.Words, func(w string) bool { return slices.Contains(choices, w) })
	switch {
	case asked == "now": // the lab's SST locks its donor for seconds
		return asked
	case word >= 0:
		p.Declared = append(p.Declared, p.Words[word])
		return p.Words[word]
	case p.Side != "" && slices.Contains(choices, p.Side):
		return p.Side
	case p.Again > 0:
		p.Again--
		return ""
	}
	return "q"
}

// LastLineAfter returns the rest of the last line that has the given text.
func LastLineAfter(text, label string) string {
	i := strings.LastIndex(text, "\n"+label)
	if i < 0 {
		return ""
	}
	line, _, _ := strings.Cut(text[i+1:], "\n")
	return strings.TrimSpace(strings.TrimPrefix(line, label))
}

// Text returns what the person has read so far.
func (p *Person) Text() string {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return p.seen.String()
}

// Recovers runs the recover command on a lab cluster, with p at the terminal.
func (p *Person) Recovers(t *testing.T, c *cluster.Cluster, o cli.RecoverOptions) error {
	t.Helper()
	err := p.recoversOnce(t, c, o)
	// While a server of another test starts on this host, nothing proves that ours are stopped. Only a dry run cannot
	// wait.
	for limit := time.Now().Add(time.Minute); o.Dry && time.Now().Before(limit) && strings.Contains(p.Text(), "/cwd"); {
		p.seen.Reset()
		err = p.recoversOnce(t, c, o)
	}
	return err
}

func (p *Person) recoversOnce(t *testing.T, c *cluster.Cluster, o cli.RecoverOptions) error {
	t.Helper()
	p.T, p.Answers = t, make(chan string, 100)
	in, types := io.Pipe()
	p.types = types
	done := make(chan struct{})
	go func() {
		defer close(done)
		for line := range p.Answers {
			if _, err := fmt.Fprintln(types, line); err != nil {
				return
			}
		}
	}()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	a := cli.New(cli.Setup{In: in, Out: p, Err: io.Discard})
	audit := &actions.Audit{Path: filepath.Join(cmp.Or(p.State, c.Dir), "state", "audit.jsonl")}
	err := a.Recover(ctx, Target(t, a, c, p.More), *cmp.Or(p.Hosts, new(Hosts(c))), o, audit)
	_ = in.Close()
	_ = types.Close()
	close(p.Answers)
	<-done
	return err
}

// Target is a configured cluster, as in a configuration file.
func Target(t *testing.T, a *cli.App, c *cluster.Cluster, more string) *config.Target {
	t.Helper()
	path := Config(t, c, more)
	target, err := a.Target(t.Context(), config.Flags{ConfigFile: path, Args: []string{"shop"}, NoDefaults: true})
	if err != nil {
		t.Fatal(err)
	}
	target.Refresh = 500 * time.Millisecond
	return target
}

// Config returns the configuration of the cluster, which it calls shop.
func Config(t *testing.T, c *cluster.Cluster, more string) string {
	t.Helper()
	quoted := `"` + strings.Join(c.Addresses(), `", "`) + `"`
	return program.File(t, "config.toml",
		"[clusters.shop]\nseeds = ["+quoted+"]\nnodes = ["+quoted+"]\nuser = \"ops\"\npassword = \"ops\"\n"+more)
}

// Hosts returns the access to the cluster's hosts.
func Hosts(c *cluster.Cluster) inventory.Hosts {
	h := service.Of(c)
	return inventory.Hosts{Transport: h.Way, Custom: h.Own, DefaultsFile: h.DefaultsFile}
}
