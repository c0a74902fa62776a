package tunnel

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/galeratop/galeratop/internal/safe"
)

// ssh would ask for a passphrase once for each host, and again after each lost connection. So its questions come here,
// by SSH_ASKPASS, and the answers stay in this process's memory.

// promptVariable names the socket to a galeratop that ssh has started for a question.
const promptVariable = "GALERATOP_ASKPASS"

// Ask puts a question to the person at the terminal. A secret is not echoed.
type Ask func(question string, secret bool) (string, error)

var errNobodyToAsk = errors.New("nobody can be asked now")

// question is one of ssh or sudo. If an asker repeats it, the answer was wrong.
type question struct{ Asker, Text string }

type prompts struct {
	listener net.Listener
	asked    atomic.Int64 // how many questions the person has answered
	known    atomic.Bool  // an answer is remembered
	attended atomic.Bool

	mu      sync.Mutex // held while the person types
	ask     Ask
	answers map[string]string // by topic
	given   map[question]string
}

func newPrompts(ctx context.Context, dir string, ask Ask) (*prompts, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "unix", filepath.Join(dir, "ask"))
	if err != nil {
		return nil, err
	}
	p := &prompts{listener: listener, ask: ask, answers: map[string]string{}, given: map[question]string{}}
	p.attended.Store(ask != nil)
	safe.Go(p.serve)
	return p, nil
}

func (p *prompts) serve() {
	for {
		conn, err := p.listener.Accept()
		if err != nil {
			return
		}
		var q question
		if json.NewDecoder(conn).Decode(&q) == nil {
			if answer, err := p.answer(q, topicOf(q.Text)); err == nil {
				_, _ = fmt.Fprintln(conn, answer)
			}
		}
		_ = conn.Close()
	}
}

// repeatable matches the questions whose answer stays the same, unlike a one-time code. Each names its key or host, so
// no host gets the answer that was meant for another.
var repeatable = regexp.MustCompile(`^(Enter passphrase for key .*|\S+@\S+'s password|\(\S+@\S+\) Password): *$`)

func topicOf(text string) string { return repeatable.FindString(text) }

// answer returns what was said on a topic before, or else asks. Without a topic, nothing is remembered.
func (p *prompts) answer(q question, topic string) (string, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	answer, known := p.answers[topic]
	if wrong, repeated := p.given[q]; !known || (repeated && wrong == answer) {
		if !p.attended.Load() {
			return "", errNobodyToAsk
		}
		var err error
		text := q.Text
		if repeated {
			text = "That was not accepted.\n" + text
		}
		answer, err = p.ask(text, !strings.Contains(q.Text, "(yes/no"))
		p.asked.Add(1)
		if err != nil {
			return "", err
		}
	}
	if topic != "" {
		p.answers[topic], p.given[q] = answer, answer
		p.known.Store(true)
	}
	return answer, nil
}

// unattended returns the options of an ssh for which nobody is asked. p may be nil.
func (p *prompts) unattended() []string {
	if p == nil || !p.known.Load() {
		return []string{"-o", "BatchMode=yes"}
	}
	return []string{"-o", "NumberOfPasswordPrompts=1"}
}

// environment sends the questions of ssh here. Before OpenSSH 8.4, that takes a DISPLAY. p may be nil.
func (p *prompts) environment() []string {
	program, err := os.Executable()
	if p == nil || err != nil {
		return nil
	}
	return []string{
		"SSH_ASKPASS=" + program, "SSH_ASKPASS_REQUIRE=force", "DISPLAY=" + cmp.Or(os.Getenv("DISPLAY"), "none"),
		promptVariable + "=" + p.listener.Addr().String(),
	}
}

// RunsForSSH reports whether ssh has started this process to put a question. Call AnswerSSH then.
func RunsForSSH() bool { return os.Getenv(promptVariable) != "" }

// AnswerSSH passes a question on to the galeratop that has started ssh, and writes the answer.
func AnswerSSH(ctx context.Context, text string, out io.Writer) error {
	if os.Getenv("SSH_ASKPASS_PROMPT") == "none" { // only a notice, such as to touch a security key
		return nil
	}
	conn, err := new(net.Dialer).DialContext(ctx, "unix", os.Getenv(promptVariable))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	if err := json.NewEncoder(conn).Encode(question{strconv.Itoa(os.Getppid()), text}); err != nil {
		return err
	}
	if n, err := io.Copy(out, conn); n == 0 {
		return cmp.Or(err, errNobodyToAsk)
	}
	return nil
}
